# payhub: `make run` makes a first payment, `make test` runs the unit and payment tests, `make help` lists the rest.

SHELL := /bin/sh
GO ?= go
TOOL := $(GO) tool -modfile=tools.mod
BIN := bin/payhub
STAY ?= 1
DIST ?= dist
# The profile for which make dist optimises. That compiles every package again, which PGO=off spares.
PGO ?= deploy/dist/cpu.pprof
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

# The packages that have tests with the tag integration. The longest start first, so that no core idles at the end.
INTEGRATION = ./test/connectors ./test/rails ./test/histories ./test/payments \
	$(sort $(patsubst %/,./%,$(dir $(shell git grep --untracked -l '^//go:build .*integration' -- '*_test.go'))))
# Their Raft runs on real timers, and would lose its leaders beside other tests.
CLUSTERS := ./engine/node ./test/cluster
# What runs on many goroutines, and does not need the hub to be compiled again for the race detector. The slow tier has the rest.
CONCURRENT := ./engine/backup ./engine/cluster/... ./engine/export ./engine/gateway ./engine/internal/storage ./engine/partition \
	./engine/raftlog ./connectors/sdk ./internal/platform/gather

.PHONY: console help run demo build dist test test-race test-storage test-integration check format lint mod tidy generated compat vulncheck shellcheck modeler-check console-check site-check generate bench slow torture setup setup-test clean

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

test: needs-test build ## the tests without a build tag: each rule beside its code, and some whole hubs on a fake clock
	@GOGC=400 .ci/test $@ -short -p=3 ./...

test-integration: needs-integration build ## the tests with the tag integration: rails, histories, PostgreSQL, crashes, stored data, libraries
	@.ci/test $@ -tags=integration -p=4 $(filter-out $(CLUSTERS),$(INTEGRATION))
	CHECK=browser test/console/run

test-race: needs-test build ## the concurrent parts of the engine, and clusters, under the race detector
	@GOGC=400 .ci/test $@ -race -short -p=3 $(CONCURRENT)
	@.ci/test clusters -race -tags=integration -p=1 $(CLUSTERS)

slow: needs-all build ## all other tests, in parts of at most 40 minutes (PARTS='rails chaos': only those)
	@.ci/slow $(PARTS)

torture: needs-integration build ## tests with new seeds, and fuzzing (PARTS=histories: only those)
	@.ci/torture $(PARTS)

test-storage: ## the tests of the RocksDB store alone, to try another version with ROCKSDB_PREFIX
	$(GO) test -short -count=1 ./engine/internal/storage

check: needs-check ## every static check
	@GOGC=400 GOMEMLIMIT=4GiB .ci/progress 'make $@' $(MAKE) --jobs=2 --output-sync --no-print-directory \
		lint format mod tidy generated shellcheck modeler-check console-check site-check

format:
	@files=$$($(TOOL) gofumpt -l $$(.ci/go-files)); \
	if [ -n "$$files" ]; then echo "not formatted (fix: make fmt):"; echo "$$files"; exit 1; fi

.PHONY: fmt
fmt: ## format every Go file
	$(TOOL) gofumpt -w $$(.ci/go-files)

lint: ## the checks of go vet and staticcheck, on all Go code and the tests of every tier
	$(GO) build -modfile=tools.mod -o .cache/bin/lint .ci/lint.go
	.cache/bin/lint -tags=slow,tidy ./...
	cd deploy/dist && ../../.cache/bin/lint .

# -e: a module that only tests of our dependencies' tests need can be had at some times and places and not at
# others; what it adds to go.sum is no mistake of ours. What we need ourselves is checked by vet.
mod:
	$(GO) mod verify
	@changes=$$($(GO) mod tidy -e -diff 2>/dev/null); status=$$?; \
	if { [ $$status != 0 ] && [ -z "$$changes" ]; } || printf '%s\n' "$$changes" | grep -q -e '^diff current/go.mod' -e '^-[^-]'; then \
		printf '%s\n' "$$changes"; echo "go.mod or go.sum is not tidy (fix: go mod tidy -e)"; exit 1; \
	fi

tidy: ## the house rules: imports, purity, sizes, docs
	$(GO) test -vet=off -count=1 -tags=tidy ./test/tidy

generated: ## generated code is current
	@out=$$(mktemp -d) && trap 'rm -rf "$$out"' EXIT && OUT=$$out engine/gatewaypb/generate.sh && OUT=$$out connectors/adapter/generate/run && \
	OUT=$$out connectors/client/generate/run && \
	for file in $$(cd "$$out" && find . -name '*.go' -o -name '*.py' -o -name '*.ts' -o -name '*.java' -o -name '*.json'); do cmp "$$out/$$file" "$$file" || { echo "fix: make generate"; exit 1; }; done

compat: ## each command, flag, setting and route of the last release exists, or CHANGELOG.md names it
	$(GO) test -vet=off -count=1 -run '^TestReleased' ./hub/internal/cli

vulncheck: setup ## known vulnerabilities in the code that payhub calls (needs the internet)
	$(GO) run golang.org/x/vuln/cmd/govulncheck@latest ./...

shellcheck:
	git grep -Il '^#!/bin/sh' -- ':!*.go' ':!*.md' ':!Makefile' | xargs shellcheck --severity=warning --external-sources

modeler-check: ## the linter of Camunda Modeler finds nothing in the shipped flows
	test/modeler/run

console-check: ## svelte-check, and the committed console and its API types are what their sources build
	CHECK=build test/console/run

site-check: ## the linters and type checkers of the manual's site
	CHECK=lint test/site/run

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

clean:
	rm -rf bin dist .cache
