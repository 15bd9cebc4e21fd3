"""The one table of the workloads `survey`."""
# The library of the benchmarks is not typed.
# mypy: disable-error-code="no-untyped-call"
import statistics
from collections.abc import Iterator
from typing import Any

from .figures import cell
from .page import table

#: The module that has the rows of each interface.
INTERFACES: dict[str, str] = {
    "kafka": "by_kafka", "command": "by_command", "http": "by_http", "python": "by_python", "flink": "by_flink", "spark": "by_engines"}
#: The second size of a row is so many times its usual one.
FACTOR: int = 10
KAFKA: str = "Kafka"
KCAT: str = "kcat"
DUCKDB: str = "DuckDB"
#: The parts of Strom's CPU time that do the job of each peer.
COMPARED: dict[str, tuple[str, ...]] = {KAFKA: ("broker",), KCAT: ("client",), DUCKDB: ("client", "broker")}
HEAD: list[str] = ["row", "job", "usual size", "CPU, ms", "growth", "the brokers' part", "peak, MiB", "growth", "× the peer's CPU"]


def is_survey(case: dict[str, Any]) -> bool:
    return bool(case["key"].startswith("survey-"))


def outcomes(case: dict[str, Any], broker: str) -> dict[str, list[Any]]:
    """What each round has found for each row."""
    rounds: list[Any] = case["brokers"].get(broker, [])
    return {key: [one["figures"][key][0] for one in rounds] for key in (rounds[0]["figures"] if rounds else [])}


def failure(rounds: list[Any]) -> str | None:
    return next((f"**failed** with {one['count'] * factor:,}: {cost['failure']}".replace("|", "/")
                 for one in rounds for factor, cost in zip((1, FACTOR), one["costs"]) if "failure" in cost), None)


def has_failed(result: dict[str, Any]) -> bool:
    return any(failure(rounds) for case in filter(is_survey, result["cases"].values())
               for broker in case["brokers"] for rounds in outcomes(case, broker).values())


def medians(rounds: list[Any], *parts: str) -> list[float]:
    """The sum of these figures, at each of the two sizes."""
    return [statistics.median(sum(one["costs"][size][part] for part in parts) for one in rounds) for size in (0, 1)]


def both(values: list[float]) -> str:
    return " → ".join(cell([value]) for value in values)


def ratios(rounds: list[Any], of_kafka: list[Any]) -> str:
    peer: str = rounds[0]["peer"]
    if not peer or peer == KAFKA and not of_kafka:
        return ""
    if problem := failure(of_kafka):
        return f"{peer}: {problem}"
    theirs: list[float] = medians(of_kafka, "broker") if peer == KAFKA else medians(rounds, "peer")
    return f"{peer}: {both([own / other for own, other in zip(medians(rounds, *COMPARED[peer]), theirs)])}"


def figures(rounds: list[Any], of_kafka: list[Any]) -> list[str]:
    if problem := failure(rounds):
        return [problem, *[""] * 5]
    cpu: list[float] = medians(rounds, "client", "broker")
    peaks: list[float] = medians(rounds, "mib")
    return [both([1000 * each for each in cpu]), f"{cpu[1] / cpu[0]:.1f}", f"{medians(rounds, 'broker')[1] / cpu[1]:.0%}",
            both(peaks), f"{peaks[1] / peaks[0]:.1f}", ratios(rounds, of_kafka)]


def lines(case: dict[str, Any], builds: list[str]) -> Iterator[list[str]]:
    """With several builds, each has a line of its own in a row."""
    found: dict[str, dict[str, list[Any]]] = {build: outcomes(case, build) for build in builds}
    for key in dict.fromkeys(key for rows in found.values() for key in rows):
        for build in builds:
            if rounds := found[build].get(key):
                yield [f"{case['key'].removeprefix('survey-')} `{key}`" + f", {build}" * (len(builds) > 1), rounds[0]["title"],
                       f"{rounds[0]['count']:,} {rounds[0]['unit']}", *figures(rounds, outcomes(case, "kafka").get(key, []))]


def text(result: dict[str, Any]) -> str | None:
    cases: list[dict[str, Any]] = list(filter(is_survey, result["cases"].values()))
    rows: list[list[str]] = [line for case in cases for line in lines(case, list(result["builds"]))]
    if not rows:
        return None
    seed: int = next(one["given"]["seed"] for case in cases for rounds in case["brokers"].values() for one in rounds)
    return f"### Survey with seed {seed}: the usual size → {FACTOR} times that\n\n{table(HEAD, rows)}"
