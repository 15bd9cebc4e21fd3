# Each target is a plain command that also works alone.
SWIFT ?= swift
# Package.swift cannot give options to other packages. With these the linker leaves out what we do not call of them.
RELEASE_BUILD = $(SWIFT) build -c release --static-swift-stdlib -Xswiftc -Xfrontend -Xswiftc -internalize-at-link -Xswiftc -Xfrontend -Xswiftc -function-sections
RELEASE = STAND_INS=.build/static-libraries $(RELEASE_BUILD) --disable-local-rpath --product strom
SOURCES = Package.swift Sources Tests benchmarks scripts
# The tests have a build folder of their own, so that they build while the release does. It has no debug information.
TEST_BUILD = $(SWIFT) build --build-tests --scratch-path .build-test -debug-info-format none -Xswiftc -use-ld=lld
# Tests from outside build the release first, unless STROM=PATH names a program.
PROGRAM = $(if $(STROM),,release)
# The commit whose clusters this build must upgrade.
RELEASED = 20ceb15

.DEFAULT_GOAL := help
.PHONY: help run build release check test test-long microbench unit test-build test-dependencies sanitize lint format generate docs simulate compat containers conformance fuzz million churn bank tier kernel-tls faults operator upgrade bench bench-full bench-build bench-test package package-test install dependencies clean

help: ## Lists the targets.
	@grep -E '^[a-z-]+:.*##' $(MAKEFILE_LIST) | awk -F ':.*## ' '{printf "  %-18s %s\n", $$1, $$2}'

run: dependencies release ## Installs dependencies, builds, and starts a broker on 127.0.0.1:9092, with HTTP on port 9644 (ARGS="--port 9093").
	scripts/install-dependencies libmicrohttpd12 librocksdb7.8
	.build/release/strom serve --http auto $(ARGS)

build: ## Makes a debug build.
	$(SWIFT) build

release: ## Makes a release build: one binary, .build/release/strom.
	SWIFT=$(SWIFT) scripts/static-libraries
	$(RELEASE)

check: ## Runs the quick checks of what differs from origin/main (BASE=COMMIT for another commit).
	compat-tests/all --suite check $(ARGS)

test: ## Runs every check that a change must pass (ARGS="unit tier" runs some parts).
	compat-tests/all --suite test $(ARGS)

test-long: ## Runs them with random seeds and tight time limits, and adds packages, containers, sanitizers and fuzzers.
	compat-tests/all --suite long $(ARGS)

microbench: ## Checks how often the steps of a Produce and a Fetch allocate memory.
	$(RELEASE_BUILD) --product Microbenchmarks
	.build/release/Microbenchmarks

unit: test-dependencies test-build ## Runs the unit, architecture and simulation tests (ONLY=PATTERN runs some).
	scripts/swift-tests $(if $(ONLY),'$(ONLY)')

test-build:
	$(TEST_BUILD)

# The tests load these libraries. The packages are resolved once, before two builds need them.
test-dependencies: dependencies
	scripts/install-dependencies libmicrohttpd12 librocksdb7.8 libcurl4 openssl
	$(SWIFT) package resolve

sanitize: test-dependencies ## Runs unit tests with a sanitizer (SANITIZER=address or thread).
	SWIFT=$(SWIFT) scripts/sanitize $(or $(SANITIZER),address)

LINTED = $(if $(CHANGED),$(sort Package.swift $(wildcard $(filter $(SOURCES:=/%.swift),$(shell scripts/changed-files)))),$(SOURCES))
lint: ## Checks the format of Swift, C and JavaScript, and lints C, JavaScript, shell, Python and links (CHANGED=yes: only changed Swift files).
	@status=0; $(SWIFT) format lint --strict --recursive --parallel $(LINTED) || status=1; scripts/lint || status=1; scripts/check-links || status=1; exit $$status

format: ## Formats Swift, C and JavaScript files.
	$(SWIFT) format --in-place --recursive --parallel $(SOURCES)
	scripts/lint --format

