"""What brokers watch between calls: the lag of groups, and their own throttles."""

import contextlib
import re

import pytest
from lib.api import Api
from lib.cluster import until

from .secured import CLIENT, admin, allow, three_brokers
from .tools import column, create, fill


@pytest.fixture(scope="module")
def cluster():
    with three_brokers() as cluster:
        yield cluster


def test_a_user_is_told_that_deleting_an_acl_locks_her_out(cluster):
    api, carol = admin(cluster), Api(cluster.node(1), "carol:carol")
    allow(api, "carol", "ALTER CLUSTER kafka-cluster")
    acls = {"acls": api.get("/acls", principal="carol")}
    assert column(carol.post("/acls/delete/preview", acls), "cause") == ["permission", "ownAccess"]
    assert column(api.post("/acls/delete/preview", acls), "cause") == ["permission"]
    api.post("/acls/delete", acls)


def test_overlapping_throttles_of_two_brokers_give_the_earlier_rate_back(cluster):
    first, second = admin(cluster), Api(cluster.node(2), admin(cluster).login)
    for topic, count in ("short", 3), ("long", 12):
        create(first, topic, replicas=1)
        fill(first, topic, count, size=900000, client=CLIENT)
    first.patch("/brokers/1/configs", {"configs": {"leader.replication.throttled.rate": "77000000"}})
    until(lambda: column(first.get("/moves")["throttles"], "bytesPerSecond") == [77000000], "the operator's rate")
    plans = [first.post("/moves/plan", {"goal": "place", "topics": [{"topic": topic}], "brokers": [1, 2, 3]}) for topic in ("short", "long")]
    for api, steps in zip((first, second), plans):
        api.post("/moves", {"steps": steps, "bytesPerSecond": 1000})
    for api, topic in (first, "short"), (second, "long"):
        api.post("/moves/cancel", {"topics": [{"topic": topic}]})
        until(lambda topic=topic: first.get(f"/topics/{topic}")["configs"] == {}, "the throttle ends")
    until(lambda: column(first.get("/moves")["throttles"], "bytesPerSecond") == [77000000], "only that rate is left")


def test_a_new_rate_ends_with_the_move_although_the_operator_throttles_all_replicas(cluster):
    api = admin(cluster)
    create(api, "starred", replicas=1)
    fill(api, "starred", 12, size=900000, client=CLIENT)
    api.patch("/topics/starred/configs", {"configs": {f"{side}.replication.throttled.replicas": "*" for side in ("leader", "follower")}})
    for broker in 1, 2, 3:
        api.patch(f"/brokers/{broker}/configs", {"configs": {f"{side}.replication.throttled.rate": "1000" for side in ("leader", "follower")}})

    def rates():
        return column(api.get("/moves")["throttles"], "bytesPerSecond")

    until(lambda: rates() == [1000] * 3, "the operator's rates")
    api.post("/moves", {"steps": api.post("/moves/plan", {"goal": "place", "topics": [{"topic": "starred"}], "brokers": [1, 2, 3]})})
    api.put("/moves/throttle", {"bytesPerSecond": 10**9})
    until(lambda: api.get("/moves")["moves"] == [] and rates() == [1000] * 3, "the operator's rates are back")
    api.delete("/moves/throttle")


@pytest.mark.release
def test_the_history_has_only_groups_that_the_caller_may_describe(cluster):
    api, carol = admin(cluster), Api(cluster.node(1), "carol:carol")
    create(api, "open")
    for group in "shown", "hidden":
        api.post(f"/groups/{group}/reset", {"to": "earliest", "topics": [{"topic": "open"}]})
    allow(api, "carol", "DESCRIBE CLUSTER kafka-cluster", "DESCRIBE TOPIC open", "DESCRIBE GROUP shown")
    until(lambda: len(api.get("/history/lags")["groups"]) == 2, "a sample of both", 120, 1)
    assert column(carol.get("/history/lags")["groups"], "group") == ["shown"]
    with contextlib.closing(api.connect()) as connection:
        connection.request("GET", "/metrics", headers=api.headers)
        assert re.search(rb'strom_memory_bytes{account="lags"} [1-9]', connection.getresponse().read())
