"""Seeded histories of a table are compared with a model. `rules.py` has the rules, and `steps.py` and `removals.py` what can happen.

    SEEDS=1 pytest tables/life --seed 4711        one seed
    SEEDS=500 pytest tables/life                  500 seeds, from --seed on
"""

import os
import traceback
from collections import Counter

import pytest

from . import removals  # noqa: F401
from .history import History
from .model import REFUSALS
from .site import new_site
from .steps import STEPS

#: So many seeds must have had all of these.
MANY_SEEDS = 150
EVENTS = [*(step.__name__ for step in STEPS), *REFUSALS, "create again", "a partitioned upsert table",
          "a kill before a replacement", "a kill after a replacement",
          *(f"read by {reader}" for reader in ("http", "python", "sql", "command", "lookups", "iceberg")),
          *(f"{format} {kind}{lake}" for format in ("avro", "plain-json") for kind in ("append", "keyed", "merged") for lake in ("", " with a lake"))]


@pytest.mark.parametrize("count", [pytest.param(8, marks=pytest.mark.smoke), pytest.param(500, marks=pytest.mark.long)])
@pytest.mark.timeout(4 * 3600)
def test_a_table_obeys_the_rules_through_its_life(seed, count):
    seeds, counts, failed = range(seed, seed + int(os.environ.get("SEEDS", count))), Counter(), []
    for each in seeds:
        with new_site(is_diskless=each % 8 == 0, is_cluster=each % 8 in (2, 6)) as site:
            history = History(site, each)
            try:
                history.live(STEPS)
            except Exception as error:
                failed.append(each)
                print("".join(traceback.format_exception(error, limit=-2, chain=False)), flush=True)
        counts += history.counts
    print(f"{len(seeds) - len(failed)} seeds passed:", ", ".join(f"{event} {counts[event]}" for event in EVENTS))
    assert not failed, f"To run one of the seeds {failed} alone: SEEDS=1 pytest tables/life --seed {failed[0]}"
    assert len(seeds) < MANY_SEEDS or not [event for event in EVENTS if not counts[event]]
