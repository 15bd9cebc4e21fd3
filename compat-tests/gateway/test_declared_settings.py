"""Writing back the declared settings of a topic changes nothing else, and its description then equals them."""

import tempfile

import pytest
from confluent_kafka import Producer
from lib.cluster import until
from lib.commands import said, strom
from lib.declared import described, own, prune, replace, values
from lib.mirror.steps import copy, finish
from lib.records import create, served, stored, write

COLUMNS = [{"name": name, "type": "long"} for name in ("id", "n")]
DAY = {"retention.ms": "86400000"}
INTERNAL = ["__consumer_offsets", "__transaction_state", "__share_group_state"]
KINDS = {
    "plain": {"cleanup.policy": "compact"},
    "merged": {"strom.merge": "last"},
    "summed": {"strom.merge": "aggregate:sum(n)", "cleanup.policy": "compact", "strom.keys.partitioner": "crc32"},
    "changes": {"cleanup.policy": "compact", "strom.changes": "true"},
    "lake": {"strom.lake": "iceberg"},
    "tiered": {"remote.storage.enable": "true"},
    "on_disks": {"diskless.enable": "false"},
}


def settle(broker, topic, declared):
    before = values(broker, topic)
    for write_back in (prune, replace):
        write_back(broker, topic, declared)
        assert (own(broker, topic), values(broker, topic)) == (declared, before), (topic, write_back)


@pytest.mark.parametrize("diskless", ["false", "true"])
def test_each_kind_of_topic_shows_and_keeps_what_was_declared(diskless):
    with tempfile.TemporaryDirectory() as bucket, served(f"strom.tier=file://{bucket}", f"log.diskless.enable={diskless}") as api:
        for name, settings in KINDS.items():
            create(api, name, 2, *map("=".join, settings.items()))
        tables = {"appended": DAY, "keyed": {"delete.retention.ms": "3600000"}}
        for name, more in [("appended", {}), ("keyed", {"key": ["id"], "index": ["n"], "format": "plain-json"})]:
            api.put(f"/topics/{name}/table", {"columns": COLUMNS, "configs": tables[name] | {"strom.table.definition": "{}"}} | more, 201)
        # A client that names an internal topic makes the broker create it.
        producer = Producer({"bootstrap.servers": api.broker.bootstrap})
        until(lambda: all(producer.list_topics(name, 10).topics[name].partitions for name in INTERNAL), "the internal topics")
        for name, declared in (KINDS | tables | dict.fromkeys([*INTERNAL, "merged__in"], {})).items():
            assert own(api.broker, name) == declared, name
            settle(api.broker, name, declared)
        # MirrorMaker copies only a topic's own settings, and Apache Kafka must keep all schemas.
        assert own(api.broker, "_schemas") == {"cleanup.policy": "compact"}
        settle(api.broker, "_schemas", {})
        keyed = values(api.broker, "keyed")
        assert [keyed[name] for name in ("cleanup.policy", "strom.index", "strom.table.created", "diskless.enable")] == ["compact", "key,value.n", "1,1", diskless]


def test_only_an_explicit_change_takes_protection_or_an_implied_value_away():
    with served() as api:
        api.put("/topics/t/table", {"columns": COLUMNS, "key": ["id"], "configs": {"strom.keys.partitioner": "crc32"}}, 201)
        strom(api.broker, "config", "set", "--topic", "t", "strom.deletion.protection=true", "cleanup.policy=compact,delete")
        replace(api.broker, "t", DAY)
        assert own(api.broker, "t") == DAY and "protect" in said(api.broker, "topic", "delete", "t", succeeds=False)
        names = ["strom.deletion.protection", "strom.index", "cleanup.policy"]
        assert [values(api.broker, "t")[name] for name in [*names, "strom.keys.partitioner"]] == ["true", "key", "compact", "crc32"]
        strom(api.broker, "config", "delete", "--topic", "t", *names)
        assert [values(api.broker, "t")[name] for name in names] == ["false", "", "compact"]
        strom(api.broker, "topic", "delete", "t")
        for part in ("key", "value"):
            strom("schema", "delete", f"t-{part}", "--registry", api.url)
        api.put("/topics/t/table", {"columns": COLUMNS}, 201)
        assert described(api.broker, "t")["strom.table.created"].value == "2,2"


def test_a_copy_goes_on_with_its_marks_and_what_its_original_implies_or_inherits():
    with served("log.retention.ms=-1") as source, served() as target:
        create(source, "plain", 1, "segment.ms=5000000")
        create(source, "merged", 1, "strom.merge=last")
        source.put("/topics/keyed/table", {"columns": COLUMNS, "key": ["id"], "format": "plain-json"}, 201)
        copy(source.broker, target.broker)
        for name, declared in {"plain": {"segment.ms": "5000000"}, "merged": {"strom.merge": "last"}, "merged__in": {}, "keyed": {}}.items():
            settle(target.broker, name, declared)
            original, copied = values(source.broker, name), values(target.broker, name)
            assert [each for each in original if original[each] != copied[each] and not each.startswith("strom.mirror")] == [], name
        write(source, "plain", ["after"])
        copy(source.broker, target.broker)
        finish(source.broker, target.broker)
        assert [value for _, _, _, value, _ in stored(target, "plain")] == [b"after"]
