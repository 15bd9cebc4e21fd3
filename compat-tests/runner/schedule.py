"""Starts each part when the parts that it needs have passed and its kind allows it."""

import contextlib
import os
import signal
import sys
import time
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from . import supervisor
from .parts import TESTS, Kind, Part
from .report import Outcome, Result, judge


class Running(NamedTuple):
    part: Part
    begun: float


class Schedule:
    def __init__(self, parts: Sequence[Part], lanes: int, logs: Path, environment: Mapping[str, str]):
        self.waiting, self.lanes, self.logs, self.environment = list(parts), lanes, logs, environment
        self.names = {part.name for part in parts}
        self.running: dict[int, Running] = {}
        self.results: dict[str, Result] = {}
        self.begun = time.monotonic()
        self.is_interrupted = False

    def run(self) -> Iterator[Outcome]:
        """Gives the outcome of every part, as it ends."""
        while self.waiting or self.running:
            if blocked := next(filter(self.is_blocked, self.waiting), None):
                self.waiting.remove(blocked)
                outcome = Outcome(blocked.name, Result.NOT_RUN)
            elif part := self.next_part():
                self.start(part)
                continue
            else:
                outcome = self.wait()
            self.results[outcome.part] = outcome.result
            yield outcome

    def interrupt(self) -> None:
        """Ends the parts that run, and starts no more."""
        self.is_interrupted = True
        for pid in self.running:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGTERM)

    def results_needed(self, part: Part) -> set[Result | None]:
        return {self.results.get(name) for name in part.needs if name in self.names}

    def is_blocked(self, part: Part) -> bool:
        return self.is_interrupted or bool(self.results_needed(part) - {None, Result.PASSED})

    def next_part(self) -> Part | None:
        ready = [part for part in self.waiting if self.results_needed(part) <= {Result.PASSED}]
        kinds = [each.part.kind for each in self.running.values()]
        if Kind.ALONE in kinds:
            return None
        for part in ready:
            if part.kind is Kind.BACKGROUND or part.kind is Kind.SHARED and kinds.count(Kind.SHARED) < self.lanes:
                return part
        return ready[0] if ready and not kinds else None

    def log(self, part: Part) -> Path:
        return self.logs / f"{part.name}.log"

    def start(self, part: Part) -> None:
        priority = "background" if part.kind is Kind.BACKGROUND else "foreground"
        command = ["env", "-C", str(TESTS), sys.executable, "-m", supervisor.__name__, str(part.minutes * 60), priority, part.command]
        files = [
            (os.POSIX_SPAWN_OPEN, 0, os.devnull, os.O_RDONLY, 0),
            (os.POSIX_SPAWN_OPEN, 1, str(self.log(part)), os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_APPEND, 0o644),
            (os.POSIX_SPAWN_DUP2, 1, 2),
        ]
        pid = os.posix_spawnp("env", command, self.environment, file_actions=files)
        self.waiting.remove(part)
        self.running[pid] = Running(part, time.monotonic())
        if self.is_interrupted:
            self.interrupt()

    def wait(self) -> Outcome:
        """Waits for any part. Its supervisor keeps the time-out."""
        pid, status, usage = os.wait4(-1, 0)
        part, begun = self.running.pop(pid)
        code = os.waitstatus_to_exitcode(status)
        result = {0: Result.PASSED, supervisor.TIMED_OUT: Result.TIMED_OUT}.get(code, Result.FAILED)
        if code and self.is_interrupted:
            result = Result.INTERRUPTED
        times = begun - self.begun, time.monotonic() - begun, usage.ru_utime + usage.ru_stime
        return judge(Outcome(part.name, result, *times), self.log(part).read_text(errors="replace"))
