SHELL := bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help

# A checkout may belong to somebody else than the one who builds, which git refuses to describe.
export GOFLAGS := $(filter-out -buildvcs%,$(GOFLAGS)) -buildvcs=false

VERSION  ?= $(shell git describe --tags --always --dirty 2>/dev/null || echo devel)
LINT      = v2.15.0
VULN      = v1.9.0
FUZZTIME ?= 30s
SEEDS    ?= 10000
BENCH    ?= .
ROWS     ?=
IMAGE    ?= owr:local
SOAK     ?= 1h
ROOMS    ?= 1
MUTANTS  ?=
CHAOS    ?= 2
COMPOSE   = $(shell if docker compose version >/dev/null 2>&1; then echo docker compose; else echo docker-compose; fi)

# Most packages wait for the processes that they start, so more run at a time than there are
# processors. The slow ones go first. Results are not cached: Go does not know that they depend on owr.
TEST = go test -count 1 -vet off -timeout 20m -p $$(($$(getconf _NPROCESSORS_ONLN) + 1))
SLOW = ./test ./test/browser ./proxy
# Programs that a few tests need. Without one its tests are skipped; with CI=true they fail.
TOOLS = redis-server chromium curl fish gcc git groff haproxy libnginx-mod-http-lua nginx node openssl \
        prometheus-redis-exporter promtool python3 systemd-analyze zsh

.PHONY: $(shell sed -n 's/^\([a-z0-9-]*\):.*/\1/p' Makefile)

help: ## show this list
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## /{printf "  make %-13s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

build: ## the binary, ./bin/owr
	CGO_ENABLED=0 go build -trimpath -ldflags "-s -w -X main.version=$(VERSION)" -o bin/owr ./cmd/owr

tools: ## install every program that a test uses, by apt
	@scripts/need $(TOOLS)

test: ## the tests: packages, three real nodes with Redis, a real browser
	@scripts/need redis-server chromium || echo "The tests that need these are skipped."
	go build -o bin/test/owr ./cmd/owr
	OWR_TEST_BINARY="$(CURDIR)/bin/test/owr" $(TEST) $(SLOW) ./...

test-full: tools ## the packages whose tests have a long form: more seeds, larger sizes
	OWR_TEST_FULL=1 $(TEST) $$(grep -rlE --include '*_test.go' 'testenv\.(Size|Full)|chromium\.Open' . | xargs -n 1 dirname | sort -u)

test-drivers: tools ## the tests of the proxy without event loops
	$(TEST) -short ./proxy -goroutines

race: tools ## the packages under the race detector, without browsers and processes
	$(TEST) -race -short $$(go list ./... | grep -vE '/(test|bench)(/|$$)')

secure: tools ## the tests of the proxy with clients that speak TLS, under the race detector
	$(TEST) -race -short ./proxy -secure

race-e2e: tools ## the end-to-end tests, with nodes under the race detector
	go build -race -o bin/race/owr ./cmd/owr
	OWR_TEST_BINARY="$(CURDIR)/bin/race/owr" $(TEST) -race -p 2 -parallel 3 ./test/...

apidiff: ## the exported Go names of the last release still work
	scripts/apidiff

wire: ## the bytes that owr is tested with, sent to other proxies: what differs must be explained in test/wire/testdata
	@scripts/need nginx haproxy curl python3 apache2 caddy
	go test -count 1 -timeout 10m ./test/wire -compare -run 'TestCompare|TestServersReadPaths'

