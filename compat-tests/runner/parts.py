"""The parts of `make check`, `make test` and `make test-long`."""

import os
import platform
from collections.abc import Iterable
from enum import Enum
from typing import NamedTuple


class Kind(Enum):
    """What may run beside a part."""

    #: Needs processors and does not depend on the clock. It gets the time that other parts leave.
    BACKGROUND = "background"
    #: Mostly waits, and passes on a busy machine. A few run side by side.
    SHARED = "shared"
    #: Measures memory or time, or installs packages. Nothing runs beside it.
    ALONE = "alone"


class Part(NamedTuple):
    name: str
    #: For bash, in the repository's root. $TEST_SEED is the seed of the run.
    command: str
    kind: Kind = Kind.SHARED
    #: The parts that must pass first, if they are in the run.
    needs: tuple[str, ...] = ("release", "install-clients")
    #: The time-out. It is only there to end a part that hangs.
    minutes: float = 30
    #: Where a change makes `make check` run it.
    folders: tuple[str, ...] = ()

    def concerns(self, files: Iterable[str]) -> bool:
        """Whether `make check` runs it after a change to these files."""
        return not self.folders or any(file.startswith(f"{folder}/") for file in files for folder in self.folders)


PYTHON = "compat-tests/.venv/bin/python3"
SEED = "--seed $TEST_SEED"
UNDER = "compat-tests/wake-ups/under"
WAKE_UPS = f"{PYTHON} compat-tests/wake-ups/cases"
STALLED = "'stalled handshakes'"


def build(name: str, command: str, *needs: str, kind: Kind = Kind.BACKGROUND) -> Part:
    """A part that compiles or computes. In the background it may have to wait long for a processor."""
    return Part(name, command, kind, needs or ("dependencies",), minutes=80)


# Parts that install packages follow each other, because apt has one lock.
DEPENDENCIES = Part("dependencies", "make test-dependencies", needs=())
INSTALL_CLIENTS = Part("install-clients", "compat-tests/setup", needs=("dependencies",))
TEST_BUILD = build("test-build", "make test-build")

# Most parts wait for the release build, so it is not in the background.
SWIFT = [
    DEPENDENCIES,
    build("release", "make release", kind=Kind.SHARED),
    INSTALL_CLIENTS,
    Part("lint", "make lint", needs=("install-clients",)),
    TEST_BUILD,
    Part("unit", "scripts/swift-tests", needs=("test-build",)),
    Part("allocations", "make microbench", needs=("release",)),
    build("simulations", "make simulate", "allocations"),
    *(
        Part(name, f"{PYTHON} compat-tests/schemas/{name} {SEED}", needs=("test-build", "install-clients"))
        for name in ("avro", "protobuf", "json-schema")
    ),
    Part("lake-parquet", f"{PYTHON} compat-tests/lake/parquet {SEED}", needs=("test-build", "install-clients")),
    Part("lake-delta", f"{PYTHON} compat-tests/lake/formats {SEED} deltalake duckdb", needs=("test-build", "install-clients")),
    Part("lake-columns", f"{PYTHON} compat-tests/lake/columns {SEED}", needs=("test-build", "install-clients")),
    Part("lake-iceberg", f"{PYTHON} compat-tests/lake/iceberg {SEED}", needs=("test-build", "install-clients")),
]

