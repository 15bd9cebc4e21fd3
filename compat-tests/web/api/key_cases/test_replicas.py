"""Look-ups while a replica is away, or has an unfinished index."""

import json
import pathlib
import shutil
import tempfile
import time
from collections.abc import Iterator

import pytest
from lib.api import SERVED, Api
from lib.cluster import Cluster, until
from lib.commands import run
from lib.lookups import command, index_of, metric, put, table
from lib.records import write

from .test_cache import QUICK


@pytest.fixture(scope="module")
def cluster() -> Iterator[Cluster]:
    with tempfile.TemporaryDirectory() as tier, Cluster.joined(
            3, [*SERVED, *QUICK, f"strom.tier=file://{tier}", "strom.quorum.growth.enable=false"]) as cluster:
        yield cluster


def create(cluster: Cluster, topic: str, replicas: str, *settings: str) -> Api:
    api = Api(cluster.node(1))
    options = [word for setting in ("strom.index=key", *settings) for word in ("--config", setting)]
    command(api, "topic", "create", topic, "--replica-assignment", replicas, *options)
    until(lambda: api.get(f"/topics/{topic}/keys"), "the leaders")
    return api


def test_a_partial_look_up_names_the_partitions_without_a_leader(cluster: Cluster) -> None:
    api = create(cluster, "some", "1,3,2")
    for partition in range(3):
        put(api, "some", {f"k{partition}": "v"}, partition=partition)
    assert "missingPartitions" not in api.get("/topics/some/keys/k1", partial="true")
    cluster.node(3).end()
    try:
        answer = api.get("/topics/some/keys", partial="true")
        assert (list(table(answer["records"])), answer["missingPartitions"], answer["readUpTo"]) == (["k0", "k2"], [1], [1, 0, 1])
        assert api.get("/topics/some/keys/k1", partial="true", status=404)
        with pytest.warns(UserWarning, match=r"no leader: \[1\]"):
            assert index_of(api, "some", partial=True).get("k2")
        assert command(api, "get", "some", "k0", "--partial").endswith("have no leader: 1\n")
        assert "leader" in command(api, "get", "some", "k0", "--timeout", "1s", code=1)
    finally:
        cluster.node(3).start()


def test_compaction_in_the_tier_waits_for_the_index_of_a_follower(cluster: Cluster) -> None:
    def is_built() -> bool:
        put(api, "slow", {"filler": "v"})
        assert metric(follower, "rebuilds_total") == 0
        return metric(follower, "records_total") > count

    api, count = create(cluster, "slow", "1:2", "cleanup.policy=compact", "remote.storage.enable=true", "delete.retention.ms=1"), 30_000
    write(api, "slow", [{"key": json.dumps({"id": n, "pad": list(range(9))}), "value": "v"} for n in range(count)],
          queue_buffering_max_messages=0)
    cluster.node(2).end()
    shutil.rmtree(f"{cluster.node(2).data}/key-index")
    until(lambda: metric(api, "records_total") >= count, "the leader's index", 120, 0.2)
    follower = Api(cluster.node(2).start())
    until(lambda: metric(follower, "records_total") > 100, "the start of the build")
    api.patch("/topics/slow/configs", {"configs": {"segment.ms": "100", "min.cleanable.dirty.ratio": "0"}})
    until(is_built, "the follower's index", 120, 0.1, ignored=())


def test_elections_prefer_a_replica_with_an_index(cluster: Cluster) -> None:
    def partitions() -> list[dict]:
        return api.get("/topics/led")["partitions"]

    api, folder = create(cluster, "led", "3:1:2,2:3:1"), pathlib.Path(cluster.node(3).data, "key-index")
    for partition in 0, 1:
        put(api, "led", {f"k{partition}": "v"}, partition=partition)
    cluster.node(3).end()
    shutil.rmtree(folder)
    folder.touch()
    cluster.node(3).start()
    until(lambda: all(len(each["inSync"]) == 3 for each in partitions()), "the third replica")
    until(lambda: metric(Api(cluster.node(3)), "failing") == 1, "the failure")
    time.sleep(3)  # Nothing shows when the controller has heard of it.
    cluster.node(2).end()
    run(api.broker, "topic", "elect", "led:0")
    assert [each["leader"] for each in partitions()] == [1, 1]
    assert list(table(index_of(api, "led").scan())) == ["k0", "k1"]
    folder.unlink()
    until(lambda: run(api.broker, "topic", "elect", "led:0") and partitions()[0]["leader"] == 3, "the preferred leader", 60, 0.5)
    cluster.node(2).start()
