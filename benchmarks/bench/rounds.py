"""The order of things: every case in its rounds, the brokers in turn and in turned order."""
import dataclasses, os, shutil, time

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


PACES = {
    "check": Pace("check", 0.05, 0.2, 1, 0, 64 << 20, 0.2, 2, 32 << 20, 0.2),
    "short": Pace("short", 1, 3, None, 0, 2 << 30, 6, 100, 1 << 30, 6),
    "full": Pace("full", 5, 60, 5, 3, min(8 << 30, tools.MEMORY // 4), 30, 200, 4 << 30, 35),
}
# How far the broker's CPU may vary from round to round, in percent, before there are more of them.
VARIATION = 5
# Seconds in which a disk must get room: Apache Kafka removes the files of a deleted topic after one minute.
PATIENCE = 100


def run_case(case, pace, known, timetable, pinned_always=False):
    """{broker: [rounds]}, and what went wrong: a round that fails is told, and the others go on."""
    names = (["twin"] if case.twin else []) + known.names_for(case)
    found, failures = {name: [] for name in names}, []
    timetable.begin(case)
    for round in range(wanted(case, pace) + pace.spare):
        waiting = [name for name in names if not is_enough(found[name], wanted(case, pace), case.varies)]
        if waiting and not timetable.allows(case, round + 1):
            tools.say(f"{case.key}: no time for another round")
            break
        for name in waiting if round % 2 == 0 else reversed(waiting):
            tools.say(f"{case.key}, lane {case.lane}, round {round + 1}: {name}")
            try:
                found[name].append(run_round(case, pace, known, name, case.pinned or pinned_always))
            except Exception as problem:  # whatever it is, hours of other figures are not to go with it
                tools.say(f"  failed: {problem!r}")
                failures.append(f"{name}: {problem!r}")
    return found, failures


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
