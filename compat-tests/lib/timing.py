"""Limits on wall time. Tight ones hold only on an idle machine, so only `make test-long` sets TIME_LIMITS=1."""

import os

ARE_TIGHT = os.environ.get("TIME_LIMITS") == "1"


def at_most(tight: float, generous: float | None = None) -> float:
    """An upper limit in seconds: `tight` with TIME_LIMITS=1, and otherwise 20 s more.

    Name `generous` where a wrong result takes a known time, and keep it below that. A fetch that nothing wakes, for
    example, is answered after its MaxWaitMs.
    """
    if ARE_TIGHT:
        return tight
    return tight + 20 if generous is None else generous
