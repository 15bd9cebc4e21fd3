"""A cluster under load from its founding to its end, and the report of its failure."""

import os
import shutil
import signal
import tempfile
import time
import traceback
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from console import Console, run
from load import Load
from machines import Fleet
from procedures import Operator, Procedure

LOG_LINES = 25


class Failed(Exception):
    """A trial has failed, and its report is printed."""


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
def trial(fleet: Fleet, seed: int, again: str) -> Iterator[Trial]:
    """Founds a cluster and starts its clients. `again` is the command that repeats what follows."""
    with reported(fleet, again) as console:
        fleet.found()
        console.await_three_voters()
        with Load(console, seed) as load:
            load.await_writes()
            console.await_health()
            yield Trial(console, load, seed)
            print(f"  {load.finish()}", flush=True)


@contextmanager
def reported(fleet: Fleet, again: str) -> Iterator[Console]:
    """Ends the nodes whatever happens. Turns an error into a report and `Failed`."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    console = Console(fleet)
    with fleet:
        try:
            yield console
        except Exception as problem:
            report(console, problem, again)
            raise Failed from None


def leave(main: Callable[[], None]) -> None:
    """Runs a program of trials. After a failure or a signal it does not wait for clients whose cluster is gone."""
    try:
        main()
    except (Failed, KeyboardInterrupt):
        os._exit(1)


def report(console: Console, problem: Exception, again: str) -> None:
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
    reason = str(problem) if isinstance(problem, AssertionError) else "".join(traceback.format_exception(problem))
    print(f"\nFAILED: {reason}\nThe logs are in {kept}. This repeats it: {again}", flush=True)
