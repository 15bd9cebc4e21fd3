"""The build for aarch64 under QEMU, alone and beside the native build. QEMU does not show faults of memory ordering."""

import json
import signal
import sys

import pytest
from lib.api import SERVED
from lib.cluster import Node, until
from lib.commands import run, strom
from lib.lake import attached
from lib.programs import passes
from lib.strom import ROOT, binary

pytestmark = [pytest.mark.long, pytest.mark.timeout(3600)]
ARM = f"{ROOT}/scripts/arm-strom"
CODECS = ["none", "gzip", "snappy", "lz4", "zstd"]
ORDER = {"type": "record", "name": "Order", "fields": [{"name": "item", "type": "string"}, {"name": "price", "type": "double"}]}


@pytest.fixture(scope="module", autouse=True)
def cross_build():
    passes("make", "arm")


def test_kcat_has_its_features():
    passes("compat-tests/gateway/run", "--client", "kcat", STROM=ARM)


def test_the_conformance_cases_pass():
    passes(sys.executable, "compat-tests/conformance/on-strom", STROM=ARM, START_SECONDS="300")


def test_tls_lookups_and_the_other_features_that_load_a_library_work():
    passes(sys.executable, "-m", "packages.features", STROM=ARM)


@pytest.mark.parametrize("ending", [signal.SIGTERM, signal.SIGKILL], ids=["stop", "kill"])
def test_each_architecture_opens_the_data_of_the_other(enter, ending):
    broker, prices = enter(Node(SERVED)), []
    strom(broker, "topic", "create", "orders", "--config", "strom.lake=iceberg", "--config", "strom.index=key")
    strom(broker, "schema", "add", "orders-value", "-", text=json.dumps(ORDER))
    for successor in ARM, binary():
        for codec in CODECS:
            prices.append(len(prices) - 2.5)
            line = f"{codec}|{json.dumps({'item': 'thé', 'price': prices[-1]})}\n"
            strom(broker, "produce", "orders", "--schema", "-K", "|", "--compression", codec, text=line)
        strom(broker, "lake", "flush", "orders")

        broker.program = successor
        broker.restart(ending)

        assert [json.loads(line)["price"] for line in strom(broker, "consume", "orders", "--decode").splitlines()] == prices
        # Under QEMU, loading RocksDB takes longer than a lookup waits.
        until(lambda: run(broker, "get", "orders", CODECS[-1]).returncode == 0, "the index", 300, 0.5)
        assert json.loads(strom(broker, "get", "orders", CODECS[-1], "--decode"))["price"] == prices[-1]
        rows = attached(broker).sql("SELECT item, price FROM lake.strom.orders ORDER BY price").fetchall()
        assert rows == [("thé", price) for price in prices]
        strom(broker, "lake", "verify", "orders")


def test_a_cluster_of_both_architectures_survives_the_loss_of_each_broker(cluster_of):
    cluster, written = cluster_of(2, program=ARM), []
    cluster.join()
    strom(cluster, "topic", "create", "events", "--partitions", "3", "--replication-factor", "3")
    for node in cluster.nodes:
        until(lambda: strom(cluster, "cluster", "status").count(" safe") == 3, "a healthy cluster", 120, 0.5)
        values = [f"{node.node}-{number}" for number in range(300)]
        strom(cluster, "produce", "events", "-K", ":", text="".join(f"{value}:{value}\n" for value in values))
        written += values

        node.end(signal.SIGKILL)

        assert sorted(strom(cluster.others(node.node)[0], "consume", "events").split()) == sorted(written)
        node.start()
