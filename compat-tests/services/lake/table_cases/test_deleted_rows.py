"""Lake tables follow the rows that statements delete, and readers of rows follow `strom lake delete`."""

import json
import re
import shlex

import pytest
from lib import commands
from lib.api import Api
from lib.lake import catalog
from lib.lake_tables.judges import NEVER, status, strom
from lib.rows import read, tuples
from lib.tables import consumed
from strom import lake

from .keyed import readings

ONE = "day = 1"


def load(broker, pairs, *options):
    commands.strom(broker, "table", "load", "t", "-", *options, text="day,n\n" + "".join(f"{day},{n}\n" for day, n in pairs))


def made(broker, pairs, *settings, key=()):
    load(broker, pairs, "--partitions", "2", *key, *(word for each in (NEVER[1], *settings) for word in ("--config", each)))
    strom(broker, "lake", "flush", "t")


def rows(broker):
    return sorted(tuples(read(Api(broker), "t", "day", "n")))


def all_have(broker, pairs):
    assert rows(broker) == sorted(pairs)
    strom(broker, "lake", "flush", "t")
    for reader, table in readings(broker, "t"):
        assert sorted(tuples(table.select(["day", "n"]))) == sorted(pairs), reader
    assert rows(broker) == sorted(pairs)
    strom(broker, "lake", "verify", "t")
    assert status(broker, "t")["lostOffsets"] == 0


@pytest.mark.parametrize("partitioning", [pytest.param("none", marks=pytest.mark.release), "day"])
def test_one_commit_has_a_replacement_in_all_formats(broker, partitioning):
    kept = [(2, n) for n in range(5)]
    made(broker, [(1, n) for n in range(5)] + kept, "strom.lake=delta,hudi,paimon", f"strom.lake.partition.by={partitioning}")
    before = len(catalog(broker).load_table("strom.t").snapshots())
    load(broker, [(1, 7), (1, 8)], "--replace-where", ONE)
    all_have(broker, [(1, 7), (1, 8), *kept])
    assert [each.summary.operation.value for each in catalog(broker).load_table("strom.t").snapshots()[before:]] == ["overwrite"]
    load(broker, [(3, 1), (3, 2)])
    strom(broker, "table", "delete", "t", "--where", "n < 2 or day = 2")
    all_have(broker, [(1, 7), (1, 8), (3, 2)])
    load(broker, [(4, 1)])
    strom(broker, "table", "truncate", "t")
    all_have(broker, [])
    load(broker, [(5, 1)])
    all_have(broker, [(5, 1)])


def test_rows_that_only_the_lake_has_are_deleted_at_once(broker):
    made(broker, [(day, n) for n in range(4) for day in (1, 2)], "strom.lake=delta")
    strom(broker, "topic", "delete-records", "t", "--before", "end")
    load(broker, [(1, 9)], "--replace-where", ONE)
    all_have(broker, [(1, 9), *((2, n) for n in range(4))])
    # This statement forgets the runs of the first.
    strom(broker, "table", "delete", "t", "--where", "n = 0")
    all_have(broker, [(1, 9), *((2, n) for n in range(1, 4))])


def test_a_follower_of_the_table_gets_the_new_rows_of_a_replacement_once(broker):
    made(broker, [(1, 1), (2, 2)], "strom.lake=iceberg")
    ((_, position),) = list(lake.follow(f"http://{broker.admin}", "t", wait=False))[-1:]
    load(broker, [(1, 3)], "--replace-where", ONE)
    strom(broker, "lake", "flush", "t")
    assert [row["n"] for batch, _ in lake.follow(f"http://{broker.admin}", "t", start=position, wait=False) for row in batch.to_pylist()] == [3]


def erase(broker, *options):
    return commands.said(broker, "lake", "delete", "t", "--where", ONE, *options)


