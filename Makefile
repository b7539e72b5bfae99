# payhub: `make run` makes a first payment, `make test` runs the unit and payment tests, `make help` lists the rest.

SHELL := /bin/sh
GO ?= go
TOOL := $(GO) tool -modfile=tools.mod
BIN := bin/payhub
STAY ?= 1
# The time of make torture. PARTS names some of its parts; the default is all.
BUDGET ?= 2h
DIST ?= dist
# The profile for which make dist optimises. That compiles every package again, which PGO=off spares.
PGO ?= deploy/dist/cpu.pprof
# Property tests draw from this seed, so that a run can be repeated; make torture draws a new one.
SEED ?= 1
VERSION ?= $(shell git describe --tags --always --dirty 2>/dev/null)
LDFLAGS := -w -X github.com/payhub/payhub/hub/internal/cli.linkedVersion=$(VERSION)
export CGO_ENABLED := 1
C_FLAGS := $(filter-out -g,$(shell $(GO) env CGO_CFLAGS))
# The system's RocksDB is linked, or the one below ROCKSDB_PREFIX. From version 8 on it needs the header in engine/internal/storage/compat.
ifdef ROCKSDB_PREFIX
export ROCKSDB_PREFIX
export CGO_CFLAGS := -I$(CURDIR)/engine/internal/storage/compat -I$(ROCKSDB_PREFIX)/include $(C_FLAGS)
# A RocksDB that is built with jemalloc crashes unless the program links jemalloc too.
JEMALLOC := $(if $(wildcard $(ROCKSDB_PREFIX)/lib/libjemalloc.so),-ljemalloc)
export CGO_LDFLAGS := -L$(ROCKSDB_PREFIX)/lib -Wl,-rpath,$(ROCKSDB_PREFIX)/lib $(JEMALLOC) $(shell $(GO) env CGO_LDFLAGS)
else
# Each recipe evaluates these two anew, because setup may have installed RocksDB since make started.
ROCKSDB_7 = $(shell $(CC) $(C_FLAGS) -E -include rocksdb/c.h -xc /dev/null 2>/dev/null | grep set_block_cache_compressed)
export CGO_CFLAGS = $(if $(ROCKSDB_7),,-I$(CURDIR)/engine/internal/storage/compat )$(C_FLAGS)
endif
# Every build gets the same flags, also one that a test starts, because other flags compile everything again.
# - Without paths in the objects, every checkout shares one build cache.
# - Only a debugger needs DWARF. Stack traces and profiles work without it.
# - The compiler and the linker collect less garbage. payhub does not inherit that setting.
export GOFLAGS := $(shell $(GO) env GOFLAGS) -trimpath -gcflags=all=-dwarf=false '-toolexec=env GOGC=2000 GOMEMLIMIT=1500MiB'
# By default npm asks the registry about packages that it has cached, and waits a quarter of an hour for each request that stalls.
export npm_config_prefer_offline := true
export npm_config_fetch_timeout := 45000
export npm_config_fetch_retries := 5
export npm_config_fetch_retry_maxtimeout := 10000
GATE = SEED=$(SEED) RAPID_SEED=$(SEED) PAYHUB_BIN='$(CURDIR)/$(BIN)' .ci/progress 'make $@' $(GO) run ./test/gate $@

.PHONY: console help run demo build dist test test-race test-storage test-integration check format lint vet mod tidy generated compat vulncheck shellcheck modeler-check console-check generate bench torture setup setup-test clean

help: ## list the targets
	@sed -n 's/^\([a-z-]*\):.*## /\1\t/p' $(MAKEFILE_LIST) | expand -t 14

run: build ## build, start payhub dev, make one payment, stay up (STAY=0: end after it)
	@PAYHUB=$(BIN) STAY=$(STAY) .ci/first-payment

demo: build ## build, and start a hub with payments and work to try in the console
	@$(BIN) dev --demo --temporary

build: setup ## build bin/payhub
	@mkdir -p bin
	$(GO) build -v -ldflags '$(LDFLAGS)' -o $(BIN) ./cmd/payhub

dist: setup ## tarball, .deb, OCI image, SBOM and checksums in dist/ (on Debian or Ubuntu)
	$(GO) -C deploy/dist run . -out '$(DIST)' -version '$(or $(VERSION),devel)' -pgo '$(PGO)'

.PHONY: sdks
sdks: ## wheels, npm packages and jars of the client libraries, connector SDKs and adapter libraries in dist/sdks (LANGUAGES=python: only those)
	connectors/package-sdks '$(DIST)/sdks' $(LANGUAGES)

.PHONY: docs
docs: needs-docs ## the manual as a site with search, in dist/docs (needs Python 3.15 and npm)
	@deploy/site/build

setup: ## install what is missing to build
	@.ci/setup build

setup-test: ## install what is missing for all tiers of tests
	@.ci/setup all

# Each tier installs only what it needs.
needs-%: setup
	@.ci/setup $*

