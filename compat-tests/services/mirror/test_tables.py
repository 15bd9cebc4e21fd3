"""Copies of topics that are tables."""

import json

from lib.commands import said, strom
from lib.keyed import rows
from lib.mirror.steps import catch_up, copy, finish
from lib.records import register, served, write
from lib.tables import change, consumed


def test_a_table_is_read_written_and_protected_as_its_original_is():
    settings = {"strom.lake.key": "latest", "strom.changes": "true", "strom.deletes": "refuse", "strom.keys.partitioner": "crc32", "strom.deletion.protection": "true"}
    columns = [{"name": name, "type": "long"} for name in ("id", "n", "gone")]
    with served() as source, served() as target:
        source.put("/topics/stock/table", {"columns": columns, "key": ["id"], "format": "plain-json", "partitions": 2, "configs": settings}, 201)
        write(source, "stock", [{"key": json.dumps({"id": id}), "value": json.dumps({"id": id, "n": 0})} for id in range(4)])
        copy(source.broker, target.broker)
        source.patch("/topics/stock/table", {"drop": ["gone"]})
        # The copy must name the declared version, since this one would otherwise look like it.
        register(source, "stock-value", {"type": "object", "properties": {"gone": {}}, "strom.dropped": []}, "JSON")
        # A setting that the original lacks is the copy's own.
        strom(target.broker, "config", "set", "--topic", "stock", "strom.lake.numeric.scale=2")
        copy(source.broker, target.broker)
        finish(source.broker, target.broker)
        described = strom(target.broker, "topic", "describe", "stock")
        assert all(f"{name}={value}" in described for name, value in (settings | {"strom.lake.numeric.scale": 2}).items()), described
        change(target, "stock", {"update": {"id": 1, "n": 1}})
        assert rows(target, "stock", "id", "n") == ([(0, 0), (1, 1), (2, 0), (3, 0)], "")
        assert [each["name"] for each in target.get("/topics/stock/table")["droppedColumns"]] == ["gone"]
        assert all(json.loads(each.value()) for each in consumed(target.broker, "stock"))
        assert "protect" in said(target.broker, "topic", "delete", "stock", succeeds=False)


def test_a_table_gets_no_copy_that_would_lack_its_columns_or_its_oldest_rows():
    with served() as source, served() as target:
        for name, options in ("whole", ()), ("trimmed", ("--config", "strom.lake=iceberg")):
            strom(source.broker, "table", "load", name, "-", *options, text="id\n1\n2\n")
        strom(source.broker, "topic", "delete-records", "trimmed", "--before", "end")
        assert "unless _schemas is copied too" in catch_up(source.broker.bootstrap, target.broker.bootstrap, "whole", succeeds=False)
        assert "only its lake table has" in catch_up(source.broker.bootstrap, target.broker.bootstrap, succeeds=False)
        assert "trimmed" not in strom(target.broker, "topic", "list")
        assert "strom topic delete whole" in strom(target.broker, "table", "drop", "whole", code=1)
        assert rows(target, "whole", "id") == ([(1,), (2,)], "")
        finish(source.broker, target.broker, "whole")
        assert rows(target, "whole", "id") == ([(1,), (2,)], "")


def test_a_lake_table_that_the_copy_gets_too_late_closes_no_gap():
    with served() as source, served() as target:
        for name in "early", "late":
            strom(source.broker, "table", "load", name, "-", "--config", "strom.lake=iceberg", text="id\n1\n2\n")
        copy(source.broker, target.broker)
        strom(target.broker, "config", "set", "--topic", "early", "strom.lake=iceberg")
        for name in "early", "late":
            strom(source.broker, "topic", "delete-records", name, "--before", "end")
        copy(source.broker, target.broker, code=1)
        catch_up(source.broker.bootstrap, target.broker.bootstrap, "--accept-gaps")
        strom(target.broker, "config", "set", "--topic", "late", "strom.lake=iceberg")
        said = finish(source.broker, target.broker, code=1)
        assert "topic late has lost its oldest records" in said and "early" not in said


def test_deleted_rows_do_not_come_back_after_a_failover():
    def load(api, text, *options):
        strom(api.broker, "table", "load", "t", "-", *options, text=f"day,n\n{text}\n")

    with served() as source, served() as target:
        load(source, "1,1\n2,2\n3,3", "--partitions", "2", "--config", "strom.lake=iceberg")
        copy(source.broker, target.broker)
        strom(source.broker, "table", "truncate", "t")
        load(source, "1,4\n2,5\n3,6")
        load(source, "1,7", "--replace-where", "day = 1")
        copy(source.broker, target.broker)
        assert rows(target, "t", "n") == ([(5,), (6,), (7,)], "")
        assert "mirror's copy" in strom(target.broker, "table", "delete", "t", "--where", "day = 2", code=1)
        # No record tells of this one, and the finish itself copies it.
        strom(source.broker, "table", "delete", "t", "--where", "day = 2")
        finish(source.broker, target.broker, "--force")
        load(target, "2,8")
        assert rows(target, "t", "n") == ([(6,), (7,), (8,)], "")
