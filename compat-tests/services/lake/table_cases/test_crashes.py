"""Producers write while brokers are killed."""

import random
import signal
import tempfile
import time

import pytest
from lib.cluster import Cluster, until
from lib.lake_tables.judges import CLUSTER, FORMATS, OFTEN, added_rows, agree, create, status, strom
from lib.lake_tables.orders import Orders

LONG = [pytest.mark.long, pytest.mark.timeout(7200)]


def write_through(kills, orders, broker, kill, seed):
    """Each kill comes after the table has got new rows, at a random moment of its next rounds."""
    chance, rows = random.Random(seed), 0
    orders.write(commits=False)
    with orders:
        for number in range(kills):
            orders.evolve(min(2, max(orders.version, 3 * number // kills)))
            before = added_rows(orders.brokers)
            until(lambda: added_rows(orders.brokers) > before, f"the table grows after {number} kills", 120, pause=0.05)
            time.sleep(chance.uniform(0, 0.3))
            kill()
            earlier, rows = rows, until(lambda: status(broker, orders.topic)["rows"], "a status", 60)
            assert rows >= earlier, f"kill {number + 1} has left {rows} of {earlier} rows"
            if number % 50 == 49:
                print(f"{number + 1} kills, {rows} rows", flush=True)
    orders.write_all_versions()


@pytest.mark.parametrize("kills", [3, pytest.param(1000, marks=LONG)])
def test_one_broker_is_killed(kills, seed, broker):
    """The table lies in the data directory. The records of an open transaction are no rows yet."""
    create(broker, "orders", FORMATS, OFTEN)
    orders = Orders([broker], "orders", seed)
    write_through(kills, orders, broker, lambda: broker.restart(signal.SIGKILL), seed)
    expected = orders.expected()
    keys = orders.begin(10)
    agree(broker, "orders", expected)
    orders.producer.commit_transaction(60)
    orders.confirmed.update(keys)
    expected = orders.expected()
    until(lambda: status(broker, "orders")["rows"] == len(expected), "a commit without a flush", 60)
    assert all(any(name in row for row in expected) for name in ("__error", "__value", "note", "tags"))


@pytest.mark.parametrize("kills, s3", [(1, "folder"), pytest.param(100, "bucket", marks=LONG)], indirect=["s3"])
def test_three_brokers_lose_their_committer(kills, s3, seed):
    """They share a folder, or a bucket. Every broker answers for the table."""
    with tempfile.TemporaryDirectory() as folder:
        store = s3.settings if s3 else [f"strom.lake.store=file://{folder}"]
        with Cluster.configured(3, [*store, *CLUSTER]) as cluster:
            def kill():
                committer = cluster.node(until(lambda: max(strom(cluster, "lake", "status", "--quick")[0]["committer"], 0), "a committer", 60))
                committer.end(signal.SIGKILL)
                until(lambda: strom(cluster, "lake", "status", "--quick")[0]["committer"] not in (committer.node, None), "another committer", 60, pause=0.2)
                committer.start()
                until(is_in_sync, "the broker catches up", 120, pause=0.1)

            def is_in_sync():
                return all(len(each["inSync"]) == 3 for each in strom(cluster, "topic", "describe", "orders")[0]["partitions"])

            until(lambda: len(strom(cluster, "cluster", "info")["brokers"]) == 3, "three brokers", 60)
            create(cluster, "orders", FORMATS, OFTEN)
            until(is_in_sync, "three replicas", 60)
            orders = Orders(cluster.nodes, "orders", seed)
            write_through(kills, orders, cluster, kill, seed)
            expected = orders.expected()
            agree(cluster.others(status(cluster, "orders")["committer"])[0], "orders", expected, s3)
            until(lambda: all(status(node, "orders")["rows"] == len(expected) for node in cluster.nodes), "all brokers agree")
