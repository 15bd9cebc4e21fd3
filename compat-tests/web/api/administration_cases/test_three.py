"""Three brokers with logins and ACLs."""

import signal
import time

import pytest
from lib.api import Api
from lib.cluster import Cluster, until
from lib.timing import at_most

from .secured import CLIENT, admin, allow, three_brokers
from .tools import column, create, fill, group_metrics, includes, reset

pytestmark = pytest.mark.smoke


@pytest.fixture(scope="module")
def cluster():
    with three_brokers() as cluster:
        yield cluster


def replicas(api, topic):
    return column(api.get(f"/topics/{topic}")["partitions"], "replicas")


def place(api, topic, *brokers):
    return api.post("/moves/plan", {"goal": "place", "topics": [{"topic": topic}], "brokers": brokers})


def move(api, steps):
    assert set(column(api.post("/moves", {"steps": steps})["partitions"], "result")) == {"started"}
    until(lambda: all(replicas(api, s["topic"])[s["partition"]] == s["newReplicas"] for s in steps), "the moves end")
    # A move that only adds replicas lists them at once, before they are in sync and can be elected.
    until(lambda: api.get("/moves")["moves"] == [], "the new replicas are in sync")


def test_a_user_logs_in_with_the_newest_password(cluster):
    api = admin(cluster)

    def admitted():
        return [word for word in ("old", "new") if Api(cluster.node(2), f"al:{word}").send("GET", "/topics")[0] == 200]

    api.post("/users", {"name": "al", "password": "old", "mechanisms": ["SCRAM-SHA-512"]}, status=201)
    api.post("/users", {"name": "al", "password": "new"}, status=409)
    until(lambda: admitted() == ["old"], "the first password")
    assert api.put("/users/al/password", {"password": "new"})["mechanisms"] == ["SCRAM-SHA-512"]
    until(lambda: admitted() == ["new"], "the second password")
    api.delete("/users/al")
    api.put("/users/al/password", {"password": "new"}, status=404)


def test_a_user_sees_what_the_acls_allow(cluster):
    api, bob = admin(cluster), Api(cluster.node(2), "bob:bob")
    for topic in "open", "secret":
        create(api, topic, partitions=3, replicas=3)
        for partition in range(3):
            fill(api, topic, 2, partition, client=CLIENT)
    for group in "ours", "theirs":
        reset(api, group, "open", "secret")
    assert bob.get("/topics")["topics"] == bob.get("/groups")["groups"] == []
    acls = allow(api, "bob", "DESCRIBE TOPIC open", "DESCRIBE GROUP ours")
    assert api.get("/acls", principal="bob") == acls and api.get("/acls", name="ours") == acls[1:]
    topic = {"topic": "open", "records": 6, "bytes": None, "configs": None}
    until(lambda: includes(bob.get("/topics"), {"topics": [topic], "unreachable": []}), "the ACLs on all brokers")
    assert includes(bob.get("/topics/open"), topic | {"groups": ["ours"], "operations": ["DESCRIBE"]})
    assert includes(bob.get("/groups")["groups"], [{"group": "ours", "lag": 6, "topics": ["open"]}])
    assert includes(bob.get("/groups/ours"), {"lag": 6, "lagSeconds": None}) and api.get("/groups/ours")["lagSeconds"]
    assert column(bob.get("/brokers"), "bytes") == [None] * 3
    for path in "/transactions", "/hanging-transactions", "/tier", "/tables":
        bob.get(path)
    for path in "/cluster /topics/secret /groups/theirs /users /acls /quotas /moves /brokers/3/configs".split():
        bob.get(path, status=403)
    for path, body in [("/topics", {"topic": "new"}), ("/groups/ours/reset", {"to": "latest"}),
                       ("/topics/open/delete-records", {"before": "end"}), ("/acls/delete", {"acls": acls}),
                       ("/cluster/elections", {}), ("/users", {"name": "eve", "password": "p"})]:
        bob.post(path, body, status=403)
    assert api.post("/acls/delete", {"acls": acls[:1]}) == acls[:1]
    until(lambda: bob.get("/topics")["total"] == 0, "the right is gone")
    for topic in "open", "secret":
        api.delete(f"/topics/{topic}")


def test_plans_are_carried_out_and_leaders_elected(cluster):
    api = admin(cluster)
    create(api, "spread", partitions=6, replicas=3)
    assert "cannot leave" in api.post("/moves/plan", {"goal": "drain", "brokers": [3]}, status=409)["message"]
    everything = [{"topic": name} for name in column(api.get("/topics", internal=True)["topics"], "topic")]
    steps = api.post("/moves/plan", {"goal": "replicate", "topics": everything, "replicas": 2})
    api.post("/moves", {"steps": steps + steps}, status=400)
    api.post("/moves", {"steps": [steps[0] | {"newReplicas": [9]}]}, status=400)
    move(api, steps)
    api.post("/moves", {"steps": steps}, status=409)
    move(api, api.post("/moves/plan", {"goal": "drain", "brokers": [3]}))
    assert api.get("/brokers")[2]["partitions"] == 0
    move(api, api.post("/moves/plan", {"goal": "rebalance"}))
    assert api.get("/brokers")[2]["partitions"] > 0
    move(api, place(api, "spread", 1, 2, 3))
    assert "elected" in column(api.post("/cluster/elections", {}), "result")
    until(lambda: column(api.get("/topics/spread")["partitions"], "leader") == [1] * 6, "the preferred leader")