# Parts start in this order, so the longest come first.
PROCESSES = [
    Part("cluster", "compat-tests/cluster/run", minutes=45),
    Part("conformance", f"{PYTHON} compat-tests/conformance/on-strom"),
    Part("clients", "compat-tests/run"),
    Part("operator", f"compat-tests/operator/run {SEED}"),
    Part("tier", "compat-tests/tier/run"),
    Part("faults", f"compat-tests/faults/run {SEED}"),
    Part("diskless-faults", f"{PYTHON} compat-tests/diskless/faults {SEED}"),
    Part("diskless", f"{PYTHON} compat-tests/diskless/run"),
    Part("security", f"compat-tests/security/run --without {STALLED}"),
    Part("kerberos", f"{PYTHON} compat-tests/kerberos/run"),
    Part("telemetry", f"{PYTHON} compat-tests/telemetry/run"),
    Part("bundle", f"{PYTHON} compat-tests/bundle/run"),
    Part("console", f"{PYTHON} compat-tests/console/run", minutes=45),
    Part("mirror", "compat-tests/mirror/run"),
    Part("runbooks", "compat-tests/operator/runbooks"),
    Part("python-package", "compat-tests/packages/python"),
    Part("api-records", f"{PYTHON} compat-tests/api/records {SEED}"),
    Part("queues", f"{PYTHON} compat-tests/queues/run"),
    Part("cli", f"{PYTHON} compat-tests/cli/run"),
    Part("profiles", f"{PYTHON} compat-tests/cli/profiles"),
    Part("balance", f"{PYTHON} compat-tests/balance/run"),
    Part("schema-commands", f"{PYTHON} compat-tests/schemas/commands"),
    Part("registry", f"{PYTHON} compat-tests/registry/run"),
    Part("validation", f"{PYTHON} compat-tests/registry/validation"),
    Part("http", "compat-tests/http/run"),
    Part("api-administration", f"{PYTHON} compat-tests/api/administration"),
    Part("api-doors", f"{PYTHON} compat-tests/api/doors"),
    Part("api-keys", f"{PYTHON} compat-tests/api/keys"),
    Part("api-rows", f"{PYTHON} compat-tests/api/rows"),
    Part("engines", f"{PYTHON} compat-tests/engines/run --short"),
    Part("api-schema", f"{PYTHON} compat-tests/api/schema {SEED}"),
    Part("lake", f"{PYTHON} compat-tests/lake/run {SEED}"),
    Part("meaning", f"{PYTHON} compat-tests/meaning/run {SEED}"),
    Part("lake-catalog", f"{PYTHON} compat-tests/lake/catalog"),
    Part("lake-outside", f"{PYTHON} compat-tests/lake/outside"),
    Part("bank-of-three", f"compat-tests/transactions/bank --seconds 20 --brokers 3 {SEED}"),
    Part("million", "compat-tests/million/run --records ${RECORDS:-100000}"),
    Part("churn", f"compat-tests/groups/churn --seconds 10 {SEED}"),
    Part("containers", f"{PYTHON} compat-tests/containers/run"),
    Part("container-clusters", f"{PYTHON} compat-tests/containers/clusters"),
    Part("helm", f"{PYTHON} compat-tests/helm/run"),
    Part("journal", f"{PYTHON} compat-tests/journal/run"),
    Part("dump", "compat-tests/dump/run"),
    Part("values", f"compat-tests/fuzz/values --requests 5000 {SEED}"),
    Part("golden", "compat-tests/operator/golden && compat-tests/operator/golden-services"),
    Part("golden-killed", "compat-tests/operator/golden-killed"),
    Part("golden-fields", f"{PYTHON} compat-tests/meaning/released"),
    Part("transactions-across", "compat-tests/transactions/across"),
    Part("monitoring", f"{PYTHON} compat-tests/monitoring/run"),
    Part("runner", f"{PYTHON} -m unittest discover -s compat-tests/runner -t compat-tests"),
    Part("together", "compat-tests/groups/together"),
    Part("streams", "compat-tests/groups/streams"),
    Part("start", f"{PYTHON} compat-tests/start/run"),
    Part("libraries", f"{PYTHON} compat-tests/libraries/broken && {PYTHON} compat-tests/libraries/crashes"),
    Part("examples", "compat-tests/examples"),
    Part("tutorials", f"{PYTHON} compat-tests/tutorials"),
    Part("control-groups", f"{PYTHON} compat-tests/memory/check-groups"),
    Part("memory", f"{PYTHON} compat-tests/memory/run", Kind.ALONE),
    Part("stalled-handshakes", f"compat-tests/security/run {STALLED}", Kind.ALONE),
    Part("fuzz", f"compat-tests/fuzz/run {SEED}", Kind.ALONE),
    Part("fuzz-secure", f"compat-tests/fuzz/run --secure --seconds 10 --connections 27 {SEED}", Kind.ALONE),
    Part("metrics", "compat-tests/metrics/run", Kind.ALONE),
]

WAITING = ("Sources/Base/EventLoop", "Sources/Cluster/Replication", "Sources/KafkaGateway", "compat-tests/wake-ups")
# These repeat other parts under other conditions, or test no feature of the broker. `make test` leaves them out.
OCCASIONAL = [
    Part("wake-ups", f"{UNDER} {WAKE_UPS} && {UNDER} compat-tests/cluster/run --only rolling,drained,deleted,overtaken", folders=WAITING),
    Part("delayed-locks", f"{UNDER} --delays {WAKE_UPS} && {UNDER} --delays compat-tests/transactions/across", folders=WAITING),
    Part("diskless-compatible", f"{PYTHON} compat-tests/diskless/compatible 'conformance --case A-11,F-24,T-2' 'queues a_kill'",
         folders=("Sources/Services/Diskless", "Sources/Cluster/Replication/Diskless", "compat-tests/diskless")),
    Part("bank", f"compat-tests/transactions/bank --seconds 20 {SEED}", folders=("Sources/Cluster/Transactions", "compat-tests/transactions")),
    Part("systems", f"{PYTHON} compat-tests/systems/run", folders=("Sources/System", "scripts", "compat-tests/systems")),
    Part("benchmarks", f"make bench-build bench-test && {PYTHON} benchmarks/check", Kind.ALONE, minutes=80, folders=("benchmarks",)),
]

