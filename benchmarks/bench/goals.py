"""The goals, each with what was measured for it."""
import dataclasses

from .figures import median, number, values
from .workloads import PACED_PARTITIONS, PARTITIONED

WRITES = "write 256 KiB, fdatasync every 4 MiB"
COPIES = "three copies of 2,000 records/s, synced"
TITLES, RATIO = {key: title for key, title, *_ in PARTITIONED}, "{:.2f} ×"
MET, MISSED, UNKNOWN = "met", "**not met**", "not measured"


class Results:
    """The results of a run, as the goals ask for them: None where something was not measured."""

    def __init__(self, result, broker="strom"):
        self.result, self.broker = result, broker

    def case(self, key, path, broker=None):
        return median(self.rounds(key, broker), path)

    def rounds(self, key, broker=None):
        return self.result["cases"].get(key, {}).get("brokers", {}).get(broker or self.broker, [])

    def best(self, key, path, pick, broker=None):
        """The best round, by `min` or `max`. A disturbance of the machine can only make a round worse."""
        return pick(values(self.rounds(key, broker), path), default=None)

    def ceiling(self, name, figure):
        return self.result.get("ceilings", {}).get(name, {}).get(figure)

    def start(self, name, figure):
        return self.result.get("start", {}).get(name, {}).get(figure)


def part(a, b):
    return None if a is None or not b else a / b


def times(a, b):
    return None if a is None else a * b


@dataclasses.dataclass(frozen=True)
class Figure:
    """A row of the table. `only` are the cases that measure it; the goal is an upper or a lower limit, or there is none.

    `of` shows the two figures whose ratio the value is.
    """
    only: str
    what: str
    value: float | None
    form: str
    most: float | None = None
    least: float | None = None
    of: str = ""

    @property
    def goal(self):
        return "≤ " + self.form.format(self.most) if self.most else "≥ " + self.form.format(self.least) if self.least else "–"

    @property
    def verdict(self):
        if self.value is None:
            return UNKNOWN
        if not (self.most or self.least):
            return ""
        return MET if (self.value <= self.most if self.most else self.value >= self.least) else MISSED


def figures(r):
    of = lambda key, what, path, *form, **goal: Figure(key, what, r.case(key, path), *form, **goal)
    us, mib = "{:,.0f} µs", "{:.1f} MiB"
    return [
        Figure("start", "start until the first record is acknowledged, p99", r.start("exec to first ack, ms", "p99"), "{:.1f} ms", 25),
        Figure("start", "memory, idle", r.start("RSS idle, MiB", "median"), mib, 12),
        of("w3-100", "memory at 100 MB/s in and out, async", "cost.peak_mib", mib, 40),
        of("w15", "memory for 10,000 idle connections", "more_mib", mib, 60),
        of("w9", "memory with 4,000 producers of 1 KiB/s", "cost.peak_mib", mib, 128),
        of("w4-1-sync", "acknowledgement of 1 KiB: p50", "latency_us.p50", us),
        of("pass", "from a producer to a waiting consumer, async: p99", "latency_us.p99", us, 750),
        of("w12-16", "transactions of 100 records, 16 producers", "per_second", "{:,.0f}/s"),
        of("w8", "100,000 partitions: creation", "create_seconds", "{:.1f} s", 15),
        of("w8", "100,000 partitions: memory", "written.rss_mib", "{:.0f} MiB", 512),
        of("w8", "100,000 partitions: idle CPU, of one core", "idle_percent", "{:.2f} %", 1.5),
        of("w8", "100,000 partitions: start after kill -9", "ready_after_kill_seconds", "{:.2f} s", 4.5),
        of("w8", "100,000 partitions: metadata of all", "metadata_ms", "{:.0f} ms", 220),
        *partitioned_figures(r),
    ]


def partitioned_figures(r):
    """Synced records against those that are not, and what a crash costs."""
    rate = lambda key, broker=None: r.case(key, "megabytes_per_second", broker)
    for key, of_kafka in ("one-single", 1), ("three-single", 2), ("three-16k", 2):
        yield Figure(f"{key},{key}-p", f"{TITLES[key]}: rate against async", times(part(rate(key), rate(f"{key}-p")), 100), "{:.0f} %", least=55)
        if rate(f"{key}-p", "kafka"):
            yield Figure(f"{key},{key}-p", f"{TITLES[key]}: rate against Kafka's, not synced", part(rate(key), rate(f"{key}-p", "kafka")), RATIO, least=of_kafka)
    yield Figure("failover", "gap of a librdkafka producer after kill -9 of its leader, slowest of 16", r.case("failover", "slowest_gap_ms"), "{:,.0f} ms", 300)
    yield Figure("restart", "10,000 partitions that are written: ready after kill -9 against a clean stop",
                 part(r.case("restart", "killed_seconds"), r.case("restart", "clean_seconds")), RATIO, 2)


def ratios(r):
    """The figures that depend most on the machine, each against a limit that the same run has measured."""
    def against(only, what, own, limit, unit, **goal):
        return Figure(only, what, part(own, limit), RATIO, of=f"{number(own, '{:,.0f}')} / {number(limit, '{:,.0f}')} {unit}", **goal)

    def against_twin(key, what, path, unit, **goal):
        pick = min if "most" in goal else max
        return against(key, what, r.best(key, path, pick), r.best(key, path, pick, "twin"), unit, **goal)

    rate = "megabytes_per_second"
    return [
        against("w2-large", "produce in batches of 256 KiB: rate against the disk's", r.case("w2-large", rate), r.ceiling(WRITES, rate), "MB/s", least=0.6),
        against_twin("w2-large", "fetch from the page cache: rate against the twin's", f"fetch.{rate}", "MB/s", least=0.8),
        against_twin("one-16k", f"{TITLES['one-16k']}: rate against the twin's", rate, "MB/s", least=0.8),
        against_twin("rate", "10,000 requests/s of 1 KiB, async: p99 against the twin's", "latency_us.p99", "µs", most=2),
        against_twin("rate-sync", "10,000 requests/s of 1 KiB: p99 against the twin's", "latency_us.p99", "µs", most=2),
        *(against(f"ceilings,{key}", f"{TITLES[key]}: p50 against three processes in C", r.best(key, "latency_us.p50", min), r.ceiling(COPIES, "p50_us"),
                  "µs", most=1.2) for key in (f"paced-{count}" for count in PACED_PARTITIONS)),
    ]


def needed(tables=(figures, ratios)):
    """What a run must measure to fill these tables."""
    return list(dict.fromkeys(name for table in tables for figure in table(Results({"cases": {}})) for name in figure.only.split(",")))


def rows(result, table=figures):
    """The rows of a table, or none if the run has measured none of them."""
    found = table(Results(result))
    measured = lambda f: number(f.value, f.form) + (f" ({f.of})" if f.of and f.value else "")
    return [(f.what, measured(f), f.goal, f.verdict, f"`--only {f.only}`") for f in found] if any(f.value is not None for f in found) else []