def test_a_throttle_ends_with_its_moves_and_gives_the_earlier_rate_back(cluster):
    api, carol = admin(cluster), Api(cluster.node(1), "carol:carol")
    create(api, "large", replicas=1)
    fill(api, "large", 30, size=900000, client=CLIENT)
    ((home,),) = replicas(api, "large")
    slowly = {"steps": place(api, "large", home % 3 + 1), "bytesPerSecond": 1000}

    def is_free():
        idle = {"moves": [], "throttles": [], "warning": None}
        return api.get("/moves") == idle and api.get("/topics/large")["configs"] == {}

    allow(api, "carol", "ALL TOPIC large", "ALTER_CONFIGS CLUSTER kafka-cluster")
    carol.post("/moves", slowly, status=403)
    assert is_free()
    assert api.post("/moves", slowly)["warning"] is None
    (moving,) = api.get("/moves")["moves"]
    assert moving["bytesCopied"] < 27000000 < moving["bytesToCopy"]
    api.post("/moves/plan", {"goal": "rebalance"}, status=409)
    assert includes(api.post("/moves/cancel", {}), {"partitions": [{"result": "cancelled"}], "warning": None})
    until(is_free, "cancelling removes the throttle")
    api.patch(f"/brokers/{home}/configs", {"configs": {"leader.replication.throttled.rate": "777"}})
    until(lambda: column(api.get("/moves")["throttles"], "bytesPerSecond") == [777], "the operator's rate")
    api.post("/moves", slowly)
    Api(cluster.node(2), api.login).put("/moves/throttle", {"bytesPerSecond": 2**63 - 1})
    until(lambda: api.get("/topics/large")["configs"] == {}, "the move ends", 90)
    until(lambda: column(api.get("/moves")["throttles"], "bytesPerSecond") == [777], "only that rate is left")
    assert "still has a throttle" in api.get("/moves")["warning"]
    assert "throttle" in column(api.get("/cluster")["suggestions"], "kind")
    api.delete("/moves/throttle")
    until(is_free, "the throttle is removed")
    api.put("/moves/throttle", {"bytesPerSecond": 5}, status=409)


def test_the_coordinator_has_metrics_of_partitions_that_others_lead(cluster: Cluster) -> None:
    api = admin(cluster)
    create(api, "measured", partitions=3)
    for partition in range(3):
        fill(api, "measured", 2, partition, client=CLIENT)
    reset(api, "measured", "measured")
    wanted = {("unread_records", partition): 2 for partition in range(3)}
    until(lambda: any(includes(group_metrics(Api(node, "admin:secret"), "measured"), wanted) for node in cluster.nodes), "the metrics")


def test_rights_are_shown_by_host_and_only_with_describe_on_the_cluster(cluster: Cluster) -> None:
    api = admin(cluster)
    acl = {"resource_type": "TOPIC", "name": "hosted", "principal": "dora", "operation": "READ"}
    api.post("/acls", {"acls": [acl, acl | {"permission": "DENY", "host": "192.0.2.1"}]}, status=201)
    wanted = [{"host": "*", "operations": ["READ", "DESCRIBE"]}, {"host": "192.0.2.1", "operations": ["DESCRIBE"]}]
    until(lambda: includes(api.get("/acls/rights", principal="dora")["rights"], wanted), "the rights")
    assert api.get("/acls/rights", principal="admin")["superUser"]
    Api(cluster.node(1), "bob:bob").get("/acls/rights", principal="dora", status=403)


def test_lists_go_on_without_a_frozen_or_dead_node(cluster):
    api = admin(cluster)
    victim = cluster.node(3 if api.get("/cluster")["leader"] == 2 else 2)
    for topic, broker in ("node-lost", victim.node), ("node-safe", 1):
        create(api, topic, replicas=2)
        move(api, place(api, topic, broker))
        fill(api, topic, 2, client=CLIENT)
    reset(api, "both", "node-lost", "node-safe")

    def check_lists():
        assert column(api.get("/topics", search="node-")["topics"], "records") == [None, 2]
        for path in "/groups /brokers /transactions /hanging-transactions /tier /moves /topics/node-lost".split():
            begun = time.monotonic()
            api.get(path, status=503 if "hanging" in path else 200)
            assert time.monotonic() - begun < at_most(3, 9), path

    victim.pause()
    page = api.get("/topics", search="node-lost")
    assert page["unreachable"] == [victim.node] or page["topics"][0]["offline"] == 1
    check_lists()
    victim.end(signal.SIGKILL)
    check_lists()
    until(lambda: api.get("/brokers")[victim.node - 1]["fenced"], "the node is fenced")
    assert api.get("/topics", sort="health", limit=1)["topics"][0]["offline"] > 0
    assert column(api.get("/groups/both")["partitions"], "lag") == [None, 2]
    assert includes(api.get("/groups/both"), {"progress": "unknown", "unread": None})
    api.get("/hanging-transactions", status=503)
    api.get("/hanging-transactions", topic="node-safe")
    assert any(includes(row, {"topic": "node-lost", "leader": None}) for row in api.get(f"/brokers/{victim.node}/partitions"))
    losses = api.post("/topics/node-lost/configs/preview", {"configs": {"retention.ms": "1"}})
    assert column(losses, "records") == [None]
    problem = next(problem for problem in api.get("/cluster")["problems"] if problem["node"] == victim.node)
    assert "is down" in problem["problem"] and "Start it again" in problem["advice"]
    api.get(f"/brokers/{victim.node}/configs", status=503)
    assert "is unavailable" in api.delete("/moves/throttle")["warning"]
