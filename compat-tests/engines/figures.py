"""What rows cost: the broker's CPU for Arrow beside Parquet and for a keyed table, the bytes after pushdown, and the state of a delta join.

    PYTHONPATH=benchmarks python -m engines.figures [--rows 1000000] [--only cpu|keyed|bytes|checkpoint]

It fails if a size misses its goal. CPU times are only printed, and need an idle machine.
"""

import argparse
import pathlib
import random
import statistics
import time

from api.record_cases import request, served, write
from api.row_cases import CHANGES, Topic, read
from bench.orders import AVRO_TYPES, Order, as_avro, order
from build import FLINK_VERSIONS
from lake.column_cases.table import zigzag
from lib.commands import strom

from .shells import FORCE, REGULAR, Flink, brokers

FIELDS = dict(zip(Order._fields, AVRO_TYPES))


def fill(api, name, orders, *settings, more=0):
    """Makes a topic of the orders, each with its id as the key, and with so many more numbers."""
    extra = {f"n{index}": 1000 * index for index in range(more)}
    topic = Topic(api, name, FIELDS | dict.fromkeys(extra, "long"), *settings, key=["id"])
    key, value = (encode(orders[0]._asdict() | extra)[:5] for encode in (topic.key, topic.value))
    tail = b"".join(map(zigzag, extra.values()))
    write(api, name, ({"key": key + zigzag(each.id), "value": value + as_avro(each) + tail} for each in orders),
          queue_buffering_max_messages=0, batch_size=65536, linger_ms=1000)


def cpu_seconds(api, work):
    clock = ~api.broker.pid << 3 | 2
    before = time.clock_gettime(clock)
    work()
    return time.clock_gettime(clock) - before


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


def checkpoint_bytes(flink, name, way, count):
    def is_joined():
        """A delta join finds each pair from both sides."""
        return flink.api.get(f"/topics/{name}/table")["estimatedRows"] >= count * (2 if way is FORCE else 1)

    others = [f"{side}.{field} AS {side}_{field}" for side in "ab" for field in Order._fields[1:]]
    query = f"SELECT a.id, {', '.join(others)} FROM placed a JOIN shipped b ON a.id = b.id"
    began = time.monotonic()
    with flink.start(f"CREATE TABLE {name} (PRIMARY KEY (id) NOT ENFORCED) WITH ('strom.index' = '', 'topic.min.compaction.lag.ms' = '86400000') AS {query}",
                     settings=way | {"execution.checkpointing.interval": "20 s", "execution.checkpointing.num-retained": "100",
                                     "table.exec.async-lookup.buffer-capacity": "1000"}) as job:
        job.until(is_joined, "the join", 1800, pause=2)
        print(f"the {name} join took {time.monotonic() - began:.0f} s")
        last = job.checkpoint()
        job.until(lambda: job.checkpoint() != last, "the next checkpoint")
        sizes = [sum(file.stat().st_size for file in folder.iterdir()) for folder in (flink.home / job.name).glob("chk-*")]
    assert len(read(flink.api, name, "id", all_records=True)["id"].unique()) == count
    return max(sizes)


def measure_checkpoint(orders):
    with brokers(1, has_logins=True) as cluster, Flink(cluster, FLINK_VERSIONS[-1]) as flink:
        for name in "placed", "shipped":
            fill(flink.api, name, orders, *CHANGES, "strom.deletes=refuse")
        delta, regular = (checkpoint_bytes(flink, name, way, len(orders)) for name, way in (("delta", FORCE), ("regular", REGULAR)))
    print(f"largest checkpoint: {delta:,} bytes of the delta join, {regular:,} of the regular join, {delta / regular:.3%}")
    assert delta < 0.01 * regular


def main():
    figures = {"cpu": measure_cpu, "keyed": measure_keyed, "bytes": measure_bytes, "checkpoint": measure_checkpoint}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--only", choices=figures, action="append")
    options, dice = parser.parse_args(), random.Random(1)
    orders = [order(dice, number) for number in range(options.rows)]
    for name in options.only or figures:
        figures[name](orders)


if __name__ == "__main__":
    main()
