"""Masks and rights."""

import json

from lib.commands import strom
from lib.records import create
from lib.rows import Topic, arrow, read, record, tuples

SETTINGS = ["strom.api.masked.fields=cards:value.card.number,cards:value.pin,secrets:key,stored:headers.token",
            "allow.everyone.if.no.acl.found=true",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"]


def test_a_masked_column_is_neither_selected_nor_filtered_nor_looked_up(api):
    fields = {"id": "long", "pin": "string", "card": record("Card", number="string")}
    topic = Topic(api, "cards", fields, "cleanup.policy=compact", "strom.index=key,value.pin", key=["id"])
    topic.write([{"id": 1, "pin": "secret", "card": {"number": "secret"}}])
    renamed = record("Row", id="long")
    renamed["fields"].append({"name": "code", "type": "bytes", "aliases": ["pin"]})
    topic.value = topic.encoder("value", renamed)
    topic.write([{"id": 2, "code": b"secret"}])
    for name in "pin", "code", "card", "card.number", "__value", "__error":
        assert "masked" in topic.page(403, columns=name)
        assert "masked" in topic.page(403, columns="id", filter=f"{name} is null")
    assert "masked" in topic.page(403, columns="*")
    assert "masked" in topic.look_up(["pin"], [["secret"]], 403, columns="id")
    assert topic.look_up(["__key_decoded.id"], [[1]], columns="id") == [(1,)]
    for mode in "auto", "string", "bytes", "latest", "schema":
        topic.configure({"strom.lake.value": mode})
        assert "secret" not in str(topic.pages(badRecords="keep")), mode
    keyed = Topic(api, "secrets", {"id": "long"}, "cleanup.policy=compact", "strom.index=key,value.id", key=["id"])
    assert "masked" in keyed.page(403, columns="__key_decoded.id")
    assert "masked" in keyed.look_up(["__key_decoded.id"], [[1]], 403, columns="id")


def test_a_masked_topic_is_read_only_from_its_log(api):
    topic = Topic(api, "stored", {"n": "long"}, "strom.lake=iceberg")
    topic.write([{"n": 0}, {"n": 1}])
    strom(api.broker, "lake", "flush", "stored")
    api.post("/topics/stored/delete-records", {"before": "offset", "value": 1})
    assert tuples(read(api, "stored", "n", start=1)) == [(1,)]
    assert "only its lake table" in topic.page(403, **{"from": 0})


def allow_only(api, operation, *resource):
    strom(api.broker, "acl", "add", "--allow-principal", "User:ANONYMOUS", "--operation", operation, *resource)


def test_all_calls_need_the_right_to_read(api):
    create(api, "closed", 1, "strom.index=key")
    allow_only(api, "write", "--topic", "closed")
    for path, body in ("table", None), ("partitions/0/rows", None), ("lookups", json.dumps({"by": ["__key"], "values": []})):
        arrow(api, f"/topics/closed/{path}", body, 403)