fuzz: ## every fuzz target for FUZZTIME (30s)
	@grep -rEo --include '*_test.go' '^func Fuzz\w+' . | while IFS=': ' read -r file _ target; do \
	  echo "fuzz $${file%/*} $$target"; \
	  scripts/fuzz $${file%/*} $$target $(FUZZTIME); \
	done

simulate: ## the cluster's logic under SEEDS (10000) seeded mixtures of delays, losses, pauses, crashes and clocks, the mirror under a twentieth of them
	go test ./cluster -run '^TestSimulation$$' -count 1 -v -timeout 30m -sim-seeds $(SEEDS)
	go test ./mirror -run '^TestSimulation$$' -count 1 -v -timeout 30m -sim-seeds $$(($(SEEDS) / 20))

bench: bench-tools ## owr next to its baselines: table, bench/results, docs/img; ROWS picks some
	go build -o bin/bench ./bench
	bin/bench -rows '$(ROWS)' $(if $(ROWS),-into bench/results/full.json)

bench-quick: bench-tools ## what a busy machine can answer of it, in under three minutes
	go build -o bin/bench ./bench
	bin/bench -quick

bench-tools:
	@scripts/need nginx libnginx-mod-http-lua haproxy wrk redis-server

gobench: ## benchmarks of the packages; BENCH picks some
	go test -run '^$$' -bench '$(BENCH)' -benchmem ./...

e2e: tools ## the end-to-end tests alone, with their log
	go test -count 1 -v ./test/...

faults: tools ## harm of every kind to real nodes under visitors in ROOMS (1) rooms, audited: up to 20 minutes, figures in bin/faults
	@scripts/need strace ip nft
	go test -count 1 -v -timeout 40m ./test/faults -faults -rooms $(ROOMS) -reports $(CURDIR)/bin/faults

faults-quick: tools ## the most telling of it, in under two minutes
	go test -count 1 -v -timeout 10m ./test/faults -faults -quick

abuse: tools ## floods, slow and aborted connections against a real node: minutes, figures in its log
	ulimit -n $$(ulimit -Hn); go test -count 1 -v -timeout 30m ./test/abuse -abuse

abuse-quick: tools ## the same with fewer of them
	go test -count 1 -v -timeout 10m ./test/abuse -quick

abuse-tls: tools ## the same over TLS
	go test -count 1 -v -timeout 10m ./test/abuse -quick -tls

mutants: ## seeded faults, one after the other, and which test catches which; MUTANTS=-quick leaves out slow ones
	@scripts/need redis-server
	OWR_TEST_FULL=1 go run ./test/mutants $(MUTANTS)

soak: tools ## harm at random to one cluster for SOAK (1h), with a leak check; the summary is the end of its log
	go test -count 1 -v -timeout 0 -run TestSoak ./test/faults -soak $(SOAK) -rooms $(ROOMS) -reports $(CURDIR)/bin/soak

lint: bin/golangci-lint-$(LINT) ## golangci-lint, which includes go vet, and the formatters
	$< run
	$< fmt --diff

fmt: bin/golangci-lint-$(LINT) ## format every file
	$< fmt

bin/golangci-lint-$(LINT):
	GOBIN=$(CURDIR)/bin go install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$(LINT)
	mv bin/golangci-lint $@

verify: ## the modules are what go.sum says
	go mod verify

vuln: bin/govulncheck-$(VULN) build ## known vulnerabilities in what the binary holds; skipped where the database does not answer
	@scripts/vuln $< bin/owr

bin/govulncheck-$(VULN):
	GOBIN=$(CURDIR)/bin go install golang.org/x/vuln/cmd/govulncheck@$(VULN)
	mv bin/govulncheck $@

sbom: build ## what the binary is made of, as CycloneDX: bin/owr.cdx.json; the image has it as /sbom.json
	go run ./cmd/sbom bin/owr $(VERSION) >bin/owr.cdx.json

# deploy/ is a module of its own, so that its dependencies are not the product's.
deploy-quick: tools ## alerts, dashboards, the systemd unit and package versions
	cd deploy && $(TEST) . ./grafana ./systemd && $(TEST) ./debian -run TestVersions

deploy-test: tools ## Debian packages, images and the Helm chart, for amd64 and arm64
	@scripts/need lintian qemu-aarch64-static
	@# All tests there build owr: here it is compiled once for them.
	for arch in amd64 arm64; do CGO_ENABLED=0 GOARCH=$$arch go build -trimpath -o /dev/null ./cmd/owr; done
	cd deploy && go test -timeout 20m ./debian ./helm ./image

packages: ## Debian packages and container images for amd64 and arm64, in bin/packages
	@mkdir -p bin/packages
	@export SOURCE_DATE_EPOCH=$$(git log -1 --format=%ct 2>/dev/null || true); cd deploy; \
	for arch in amd64 arm64; do go run ./debian -version "$(VERSION)" -arch $$arch -out ../bin/packages; done; \
	rm -rf ../bin/packages/image; go run ./image -version "$(VERSION)" -out ../bin/packages/image

cover: tools ## statement coverage of all tests, in cover.out
	go test -coverpkg ./... -coverprofile cover.out ./...
	go tool cover -func cover.out | tail -n 1

image: ## the container image, owr:local
	docker build --build-arg VERSION=$(VERSION) -t $(IMAGE) .

up: ## three nodes, Redis and an origin in containers: http://localhost:8080
	$(COMPOSE) up --build --detach

down: ## end what `make up` started, and its volumes
	$(COMPOSE) down --volumes

compose-test: ## run docker-compose.yml for real and kill its leader; skipped where no engine answers
	@if docker version >/dev/null 2>&1; then \
	  OWR_COMPOSE_TEST=1 go test -count 1 -v -timeout 15m ./test/compose; \
	else \
	  echo "SKIP compose-test: no container engine answers (docker version fails)"; \
	fi

# The scripts and sections of the acceptance kit for what is built, the longest first.
OPERATE = api import redis metrics access_log deploy stream history
ACCEPT ?= 05_rooms.py 06_visitors.py 04_http.py 02_cluster.py $(OPERATE:%=07_operate.py:%) 01_main_job.py

accept: build ## the acceptance kit beside the checkout, where there is one; ACCEPT picks scripts
	@scripts/accept bin/owr $(ACCEPT)

chaos: build ## the kit's random faults for CHAOS (2) minutes
	@MINUTES=$(CHAOS) scripts/accept bin/owr 03_chaos.py

ci: tools ## what CI runs
	@scripts/steps build verify vuln sbom lint apidiff test test-drivers race faults-quick deploy-quick accept

check-all: tools ## the slow checks that CI leaves out; run it before a release
	@FUZZTIME=2s MUTANTS=-quick scripts/steps test-full secure race-e2e fuzz mutants \
	  abuse-quick abuse-tls wire deploy-test compose-test chaos bench-quick
