package main

import (
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/openwaitingroom/owr/internal/usage"
	"github.com/openwaitingroom/owr/settings"
)

// settingsOf are the settings that a command reads.
func settingsOf(command string) []settings.Row {
	switch command {
	case "serve", "demo-node":
		return settings.In(settings.Public, settings.Room, settings.Majority, settings.Edge,
			settings.Redis, settings.Cluster, settings.Admin, settings.Log)
	case "demo":
		return settingsOfDemo()
	case "restore":
		return slices.DeleteFunc(settings.In(settings.Cluster), func(r settings.Row) bool {
			return r.Name == settings.FeatureLevel.Name || r.Name == settings.ConfigFile.Name
		})
	case "recover":
		node, dir := settings.NodeID.Row, settings.DataDir.Row
		node.Help = "Name of the node whose directory it is."
		dir.Help = "Directory of the node that is left; the node must not run."
		return []settings.Row{node, dir}
	case "status", "cluster list", "keys list", "config show", "config history", "config diff", "mirror status":
		return settingsOfClient(settings.AdminToken.Row, settings.AdminReadToken.Row)
	case "cluster join", "cluster promote", "cluster remove", "cluster transfer", "keys rotate", "keys remove",
		"config apply", "config rollback", "mode", "message", "import redis", "import file", "mirror pause", "mirror resume":
		return append(settingsOfClient(settings.AdminToken.Row), settings.Note.Row)
	case "backup":
		return settingsOfClient(settings.AdminToken.Row)
	case "config check":
		listen := settings.Listen.Row
		listen.Help, listen.Default, listen.Value = "Where owr listens: a backend there is doubted.", "", "ADDRESS"
		return []settings.Row{listen}
	case "config route":
		return append(settingsOfClient(settings.AdminToken.Row, settings.AdminReadToken.Row), settings.CookieName.Row)
	case "healthcheck":
		listen, cert := settings.Listen.Row, settings.TLSCert.Row
		listen.Help = "Public listener of the node to ask."
		cert.Help, cert.Unset = "Set where that listener speaks https.", ""
		return []settings.Row{listen, cert}
	}
	return nil
}

// settingsOfDemo are small enough for one person with one browser, and bring a Redis along.
func settingsOfDemo() []settings.Row {
	rows := settings.In(settings.Room, settings.Redis, settings.Log)
	for i := range rows {
		switch rows[i].Name {
		case settings.MaxActive.Name:
			rows[i].Default = "2"
		case settings.RedisHost.Name:
			rows[i].Default, rows[i].Value = "", "HOST"
			rows[i].Help = "Redis to mirror into. Empty: one of the demo's own. off: none."
		}
	}
	return rows
}

// settingsOfClient say which node a command asks, and with which tokens.
func settingsOfClient(tokens ...settings.Row) []settings.Row {
	for i := range tokens {
		tokens[i].Topic = settings.Client
	}
	rows := slices.DeleteFunc(settings.In(settings.Client), func(r settings.Row) bool { return r.Name == settings.Note.Name })
	return append(rows, tokens...)
}

// addSettings gives each command a flag for each of its settings. kong reads the command line
// alone; variables and defaults are package settings' own, and kong knows the defaults only to show
// them.
func addSettings(k *kong.Kong) error {
	for _, command := range k.Model.Leaves(false) {
		for _, row := range settings.ByTopic(settingsOf(command.Path())) {
			group := &kong.Group{Key: row.Topic.Title, Title: row.Topic.Title + ":"}
			for _, flag := range row.Flags() {
				command.Flags = append(command.Flags, newFlag(flag, group))
			}
		}
	}
	return nil
}

// newFlag makes the flag as kong makes one from the field of a struct.
func newFlag(f settings.Flag, group *kong.Group) *kong.Flag {
	target := reflect.ValueOf(new(string)).Elem()
	if f.Toggle {
		target = reflect.ValueOf(new(toggle)).Elem()
	}
	flag := &kong.Flag{
		Value: &kong.Value{
			Name: f.Name, Help: f.Help + " (" + f.Variable + ")", HasDefault: f.Default != "", Default: f.Default,
			Mapper: kong.NewRegistry().RegisterDefaults().ForValue(target),
			Tag:    &kong.Tag{Vars: kong.Vars{usage.Words: strings.Join(f.Words, ",")}},
			Target: target, DefaultValue: reflect.New(target.Type()).Elem(),
		},
		PlaceHolder: f.Value, Group: group,
	}
	if f.Alias != "" {
		flag.Aliases = []string{f.Alias}
	}
	flag.Flag = flag
	return flag
}

// given are the texts of the flags on the command line.
func given(parsed *kong.Context) map[string]string {
	texts := map[string]string{}
	for _, step := range parsed.Path {
		if step.Flag != nil {
			texts[step.Flag.Name] = step.Flag.Target.String()
		}
	}
	return texts
}
