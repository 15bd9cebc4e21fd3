"""A created table keeps each key in the partition of its hash, whichever producer writes."""

import json
import os

import pytest
from confluent_kafka import Producer
from lib.api import SERVED, Api
from lib.cluster import Cluster, until
from lib.commands import run, strom
from lib.declared import described, own, replace
from lib.keyed import repair, rows, trim, write_as_java
from lib.records import create, write

COLUMNS = [{"name": name, "type": "long"} for name in ("id", "n")]
HASH = "strom.keys.partitioner"
IDS = range(20)
PLAIN_KEYS = {"strom.lake.key": "latest"}


def table(api, name, configs=None, key=("id",)):
    api.put(f"/topics/{name}/table", {"columns": COLUMNS, "key": list(key), "format": "plain-json", "partitions": 4, "configs": PLAIN_KEYS | (configs or {})}, 201)


def records(n, ids=IDS):
    """Tombstones if `n` is None."""
    return [{"key": json.dumps({"id": id}), "value": n and json.dumps({"id": id, "n": n})} for id in ids]


def refusals(api, topic, records):
    """Sends each record in a batch of its own with librdkafka's hash, and returns the ids of those that are refused."""
    producer, errors = Producer({"bootstrap.servers": api.broker.bootstrap, "batch.num.messages": 1, "log_level": 0}), {}
    for record in records:
        producer.produce(topic, **record, on_delivery=lambda error, sent: error and errors.update({json.loads(sent.key())["id"]: error}))
    assert producer.flush(60) == 0 and all(error.name() == "INVALID_RECORD" for error in errors.values()), errors
    return set(errors)


def status(api):
    return run(api.broker, "cluster", "status", "--check")


def test_each_acknowledged_record_of_a_stock_producer_replaces_or_deletes_its_row(api):
    table(api, "stock")
    write_as_java(api, "stock", records(1))
    refused = refusals(api, "stock", records(2))
    assert 0 < len(refused) < len(IDS)
    # confluent-kafka shows only the error's code, so the status has the remedy too.
    assert "partitioner=murmur2_random" in status(api).stdout
    line = "{key}|{value}".format(**records(1)[min(refused)])
    told = [run(api.broker, "produce", "stock", "--key-separator", "|", "--partition", str(n), text=line).stderr for n in range(4)]
    assert sum("partitioner=murmur2_random" in each for each in told) == 3, told
    assert rows(api, "stock", "id", "n") == (sorted([(id, 1 if id in refused else 2) for id in IDS], key=repr), "")
    assert refusals(api, "stock", records(None)) == refused
    assert rows(api, "stock", "id") == (sorted([(id,) for id in refused], key=repr), "")


@pytest.mark.parametrize("name", ["logged", "retired"])
def test_a_misplaced_tombstone_is_taken_only_while_its_key_has_a_row_there(api, name):
    create(api, name, 4, "cleanup.policy=compact,delete", *["strom.lake=iceberg"] * (name == "retired"))
    write(api, name, records(1, IDS[:10]))
    if name == "retired":
        trim(api, name)
    strom(api.broker, "config", "set", "--topic", name, f"{HASH}=murmur2")
    first = refusals(api, name, records(None))
    assert first and min(first) >= 10 and rows(api, name, "__key")[0] == []
    again = refusals(api, name, records(None))
    assert again > first and min(again) < 10


def test_a_table_with_a_primary_key_grows_only_while_it_is_empty(api):
    for name, configs, key in [("growing", {}, ["id"]), ("expiring", {"cleanup.policy": "compact,delete"}, ["id"]), ("appended", {}, [])]:
        table(api, name, configs, key)
        strom(api.broker, "topic", "alter", name, "--partitions", "5")
        write_as_java(api, name, records(1, [7]))
        told = strom(api.broker, "topic", "alter", name, "--partitions", "10", code=1 if key else 0)
        assert ("strom topic rescale" in told) == bool(key), told


def test_a_table_without_a_hash_gets_the_one_that_fits_or_fails_the_status(api):
    for name in ("fitting", "mixed"):
        table(api, name, {HASH: "auto"})
        write(api, name, records(1))
    write_as_java(api, "mixed", records(1, range(20, 40)))
    for name in ("fitting", "mixed"):
        strom(api.broker, "config", "delete", "--topic", name, HASH)
    until(lambda: described(api.broker, "fitting")[HASH].value == "crc32", "the hash")
    until(lambda: "no hash fits all keys of topic mixed" in status(api).stdout, "the alert")
    assert status(api).returncode and "strom topic repair-keys mixed" in status(api).stdout
    strom(api.broker, "config", "set", "--topic", "mixed", f"{HASH}=murmur2")
    until(lambda: "topic mixed has keys in other partitions than murmur2 gives" in status(api).stdout, "the second alert")
    assert repair(api, "mixed")["repairedKeys"] > 0
    write_as_java(api, "mixed", records(2, range(40)))
    assert rows(api, "mixed", "n") == ([(2,)] * 40, "")
    until(lambda: "topic mixed" not in status(api).stdout, "the end of the alert")


@pytest.mark.upgrade
def test_the_tables_of_the_last_release_get_their_marks_and_hashes_with_the_level():
    with Cluster.configured(3, [*SERVED, "default.replication.factor=3"], os.environ["STROM_BEFORE"]) as cluster:
        api = Api(cluster.nodes[0])
        for name in ("hashed", "empty", "dropped"):
            table(api, name)
        write(api, "hashed", records(1))
        create(api, "plain", 4, "cleanup.policy=compact")
        create(api, "merged", 1, "strom.merge=last")
        strom(cluster, "topic", "delete", "dropped")
        api.put("/topics/loaded/table", {"columns": COLUMNS, "key": ["id"]}, 201)
        api.post("/topics/loaded/rows", {"rows": [{"insert": {"id": 1, "n": 1}}]})
        for node in cluster.nodes:
            node.program = None
            node.restart()
            until(lambda: strom(cluster, "cluster", "status", "--check"), "a healthy cluster", 120, 0.2)
        api = Api(cluster.nodes[0])
        assert described(cluster, "hashed")["strom.table.created"].value == ""
        until(lambda: "strom.cluster.version" in strom(cluster, "cluster", "upgrade"), "the upgrade")
        # This load usually comes before the table's mark.
        strom(cluster, "table", "load", "loaded", "-", text="id\n1\n")
        assert rows(api, "loaded", "n") == ([(1,)], "")
        until(lambda: [described(cluster, name)[HASH].value for name in ("hashed", "empty")] == ["crc32", "murmur2"], "the hashes")
        create(api, "dropped", 4, "cleanup.policy=compact")
        assert [own(cluster, name) for name in ("hashed", "merged", "merged__in", "plain")] == [PLAIN_KEYS, {"strom.merge": "last"}, {}, {"cleanup.policy": "compact"}]
        replace(cluster, "hashed", PLAIN_KEYS)
        write(api, "hashed", records(2))
        assert rows(api, "hashed", "n") == ([(2,)] * 20, "")
        strom(cluster, "topic", "alter", "empty", "--partitions", "5")
        strom(cluster, "topic", "alter", "hashed", "--partitions", "5", code=1)
        assert [described(cluster, name)["strom.table.created"].value for name in ("hashed", "plain", "dropped")] == ["1,1", "", ""]