test: needs-test build ## unit, scenario and property tests; whole hubs in process on a fake clock
	@$(GATE)

test-race: needs-test build ## the concurrent packages and a selection of whole-hub scenarios under the race detector
	@$(GATE)

test-storage: ## the tests of the RocksDB store alone, to try another version with ROCKSDB_PREFIX
	$(GO) test -short -count=1 ./engine/internal/storage

test-integration: needs-integration build ## real processes and servers: cluster, crash, upgrade, Kafka, PostgreSQL, clients, browser
	@$(GATE)
	$(GO) -C deploy/dist test -vet=off .

check: needs-check ## every static check
	@GOGC=400 GOMEMLIMIT=4GiB .ci/progress 'make $@' $(MAKE) --jobs=2 --output-sync --no-print-directory \
		format vet lint mod tidy generated compat shellcheck modeler-check console-check

# Two go commands share no work in flight, so the checks that run side by side would each compile the same packages.
.PHONY: compiled
vet lint tidy compat: compiled
compiled:
	@$(GO) list -export -test ./... >/dev/null

format:
	@files=$$($(TOOL) gofumpt -l $$(.ci/go-files)); \
	if [ -n "$$files" ]; then echo "not formatted (fix: make fmt):"; echo "$$files"; exit 1; fi

.PHONY: fmt
fmt: ## format every Go file
	$(TOOL) gofumpt -w $$(.ci/go-files)

# vet opens the source of a cgo package at the path where the cache first saw it, which may be a checkout that is gone. The define
# gives such a package a cache entry for this checkout.
vet:
	$(GO) vet $$($(GO) list -f '{{if not .CgoFiles}}{{.ImportPath}}{{end}}' ./...)
	CGO_CPPFLAGS="-DCHECKOUT=$$(pwd | cksum | cut -d' ' -f1)" $(GO) vet $$($(GO) list -f '{{if .CgoFiles}}{{.ImportPath}}{{end}}' ./...)
	$(GO) -C deploy/dist vet .

lint:
	$(TOOL) staticcheck ./...
	staticcheck=$$($(TOOL) -n staticcheck) && cd deploy/dist && "$$staticcheck" .

# -e: a module that only tests of our dependencies' tests need can be had at some times and places and not at
# others; what it adds to go.sum is no mistake of ours. What we need ourselves is checked by vet.
mod:
	$(GO) mod verify
	@changes=$$($(GO) mod tidy -e -diff 2>/dev/null); status=$$?; \
	if { [ $$status != 0 ] && [ -z "$$changes" ]; } || printf '%s\n' "$$changes" | grep -q -e '^diff current/go.mod' -e '^-[^-]'; then \
		printf '%s\n' "$$changes"; echo "go.mod or go.sum is not tidy (fix: go mod tidy -e)"; exit 1; \
	fi

tidy: ## the house rules: imports, purity, sizes, docs
	$(GO) test -vet=off -count=1 ./test/tidy

generated: ## generated code is current
	@out=$$(mktemp -d) && trap 'rm -rf "$$out"' EXIT && OUT=$$out engine/gatewaypb/generate.sh && OUT=$$out connectors/adapter/generate/run && \
	OUT=$$out connectors/client/generate/run && \
	for file in $$(cd "$$out" && find . -name '*.go' -o -name '*.py' -o -name '*.ts' -o -name '*.java' -o -name '*.json'); do cmp "$$out/$$file" "$$file" || { echo "fix: make generate"; exit 1; }; done

compat: ## each command, flag, setting and route of the last release exists, or CHANGELOG.md names it
	$(GO) test -vet=off -count=1 -run '^TestReleased' ./hub/internal/cli

vulncheck: setup ## known vulnerabilities in the code that payhub calls (needs the internet)
	$(GO) run golang.org/x/vuln/cmd/govulncheck@latest ./...

shellcheck:
	git grep -Il '^#!/bin/sh' -- ':!*.go' ':!*.md' ':!Makefile' | xargs shellcheck --severity=warning

modeler-check: ## the linter of Camunda Modeler finds nothing in the shipped flows
	test/modeler/run

console-check: ## svelte-check, and the committed console and its API types are what their sources build
	CHECK=build test/console/run

generate: setup client-types ## rebuild generated code
	$(GO) generate ./...
	connectors/adapter/generate/run

.PHONY: client-types
client-types: ## generate the types and methods of the client libraries from the OpenAPI file of /v1
	connectors/client/generate/run

console: ## generate the API types of the console, and build it (needs Node.js 26)
	cd hub/internal/operators/console/web && npm ci --no-audit --no-fund && npm run types && npm run build

bench: setup ## benchmarks; each figure with its ratio to a baseline of the same run
	@.ci/bench

torture: needs-integration build ## chaos, thousands of seeds and payments, fuzzing, latency marks, within BUDGET (2h); draws a new seed
	PAYHUB_BIN='$(CURDIR)/$(BIN)' $(GO) run ./test/gate torture '$(BUDGET)' $(PARTS)

clean:
	rm -rf bin dist .cache
