"""What is told of a part when it ends, and of all parts at the end."""

import re
from collections.abc import Sequence
from enum import Enum
from typing import NamedTuple

from lib.skips import SKIP, is_expected_skip

# The progress of builds, and cases that start or pass.
ROUTINE = re.compile(r"\[\d+/\d+\] |◇ |✔ |PASS ")
# Swift Testing colours its marks also in a file.
COLOUR = re.compile(r"\x1b\[[0-9;]*m")
SHOWN_LINES = 300
# So many of a failed part are repeated behind the table, for those who see only the end of the output.
REPEATED_LINES = 12


class Result(Enum):
    PASSED = "passed"
    FAILED = "FAILED"
    TIMED_OUT = "TIMED OUT"
    UNEXPECTED_SKIP = "UNEXPECTED SKIP"
    INTERRUPTED = "INTERRUPTED"
    NOT_RUN = "NOT RUN"

    @property
    def is_failure(self) -> bool:
        return self is not Result.PASSED


class Outcome(NamedTuple):
    part: str
    result: Result
    #: Seconds from the start of the run.
    start: float = 0
    seconds: float = 0
    cpu_seconds: float = 0
    skips: int = 0
    #: The lines of its output that are worth reading.
    details: Sequence[str] = ()

    def __str__(self) -> str:
        after = "" if self.result is Result.NOT_RUN else f" after {self.seconds:.0f} s"
        return "\n".join([*self.details, f"== {self.part}: {self.result.value}{after}"])


def judge(outcome: Outcome, output: str) -> Outcome:
    """Adds what the part's output says. An unexpected skip fails it."""
    lines = COLOUR.sub("", output).splitlines()
    skips = [line for line in lines if SKIP.match(line)]
    if outcome.result in (Result.FAILED, Result.TIMED_OUT):
        telling = [line for line in lines if not ROUTINE.match(line)]
        if len(telling) > 2 * SHOWN_LINES:
            telling[SHOWN_LINES:-SHOWN_LINES] = [f"[{len(telling) - 2 * SHOWN_LINES} more lines are in the part's log]"]
        # The last lines of a part that hangs name the case.
        last = ["[the last lines:]", *lines[-10:]] if outcome.result is Result.TIMED_OUT else []
        return outcome._replace(skips=len(skips), details=telling + last)
    if outcome.result is Result.PASSED and not all(map(is_expected_skip, skips)):
        outcome = outcome._replace(result=Result.UNEXPECTED_SKIP)
    return outcome._replace(skips=len(skips), details=skips)


def table(outcomes: Sequence[Outcome], seconds: float) -> str:
    def row(part: str, result: str, *numbers: object) -> str:
        return f"{part:22}{result:16}" + "".join(f"{number:>9}" for number in numbers)

    lines = [row("PART", "RESULT", "SKIPS", "START", "SECONDS", "CPU")]
    for each in outcomes:
        times = round(each.start), round(each.seconds), round(each.cpu_seconds)
        lines.append(row(each.part, each.result.value, each.skips, *times))
    skips, cpu_seconds = sum(each.skips for each in outcomes), sum(each.cpu_seconds for each in outcomes)
    lines.append(row("all", "", skips, 0, round(seconds), round(cpu_seconds)))
    for each in outcomes:
        if each.result.is_failure and each.result is not Result.NOT_RUN:
            lines += ["", str(each._replace(details=each.details[-REPEATED_LINES:]))]
    failed = sum(each.result.is_failure for each in outcomes)
    return "\n".join([*lines, "", f"parts: {len(outcomes) - failed} passed, {failed} failed"])
