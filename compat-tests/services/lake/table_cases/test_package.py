"""`strom.lake` of the Python package, and the examples."""

import random
import signal
import subprocess
import tempfile
import time
from unittest import mock

from lib.cluster import Cluster, until
from lib.lake import catalog, duck
from lib.lake_tables.judges import CLUSTER, EXAMPLES, NEVER, create, fails, fill_as_the_manual, rows_of, same, strom
from lib.lake_tables.orders import Orders, place
from lib.strom import binary
from strom import lake


def test_read_has_the_tail(seed, broker):
    url = f"http://{broker.admin}"
    create(broker, "orders", *NEVER)
    assert lake.read(url, "orders").num_rows == 0
    orders = Orders([broker], "orders", seed)
    orders.write_all_versions()
    # A table without rows is committed for its columns, whichever way it is read.
    committed = len(orders.expected())
    assert lake.read(url, "orders").num_rows == committed
    orders.write_all_versions()
    expected = orders.expected()
    assert lake.read(url, "orders", live=False).num_rows == committed < len(expected)
    same("read", rows_of(lake.read(url, "orders")), expected)
    chosen = lake.read(f"{url}/iceberg/", "orders", columns=["count", "__key"], where="id = 9")
    assert chosen.to_pylist() == [{"count": 2, "__key": b"9"}] and chosen.column_names == ["count", "__key"]
    assert lake.read(url, "orders", columns="count").column_names == ["count"]
    for column in ("nothing", "address.city"):
        fails(f"no column {column}", lambda: lake.read(url, "orders", columns=[column]))
    for where in ("id >", "nothing = 1", "id = 'nine'"):
        fails("does not fit", lambda: lake.read(url, "orders", where=where))
    broker.process.send_signal(signal.SIGSTOP)
    try:
        with mock.patch("strom.lake._catalog.TIMEOUT_SECONDS", 0.5):
            fails("timed out", lambda: lake.read(url, "orders"))
    finally:
        broker.process.send_signal(signal.SIGCONT)
    create(broker, "variants", *NEVER, "strom.lake.value=variant")
    fails("DuckDB reads", lambda: lake.read(url, "variants"))
    fails("Set strom.lake=iceberg", lambda: lake.read(url, "nowhere"))
    broker.end()
    fails("Cannot read the table orders", lambda: next(lake.follow(url, "orders")))


def test_follow_has_every_row_once_and_in_order(seed, broker):
    """Through new columns, merges and a kill in the middle of a snapshot. It can go on behind any batch."""
    def read_to(count):
        while len(rows) < count:
            batches.append(next(follower))
            assert 0 < batches[-1].rows.num_rows <= 50
            rows.extend(rows_of(batches[-1].rows))

    url, rows, batches = f"http://{broker.admin}", [], []
    create(broker, "orders", "strom.lake=iceberg", "strom.lake.commit.interval.ms=100")
    orders = Orders([broker], "orders", seed)
    orders.write(200)
    orders.expected()
    follower = lake.follow(url, "orders", interval=0.1, batch_rows=50)
    read_to(1)
    # The keys of the loaded table end with the broker.
    broker.restart(signal.SIGKILL)
    orders.write(30, commits=False)
    read_to(200)

    def has_merged():
        orders.write(30)
        read_to(len(orders.confirmed))
        return any(each.summary.operation.value == "replace" for each in catalog(broker).load_table("strom.orders").snapshots())

    until(has_merged, "a merge", 120)
    orders.write_all_versions()
    expected = orders.expected()
    read_to(len(expected))
    same("follow", rows, expected)
    assert sorted(rows, key=lambda row: row["__partition"]) == expected, "each partition is in order"
    cut = random.Random(seed).randrange(len(batches) - 1)
    start = lake.Position.from_properties(batches[cut].position.to_properties())
    rest = [row for batch in lake.follow(url, "orders", start=start, wait=False) for row in rows_of(batch.rows)]
    same("a second follower", rest, sorted(rows[sum(batch.rows.num_rows for batch in batches[:cut + 1]):], key=place))
    fails("another table", lambda: next(lake.follow(url, "orders", start=start._replace(table_id="other"))))


def test_follow_has_both_rows_of_a_repeated_offset():
    """An unclean election makes the offsets go back; the rows of the older epoch come first."""
    with tempfile.TemporaryDirectory() as folder, Cluster.configured(3, [f"strom.lake.store=file://{folder}", *CLUSTER]) as cluster:
        def produce(values):
            subprocess.run([binary(), "produce", "t", "-b", first.bootstrap], input="\n".join(values), text=True, check=True)

        def partition():
            return strom(first, "topic", "describe", "t")[0]["partitions"][0]

        first, leader, lagging = cluster.nodes
        until(lambda: strom(first, "topic", "create", "t", "--replica-assignment", "2:3", *(
            word for line in (*NEVER, "strom.lake.value=string", "min.insync.replicas=1") for word in ("--config", line)
        )), "the topic")
        url = f"http://{first.admin}"
        produce("ab")
        until(lambda: len(partition()["inSync"]) == 2, "both replicas have the records")
        lagging.end()
        until(lambda: partition()["inSync"] == [2], "one replica")
        produce("cdef")
        (before,) = lake.follow(url, "t", wait=False)
        # The voters keep their majority, and the broker that is back cannot catch up.
        leader.end(signal.SIGKILL)
        lagging.start()
        until(lambda: partition()["leader"] == 3 or strom(first, "topic", "elect", "t", "--unclean") is None, "an unclean election", 60, pause=0.2)
        produce("xyz")
        (after,) = lake.follow(url, "t", start=before.position, wait=False)
        assert after.rows.select(["value", "__offset"]).to_pydict() == {"value": list("xyz"), "__offset": [2, 3, 4]}
        batches = list(lake.follow(url, "t", wait=False, batch_rows=2))
        assert "".join(value for batch in batches for value in batch.rows["value"].to_pylist()) == "abcdefxyz"


def test_the_example_for_duckdb_runs(broker):
    fill_as_the_manual(broker)
    sql = duck()
    text = (EXAMPLES / "duckdb.sql").read_text().replace("localhost:9644", broker.admin)
    assert sql.execute(text).fetchall() == [("coffee", 1, 4.0), ("tea", 2, 5.5)]
    # The commit of `live` comes well after the start of the transaction, and counts all the same.
    sql.execute("BEGIN; SELECT now()")
    time.sleep(1)
    subprocess.run([binary(), "produce", "orders", "-b", broker.bootstrap], input=b"late\n", check=True)
    assert sql.execute("SELECT count(*) FROM lake.live.orders").fetchall() == [(4,)]
    assert sql.execute("SELECT count(*) FROM lake.strom.orders").fetchone()[0] >= 3
