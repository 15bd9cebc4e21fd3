"""An upsert table with a large file that has lost rows in patterns, and queries that make readers skip parts of it.

A reader that counts the rows which it has read, in the place of their positions, then deletes the wrong ones.
"""

from lib.cluster import until
from lib.lake import catalog
from lib.lake_tables.judges import create, strom

from .keyed import TEXTS, write

COUNT, CONTAINER = 360_000, 1 << 16
# Of a Roaring bitmap: the longest list, the least bitmap, no container, a full one, and one with a single position.
DELETED = [
    range(0, CONTAINER, 16), [*range(CONTAINER, 2 * CONTAINER, 16), 2 * CONTAINER - 1], range(3 * CONTAINER, 4 * CONTAINER + 1),
]
# Each key's first record has its number as offset.
RANGES = [(0, COUNT), (0, 40), (16, 17), (2 * CONTAINER - 20, 2 * CONTAINER + 20), (3 * CONTAINER - 5, 4 * CONTAINER + 5)]


def fill(broker):
    """Makes the topic `t`, and returns the offsets of its rows. Delta's log has a checkpoint with a vector, which is then replaced."""
    def has_merged():
        return any(task.file.record_count > 4 * CONTAINER for task in catalog(broker).load_table("strom.t").scan().plan_files())

    create(broker, "t", *TEXTS, "strom.lake.history=", partitions=1)
    write(broker, " ".join(f"{key}:{key:06}" for key in range(COUNT)))
    until(has_merged, "a merge", 300, pause=0.5)
    strom(broker, "config", "set", "--topic", "t", "strom.lake.maintenance=false")
    for keys, formats in zip(DELETED, ["iceberg", "iceberg,delta", "iceberg,delta"]):
        strom(broker, "config", "set", "--topic", "t", f"strom.lake={formats}")
        write(broker, " ".join(f"{key}:" for key in keys))
    return set(range(COUNT)).difference(*DELETED)


def queries(offsets):
    """Pairs of a query on `{}` and its one row."""
    yield "SELECT count(*) FROM {}", (len(offsets),)
    yield "SELECT min(__offset) FROM {}", (min(offsets),)
    yield "SELECT count(*) FROM {} WHERE __error IS NULL", (len(offsets),)
    yield f"SELECT count(*) FROM (SELECT value FROM {{}} LIMIT {len(offsets) - 1})", (len(offsets) - 1,)
    for start, end in RANGES:
        left = offsets.intersection(range(start, end))
        yield f"SELECT count(*), sum(__offset) FROM {{}} WHERE value >= '{start:06}' AND value < '{end:06}'", (len(left), sum(left) or None)
