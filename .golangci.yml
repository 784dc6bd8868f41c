version: "2"

run:
  timeout: 10m

linters:
  default: none
  enable:
    - depguard
    - errcheck
    - errorlint
    - forbidigo
    - govet
    - ineffassign
    - misspell
    - modernize
    - nolintlint
    - revive
    - sloglint
    - staticcheck
    - unconvert
    - unused
    - usetesting
  settings:
    # Imports point down: cmd/owr, then proxy, admin, settings, mirror and cluster, then queue and route.
    depguard:
      rules:
        queue:
          list-mode: strict
          files: ["**/queue/*.go", "!$test"]
          allow: [$gostd]
          deny:
            - {pkg: net, desc: "package queue decides; it neither listens nor dials"}
            - {pkg: os, desc: "package queue reads no environment and no files"}
            - {pkg: log, desc: "package queue writes no log"}
            - {pkg: math/rand, desc: "equal logs must give equal tables (I7)"}
            - {pkg: crypto/rand, desc: "equal logs must give equal tables (I7)"}
        route:
          list-mode: strict
          files: ["**/route/*.go", "!$test"]
          allow: [$gostd]
          deny:
            - {pkg: net$, desc: "package route decides; it neither listens nor dials"}
            - {pkg: net/http, desc: "package route decides; it neither listens nor dials"}
            - {pkg: os, desc: "package route reads no environment and no files"}
            - {pkg: log, desc: "package route writes no log"}
            - {pkg: time, desc: "equal rules must give equal rooms, at any time"}
            - {pkg: math/rand, desc: "equal rules must give equal rooms"}
        proxy:
          files: ["**/proxy/**/*.go"]
          deny:
            - {pkg: github.com/openwaitingroom/owr/admin, desc: "strangers: declare the interface you need"}
            - {pkg: github.com/openwaitingroom/owr/cluster, desc: "strangers: declare the interface you need"}
            - {pkg: github.com/openwaitingroom/owr/mirror, desc: "strangers: declare the interface you need"}
        admin:
          files: ["**/admin/**/*.go"]
          deny:
            - {pkg: github.com/openwaitingroom/owr/cluster, desc: "strangers: declare the interface you need"}
            - {pkg: github.com/openwaitingroom/owr/mirror, desc: "strangers: declare the interface you need"}
            - {pkg: github.com/openwaitingroom/owr/proxy, desc: "strangers: declare the interface you need"}
        settings:
          files: ["**/settings/*.go"]
          deny:
            - {pkg: github.com/openwaitingroom/owr/admin, desc: "the table knows nobody who reads it"}
            - {pkg: github.com/openwaitingroom/owr/cluster, desc: "the table knows nobody who reads it"}
            - {pkg: github.com/openwaitingroom/owr/mirror, desc: "the table knows nobody who reads it"}
            - {pkg: github.com/openwaitingroom/owr/proxy, desc: "the table knows nobody who reads it"}
        mirror:
          files: ["**/mirror/**/*.go"]
          deny:
            - {pkg: github.com/openwaitingroom/owr/admin, desc: "strangers: declare the interface you need"}
            - {pkg: github.com/openwaitingroom/owr/cluster, desc: "strangers: declare the interface you need"}
            - {pkg: github.com/openwaitingroom/owr/proxy, desc: "strangers: declare the interface you need"}
        cluster:
          files: ["**/cluster/**/*.go"]
          deny:
            - {pkg: github.com/openwaitingroom/owr/admin, desc: "strangers: declare the interface you need"}
            - {pkg: github.com/openwaitingroom/owr/mirror, desc: "strangers: declare the interface you need"}
            - {pkg: github.com/openwaitingroom/owr/proxy, desc: "strangers: declare the interface you need"}
        disk:
          files: ["**/cluster/disk/*.go"]
          deny:
            - {pkg: github.com/openwaitingroom/owr/cluster, desc: "the disk knows no cluster: its opener tells it what it needs"}
            - {pkg: github.com/openwaitingroom/owr/queue, desc: "the disk knows no rooms: its opener tells it what it needs"}
        peer:
          files: ["**/cluster/peer/*.go"]
          deny:
            - {pkg: github.com/openwaitingroom/owr/cluster, desc: "the port carries frames and does not know what they mean"}
            - {pkg: github.com/openwaitingroom/owr/queue, desc: "the port carries frames and does not know what they mean"}
        internal:
          files: ["**/internal/**/*.go", "!**/proxy/internal/**"]
          deny:
            - {pkg: github.com/openwaitingroom/owr/admin, desc: "helpers know no domain word"}
            - {pkg: github.com/openwaitingroom/owr/cluster, desc: "helpers know no domain word"}
            - {pkg: github.com/openwaitingroom/owr/mirror, desc: "helpers know no domain word"}
            - {pkg: github.com/openwaitingroom/owr/proxy, desc: "helpers know no domain word"}
            - {pkg: github.com/openwaitingroom/owr/queue, desc: "helpers know no domain word"}
        all:
          files: ["**/*.go"]
          deny:
            - {pkg: io/ioutil, desc: "use io and os"}
            - {pkg: github.com/pkg/errors, desc: "use errors and fmt.Errorf"}
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^time\.(Now|Since|Until|Sleep|After|Tick|NewTimer|NewTicker)$
          msg: the time of package queue is the leader's, and comes in the batch
        - pattern: ^fmt\.Print.*$
          msg: package queue writes nothing
    misspell:
      locale: US
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: blank-imports
        - name: context-as-argument
          arguments: [{allow-types-before: "*testing.T,testing.TB"}]
        - name: context-keys-type
        - name: dot-imports
        - name: error-naming
        - name: error-return
        - name: error-strings
        - name: exported
        - name: increment-decrement
        - name: indent-error-flow
        - name: range
        - name: receiver-naming
        - name: superfluous-else
        - name: time-naming
        - name: unexported-return
        - name: unreachable-code
        - name: unused-parameter
        - name: var-declaration
    staticcheck:
      # Beside golangci-lint's own exceptions: c.Conn.Close() says whose Close it is.
      checks: [all, -ST1000, -ST1003, -ST1016, -ST1020, -ST1021, -ST1022, -QF1008]
    sloglint:
      no-mixed-args: true
      key-naming-case: snake
      msg-style: lowercased
      static-msg: true
  exclusions:
    generated: strict
    presets: [std-error-handling]
    rules:
      - path-except: (^|/)queue/
        linters: [forbidigo]
      - path: _test\.go$
        linters: [errcheck, forbidigo]
      - path: _test\.go$
        text: unused-parameter

formatters:
  enable: [gci, gofumpt]
  settings:
    gci:
      sections: [standard, default, prefix(github.com/openwaitingroom/owr)]
    gofumpt:
      module-path: github.com/openwaitingroom/owr
