"""The parts of `make check`, `make test` and the other suites: builds, and the runs of tests that need them."""

import platform
from collections.abc import Sequence
from enum import Enum
from pathlib import Path
from typing import NamedTuple


class Kind(Enum):
    """What may run beside a part."""

    #: Needs processors and does not depend on the clock. It gets the time that other parts leave.
    BACKGROUND = "background"
    #: Mostly waits, and passes on a busy machine. A few run side by side.
    SHARED = "shared"
    #: Measures memory or time, or installs packages. Nothing runs beside it.
    ALONE = "alone"


def touches(files: Sequence[str], folder: str) -> bool:
    return any(file.startswith(f"{folder}/") for file in files)


class Part(NamedTuple):
    name: str
    #: For bash, in the repository's root. $TEST_SEED is the seed of the run.
    command: str
    kind: Kind = Kind.SHARED
    #: The parts that must pass first, if they are in the run.
    needs: tuple[str, ...] = ("build", "install-clients")
    #: The time-out. It is only there to end a part that hangs.
    minutes: float = 30
    #: Where a change makes `make check` run it.
    folders: tuple[str, ...] = ()

    def concerns(self, files: Sequence[str]) -> bool:
        """Whether `make check` runs it after a change to these files."""
        return not self.folders or any(touches(files, folder) for folder in self.folders)


PYTHON = "compat-tests/.venv/bin/python3"
TESTS = Path(__file__).resolve().parents[1]
#: Prints the files whose ordinary tests are too costly for CI. Their other tests run where their markers say.
SLOW_FILES = "grep -v '^#' runner/slow.txt"


def pytest(name: str, markers: str, options: str = "", **more) -> Part:
    """A part that runs tests from outside, and leaves their results and times beside its log."""
    command = f"cd compat-tests && .venv/bin/pytest -q --disable-warnings --seed $TEST_SEED --junitxml=out/parts/{name}.xml"
    return Part(name, f"{command} -m '{markers}' {options}", **more)


def build(name: str, command: str, *needs: str, kind: Kind = Kind.BACKGROUND) -> Part:
    """A part that compiles or computes. In the background it may have to wait long for a processor."""
    return Part(name, command, kind, needs, minutes=80)


def outside(name: str, markers: str, selection: str = "") -> Part:
    """Most of these tests wait, so there are more workers than CI has cores."""
    return pytest(name, f"({markers}) and not (alone or occasional or long)", f"-n 4 {selection}", minutes=70)


QUICK_BUILD = build("build", "scripts/quick-build --product strom && make test-probes", kind=Kind.SHARED)
RELEASE_BUILD = build("build", "make release probes", kind=Kind.SHARED)
INSTALL_CLIENTS = Part("install-clients", "compat-tests/setup", needs=())
LINT = Part("lint", "make lint", needs=("install-clients",))
TEST_BUILD = build("test-build", "make test-build", "build")
UNIT = Part("unit", "scripts/swift-tests", needs=("test-build",))
ALLOCATIONS = Part("allocations", "make microbench", needs=("build",))
SIMULATIONS = build("simulations", "make simulate", "allocations")
ALONE = pytest("alone", "alone and not (occasional or long)", kind=Kind.ALONE)

TEST = [QUICK_BUILD, INSTALL_CLIENTS._replace(command="compat-tests/setup test"), TEST_BUILD, UNIT, outside("smoke", "smoke")]
ORDINARY = "not (smoke or release)"
EXTRA = [QUICK_BUILD, INSTALL_CLIENTS, LINT, outside("outside", ORDINARY, f"$({SLOW_FILES} | sed 's/^/--ignore=/')")]
SLOW = [QUICK_BUILD, INSTALL_CLIENTS, outside("slow", ORDINARY, f"$({SLOW_FILES})")]
RELEASE = [RELEASE_BUILD, INSTALL_CLIENTS, ALLOCATIONS, SIMULATIONS, outside("shipped", "smoke or release"), ALONE]
COMPAT = [outside("outside", "not long"), ALONE]

BENCHMARKS = Part(
    "benchmarks", f"make bench-build bench-test && {PYTHON} benchmarks/check", Kind.ALONE, minutes=80, folders=("benchmarks",)
)

LONG = [
    RELEASE_BUILD,
    INSTALL_CLIENTS,
    LINT,
    TEST_BUILD._replace(needs=()),
    UNIT,
    ALLOCATIONS,
    SIMULATIONS,
    pytest("outside", "not long", minutes=240),
    Part("packages", "make package", minutes=120),
    pytest("long", "long", needs=("packages",), minutes=1440),
    BENCHMARKS,
    Part("workloads", f"{PYTHON} benchmarks/run --only features --pace check", minutes=120),
    Part("upgrade", "make upgrade", minutes=90),
    Part("address-sanitizer", "make sanitize SANITIZER=address", minutes=120),
    Part("thread-sanitizer", "make sanitize SANITIZER=thread", minutes=120),
]

