"""What rows cost: the broker's CPU for Arrow beside Parquet and for a keyed table, the bytes after pushdown, keyed writes, and Flink's delta join.

    PYTHONPATH=benchmarks python -m tables.engines.figures [--rows 1000000] [--only cpu|keyed|writes|bytes|join]

It fails if a size misses its goal, or the joins differ. Times are only printed, and need an idle machine.
With the broker of the last release in $STROM_BEFORE, the keyed writes are compared with those of that release.
"""

import argparse
import functools
import os
import pathlib
import random
import statistics
import time
from typing import NamedTuple

from bench.orders import AVRO_TYPES, Order, as_avro, order
from build import FLINK_21, FLINK_VERSIONS, SPARK_VERSIONS
from lib.cluster import until
from lib.commands import strom
from lib.lake_tables.table import zigzag
from lib.records import request, served, write
from lib.rows import Topic, read

from .shells import FORCE, REGULAR, RELEASED, Flink, Spark, brokers, released_connector

FIELDS = dict(zip(Order._fields, AVRO_TYPES))
#: The columns of a join's result besides the id, and where they come from.
JOINED = {f"{side}_{field}": f"{side}.{field}" for side in "ab" for field in Order._fields[1:]}
#: The options of a table that a job fills. Neither an index nor compaction takes the broker's time there.
UNINDEXED = "WITH ('strom.index' = '', 'topic.min.compaction.lag.ms' = '86400000')"
SPARK_KEY = "TBLPROPERTIES ('primary.key' = 'id', "
#: Each join runs on so many rows first, so that neither pays for loading and compiling Flink's classes.
WARMING_ROWS = 20_000


class Cost(NamedTuple):
    seconds: float
    broker: float
    engine: float

    def __str__(self):
        return "{:.1f} s, with {:.1f} CPU seconds of the broker and {:.1f} of the engine".format(*self)


def fill(api, name, orders, *settings, more=0):
    """Makes a topic of the orders, each with its id as the key, and with so many more numbers."""
    extra = {f"n{index}": 1000 * index for index in range(more)}
    topic = Topic(api, name, FIELDS | dict.fromkeys(extra, "long"), *settings, key=["id"])
    key, value = (encode(orders[0]._asdict() | extra)[:5] for encode in (topic.key, topic.value))
    tail = b"".join(map(zigzag, extra.values()))
    write(api, name, ({"key": key + zigzag(each.id), "value": value + as_avro(each) + tail} for each in orders),
          queue_buffering_max_messages=0, batch_size=65536, linger_ms=1000)
    return topic


def cpu_time(process):
    return time.clock_gettime(~process.pid << 3 | 2)


def cpu_seconds(api, work):
    before = cpu_time(api.broker)
    work()
    return cpu_time(api.broker) - before


def measure_cpu(orders):
    def as_arrow():
        assert sum(map(len, read(api, "orders", stream=True))) == len(orders)

    def as_parquet():
        strom(api.broker, "config", "set", "--topic", "orders", "strom.lake=iceberg")
        strom(api.broker, "lake", "flush", "orders", "--timeout", "10m")

    rounds = []
    for _ in range(3):
        with served() as api:
            fill(api, "orders", orders)
            arrow, parquet = cpu_seconds(api, as_arrow), cpu_seconds(api, as_parquet)
            rounds.append((arrow, parquet, arrow / parquet))
    print("CPU seconds: {:.2f} as Arrow, {:.2f} as Parquet, {:.2f} ×".format(*map(statistics.median, zip(*rounds))))


def measure_keyed(orders):
    def place():
        for first in range(0, len(some), 1000):
            assert api.send("POST", "/topics/orders/places", {"by": ["__key_decoded.id"], "values": some[first:first + 1000]})[0] == 200

    rounds, some = [], [[each.id] for each in orders[:100_000]]
    for _ in range(3):
        with served() as api:
            fill(api, "orders", orders, "cleanup.policy=compact", "strom.keys.partitioner=murmur2")
            records, snapshot = (cpu_seconds(api, lambda: sum(map(len, read(api, "orders", stream=True, all_records=way)))) for way in (True, False))
            rounds.append((records, snapshot, snapshot / records, cpu_seconds(api, place) / len(some) * 1e6))
    print("CPU seconds: {:.2f} for all records, {:.2f} for the current rows, {:.2f} ×; {:.1f} µs to place a key".format(*map(statistics.median, zip(*rounds))))


def measure_bytes(orders):
    with served() as api:
        fill(api, "wide", orders, more=12)
        query, sent = {"columns": "id,customer", "filter": "price < 5", "from": 0}, 0
        while query["from"] < len(orders):
            with request(api, "/api/v1/topics/wide/partitions/0/rows", **query) as answer:
                sent += len(answer.read()) + len(bytes(answer.headers))
                query["from"] = int(answer.headers["Strom-Next-Offset"])
        assert len(read(api, "wide", "id", filter=query["filter"])) == sum(each.price < 5 for each in orders)
        # A fetch sends the batches as they are stored, and a stop cuts off the room that is reserved behind them.
        api.broker.end()
        stored = sum(file.stat().st_size for file in pathlib.Path(api.broker.data, "wide-0").glob("*.log"))
    print(f"bytes: {sent:,} after pushdown, {stored:,} in a fetch, {sent / stored:.2%}")
    assert sent <= 0.03 * stored


