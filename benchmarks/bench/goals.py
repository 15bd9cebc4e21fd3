"""The goals, each with what was measured for it."""
import dataclasses

from .figures import median, number
from .workloads import PACED_PARTITIONS, PARTITIONED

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


def part(a, b):
    return None if a is None or not b else a / b


def plus(a, b):
    return None if a is None or b is None else a + b


def times(a, b):
    return None if a is None else a * b


@dataclasses.dataclass(frozen=True)
class Figure:
    """A row of the table. `only` are the cases that measure it; the goal is an upper or a lower limit, or there is none.

    `rule` says how the limit follows from other figures of the run.
    """
    only: str
    what: str
    value: float | None
    form: str
    most: float | None = None
    least: float | None = None
    rule: str = ""

    @property
    def needs(self):
        """What --only must name for the figure and its goal."""
        return f"ceilings,{self.only}" if "disk" in self.rule else self.only

    @property
    def goal(self):
        limit = "≤ " + self.form.format(self.most) if self.most else "≥ " + self.form.format(self.least) if self.least else "–"
        return f"{limit} ({self.rule})" if self.rule else limit

    @property
    def verdict(self):
        has_limit = self.most or self.least
        if self.value is None or self.rule and not has_limit:
            return UNKNOWN
        if not has_limit:
            return ""
        return MET if (self.value <= self.most if self.most else self.value >= self.least) else MISSED


def figures(r):
    sync_p50, sync_p99 = (r.ceiling("fdatasync after 4 KiB", name) for name in ("p50_us", "p99_us"))
    percent = lambda key, path, ceiling: times(part(r.case(key, path), r.ceiling(ceiling, "megabytes_per_second")), 100)
    of = lambda key, what, path, *form, **goal: Figure(key, what, r.case(key, path), *form, **goal)
    us, mib = "{:,.0f} µs", "{:.1f} MiB"
    return [
        Figure("start", "start until the first record is acknowledged, p99", r.start("exec to first ack, ms", "p99"), "{:.1f} ms", 25),
        Figure("start", "memory, idle", r.start("RSS idle, MiB", "median"), mib, 12),
        of("w3-100", "memory at 100 MB/s in and out, async", "cost.peak_mib", mib, 40),
        of("w15", "memory for 10,000 idle connections", "more_mib", mib, 60),
        of("w9", "memory with 4,000 producers of 1 KiB/s", "cost.peak_mib", mib, 128),
        Figure("w2-large", "produce in batches of 256 KiB: rate against the disk's",
               percent("w2-large", "megabytes_per_second", WRITES), "{:.0f} %", least=60),
        Figure("w2-large", "fetch from the page cache: rate against `sendfile`",
               percent("w2-large", "fetch.megabytes_per_second", "sendfile"), "{:.0f} %", least=80),
        of("w4-1-sync", "acknowledgement of 1 KiB: p50", "latency_us.p50", us),
        of("rate", "10,000 requests/s of 1 KiB, async: p99", "latency_us.p99", us, 1500),
        of("rate-sync", "10,000 requests/s of 1 KiB: p99", "latency_us.p99", us, times(sync_p99, 3), rule="3 × the p99 of the disk's sync"),
        of("pass", "from a producer to a waiting consumer, async: p99", "latency_us.p99", us, 750),
        of("w12-16", "transactions of 100 records, 16 producers", "per_second", "{:,.0f}/s"),
        of("w8", "100,000 partitions: creation", "create_seconds", "{:.1f} s", 15),
        of("w8", "100,000 partitions: memory", "written.rss_mib", "{:.0f} MiB", 512),
        of("w8", "100,000 partitions: idle CPU, of one core", "idle_percent", "{:.2f} %", 1.5),
        of("w8", "100,000 partitions: start after kill -9", "ready_after_kill_seconds", "{:.2f} s", 4.5),
        of("w8", "100,000 partitions: metadata of all", "metadata_ms", "{:.0f} ms", 220),
        *partitioned_figures(r, sync_p50),
    ]


def partitioned_figures(r, sync):
    """Synced records against those that are not, and what a crash costs. `sync` is the disk's median in µs."""
    titles, ratio, us = {key: title for key, title, *_ in PARTITIONED}, "{:.2f} ×", "{:,.0f} µs"
    rate = lambda key, broker=None: r.case(key, "megabytes_per_second", broker)
    for key, of_kafka in ("one-single", 1), ("one-16k", None), ("three-single", 2), ("three-16k", 2):
        yield Figure(f"{key},{key}-p", f"{titles[key]}: rate against async", times(part(rate(key), rate(f"{key}-p")), 100), "{:.0f} %", least=55)
        if of_kafka and rate(f"{key}-p", "kafka"):
            yield Figure(f"{key},{key}-p", f"{titles[key]}: rate against Kafka's, not synced", part(rate(key), rate(f"{key}-p", "kafka")), ratio, least=of_kafka)
    for key in (f"paced-{count}" for count in PACED_PARTITIONS):
        p50, p99 = (r.case(f"{key}-p", f"latency_us.{name}") for name in ("p50", "p99"))
        yield Figure(f"{key},{key}-p", f"{titles[key]}: p50", r.case(key, "latency_us.p50"), us, plus(p50, times(sync, 4)), rule="async + 4 syncs of the disk")
        yield Figure(f"{key},{key}-p", f"{titles[key]}: p99", r.case(key, "latency_us.p99"), us, p99 and max(3 * p99, 15_000), rule="3 × async, or 15 ms")
    yield Figure("failover", "gap of a librdkafka producer after kill -9 of its leader, slowest of 20", r.case("failover", "slowest_gap_ms"), "{:,.0f} ms", 300)
    yield Figure("restart", "10,000 partitions that are written: ready after kill -9 against a clean stop",
                 part(r.case("restart", "killed_seconds"), r.case("restart", "clean_seconds")), ratio, 2)


def needed():
    """What a run must measure to fill the table."""
    return list(dict.fromkeys(name for figure in figures(Results({"cases": {}})) for name in figure.needs.split(",")))


def rows(result):
    return [(f.what, number(f.value, f.form), f.goal, f.verdict, f"`--only {f.needs}`") for f in figures(Results(result))]
