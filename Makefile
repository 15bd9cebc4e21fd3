# Each target is a plain command that also works alone.
SWIFT ?= swift
RELEASE = STAND_IN=.build/static-libraries/FoundationEssentials.o $(SWIFT) build -c release --static-swift-stdlib --disable-local-rpath --product strom
SOURCES = Package.swift Sources Tests benchmarks scripts
# The commit whose clusters this build must upgrade.
RELEASED = 20ceb15

.DEFAULT_GOAL := help
.PHONY: help run build release test microbench unit lint format generate docs simulate compat containers conformance fuzz million churn bank tier kernel-tls faults operator upgrade bench bench-full package package-test install dependencies clean

help: ## Lists the targets.
	@grep -E '^[a-z-]+:.*##' $(MAKEFILE_LIST) | awk -F ':.*## ' '{printf "  %-14s %s\n", $$1, $$2}'

run: dependencies release ## Installs dependencies, builds, and starts a broker on 127.0.0.1:9092 (ARGS="--port 9093").
	.build/release/strom serve $(ARGS)

build: ## Makes a debug build.
	$(SWIFT) build

release: ## Makes a release build: one binary, .build/release/strom.
	SWIFT=$(SWIFT) scripts/static-libraries
	$(RELEASE)

test: dependencies lint unit release microbench compat ## Runs every check that a change must pass.

microbench: ## Checks how often the steps of a Produce and a Fetch allocate memory.
	$(SWIFT) build -c release --static-swift-stdlib --product Microbenchmarks
	.build/release/Microbenchmarks

unit: ## Runs the unit, architecture and simulation tests.
	SWIFT_DETERMINISTIC_HASHING=1 SWIFT_BACKTRACE=enable=no $(SWIFT) test --parallel
	$(SWIFT) test --package-path benchmarks

lint: ## Checks the format of Swift files, and shell and Python files with shellcheck, ruff and mypy.
	$(SWIFT) format lint --strict --recursive --parallel $(SOURCES)
	scripts/lint

format: ## Formats every source file.
	$(SWIFT) format --in-place --recursive --parallel $(SOURCES)

generate: ## Generates Sources/KafkaMessages/Messages from the schema.
	$(SWIFT) run MessageCompiler Sources/KafkaMessages/Schema Sources/KafkaMessages/Messages Tests/KafkaMessagesTests

docs: ## Generates the pages that come from tables.
	RENDER_DOCS=1 $(SWIFT) test --filter 'ArchitectureTests|ReferenceTests|AnsweredApisTests|AdminTests.MetricsTests'

simulate: ## Runs the simulation for SEEDS seeds (10,000).
	SWIFT=$(SWIFT) scripts/simulate

compat: ## Tests the release build with real clients, the conformance cases and hostile input.
	compat-tests/setup
	compat-tests/all

containers: release ## Builds the image with podman, starts it by Testcontainers, and validates the Kubernetes manifests.
	compat-tests/containers/engine

conformance: ## Runs the conformance cases.
	compat-tests/conformance/on-strom

million: ## Sends a million records in each codec with kcat, and kills the broker meanwhile.
	compat-tests/million/run

churn: ## Tests groups for DURATION seconds (60) while consumers join, leave and crash; RESTARTS=N restarts the broker.
	compat-tests/groups/churn --seconds $${DURATION:-60} --restarts $${RESTARTS:-0}

bank: ## Tests transactions for DURATION seconds (60) while the broker and clients are killed and paused.
	compat-tests/transactions/bank --seconds $${DURATION:-60}

tier: ## Tests object storage with Ceph's S3 gateway, which it installs.
	compat-tests/tier/run --server ceph --large

kernel-tls: ## Tests encryption by the kernel; in a virtual machine, which it installs, if this kernel has no TLS.
	compat-tests/security/kernel

faults: ## Tests three brokers for MINUTES (2) while they are killed, paused and cut off, and their disks fail.
	compat-tests/faults/run --minutes $${MINUTES:-2} $(ARGS)

operator: ## Follows the manual's procedures on three to five nodes under load for MINUTES (2).
	compat-tests/operator/run --minutes $${MINUTES:-2} $(ARGS)

upgrade: $(if $(STROM_BEFORE),,.build-$(RELEASED)/strom) ## Upgrades clusters of the last release under load; builds it unless STROM_BEFORE=PATH names it.
	STROM_BEFORE=$(or $(STROM_BEFORE),$<) compat-tests/operator/upgrade $(ARGS)
	STROM_BEFORE=$(or $(STROM_BEFORE),$<) compat-tests/operator/runbooks
	STROM_BEFORE=$(or $(STROM_BEFORE),$<) compat-tests/tier/run --only upgraded

.build-$(RELEASED)/strom:
	mkdir -p $(@D)/source
	git archive $(RELEASED) | tar -x -C $(@D)/source
	$(MAKE) -C $(@D)/source release
	cp $(@D)/source/.build/release/strom $@
	rm -rf $(@D)/source

fuzz: ## Tests the release build with hostile connections.
	compat-tests/fuzz/run
	compat-tests/fuzz/values

bench: release ## Measures the main workloads in under ten minutes (PAGE=docs/manual/performance.md updates that page).
	benchmarks/run $(if $(PAGE),--page $(PAGE)) $(ARGS)

bench-full: release ## Measures all workloads in HOURS (3) (ARGS=--resume continues an interrupted run).
	benchmarks/run --pace full --hours $(or $(HOURS),3) $(ARGS)

package: $(if $(STROM),,dependencies release) ## Builds the Debian package, a tarball and the Python wheel in dist (STROM=PATH packages that binary).
	packaging/deb dist
	packaging/tarball dist
	packaging/wheel dist

package-test: ## Installs the packages of dist into a fresh Debian and uses them there.
	compat-tests/packages/debian dist

install: $(if $(STROM),,.build/release/strom) ## Installs the program, man page, completions and systemd unit (PREFIX=/usr/local DESTDIR= STROM=PATH).
	packaging/install

.build/release/strom:
	$(MAKE) dependencies release

dependencies: ## Installs missing system libraries (Debian).
	scripts/install-dependencies

clean: ## Deletes all build products.
	rm -rf .build .build-$(RELEASED) dist compat-tests/out
