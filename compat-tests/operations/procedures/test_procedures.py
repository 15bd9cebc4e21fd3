"""An operator follows the manual on three to five real nodes, while clients write and read.

A round founds a cluster, and its seed decides the order of the procedures and their choices. Each fourth seed names the
voters in controller.quorum.voters. After each procedure every partition must take writes, and every replica must have
every acknowledged record. At the end ../faults/checker.py judges what the clients saw.
"""

import gc
import random
import time

import pytest
from lib.operating.machines import Fleet

from .procedures import PROCEDURES, WITH_JOINED_VOTERS, Procedure
from .trial import trial


@pytest.mark.timeout(1800)
@pytest.mark.release
def test_all_procedures_in_turn(seed, minutes) -> None:
    """The first round is always completed. With --minutes the rounds of the next seeds follow."""
    end = time.monotonic() + (minutes or 0) * 60
    run_round(seed, PROCEDURES, float("inf"))
    while time.monotonic() < end:
        # The clients of a round keep their threads and connections until they are collected.
        gc.collect()
        run_round(seed := seed + 1, PROCEDURES, end)


@pytest.mark.long
@pytest.mark.timeout(900)
@pytest.mark.parametrize("procedure", PROCEDURES)
def test_one_procedure(procedure, seed) -> None:
    run_round(seed, [procedure], float("inf"))


def run_round(seed: int, chosen: list[Procedure], end: float) -> None:
    """Begins no procedure after `end`."""
    with_named_voters = [procedure for procedure in chosen if procedure not in WITH_JOINED_VOTERS]
    has_named_voters = seed % 4 == 0 and bool(with_named_voters)
    procedures = list(with_named_voters if has_named_voters else chosen)
    random.Random(seed).shuffle(procedures)
    print(f"round --seed {seed}: {'the settings name the voters' if has_named_voters else 'the nodes join'}", flush=True)
    with trial(Fleet(has_named_voters), seed) as this:
        for procedure in procedures:
            if time.monotonic() < end:
                this.perform(procedure)
