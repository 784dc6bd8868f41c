package main

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/openwaitingroom/owr/document"
	"github.com/openwaitingroom/owr/route"
	"github.com/openwaitingroom/owr/settings"
)

// readBypass makes the rules env-1 and so on of the variables for those who have no document. They
// are rules of a document in every respect, so a document is what reads them.
func readBypass(v *settings.Values) []route.Bypass {
	var rules []route.Bypass
	add := func(s settings.Row, field string, value any) {
		rule := map[string]any{"name": fmt.Sprintf("env-%d", len(rules)+1), field: value}
		text, err := json.Marshal(map[string]any{"version": 1, "bypass": []any{rule}})
		if err != nil {
			v.Fail(s.Name, "%v", err)
			return
		}
		doc, problems := document.Read(text)
		if doc == nil {
			v.Fail(s.Name, "%s", problems[0].Detail)
			return
		}
		for _, p := range problems {
			v.Warn("risky bypass rule", "setting", v.Describe(s.Name), "doubt", p.Detail)
		}
		rules = append(rules, doc.Bypass...)
	}
	for _, path := range listOf(settings.BypassPaths.Of(v)) {
		add(settings.BypassPaths.Row, "path", path)
	}
	if networks := settings.BypassCIDRs.Of(v); len(networks) > 0 {
		add(settings.BypassCIDRs.Row, "cidr", networks)
	}
	if endings := listOf(settings.BypassExt.Of(v)); len(endings) > 0 {
		add(settings.BypassExt.Row, "ext", endings)
	}
	if secret := settings.BypassSecret.Of(v); secret != "" {
		sum := sha256.Sum256([]byte(secret))
		add(settings.BypassSecret.Row, "secret_sha256", []string{hex.EncodeToString(sum[:])})
	}
	if word := settings.BypassCrawlers.Of(v); word != "off" && word != "" {
		add(settings.BypassCrawlers.Row, "crawlers", word)
	}
	return rules
}

func listOf(text string) []string {
	return strings.FieldsFunc(text, func(c rune) bool { return c == ',' || c == ' ' })
}
