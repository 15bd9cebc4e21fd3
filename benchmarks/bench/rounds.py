"""The order of things: the lanes of a workload and their brokers take turns in each round, and the next round reverses the order."""
import contextlib, dataclasses, functools, math, os, shutil, time

from . import tools
from .figures import believed, variation
from .measuring import Measuring, serving
from .timetable import paced, wanted


@dataclasses.dataclass(frozen=True)
class Pace:
    """How long and how often; `rounds` of None: as many as the case says for the short pass."""
    name: str
    warm_up: float
    seconds: float
    rounds: int | None
    # More rounds, at most, where some are not to be believed or they vary.
    spare: int
    # What a round that goes as fast as it can writes at most: it is fetched from the page cache afterwards.
    bytes: int
    idle: float
    starts: int
    ceiling_bytes: int
    # The measured part on many partitions, whose background syncs come round less often.
    partitioned_seconds: float
    # The measured part of the steady load, which is long enough for the journal to turn.
    steady_seconds: float
    # Seconds of load that a running broker gets before its first round. A JVM needs them to compile its code.
    first_load: float

    def lasting(self, seconds: float) -> "Pace":
        """The same, with this measured part for every workload."""
        return dataclasses.replace(self, seconds=seconds, partitioned_seconds=seconds, steady_seconds=seconds)


PACES = {
    "check": Pace("check", 0.05, 0.2, 1, 0, 64 << 20, 0.2, 2, 32 << 20, 0.2, 0.2, 0.2),
    "short": Pace("short", 1, 3, None, 0, 2 << 30, 6, 100, 1 << 30, 6, 60, 120),
    "full": Pace("full", 5, 60, 5, 3, min(8 << 30, tools.MEMORY // 4), 30, 200, 4 << 30, 35, 60, 120),
}
# How far the broker's CPU may vary from round to round, in percent, before there are more of them.
VARIATION = 5
# Seconds in which a disk must get room: Apache Kafka removes the files of a deleted topic after one minute.
PATIENCE = 100
# In parts of `first_load`: what a cluster gets, whose JVMs share the cores, and what is added before each further workload.
CLUSTER_LOAD, FURTHER_LOAD = 1.5, 1 / 8
# The longest round of a warm-up, in seconds. With several rounds, the JVM also sees topics come and go.
WARMING_ROUND = 20


def run_lanes(cases, pace, known, timetable, pinned=False) -> dict[str, dict]:
    """Measures the lanes of one workload. Returns for each key the rounds of each broker, their warm-up, and what went wrong."""
    turns = [(case, name) for case in cases for name in (["twin"] if case.twin else []) + known.names_for(case)]
    found = {case.key: {"brokers": {name: [] for each, name in turns if each is case}, "warmed": {}, "failures": []} for case in cases}

    @contextlib.contextmanager
    def attempt(case, name: str, what: str):
        """A round that fails is told, and the others go on: hours of other figures are not to go with it."""
        tools.say(f"{case.key}, lane {case.lane}, {what}: {name}")
        try:
            yield found[case.key]
        except Exception as problem:
            tools.say(f"  failed: {problem!r}")
            found[case.key]["failures"].append(f"{name}: {problem!r}")

    for case in cases:
        timetable.begin(case)
    # The longest warm-up goes to a lane without syncs, where the broker serves the most requests. What is measured once is no load.
    for case, name in sorted(turns, key=lambda turn: turn[0].lane == "F"):
        if name in known.running and not case.once and not case.own:
            with attempt(case, name, "warm-up") as own:
                own["warmed"][name] = warm_up(case, pace, known, name)
    for round in range(max(wanted(case, pace) for case in cases) + pace.spare):
        waiting = [(case, name) for case, name in turns if round < wanted(case, pace) + pace.spare and timetable.allows(case, round + 1)
                   and not is_enough(found[case.key]["brokers"][name], wanted(case, pace), case.varies)]
        for case, name in waiting if round % 2 == 0 else reversed(waiting):
            with attempt(case, name, f"round {round + 1}") as own:
                own["brokers"][name].append(run_round(case, pace, known, name, case.pinned or pinned))
    return found


def warm_up(case, pace, known, name: str) -> float:
    """Gives a running broker rounds of this case that are not measured. Returns the seconds of all its warm-ups in this run."""
    key = name, case.brokers
    left = pace.first_load * (CLUSTER_LOAD if case.brokers > 1 else 1) * (FURTHER_LOAD if known.warmed[key] else 1)
    while left > 0:
        seconds, begun = min(math.ceil(left), pace.first_load, WARMING_ROUND), time.monotonic()
        one = run_round(case, dataclasses.replace(pace.lasting(seconds), warm_up=0), known, name, False)
        # A feature's workload does not tell how long its load ran.
        loaded = one.get("seconds") or time.monotonic() - begun
        known.warmed[key] += loaded
        left -= loaded
    return known.warmed[key]


def is_enough(rounds, wanted, varies=False):
    """As many as there should be are believed, and tell the same, where that can be."""
    if len(believed(rounds)) < wanted:
        return False
    varied = [] if varies else [variation(rounds, f"per.broker_cpu_per_{amount}") for amount in ("gib", "million")]
    return all(v is None or v <= VARIATION for v in varied)


def run_round(case, pace, known, name, pinned):
    pinned = pinned and (os.cpu_count() or 1) > 1
    os.sync()
    await_room(known.place, 2 * pace.bytes)
    if pace.spare:
        drop_caches()
    with serving(known.get(name, case, pinned)) as broker:
        run = Measuring(broker, case, paced(case, pace), 1 if pinned else None, os.path.abspath(known.place))
        run.kept = functools.partial(known.kept.get, name, run)
        return case.work(run)


def await_room(place, size, patience=PATIENCE):
    """Waits until the disk has room for the bytes that a round may write, its warm-up among them."""
    until = time.monotonic() + patience
    while shutil.disk_usage(place).free < size:
        if time.monotonic() > until:
            raise RuntimeError(f"{place} has no room for {size >> 20} MiB")
        time.sleep(1)


def drop_caches():
    """Lets go of what the kernel keeps of files, where that is allowed: each round begins alike."""
    try:
        with open("/proc/sys/vm/drop_caches", "w", encoding="ascii") as file:
            file.write("1")
    except OSError:
        pass
