# Each target is a plain command that also works alone.
export SWIFT ?= swift
# Debug information makes a release build slower, so only packages have it. Crashes name functions without it.
DEBUG_INFO ?= none
# Each function gets a section of its own, so that the linker can put those of a start side by side (decision 21).
# Package.swift cannot give this option to other packages.
RELEASE_BUILD = $(SWIFT) build -c release -debug-info-format $(DEBUG_INFO) -Xswiftc -Xfrontend -Xswiftc -function-sections --static-swift-stdlib
SOURCES = Package.swift Sources Tests Tools benchmarks scripts
RELEASE = .build/release
# This file has the time at which the last successful release build began. A source that is newer is not in that build.
RELEASE_STAMP = .build/release-stamp
RELEASE_IS_STALE = $(shell test -x $(RELEASE)/strom && find Package.swift Sources -newer $(RELEASE_STAMP) -print -quit 2> /dev/null || echo yes)
# Tests from outside build the release first, unless STROM=PATH names a program.
PROGRAM = $(if $(STROM),,release)
PYTEST = compat-tests/.venv/bin/pytest -c compat-tests/pyproject.toml $(if $(MINUTES),--minutes $(MINUTES))
# `make run` serves HTTP if the system has the library for it.
HTTP = $(shell scripts/install-dependencies --check libmicrohttpd12 && echo --http auto)
# This build must upgrade the clusters of the last release, 0.6.0, node by node, and those of 0.5.0 too.
RELEASED = 2010156b
OLDEST = d503ab91

.DEFAULT_GOAL := help
.PHONY: help run program run-dependencies suite-dependencies all-dependencies build release check test test-extra test-slow test-release test-long arm test-arm microbench unit test-build probes test-probes clients simulate-build test-dependencies sanitize lint format generate docs site simulate compat containers conformance fuzz million churn bank tier kernel-tls kubelet faults diskless operator upgrade bench bench-full bench-build bench-test connectors package package-test install dependencies clean

# Each group has a title and its targets. A target's description follows `##` in its rule.
HELP = \
	"Every day: run check test release format" \
	"Build and install: build program package install connectors arm dependencies clean" \
	"Test suites: test-extra test-slow test-release test-long" \
	"Parts of the suites: lint unit simulate sanitize microbench compat conformance fuzz" \
	"Tests under load and faults: faults million churn bank diskless operator upgrade" \
	"Tests on other systems: tier kernel-tls containers kubelet package-test test-arm" \
	"Benchmarks: bench bench-full" \
	"Generated code and the manual: generate docs site help"

