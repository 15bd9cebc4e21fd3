"""The goals, each with what was measured for it."""
import dataclasses

from .figures import least as cheapest, median, number

STRIPPED_MIB = 20
# Echoed on one core where the goals were set: 100 bytes, one at a time on each of 256 connections.
ECHOES_PER_SECOND = 155_000
WRITES = "write 256 KiB, fdatasync every 4 MiB"
MET, MISSED, UNKNOWN = "met", "**not met**", "not measured"


class Results:
    """The results of a run, as the goals ask for them: None where something was not measured."""

    def __init__(self, result, broker="strom"):
        self.result, self.broker = result, broker

    def case(self, key, path, broker=None):
        rounds = self.result["cases"].get(key, {}).get("brokers", {}).get(broker or self.broker)
        return median(rounds, path) if rounds else None

    def ceiling(self, name, figure):
        return self.result.get("ceilings", {}).get(name, {}).get(figure)

    def start(self, name, figure):
        return self.result.get("start", {}).get(name, {}).get(figure)

    def cheapest(self, key, path, broker=None):
        return cheapest(self.result["cases"].get(key, {}).get("brokers", {}).get(broker or self.broker, []), path)

    def twin(self, key):
        """CPU against the twin's, of the cheapest round of each: what pages cost that the machine had not given before is neither's doing.

        The machine's less the load's is compared where it differs from the broker's own by more than a tenth.
        """
        own, machine = self.cheapest(key, "per.broker_cpu_per_gib"), self.cheapest(key, "per.machine_cpu_per_gib")
        twin, twin_machine = self.cheapest(key, "per.broker_cpu_per_gib", "twin"), self.cheapest(key, "per.machine_cpu_per_gib", "twin")
        if None in (own, machine, twin, twin_machine) or not twin or not twin_machine:
            return None
        differ = max(abs(machine / own - 1), abs(twin_machine / twin - 1)) > 0.1
        return machine / twin_machine if differ else own / twin


def part(a, b):
    return None if a is None or not b else a / b


def plus(a, b):
    return None if a is None or b is None else a + b


def times(a, b):
    return None if a is None else a * b


@dataclasses.dataclass(frozen=True)
class Figure:
    """A row of the table. `only` is what --only must name to measure it; the goal is an upper or a lower limit, or there is none."""
    only: str
    what: str
    value: float | None
    form: str
    most: float | None = None
    least: float | None = None

    @property
    def goal(self):
        return "≤ " + self.form.format(self.most) if self.most else "≥ " + self.form.format(self.least) if self.least else "–"

    @property
    def verdict(self):
        if self.value is None:
            return UNKNOWN
        if not self.most and not self.least:
            return ""
        return MET if (self.value <= self.most if self.most else self.value >= self.least) else MISSED