#: For a folder of the repository, the tests from outside that `make check` runs after a change to it.
NEAREST = {
    "Sources/Base/EventLoop": "gateway/wakeups",
    "Sources/Cluster/ClusterBroker": "cluster/nodes/test_directories.py cluster/nodes/test_forming.py cluster/nodes/test_late_metadata.py",
    "Sources/Cluster/ClusterBroker/Membership": "cluster/faults/test_doubt.py cluster/faults/test_unreachable.py",
    "Sources/Cluster/ClusterController": "cluster/nodes/test_elections.py cluster/nodes/test_placement.py cluster/nodes/test_separate.py cluster/faults/test_doubt.py",
    "Sources/Cluster/ClusterGroups": "cluster/groups",
    "Sources/Cluster/ClusterRaft": "cluster/nodes/test_failover.py cluster/nodes/test_roles.py",
    "Sources/Cluster/ClusterReplication": "gateway/wakeups services/diskless/test_compatible.py",
    "Sources/Cluster/ClusterReplication/Diskless": "services/diskless/test_faults.py",
    "Sources/Cluster/ClusterShares": "services/queues",
    "Sources/Cluster/ClusterTransactions": "cluster/transactions",
    "Sources/Formats/Fields": "tables/meaning services/lake/test_columns.py",
    "Sources/Formats/Schemas": "formats/schemas",
    "Sources/Formats/Lake": "services/lake/test_parquet.py services/lake/test_iceberg.py services/lake/test_formats.py",
    "Sources/Http/HttpApi": "web/api tables/keyed tables/life",
    "Sources/Http/Console": "web/console",
    "Sources/Http/HttpListener": "web/api/test_listener.py web/monitoring",
    "Sources/KafkaGateway": "gateway/wakeups",
    "Sources/LogEngine": "log_engine/journal log_engine/dump",
    "Sources/Operations": "operations/cli",
    "Sources/Security": "security",
    "Sources/Services/BalanceService": "services/balance",
    "Sources/Services/Catalog": "services/lake/test_catalog.py",
    "Sources/Services/Relaying": "services/zones",
    "Sources/KafkaGateway/Contract": "cluster/nodes/test_nudges.py",
    "Sources/KafkaGateway/Faults": "gateway/testing",
    "Sources/KafkaGateway/Relay": "services/zones",
    "Sources/Services/Deriving": "tables/keyed/test_idle.py tables/keyed/test_merging.py tables/keyed/test_rescaling.py tables/keyed/test_switch.py",
    "Sources/Services/Diskless": " ".join(f"services/diskless/test_{name}.py" for name in ("compatible", "moves", "stores", "wipes")),
    "Sources/Services/KeyIndex": "web/api/key_cases",
    "Sources/Services/KeyedService": "tables/keyed",
    "Sources/Services/LakeService": " ".join(f"services/lake/table_cases/test_{name}.py" for name in ("crashes", "elections", "gaps", "guards")),
    "Sources/Services/Mirroring": "services/mirror",
    "Sources/Services/OtlpService": "services/telemetry",
    "Sources/Services/Queues": "services/queues",
    "Sources/Services/SchemaService": "services/registry",
    "Sources/Services/Tiering": "services/tier",
    "Sources/System": "system/platforms",
    "Sources/Tables": "web/api tables/keyed tables/life tables/writing operations/cli",
    "connectors": "tables/engines",
    "connectors/junit": "packages/junit",
    "packaging/helm": "packages/helm",
    "scripts": "system/platforms",
}

AFFECTED = "set -o pipefail; scripts/changed-files | scripts/affected-tests | xargs"
CHECK = [
    INSTALL_CLIENTS,
    build("test-build", f'names=$({AFFECTED}) && make test-build TEST_TARGETS="$names"', kind=Kind.SHARED),
    UNIT,
    build("build", "make test-probes", "unit", kind=Kind.SHARED),
    Part("lint", "make lint CHANGED=yes", needs=("unit", "install-clients")),
    pytest("outside", "not (alone or long or release)", "-n 4 $NEAREST_TESTS"),
    BENCHMARKS,
]


def nearest_tests(files: Sequence[str]) -> list[str]:
    """The tests from outside for a change to these files; a folder of tests also runs after a change to itself."""
    # A group's own tests stand beside the folders of its parts, so only the deepest folder counts.
    folders = sorted({test.parent.relative_to(TESTS) for depth in ("*", "*/*") for test in TESTS.glob(f"{depth}/test_*.py")}, reverse=True)
    own = {next((str(folder) for folder in folders if touches([file], f"compat-tests/{folder}")), "") for file in files}
    found = (own - {""}) | {path for folder, paths in NEAREST.items() if touches(files, folder) for path in paths.split()}
    # kcat always runs. A folder may have only long tests, and pytest fails if it selects nothing.
    return ["gateway/test_clients.py::test_a_client_has_its_features[kcat]", *sorted(found)]


def isolated(part: Part) -> Part:
    """Tight limits on wall time hold only on an idle machine. Builds keep their kind."""
    is_timed = part.kind is Kind.SHARED and part.name not in ("build", "install-clients")
    return part._replace(kind=Kind.ALONE) if is_timed else part


#: Each build removes the links `release` and `debug` for a moment, so tests that run beside one must not use them.
TRIPLE: str = f"{platform.machine()}-unknown-linux-gnu"


class Suite(NamedTuple):
    parts: list[Part]
    #: The broker under test, unless $STROM names another.
    binary: str = f".build/{TRIPLE}/release/strom"
    #: Whether seeds are random and limits on wall time are tight.
    is_long: bool = False


QUICK_PROGRAM: str = f".build-quick/{TRIPLE}/debug/strom"
SUITES = {
    "check": Suite(CHECK, QUICK_PROGRAM),
    "test": Suite(TEST, QUICK_PROGRAM),
    "extra": Suite(EXTRA, QUICK_PROGRAM),
    "slow": Suite(SLOW, QUICK_PROGRAM),
    "release": Suite(RELEASE),
    "compat": Suite(COMPAT),
    "long": Suite([isolated(part) for part in LONG], is_long=True),
}