help: ## Lists the targets.
	@for group in $(HELP); do \
		printf '\n%s\n' "$${group%%:*}"; \
		for target in $${group#*:}; do printf '  %-14s %s\n' $$target "$$(sed -n "s/^$$target:.*## //p" Makefile)"; done; \
	done

run: program ## Installs dependencies, builds, and starts a broker on 127.0.0.1:9092, with HTTP on port 9644 (ARGS="--port 9093").
	.build/strom serve $(HTTP) $(ARGS)

program: run-dependencies ## Links .build/strom to the release build if that is up to date, and otherwise to a new quick build.
	@$(if $(RELEASE_IS_STALE),$(MAKE) --no-print-directory build,ln -sfn release/strom .build/strom)

run-dependencies:
	scripts/install-dependencies build run

build: ## Makes the quick build, which is for trying and testing, and links .build/strom to it.
	scripts/quick-build --product strom
	@mkdir -p .build && ln -sfn ../.build-quick/debug/strom .build/strom

release: dependencies ## Makes the optimized build, .build/release/strom, and links .build/strom to it.
	scripts/static-libraries
	@touch $(RELEASE_STAMP).new
	$(RELEASE_BUILD) --disable-local-rpath --product strom
	@mv $(RELEASE_STAMP).new $(RELEASE_STAMP) && ln -sfn release/strom .build/strom

# The runner needs Python, and its parts have no terminal in which sudo could ask for a password.
suite-dependencies:
	scripts/install-dependencies build unit test

all-dependencies:
	scripts/install-dependencies build unit test all

check: all-dependencies ## Runs the quick checks of what differs from origin/main (BASE=COMMIT for another commit).
	compat-tests/all --suite check $(ARGS)

test: suite-dependencies ## Runs the unit tests, and a case with real processes for every feature (ARGS=unit runs one part).
	compat-tests/all --suite test $(ARGS)

test-extra: all-dependencies ## Runs lint, type checks, and the other tests of the quick build, except the slow ones.
	compat-tests/all --suite extra $(ARGS)

test-slow: all-dependencies ## Runs the tests of the quick build that are too slow for CI; they are part of `make test-long`.
	compat-tests/all --suite slow $(ARGS)

test-release: all-dependencies ## Tests the optimized build: real processes, packages, allocations, memory, time, and all seeds.
	compat-tests/all --suite release $(ARGS)

test-long: all-dependencies ## Runs all tests with random seeds and tight time limits, and adds other systems, sanitizers and fuzzers.
	compat-tests/all --suite long $(ARGS)

# The runtime for Arm is that of an older Swift, which has other warnings.
arm: dependencies .build-arm/sysroot/destination.json ## Cross-compiles a quick build for aarch64 on Debian; scripts/arm-strom runs it under QEMU.
	WARNINGS= QUICK_BUILD=.build-arm scripts/quick-build --product strom --destination .build-arm/sysroot/destination.json --static-swift-stdlib

.build-arm/sysroot/destination.json:
	scripts/arm-sysroot

test-arm: $(if $(STROM),,program) arm clients ## Tests that build under QEMU, alone and in a cluster with the native one.
	$(PYTEST) compat-tests/system/platforms/test_arm.py -m long $(ARGS)

microbench: ## Checks how often the steps of a Produce, a Fetch and an insert allocate memory.
	$(RELEASE_BUILD) --product Microbenchmarks
	$(RELEASE)/Microbenchmarks

unit: test-dependencies test-build ## Runs the unit and architecture tests (TEST_TARGETS="A B" builds only these; ONLY=PATTERN runs some).
	scripts/swift-tests $(if $(ONLY),'$(ONLY)')

# The tests of file formats drive these programs.
probes test-probes:
	for name in SchemaProbe LakeProbe; do $(if $(filter probes,$@),$(RELEASE_BUILD),scripts/quick-build) --product $$name || exit; done

clients:
	compat-tests/setup

# `--build-tests` would also build every tool, and the plug-ins of other packages.
# The test of the man page runs the program.
test-build:
	scripts/quick-build --product stromPackageTests
	scripts/quick-build --product strom

# The tests load these libraries.
test-dependencies:
	scripts/install-dependencies build unit

sanitize: test-dependencies ## Runs unit tests with a sanitizer (SANITIZER=address or thread).
	scripts/sanitize $(or $(SANITIZER),address)

LINTED = $(if $(CHANGED),$(sort Package.swift $(wildcard $(filter $(SOURCES:=/%.swift),$(shell scripts/changed-files)))),$(SOURCES))
lint: ## Checks the format of Swift, C, Java and JavaScript, and lints C, JavaScript, shell, Python, links and generated pages (CHANGED=yes: only changed Swift files).
	@status=0; $(SWIFT) format lint --strict --recursive --parallel $(LINTED) || status=1; scripts/lint || status=1; scripts/check-links || status=1; scripts/reference-pages --check || status=1; exit $$status

format: ## Formats Swift, C, Java and JavaScript files.
	$(SWIFT) format --in-place --recursive --parallel $(SOURCES)
	scripts/lint --format

generate: ## Generates Sources/Protocol/KafkaMessages/Messages from the schema.
	$(SWIFT) run MessageCompiler Sources/Protocol/KafkaMessages/Schema Sources/Protocol/KafkaMessages/Messages Tests/Protocol/KafkaMessages

docs: test-build ## Generates the pages that come from tables.
	RENDER_DOCS=1 scripts/swift-tests 'ArchitectureTests|ReferenceTests|TopicRulesTests|AnsweredApisTests|HttpListenerTests.MetricsTests'
	scripts/reference-pages

site: .build-site/venv ## Builds the manual as a site with a search in .build-site/html, and fails at a broken link (SERVE=yes shows it on port 8000).
	.build-site/venv/bin/mkdocs $(if $(SERVE),serve,build) --config-file scripts/site/mkdocs.yml

.build-site/venv: scripts/site/requirements.txt
	scripts/install-dependencies python3-venv
	python3 -m venv --clear $@ && $@/bin/pip install --quiet --disable-pip-version-check -r $< || { rm -rf $@; exit 1; }
	touch $@

simulate: simulate-build ## Runs seeds of the simulations (SEEDS=10000 FIRST_SEED=0; ONLY="lake keyed" runs some scenarios).
	SIMULATE=$${SIMULATE:-$(RELEASE)/Simulate} scripts/simulate $(ONLY)

simulate-build:
	$(RELEASE_BUILD) --product Simulate

compat: $(PROGRAM) clients probes ## Tests the release build with real clients, the conformance cases and hostile input.
	STROM=$(or $(STROM),$(RELEASE)/strom) compat-tests/all --suite compat

containers: release ## Builds the image with podman, starts it by Testcontainers, and validates the Kubernetes manifests.
	compat-tests/packages/containers/engine

conformance: $(PROGRAM) ## Runs the conformance cases.
	compat-tests/conformance/on-strom $(ARGS)

million: $(PROGRAM) ## Sends a million records in each codec with kcat, and kills the broker meanwhile.
	compat-tests/gateway/million/run

churn: $(PROGRAM) ## Tests groups for DURATION seconds (60) while consumers join, leave and crash; RESTARTS=N restarts the broker.
	compat-tests/cluster/groups/churn --seconds $${DURATION:-60} --restarts $${RESTARTS:-0}

bank: $(PROGRAM) ## Tests transactions for DURATION seconds (60) while the broker and clients are killed and paused.
	compat-tests/cluster/transactions/bank --seconds $${DURATION:-60}

tier: $(PROGRAM) clients ## Tests object storage with Ceph's S3 gateway, which it installs.
	$(PYTEST) compat-tests/services/tier -m long $(ARGS)

kernel-tls: $(PROGRAM) ## Tests encryption by the kernel; in a virtual machine, which it installs, if this kernel has no TLS.
	compat-tests/security/kernel

kubelet: $(PROGRAM) clients ## Tests the Helm chart on a real kubelet, in a virtual machine, which it installs. It needs root.
	$(PYTEST) compat-tests/packages/helm/test_node.py -m long $(ARGS)

faults: $(PROGRAM) clients ## Tests three brokers for MINUTES (2) while they are killed, paused and cut off, and their disks fail.
	$(PYTEST) compat-tests/cluster/faults $(ARGS)

diskless: $(PROGRAM) clients ## Tests diskless topics, and then kills, pauses and wipes their nodes for MINUTES (2), with Ceph.
	$(PYTEST) compat-tests/services/diskless $(ARGS)

operator: $(PROGRAM) clients ## Follows the manual's procedures on three to five nodes under load, once or for MINUTES.
	$(PYTEST) compat-tests/operations/procedures/test_procedures.py compat-tests/operations/procedures/test_password.py $(ARGS)

LAST = $(or $(STROM_LAST),.build-$(RELEASED)/strom)
BEFORE = $(or $(STROM_BEFORE),.build-$(OLDEST)/strom)
upgrade: $(PROGRAM) clients $(LAST) $(BEFORE) ## Upgrades clusters of 0.6.0 and 0.5.0 under load; builds them unless STROM_LAST=PATH and STROM_BEFORE=PATH name them.
	STROM_BEFORE=$(abspath $(LAST)) $(PYTEST) $(wildcard compat-tests/operations/procedures/test_upgrade*.py) $(ARGS)
	STROM_BEFORE=$(abspath $(BEFORE)) $(PYTEST) compat-tests -m upgrade $(ARGS)

.build-%/strom:
	mkdir -p $(@D)/source
	git archive $* | tar -x -C $(@D)/source
	$(MAKE) -C $(@D)/source release
	cp $(@D)/source/.build/release/strom $@
	rm -rf $(@D)/source

fuzz: $(PROGRAM) ## Tests the release build with hostile connections.
	compat-tests/gateway/fuzz/run
	compat-tests/gateway/fuzz/values

bench: release clients $(BEFORE) ## Measures the main workloads beside 0.5.0 in about half an hour (PAGE=benchmarks/report.md updates that page).
	benchmarks/run --strom strom=$(or $(STROM),.build/release/strom) --strom release=$(BEFORE) $(if $(PAGE),--page $(PAGE)) $(ARGS)

bench-full: release clients ## Measures all workloads in HOURS (3) (ARGS=--resume continues an interrupted run).
	STROM=$(or $(STROM),.build/release/strom) benchmarks/run --pace full --hours $(or $(HOURS),3) $(ARGS)

bench-build:
	$(SWIFT) build -c release --package-path benchmarks

bench-test:
	$(SWIFT) test --package-path benchmarks

connectors: ## Builds the jars for Flink, Spark and JUnit in dist; the last has the program if `make package` ran before.
	scripts/install-dependencies default-jdk-headless python3-venv
	connectors/build.py dist
	packaging/junit-jar dist

package: DEBUG_INFO = dwarf
package: $(PROGRAM) ## Builds the Debian package, a tarball, the Python wheel and their symbols in dist (STROM=PATH packages that binary).
	packaging/deb dist
	packaging/tarball dist
	packaging/wheel dist
	packaging/symbols dist

package-test: clients ## Uses the packages of dist on the oldest glibc, with the newest libraries, and in a fresh Debian 12 and 13.
	$(PYTEST) compat-tests/packages/test_systems.py -m long $(ARGS)

install: $(if $(STROM),,.build/release/strom) ## Installs the program, man page, completions and systemd unit (PREFIX=/usr/local DESTDIR= STROM=PATH).
	packaging/install

.build/release/strom:
	$(MAKE) release

dependencies: ## Installs what the build needs with apt or dnf, or lists it.
	scripts/install-dependencies

clean: ## Deletes all build products.
	rm -rf .build .build-quick .build-arm .build-address .build-thread .build-site .build-$(RELEASED) .build-$(OLDEST) dist compat-tests/out
