"""The goals of the workloads `everyday` and `tables`: one table, with a column for each build."""

# The library of the benchmarks is not typed.
# mypy: disable-error-code="no-untyped-call"
import statistics
from collections.abc import Iterator
from typing import Any, NamedTuple

from .figures import cell
from .goals import Figure
from .page import table

TRICKLE = "CPU for a record, µs"
DELAY = "from the producer to a consumer, p{}, ms"
CODEC = "{}: CPU seconds"
ROW = "a row in Arrow, µs"
TWO_COLUMNS = "two of its columns, µs"
CURRENT_ROW = "a current row of a keyed topic, µs"
ONE_DAY = "a query for one day of a hundred, ms"
CALL_ON_THREE = "a call with one key on three brokers, µs"
BATCHES = "look-ups in batches of 100 with a warm cache, keys/s"
KEY_ON_THREE = "a key among 1,000 on three brokers, µs"
BATCH = "a batch at many busy partitions, µs"
LOAD = "strom table load of {} columns without a key, CPU seconds"
EXPORT = "strom table read --csv of {} columns, CPU seconds"
KEYED_LOAD = "CPU seconds of the load"
MERGED_CHANGE = "CPU for a change, µs"
LOAD_MEMORY = "the peak of strom table load with a ten times larger file, MiB"
WAIT_LED = "{}: {} wait for the partitions that it led, s"
WAIT_OTHERS = "{}: {} wait for the others, s"
PYTHON_WRITE = "strom.write, rows/s"
# The name of the build that is a peer: version 0.5.0.
RELEASE = "release"


class Goal(NamedTuple):
    """A limit on the ratio of a figure to its peer's.

    A goal with a `workload` has another broker as its peer, which takes turns with the builds. Other peers are measured in the build's round.
    """

    name: str
    peer: str
    most: float | None = None
    least: float | None = None
    workload: str = ""


GOALS = [
    *(Goal(TRICKLE, "Kafka", most=most, workload=f"everyday-{partitions}") for partitions, most in ((200, 0.25), (12, 0.5))),
    *(Goal(CODEC.format(codec), "Kafka", most=most, workload="everyday-kcat") for codec, most in (("gzip", 0.45), ("lz4", 0.5), ("zstd", 0.5))),
    Goal(ROW, "polars", most=1),
    Goal(TWO_COLUMNS, "polars", most=2),
    Goal(CURRENT_ROW, "all its records", most=3),
    Goal(ONE_DAY, "a full scan", most=0.05),
    Goal(CALL_ON_THREE, "one broker", most=2),
    Goal(BATCHES, "Redis", least=2.5),
    Goal(KEY_ON_THREE, "one broker", most=1.5),
    Goal(BATCH, "few partitions", most=1.3),
    *(Goal(name.format(columns), "DuckDB", most=2) for name in (LOAD, EXPORT) for columns in (8, 50)),
    Goal(KEYED_LOAD, RELEASE, most=0.33, workload="tables-cost-keyed"),
    Goal(MERGED_CHANGE, RELEASE, most=0.5, workload="tables-cost-merge"),
    Goal(LOAD_MEMORY, "the small file", most=1.1),
    Goal(PYTHON_WRITE, "confluent-kafka", least=5),
]


def beside(name: str, own: float, peer: float) -> Iterator[tuple[str, float]]:
    """The figures of a round that has measured a build and its peer."""
    yield name, own
    yield f"{name}: the peer", peer
    yield f"{name}: × the peer", own / peer


def values(result: dict[str, Any], broker: str, name: str, workload: str = "") -> list[float]:
    """A figure in each round of a broker, in one workload or in any."""
    rounds = (one for key, case in result["cases"].items() if workload in ("", key) for one in case["brokers"].get(broker, []))
    return [value for one in rounds for value in one.get("figures", {}).get(name, [])]


def text(result: dict[str, Any]) -> str | None:
    """The goals are of the build named strom, or else of the last. Each ratio is the median of those of the rounds."""
    builds = list(result["builds"])
    judged = "strom" if "strom" in builds else builds[-1]
    rows = []
    for goal in GOALS:
        if not (own := values(result, judged, goal.name, goal.workload)):
            continue
        if goal.workload:
            title = f"{result['cases'][goal.workload]['title']}, {goal.name}"
            peers = values(result, goal.peer.lower(), goal.name, goal.workload)
        else:
            title = goal.name
            peers = values(result, judged, f"{goal.name}: the peer")
        ratios = [one / peer for one, peer in zip(own, peers)]
        figure = Figure("", "", statistics.median(ratios) if ratios else None, "{:g}", goal.most, goal.least)
        cells = [cell(values(result, build, goal.name, goal.workload)) for build in builds]
        rows.append([title, *cells, f"{goal.peer}: {cell(peers)}", cell(ratios), figure.goal, figure.verdict])
    head = ["what", *builds, "peer", f"{judged} / peer", "goal", ""]
    return f"### Goals of features\n\n{table(head, rows)}" if rows else None