def test_an_erasure_hides_records_and_names_what_removes_them(broker):
    made(broker, [(day, n) for n in range(4) for day in (1, 2)], "strom.lake=delta")
    assert "can still read 4 matching records" in erase(broker, "--dry-run") and len(rows(broker)) == 8
    erase(broker)
    all_have(broker, [(2, n) for n in range(4)])
    told = erase(broker)
    assert "can still read 4 matching records" in told and len(consumed(broker, "t")) == 8
    for line in re.findall("`strom (.*?)`", told):
        commands.strom(*shlex.split(line))
    assert "can still read" not in erase(broker)
    all_have(broker, [(2, n) for n in range(4)])


@pytest.mark.parametrize("setting", ["strom.lake.history=changelog", "strom.merge=last"])
def test_an_erasure_deletes_the_keys_whose_rows_match(broker, setting):
    made(broker, [(1, 1), (1, 2), (2, 3)], "strom.lake=delta", setting, key=("--primary-key", "n"))
    load(broker, [(2, 2)])
    assert "max.compaction.lag.ms" in erase(broker)
    all_have(broker, [(2, 2), (2, 3)])
    assert [each["rows"] + each["hiddenRows"] for each in strom(broker, "lake", "delete", "t", "--where", "n = 1", "--dry-run")][-1] == 0


@pytest.mark.parametrize("setting", ["strom.merge=last", "strom.changes=true"])
def test_an_erasure_deletes_the_keys_of_a_topic_with_an_append_table(broker, setting):
    made(broker, [(1, 1), (2, 2)], "strom.lake=iceberg", "strom.lake.mode=append", setting, key=("--primary-key", "n"))
    assert "max.compaction.lag.ms" in commands.said(broker, "lake", "delete", "t", "--where", "key.n = 1")
    assert rows(broker) == [(2, 2)]
    strom(broker, "lake", "flush", "t")
    assert catalog(broker).load_table("strom.t").scan().to_arrow()["n"].to_pylist() == [2]


def test_an_erasure_names_what_removes_the_records_of_a_key_without_compaction(broker):
    made(broker, [(2, 1), (1, 2), (2, 3)], "strom.lake=delta", "strom.lake.mode=upsert", "cleanup.policy=delete", key=("--primary-key", "n"))
    for line in re.findall("`strom (.*?)`", erase(broker)):
        commands.strom(*shlex.split(line))
    assert "can still read" not in erase(broker)
    all_have(broker, [(2, 1), (2, 3)])


def test_an_erasure_does_not_promise_compaction_without_a_tombstone(broker):
    made(broker, [(1, 1)], "strom.lake=iceberg", "strom.deletes=refuse", key=("--primary-key", "n"))
    told = commands.said(broker, "lake", "delete", "t", "--where", ONE, succeeds=False)
    assert "strom.deletes=refuse" in told and "compaction" not in told


def test_an_erasure_searches_the_json_of_variants(broker):
    commands.strom(broker, "table", "load", "t", "-", "--config", "strom.lake=iceberg", text='{"id": 0}')
    values = [{"user": "ann", "tags": [4711]}, "ann", {"user": "bo"}]
    lines = "".join(json.dumps({"id": id, "v": value}) + "\n" for id, value in enumerate(values, 1))
    commands.strom(broker, "table", "load", "t", "-", "--widen", "--type", "v=variant", text=lines)
    for condition, count in {"value contains 'ann'": 2, "v contains 'ann'": 2, "v = 'ann'": 1, "v.tags[0] = 4711": 1, "v is null": 1}.items():
        (found,) = strom(broker, "lake", "delete", "t", "--where", condition, "--dry-run")
        assert (found["rows"], found["recordsInTopic"]) == (count, count), condition
    assert "v.usr" in commands.strom(broker, "lake", "delete", "t", "--where", "v.usr != 'bo'", code=1)
    strom(broker, "lake", "delete", "t", "--where", "v.user = 'ann'")
    for table in read(Api(broker), "t", "id"), catalog(broker).load_table("strom.t").scan().to_arrow():
        assert sorted(table["id"].to_pylist()) == [0, 2, 3]
