"""The goals of the workloads `tables`: one table, with a column for each build."""

# The library of the benchmarks is not typed.
# mypy: disable-error-code="no-untyped-call"
import statistics
from collections.abc import Iterator
from typing import Any, NamedTuple

from .figures import cell
from .goals import Figure
from .page import table

ROW = "a row in Arrow, µs"
TWO_COLUMNS = "two of its columns, µs"
KEY = "a key among 1,000 in POST /lookups, µs"
CALL = "a call with one key, µs"
BATCHES = "look-ups in batches of 100 with a warm cache, keys/s"
THREE_BROKERS = "a key among 1,000 on three brokers, µs"
BATCH = "a batch at many busy partitions, µs"
LOAD_MEMORY = "the peak of strom table load with a ten times larger file, MiB"
PYTHON_WRITE = "strom.write, rows/s"


class Goal(NamedTuple):
    """A limit on the ratio of a figure to its peer's. Without a peer, it is the ratio to the first of the other builds."""

    name: str
    peer: str = ""
    most: float | None = None
    least: float | None = None


GOALS = [
    Goal(ROW, "polars", most=1),
    Goal(TWO_COLUMNS, "polars", most=1.5),
    Goal(KEY, most=0.25),
    Goal(CALL, most=0.1),
    Goal(BATCHES, "Redis", least=2.5),
    Goal(THREE_BROKERS, "one broker", most=1.5),
    Goal(BATCH, "few partitions", most=1.3),
    Goal(LOAD_MEMORY, "the small file", most=1.1),
    Goal(PYTHON_WRITE, "confluent-kafka", least=5),
]


def beside(name: str, own: float, peer: float) -> Iterator[tuple[str, float]]:
    """The figures of a round that has measured a build and its peer."""
    yield name, own
    yield f"{name}: the peer", peer
    yield f"{name}: × the peer", own / peer


def text(result: dict[str, Any]) -> str | None:
    """The goals are of the build named strom, or else of the last. Each ratio is the median of those of the rounds."""
    def values(build: str, name: str) -> list[float]:
        rounds = (one for case in result["cases"].values() for one in case["brokers"].get(build, []))
        return [value for one in rounds for value in one.get("figures", {}).get(name, [])]

    builds = list(result["builds"])
    judged = "strom" if "strom" in builds else builds[-1]
    older = next((build for build in builds if build != judged), "another build")
    rows = []
    for goal in GOALS:
        if not (own := values(judged, goal.name)):
            continue
        peers = values(judged, f"{goal.name}: the peer") if goal.peer else values(older, goal.name)
        ratios = [one / peer for one, peer in zip(own, peers)]
        figure = Figure("", "", statistics.median(ratios) if ratios else None, "{:g}", goal.most, goal.least)
        cells = [cell(values(build, goal.name)) for build in builds]
        rows.append([goal.name, *cells, f"{goal.peer or older}: {cell(peers)}", cell(ratios), figure.goal, figure.verdict])
    head = ["what", *builds, "peer", f"{judged} / peer", "goal", ""]
    return f"### Goals of tables\n\n{table(head, rows)}" if rows else None
