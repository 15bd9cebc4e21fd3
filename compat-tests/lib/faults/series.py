"""Runs one round after the other, and reports what was wrong in each.

A round with anomalies is kept. `python -m lib.faults.series DIRECTORY` checks its history again.
"""

import gc
import os
import shutil
import sys
import tempfile
import time
from collections.abc import Callable
from datetime import UTC, datetime

from . import checker
from .disturber import Disturber
from .history import History
from .rounds import Round

ROUND_SECONDS = 100
SHOWN = 20


def run_rounds(first_seed: int, minutes: float | None, make: Callable[[int], tuple[Round, Disturber]]) -> None:
    """`make` gives the round of a seed and its faults. Fails if a round has an anomaly."""
    anomalies, seed, end = 0, first_seed, time.monotonic() + (minutes or 2) * 60
    while time.monotonic() < end - ROUND_SECONDS / 4:
        print(f"round --seed {seed}", flush=True)
        seconds = min(ROUND_SECONDS, end - time.monotonic() - 15)
        anomalies += run_round(*make(seed), seconds)
        seed += 1
        # The clients of a round keep their threads and connections until they are collected.
        gc.collect()
    assert seed > first_seed, "--minutes leaves no time for a round"
    assert not anomalies, f"{anomalies} anomalies in {seed - first_seed} rounds"


def run_round(this: Round, disturber: Disturber, seconds: float) -> int:
    """Returns the number of anomalies."""
    cluster = disturber.cluster
    marks = [os.path.getsize(f"{node.home}/log") for node in cluster.nodes]
    this.history.doubts = disturber.doubts
    anomalies = this.run(lambda: disturber.run(seconds))
    print(f"  {this.summary}\n  " + ", ".join(f"{count} × {name}" for name, count in sorted(disturber.done.items())), flush=True)
    if anomalies:
        home = tempfile.mkdtemp(prefix=f"strom-faults-{this.topic}-")
        this.history.save(f"{home}/history.json")
        with open(f"{home}/trace", "w", encoding="utf-8") as file:
            file.writelines(f"{clock(at)} {text}\n" for at, text in sorted(this.trace + disturber.trace))
        for node, mark in zip(cluster.nodes, marks):
            with open(f"{node.home}/log", "rb") as log, open(f"{home}/log-{node.number}", "wb") as copy:
                log.seek(mark)
                shutil.copyfileobj(log, copy)
        print(f"  see {home}", flush=True)
    return report(anomalies)


def clock(at: float) -> str:
    """A time of the monotonic clock, as the brokers' logs write it."""
    return f"{datetime.fromtimestamp(at + time.time() - time.monotonic(), UTC):%H:%M:%S.%f}"[:-3]


def report(anomalies: list[checker.Anomaly]) -> int:
    for name, text in anomalies[:SHOWN]:
        print(f"  {name}: {text}", flush=True)
    if len(anomalies) > SHOWN:
        print(f"  and {len(anomalies) - SHOWN} more")
    return len(anomalies)


if __name__ == "__main__":
    sys.exit(report(checker.check(History.load(f"{sys.argv[1]}/history.json"))) > 0)
