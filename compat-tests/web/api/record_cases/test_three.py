"""Three brokers with logins and ACLs."""

import signal

import pytest
from lib.api import Api
from lib.cluster import Cluster, until
from lib.records import ORDER, column, event, read_all, register, request

from ..administration_cases.secured import admin, allow, three_brokers
from .calls import fates, origin, streaming, v2, v3


@pytest.fixture(scope="module")
def cluster():
    with three_brokers("strom.api.masked.fields=cards:value.card") as cluster:
        yield cluster


def create(cluster, topic, replicas):
    api, path = admin(cluster), f"/topics/{topic}/records"
    api.post("/topics", {"topic": topic, "partitions": 3, "replicas": replicas}, status=201)
    until(lambda: read_all(api, path) == [], "the leaders")
    return path


def spread(*values):
    return {"records": [{"value": value, "partition": n} for n, value in enumerate(values)]}


def test_a_call_has_the_rights_of_its_user(cluster):
    api, bob, carol = admin(cluster), Api(cluster.node(2), "bob:bob"), Api(cluster.node(3), "carol:carol")
    path = create(cluster, "orders", 3)
    bob.get(path, status=403)
    allow(api, "User:bob", "read topic orders")
    allow(api, "User:carol", "write topic orders")
    for node in cluster.nodes:
        until(lambda: Api(node, "carol:carol").post(path, {"records": []}), "the rights")
    carol.post(path, spread("a", "b", "c"))
    assert column(read_all(bob, path)) == ["a", "b", "c"]
    bob.post(path, spread("a", "b", "c"), status=403)
    assert v2(bob, "orders", "json", {"value": 1})[0] == 403 and v3(bob, "orders", {})[0]["error_code"] == 40301
    for denied in (path, "/topics/orders/partitions/0/records/0", "/topics/orders/partitions/0/records/0/value"):
        carol.get(denied, status=403)
    with streaming(Api(cluster.node(1), "carol:wrong"), "orders", b"{}") as (_, answer):
        assert answer.status == 401
    carol.post("/imports", status=403)
    api.post(path, {"value": "v", "headers": [{"name": name, "value": value} for name, value in origin("orders")]})
    carol.post("/topics/orders/redrive", status=403)
    assert fates(bob.post("/topics/orders/redrive", group="workers")) == [("orders", 1, "you may not write the topic")]
    number, _ = register(api, "secret-value", ORDER)
    record = {"value": {"id": 1, "to": "x"}, "valueSchema": {"id": number}}
    carol.post(path, record, status=403)
    with request(bob, "/api/v1" + path, follow="true") as stream:
        api.post(path, record)
        until(lambda: "may not read its schema" in event(stream)["data"], "the record")
    assert read_all(api, path)[-1]["value"] == record["value"]


def test_a_look_up_does_not_pass_a_mask_by_a_schema_that_its_user_may_not_read(cluster: Cluster) -> None:
    api, bob = admin(cluster), Api(cluster.node(1), "bob:bob")
    api.post("/topics", {"topic": "cards", "partitions": 1, "configs": {"strom.index": "key,value.pan"}}, status=201)
    allow(api, "User:bob", "read topic cards")
    number, _ = register(api, "Order", ORDER | {"fields": [{"name": "pan", "type": "string", "aliases": ["card"]}]})
    until(lambda: api.post("/topics/cards/records", {"key": "k", "value": {"pan": "4111"}, "valueSchema": {"id": number}}), "the topic")
    until(lambda: bob.get("/topics/cards/keys/k")["record"]["value"] == "***", "the index")
    assert bob.get("/topics/cards/keys", field="value.pan", value="4111")["records"] == []
    # The same search finds a record in which the field has no masked name.
    api.post("/topics/cards/records", {"key": "plain", "value": {"pan": "4111"}})
    assert column(bob.get("/topics/cards/keys", field="value.pan", value="4111")["records"], "key") == ["plain"]


def test_a_partition_without_leader_is_named_and_caught_up_on(cluster):
    api, path = admin(cluster), create(cluster, "single", 1)
    api.post(path, spread("0", "1", "2"))
    cluster.node(3).end(signal.SIGKILL)
    page = api.get(path)
    [lost] = column(page["unavailable"], "partition")
    assert column(page["records"], "partition") == [n for n in range(3) if n != lost]
    assert api.get(path, filter=f"partition != {lost}")["unavailable"] == []
    answer = api.post(path, spread("x", "x", "x"), status=207)
    assert column(answer["records"], "written") == [n != lost for n in range(3)]
    cluster.node(3).start()
    assert column(until(lambda: read_all(api, path, cursor=page["cursor"]), "the leader", 60)) == [str(lost), "x", "x"]
