"""Diskless partitions change their leaders."""

from lib.api import SERVED
from lib.cluster import until
from lib.diskless import Nodes


def test_elastic_cluster():
    """New brokers get their shares, one replica is no problem, and a stopped broker hands its partitions over."""
    with Nodes("strom.balance=off", "broker.session.timeout.ms=120000") as cluster:
        cluster.add().start()
        cluster.create("--replicas 3")
        cluster.add().start()
        cluster.await_leaders({1: 3, 2: 3})
        third = cluster.add().start()
        cluster.await_leaders({1: 2, 2: 2, 3: 2})
        cluster.await_health()
        status = cluster.json("cluster status")
        assert "replica" not in str(status["suggestions"]), status
        assert all(node["safeToRestart"] for node in status["nodes"] if not node["voter"]), status
        assert third.end() == 0
        assert set(cluster.leaders()) == {1, 2}
        cluster.await_leaders({1: 3, 2: 3})


def test_maintenance_and_decommission():
    with Nodes() as cluster:
        _, second = cluster.add().start(), cluster.add().start()
        cluster.create()
        cluster.strom("cluster maintenance 2")
        assert (found := cluster.leaders()) == {1: 6}, found
        cluster.strom("cluster maintenance 2 --end")
        cluster.await_leaders({1: 3, 2: 3})
        cluster.strom("cluster decommission 2")
        assert second.process.wait(30) == 0
        cluster.await_leaders({1: 6})


def test_racks():
    """The brokers of a topic's rack lead it as long as one of them can."""
    with Nodes() as cluster:
        _, second = cluster.add("broker.rack=a").start(), cluster.add("broker.rack=b").start()
        cluster.create("-c strom.diskless.rack=a")
        cluster.await_leaders({1: 6})
        cluster.strom("config set --topic t strom.diskless.rack=b")
        cluster.await_leaders({2: 6})
        cluster.wipe(second)
        cluster.await_leaders({1: 6})
        second.start()
        cluster.await_leaders({2: 6})


def test_look_up_waits_for_the_index_of_a_new_leader():
    """The index lacks so many records that a look-up in a classic topic would fail at once."""
    with Nodes() as cluster:
        _, second = cluster.add().start(), cluster.add().start()
        cluster.strom("topic create t -c diskless.enable=true -c strom.index=key")
        cluster.strom("topic reassign t --to 2 --wait")
        cluster.strom("produce t -K :", text="".join(f"{number}:{number}\n" for number in range(260_000)))
        cluster.wipe(second)
        assert cluster.strom("get t 259999 --timeout 240", seconds=None) == "259999\n"


def test_services_after_a_move():
    """Look-ups and the table have the records from before and after a move."""
    with Nodes(*SERVED, "log.diskless.enable=true") as cluster:
        cluster.add().start()
        cluster.create("-c strom.index=key -c strom.lake=iceberg", partitions=2)
        cluster.strom("lake flush t")
        cluster.write()
        cluster.add().start()
        cluster.strom("cluster maintenance 1")
        cluster.await_leaders({2: 2})
        keys = list(map(str, cluster.written))
        assert until(lambda: cluster.strom("get t " + " ".join(keys)), "the index", pause=0.2).split() == keys
        cluster.strom("lake flush t")
        (table,) = cluster.json("lake verify t")
        assert table["rows"] == len(keys), table