def figures(r):
    fdatasync = r.ceiling("fdatasync after 4 KiB", "p50_us"), r.ceiling("fdatasync after 4 KiB", "p99_us")
    sendfile = r.ceiling("sendfile", "megabytes_per_second"), r.ceiling("sendfile", "cpu_seconds_per_gib")
    percent = lambda a, b: times(part(a, b), 100)
    of = lambda key, what, path, *form, **goal: Figure(key, what, r.case(key, path), *form, **goal)
    ms, us, mib, ratio, rate = "{:.1f} ms", "{:,.0f} µs", "{:.1f} MiB", "{:.2f} ×", "{:,.0f}/s"
    return [
        Figure("start", "start until it listens, median", r.start("exec to ready, ms", "median"), ms, 5),
        Figure("start", "start until the first record is acknowledged, p99", r.start("exec to first ack, ms", "p99"), ms, 15),
        Figure("start", "size of the stripped binary", r.result.get("stripped_mib"), mib, STRIPPED_MIB),
        Figure("start", "memory, idle", r.start("RSS idle, MiB", "median"), mib, 12),
        of("w3-100", "memory at 100 MB/s in and out, async", "cost.peak_mib", mib, 40),
        of("w15", "memory for 10,000 idle connections", "more_mib", mib, 60),
        of("w9", "memory with 4,000 producers of 1 KiB/s", "cost.peak_mib", mib, 128),
        Figure("w2-small", "produce in batches of 16 KiB: CPU against the twin", r.twin("w2-small"), ratio, 1.6),
        Figure("w2-large", "produce in batches of 256 KiB: CPU against the twin", r.twin("w2-large"), ratio, 1.4),
        of("w2-large", "produce in batches of 256 KiB: CPU for each GiB", "per.broker_cpu_per_gib", "{:.2f} s"),
        Figure("w2-large", "produce in batches of 256 KiB: rate against the disk's",
               percent(r.case("w2-large", "megabytes_per_second"), r.ceiling(WRITES, "megabytes_per_second")), "{:.0f} %", least=60),
        Figure("w2-large", "fetch from the page cache: rate against `sendfile`",
               percent(r.case("w2-large", "fetch.megabytes_per_second"), sendfile[0]), "{:.0f} %", least=80),
        Figure("w2-large", "fetch from the page cache: CPU against `sendfile`",
               part(r.case("w2-large", "fetch.per.broker_cpu_per_gib"), sendfile[1]), ratio, 1.4),
        of("w4-256", "single records, 256 connections, one core, async: one in flight", "requests_per_second", rate, least=110_000),
        of("w4-256-5", "single records, 256 connections, one core, async: five in flight", "requests_per_second", rate, least=300_000),
        Figure("w4-256-sync", "single records, 256 connections, one core: requests for each sync",
               part(r.case("w4-256-sync", "requests"), r.case("w4-256-sync", "cost.syncs")), "{:.0f}", least=64),
        of("w4-1", "acknowledgement of 1 KiB, async: p50", "latency_us.p50", us, 60),
        of("w4-1", "acknowledgement of 1 KiB, async: p99", "latency_us.p99", us, 250),
        Figure("ceilings,w4-1-sync", "acknowledgement of 1 KiB: p50 (the goal is the disk's sync + 60 µs)",
               r.case("w4-1-sync", "latency_us.p50"), us, plus(fdatasync[0], 60)),
        of("rate", "10,000 requests/s of 1 KiB, async: p50", "latency_us.p50", us, 150),
        of("rate", "10,000 requests/s of 1 KiB, async: p99", "latency_us.p99", us, 1000),
        of("rate", "10,000 requests/s of 1 KiB, async: p99.9", "latency_us.p999", us, 3000),
        Figure("ceilings,rate-sync", "10,000 requests/s of 1 KiB: p99 (the goal is 3 × that of the disk's sync)",
               r.case("rate-sync", "latency_us.p99"), us, times(fdatasync[1], 3)),
        of("pass", "from a producer to a waiting consumer, async: p50", "latency_us.p50", us, 120),
        of("pass", "from a producer to a waiting consumer, async: p99", "latency_us.p99", us, 500),
        of("w12-16", "transactions of 100 records, 16 producers", "per_second", rate),
        of("w8", "100,000 partitions: creation", "create_seconds", "{:.1f} s", 10),
        of("w8", "100,000 partitions: memory", "written.rss_mib", "{:.0f} MiB", 512),
        of("w8", "100,000 partitions: idle CPU, of one core", "idle_percent", "{:.2f} %", 1),
        of("w8", "100,000 partitions: start after kill -9", "ready_after_kill_seconds", "{:.2f} s", 3),
        of("w8", "100,000 partitions: metadata of all", "metadata_ms", "{:.0f} ms", 150),
    ]


def needed():
    """What a run must measure to fill the table."""
    return list(dict.fromkeys(name for figure in figures(Results({"cases": {}})) for name in figure.only.split(",")))


def rows(result):
    return [(f.what, number(f.value, f.form), f.goal, f.verdict, f"`--only {f.only}`") for f in figures(Results(result))]


def headlines(result):
    """The three figures of the README, with a column for each broker."""
    starts = result.get("starts", {})
    started = lambda name, figure: [starts[broker][name][figure] if broker in starts else None for broker in result["brokers"]]
    cpu = [Results(result).case("w2-large", "per.broker_cpu_per_gib", broker) for broker in result["brokers"]]
    return [(what, *(number(value, form) for value in values)) for what, form, values in (
        ("start until the first record is acknowledged, p99", "{:,.1f} ms", started("exec to first ack, ms", "p99")),
        ("memory, idle", "{:,.1f} MiB", started("RSS idle, MiB", "median")),
        ("CPU for each GiB produced and synced, in batches of 256 KiB", "{:.2f} s", cpu))]


def handicap(result):
    """How much slower than there this machine is, where that explains a goal that is not met; else None."""
    echoes = Results(result).ceiling("echo, one at a time", "per_second")
    if echoes is None or echoes >= ECHOES_PER_SECOND:
        return None
    return (f"The goals in seconds and per second were set on a machine of which a core echoes {ECHOES_PER_SECOND:,} requests a second, one at a time. "
            f"Here it echoes {echoes:,.0f}.")
