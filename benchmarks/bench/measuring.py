"""One measured run: a load, and what it cost the broker and the machine meanwhile."""
import contextlib, itertools, os

from . import proc
from .tools import Run, end_all

GIB = 1 << 30
# More than these parts of the machine, and the round is not believed.
STOLEN, OTHERS, CLIENT_BOUND = 0.02, 0.05, 0.9
# So much of what was sent or written, read from the disk: then the page cache did not have it.
UNCACHED = 0.05
# Seconds that a load may take beyond its warm-up and its measured part.
PATIENCE = 120

_numbers = itertools.count(1)


class Measuring:
    """How long, where the load runs, and against which broker, in one round of a case."""
    # `kept(prepare, *words)` gives what outlives the round: see brokers.Kept.
    kept = None

    def __init__(self, broker, case, pace, load_cpu, place):
        self.broker, self.case, self.pace, self.load_cpu, self.place = broker, case, pace, load_cpu, place
        # A broker that runs already has the topics of the rounds before.
        self.topic = f"{case.key}-{os.getpid()}-{next(_numbers)}"

    @property
    def settings(self):
        """The settings of a topic in this lane."""
        return ",".join(part for part in (self.broker.lanes[self.case.lane], self.case.config) if part)

    @property
    def config(self):
        """The same as the load takes them."""
        return ["--config", self.settings] if self.settings else []

    @property
    def duration(self):
        return ["--warm-up", self.pace.warm_up, "--seconds", self.pace.seconds]

    def start(self, command, *words, duration=True, to=None):
        return Run("load", command, to or self.broker.address, *words, *(self.duration if duration else []), cpu=self.load_cpu,
                   limit=self.pace.warm_up + self.pace.seconds + PATIENCE)

    def make_topic(self, partitions):
        run = Run("load", "create", self.broker.address, "--topic", self.topic, "--partitions", partitions, *self.config, cpu=self.load_cpu)
        run.figures()

    def measure(self, main, *beside, more=()):
        """Waits for the measured part of the main load, and gives its figures with what they cost. `more` are further parts of it."""
        load = [run.process.pid for run in (main, *more, *beside)]
        pids = self.broker.pids
        main.await_line("begin")
        for pid in pids:
            proc.forget_peak(pid)
        before = proc.look(pids, load)
        main.await_line("end")
        after = proc.look(pids, load)
        memory = proc.total([proc.memory(pid) for pid in pids])
        figures = together([run.figures() for run in (main, *more)])
        others = [run.figures() for run in beside]
        cost = proc.between(before, after)
        cost["load_cpu_seconds"] = sum(f.get("load_cpu_seconds", 0) for f in [figures, *others])
        return {**figures, "beside": others, "cost": {**cost, **memory}, "per": per(figures, cost), "marks": marks([figures, *others], cost)}


def together(parts):
    """Loads that ran side by side, as one: their rates add up, and the latencies are those of the slowest."""
    if len(parts) == 1:
        return parts[0]
    seconds, slowest = parts[0]["seconds"], max(parts, key=lambda one: one["latency_us"]["p99"])
    sums = {name: sum(one[name] for one in parts) for name in ("requests_per_second", "megabytes_per_second", "unanswered")}
    amounts = {name: sum(one[name] / one["seconds"] for one in parts) * seconds for name in ("requests", "records", "bytes", "load_cpu_seconds")}
    return {**slowest, **sums, **amounts, "seconds": seconds}


def per(figures, cost):
    """CPU for each GiB and for each million requests: the broker's own, and the machine's less that of the load and of other programs.

    Also the broker's voluntary context switches for a request, without those of threads that have ended.
    """
    rest = cost["busy_seconds"] - cost["load_cpu_seconds"] - cost["others_seconds"]
    found = {}
    # The looks lie a moment around the measured part: what is divided is what was used in a second.
    share = figures["seconds"] / cost["seconds"] if cost["seconds"] else 1
    for name, amount in (("gib", figures.get("bytes", 0) / GIB), ("million", figures.get("requests", 0) / 1e6)):
        if amount:
            found[f"broker_cpu_per_{name}"] = cost["broker_cpu_seconds"] * share / amount
            found[f"machine_cpu_per_{name}"] = rest * share / amount
    if figures.get("requests"):
        found["switches_per_request"] = cost["voluntary_switches"] * share / figures["requests"]
    return found


def marks(loads, cost):
    """Why a round is not to be believed, or is to be read with care: by the figures of all its loads, and what they cost."""
    processors, seconds, found = os.cpu_count(), max(cost["seconds"], 1e-9), []
    if cost["stolen_seconds"] > STOLEN * processors * seconds:
        found.append("stolen")
    if cost["others_seconds"] > OTHERS * processors * seconds:
        found.append("others")
    if any(load.get("load_cpu_seconds", 0) > CLIENT_BOUND * load["seconds"] for load in loads):
        found.append("client-bound")
    if any(load.get("unanswered") for load in loads):
        found.append("unanswered")
    if cost["read_bytes"] > UNCACHED * sum(load.get("bytes", 0) for load in loads) + (1 << 20):
        found.append("uncached")
    return found


@contextlib.contextmanager
def serving(broker):
    try:
        yield broker
    finally:
        end_all()
        broker.stop()
