"""A cluster under load from its founding to its end, and the report of its failure."""

import os
import shutil
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager

import pytest
from lib.operating.console import Console, run
from lib.operating.load import Load
from lib.operating.machines import Fleet

from .procedures import Operator, Procedure

LOG_LINES = 25


class Trial:
    def __init__(self, console: Console, load: Load, seed: int):
        self.console, self.fleet, self.load, self.seed = console, console.fleet, load, seed
        self.count = 0

    def perform(self, procedure: Procedure) -> None:
        """Runs a procedure; then the cluster must become healthy, take writes, and have all records on all replicas."""
        begun, self.count = time.monotonic(), self.count + 1
        self.console.note(f"== {self.count}. {procedure.__name__}: {procedure.__doc__}")
        with self.load.doubting():
            procedure(Operator(self.console, self.load, f"{self.seed} {self.count}"))
            self.console.await_health()
            self.load.await_writes()
        self.load.check_replicas()
        print(f"  {procedure.__name__}: {time.monotonic() - begun:.0f} s, {len(self.fleet.nodes)} nodes", flush=True)


@contextmanager
def trial(fleet: Fleet, seed: int) -> Iterator[Trial]:
    """Founds a cluster and starts its clients."""
    with reported(fleet) as console:
        fleet.found()
        console.await_three_voters()
        with Load(console, seed) as load:
            load.await_writes()
            console.await_health()
            yield Trial(console, load, seed)
            print(f"  {load.finish()}", flush=True)


@contextmanager
def reported(fleet: Fleet) -> Iterator[Console]:
    """Ends the nodes whatever happens. Prints a report after an error or a time-out."""
    console = Console(fleet)
    with fleet:
        try:
            yield console
        except (Exception, pytest.fail.Exception):
            report(console)
            raise


def report(console: Console) -> None:
    """Prints the steps so far and the ends of the logs, and keeps the whole logs."""
    kept = tempfile.mkdtemp(prefix="strom-operator-failed-")
    with open(f"{kept}/steps", "w", encoding="utf-8") as file:
        file.writelines(f"{line}\n" for line in console.journal)
    # Of the procedures that passed, only what was done.
    last = max((index for index, line in enumerate(console.journal) if " == " in line), default=0)
    steps = [line for index, line in enumerate(console.journal) if index > last or " wait until " not in line]
    print("\n-- the steps so far", *steps, sep="\n")
    for index, machine in enumerate(console.fleet.all):
        if os.path.exists(log := f"{machine.home}/log"):
            shutil.copy(log, f"{kept}/{index + 1}-node-{machine.number}.log")
            with open(log, encoding="utf-8", errors="replace") as file:
                lines = file.read().splitlines()[-LOG_LINES:]
            print(f"\n-- the log of {machine} at {machine.host}", *lines, sep="\n")
    for line in ("cluster status", "topic describe --under-replicated") if console.fleet.running else ():
        done = run(console.words(f"{line} --timeout 5"))
        print(f"\n-- strom {line}\n{done.stdout}{done.stderr}", end="")
    print(f"\nThe logs are in {kept}.", flush=True)
