"""Runs one round after the other, and reports what was wrong in each."""

import argparse
import gc
import os
import random
import shutil
import sys
import tempfile
import time
from collections.abc import Callable
from datetime import UTC, datetime

import checker
from disturber import Disturber
from rounds import Round

ROUND_SECONDS = 100
SHOWN = 20


def common_options(description: str) -> argparse.ArgumentParser:
    options = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    options.add_argument("--minutes", type=float, default=2)
    options.add_argument("--seed", type=int, default=random.randrange(1 << 32), help="of the first round; the next has one more")
    options.add_argument("--keep", action="store_true", help="keep the history and the brokers' logs also of a sound round")
    return options


def run_rounds(given: argparse.Namespace, make: Callable[[int], tuple[Round, Disturber]]) -> int:
    """`make` gives the round of a seed and its faults. Returns the exit status."""
    anomalies, seed, end = 0, given.seed, time.monotonic() + given.minutes * 60
    while time.monotonic() < end - ROUND_SECONDS / 4:
        print(f"round --seed {seed}", flush=True)
        seconds = min(ROUND_SECONDS, end - time.monotonic() - 15)
        anomalies += run_round(*make(seed), seconds, given.keep)
        seed += 1
        # The clients of a round keep their threads and connections until they are collected.
        gc.collect()
    print(f"faults: {anomalies} anomalies in {seed - given.seed} rounds")
    if seed == given.seed:
        sys.exit("faults: --minutes leaves no time for a round")
    return 1 if anomalies else 0


def run_round(this: Round, disturber: Disturber, seconds: float, keeps: bool) -> int:
    """Returns the number of anomalies."""
    cluster = disturber.cluster
    marks = [os.path.getsize(f"{node.home}/log") for node in cluster.nodes]
    this.history.doubts = disturber.doubts
    anomalies = this.run(lambda: disturber.run(seconds))
    print(f"  {this.summary}\n  " + ", ".join(f"{count} × {name}" for name, count in sorted(disturber.done.items())), flush=True)
    if anomalies or keeps:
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