ONLY_LONG = [
    Part(name, command, Kind.ALONE, minutes=120)
    for name, command in {
        "long-churn": f"compat-tests/groups/churn --seconds 120 --restarts 3 {SEED}",
        "long-bank": f"compat-tests/transactions/bank --seconds 120 --brokers 3 {SEED}",
        "long-wake-ups": f"{UNDER} compat-tests/cluster/run && {UNDER} compat-tests/faults/run {SEED}",
        "long-balance": f"{PYTHON} compat-tests/balance/run --long && {PYTHON} compat-tests/balance/figures",
        "long-diskless-compatible": f"{PYTHON} compat-tests/diskless/compatible",
        "long-diskless": f"{PYTHON} compat-tests/diskless/faults --minutes 30 {SEED}",
        "long-million": "compat-tests/million/run",
        "long-lake": f"scripts/install-dependencies openjdk-17-jre-headless && {PYTHON} compat-tests/lake/spark"
        f" && {PYTHON} compat-tests/lake/run --kills 1000 --server moto --long {SEED}",
        "long-meaning": f"{PYTHON} compat-tests/meaning/run --seeds 60 {SEED}",
        "long-engines": f"{PYTHON} compat-tests/engines/run && {PYTHON} compat-tests/engines/figures && examples/flink/run",
        "lake-engines": f"scripts/install-dependencies openjdk-17-jre-headless && {PYTHON} compat-tests/lake/engines {SEED}",
        "lake-formats": f"make test-build && compat-tests/lake/long-formats {SEED}",
        "lake-seaweedfs": "compat-tests/lake/long-outside",
        "java-clients": f"{PYTHON} compat-tests/java/clients",
        "java-serializers": f"{PYTHON} compat-tests/java/serializers {SEED}",
        "debezium": f"scripts/install-dependencies postgresql curl jq && {PYTHON} compat-tests/java/debezium {SEED}",
        "memory-of-services": f"{PYTHON} compat-tests/memory/services",
        "upgrade": "make upgrade",
        "ceph": "make tier",
        "arm": f"{PYTHON} compat-tests/systems/run --arm",
        "kernel-tls": "make kernel-tls",
        "packages": "make package && make package-test",
        "container-engine": "make containers",
        "long-helm": f"{PYTHON} compat-tests/helm/run --long",
        "parsers": "compat-tests/fuzz/parsers",
        "address-sanitizer": "make sanitize SANITIZER=address",
        "thread-sanitizer": "make sanitize SANITIZER=thread",
    }.items()
]

AFFECTED = "set -o pipefail; scripts/changed-files | scripts/affected-tests | xargs"
CHECK = [
    DEPENDENCIES,
    INSTALL_CLIENTS,
    Part("lint", "make lint CHANGED=yes", needs=("install-clients",)),
    build("changed-tests", f'names=$({AFFECTED}) && make unit TEST_TARGETS="$names"', kind=Kind.SHARED),
    Part("kcat", "compat-tests/run --client kcat", needs=("changed-tests", "install-clients")),
    *(part._replace(needs=("changed-tests", "install-clients")) for part in OCCASIONAL),
]


def isolated(part: Part) -> Part:
    """Tight limits on wall time hold only on an idle machine. Builds keep their kind."""
    is_timed = part.kind is Kind.SHARED and part.name not in ("dependencies", "release", "install-clients")
    return part._replace(kind=Kind.ALONE) if is_timed else part


class Suite(NamedTuple):
    parts: list[Part]
    #: The broker under test, unless $STROM names another.
    binary: str = ".build/release/strom"
    #: Whether seeds are random and limits on wall time are tight.
    is_long: bool = False


SUITES = {
    "compat": Suite(PROCESSES + OCCASIONAL),
    "check": Suite(CHECK, ".build-test/debug/strom"),
    "test": Suite(SWIFT + PROCESSES),
    "long": Suite([isolated(part) for part in SWIFT + PROCESSES + OCCASIONAL] + ONLY_LONG, is_long=True),
}


def is_expected_skip(line: str) -> bool:
    """Whether a case is skipped for something that a sound machine may lack."""
    reasons = ["needs IPv6", "needs a control group", "needs micromamba or conda"]
    if os.geteuid():
        reasons.append("needs root")
    # Debian has every package that a test needs.
    if os.geteuid() or platform.freedesktop_os_release()["ID"] != "debian":
        reasons.append("needs the package")
    return any(f"skipped: {reason}" in line for reason in reasons)