def cost(engine, work):
    """The seconds that some work takes, and the CPU seconds of the broker and of Spark, or of Flink's JobManager and TaskManagers."""
    def clocks():
        processes = engine.servers.processes if isinstance(engine, Flink) else [engine.process]
        return time.monotonic(), cpu_time(engine.api.broker), sum(map(cpu_time, processes))

    before = clocks()
    work()
    return Cost(*(end - start for start, end in zip(before, clocks())))


def record_count(api, topic):
    """It is asked while a job is measured, so it avoids the table's description, which costs the broker more."""
    return api.send("GET", f"/topics/{topic}")[1]["records"]


def await_records(job, topic, count):
    """Returns the cost of a job from its start until it has written so many records."""
    return cost(job.flink, lambda: job.until(lambda: record_count(job.flink.api, topic) >= count, f"the rows of {topic}", 1800))


def measure_writes(orders):
    """Each engine copies the orders into a keyed table, with today's jar and broker, and with those of the last release."""
    def in_flink(flink, name):
        # A primary key must not be nullable.
        query = f"SELECT COALESCE(id, 0) AS id, {', '.join(Order._fields[1:])} FROM orders"
        with flink.start(f"CREATE TABLE {name} (PRIMARY KEY (id) NOT ENFORCED) {UNINDEXED} AS {query}", has_checkpoints=False) as job:
            return await_records(job, name, len(orders))

    def in_spark(spark, name):
        spark.batch(f"CREATE TABLE {name} {UNINDEXED.replace('WITH (', SPARK_KEY)} AS SELECT * FROM orders LIMIT 0")
        return cost(spark, lambda: spark.batch(f"INSERT INTO {name} SELECT * FROM orders"))

    def copies(shell, version, copy, jar=None, program=None):
        with brokers(1, has_logins=True, program=program) as cluster, shell(cluster, version, jar=jar) as engine:
            fill(engine.api, "orders", orders)
            rounds = [copy(engine, name) for name in ("warming", "round1", "round2", "round3")]
            return Cost(*map(statistics.median, zip(*rounds[1:])))

    for name, way in {"flink": (Flink, FLINK_21, in_flink), "spark": (Spark, SPARK_VERSIONS[-1], in_spark)}.items():
        print(f"keyed writes in {name}: {(today := copies(*way))}")
        if program := os.environ.get("STROM_BEFORE"):
            released = copies(*way, released_connector(name), program)
            print(f"those of {RELEASED}: {released}; today's take {today.seconds / released.seconds:.2f} × the time")


def fill_sides(flink, prefix, orders):
    """Makes both tables of a join, and returns the cost of building their indexes."""
    def build():
        for topic in topics:
            topic.configure({"strom.changes": "true"})
        for topic in topics:
            until(functools.partial(topic.look_up, ["__key_decoded.id"], [[orders[-1].id]], columns="id"), "the index", 1800, 0.1)

    topics = [fill(flink.api, f"{prefix}_{side}", orders, "cleanup.policy=compact", "strom.deletes=refuse") for side in "ab"]
    return cost(flink, build)


def start_join(flink, name, prefix, way):
    others = [f"{source} AS {column}" for column, source in JOINED.items()]
    query = f"SELECT a.id, {', '.join(others)} FROM {prefix}_a a JOIN {prefix}_b b ON a.id = b.id"
    return flink.start(f"CREATE TABLE {name} (PRIMARY KEY (id) NOT ENFORCED) {UNINDEXED} AS {query}",
                       settings=way | {"execution.checkpointing.interval": "20 s", "execution.checkpointing.num-retained": "100"})


def largest_checkpoint(job):
    """The bytes of the largest one, up to the next that completes."""
    last = job.checkpoint()
    job.until(lambda: job.checkpoint() != last, "the next checkpoint")
    return max(sum(file.stat().st_size for file in folder.iterdir()) for folder in (job.flink.home / job.name).glob("chk-*"))


def measure_join(orders):
    with brokers(1, has_logins=True) as cluster, Flink(cluster, FLINK_VERSIONS[-1]) as flink:
        fill_sides(flink, "few", few := orders[:WARMING_ROWS])
        print(f"building both indexes: {fill_sides(flink, 'all', orders)}")
        costs, sizes = {}, {}
        # A delta join finds each pair from both sides, and so writes it twice.
        for name, way, copies in ("delta", FORCE, 2), ("regular", REGULAR, 1):
            with start_join(flink, f"{name}_warming", "few", way) as job:
                await_records(job, f"{name}_warming", copies * len(few))
            with start_join(flink, name, "all", way) as job:
                costs[name] = await_records(job, name, copies * len(orders))
                print(f"the {name} join: {costs[name]}")
                sizes[name] = largest_checkpoint(job)
        delta, regular = (read(flink.api, name, "id", *JOINED).sort_by("id") for name in costs)
    assert len(delta) == len(orders) and delta.equals(regular), "the joins have different results"
    print(f"the delta join takes {costs['delta'].seconds / costs['regular'].seconds:.2f} × the time, and has the same rows")
    print(f"largest checkpoint: {sizes['delta']:,} bytes of the delta join, {sizes['regular']:,} of the regular join, {sizes['delta'] / sizes['regular']:.3%}")
    assert sizes["delta"] < 0.01 * sizes["regular"]


def main():
    figures = {"cpu": measure_cpu, "keyed": measure_keyed, "writes": measure_writes, "bytes": measure_bytes, "join": measure_join}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--only", choices=figures, action="append")
    options, dice = parser.parse_args(), random.Random(1)
    orders = [order(dice, number) for number in range(options.rows)]
    for name in options.only or figures:
        figures[name](orders)


if __name__ == "__main__":
    main()