generate: ## Generates Sources/KafkaMessages/Messages from the schema.
	$(SWIFT) run MessageCompiler Sources/KafkaMessages/Schema Sources/KafkaMessages/Messages Tests/KafkaMessagesTests

docs: test-build ## Generates the pages that come from tables.
	RENDER_DOCS=1 scripts/swift-tests 'ArchitectureTests|ReferenceTests|AnsweredApisTests|AdminTests.MetricsTests'

simulate: ## Runs the simulation for SEEDS seeds (10,000).
	SWIFT=$(SWIFT) scripts/simulate

compat: $(PROGRAM) ## Tests the release build with real clients, the conformance cases and hostile input.
	compat-tests/setup
	compat-tests/all

containers: release ## Builds the image with podman, starts it by Testcontainers, and validates the Kubernetes manifests.
	compat-tests/containers/engine

conformance: $(PROGRAM) ## Runs the conformance cases.
	compat-tests/conformance/on-strom

million: $(PROGRAM) ## Sends a million records in each codec with kcat, and kills the broker meanwhile.
	compat-tests/million/run

churn: $(PROGRAM) ## Tests groups for DURATION seconds (60) while consumers join, leave and crash; RESTARTS=N restarts the broker.
	compat-tests/groups/churn --seconds $${DURATION:-60} --restarts $${RESTARTS:-0}

bank: $(PROGRAM) ## Tests transactions for DURATION seconds (60) while the broker and clients are killed and paused.
	compat-tests/transactions/bank --seconds $${DURATION:-60}

tier: $(PROGRAM) ## Tests object storage with Ceph's S3 gateway, which it installs.
	compat-tests/tier/run --server ceph --large

kernel-tls: $(PROGRAM) ## Tests encryption by the kernel; in a virtual machine, which it installs, if this kernel has no TLS.
	compat-tests/security/kernel

faults: $(PROGRAM) ## Tests three brokers for MINUTES (2) while they are killed, paused and cut off, and their disks fail.
	compat-tests/faults/run --minutes $${MINUTES:-2} $(ARGS)

operator: $(PROGRAM) ## Follows the manual's procedures on three to five nodes under load for MINUTES (2).
	compat-tests/operator/run --minutes $${MINUTES:-2} $(ARGS)

upgrade: $(PROGRAM) $(if $(STROM_BEFORE),,.build-$(RELEASED)/strom) ## Upgrades clusters of the last release under load; builds it unless STROM_BEFORE=PATH names it.
	STROM_BEFORE=$(or $(STROM_BEFORE),$<) compat-tests/operator/upgrade $(ARGS)
	STROM_BEFORE=$(or $(STROM_BEFORE),$<) compat-tests/operator/runbooks
	STROM_BEFORE=$(or $(STROM_BEFORE),$<) compat-tests/tier/run --only upgraded
	STROM_BEFORE=$(or $(STROM_BEFORE),$<) compat-tests/.venv/bin/python3 compat-tests/journal/run

.build-$(RELEASED)/strom:
	mkdir -p $(@D)/source
	git archive $(RELEASED) | tar -x -C $(@D)/source
	$(MAKE) -C $(@D)/source release
	cp $(@D)/source/.build/release/strom $@
	rm -rf $(@D)/source

fuzz: $(PROGRAM) ## Tests the release build with hostile connections.
	compat-tests/fuzz/run
	compat-tests/fuzz/values

bench: release ## Measures the main workloads in about ten minutes (PAGE=docs/manual/performance.md updates that page).
	compat-tests/setup
	STROM=$(or $(STROM),.build/release/strom) benchmarks/run $(if $(PAGE),--page $(PAGE)) $(ARGS)

bench-full: release ## Measures all workloads in HOURS (3) (ARGS=--resume continues an interrupted run).
	compat-tests/setup
	STROM=$(or $(STROM),.build/release/strom) benchmarks/run --pace full --hours $(or $(HOURS),3) $(ARGS)

bench-build:
	$(SWIFT) build -c release --package-path benchmarks

bench-test:
	$(SWIFT) test --package-path benchmarks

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
	rm -rf .build .build-test .build-address .build-thread .build-$(RELEASED) dist compat-tests/out
