"""Dropping, replacing and widening a table, and for how long it keeps its rows. Each remedy that an error names is followed."""

import os
import re
import shlex
import signal
import subprocess
from decimal import Decimal

import pytest
import strom as package
from lib.api import SERVED, Api
from lib.cluster import Cluster, until
from lib.commands import said, strom
from lib.declared import own, replace, values
from lib.records import create, register, request, served
from lib.rows import read, read_lake, tuples
from lib.strom import binary

FEW = ["transaction.state.log.num.partitions=1", "num.partitions=1"]
ID = [{"name": "id", "type": "long"}]


@pytest.fixture(scope="module")
def api():
    with served(*FEW, "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "allow.everyone.if.no.acl.found=true") as api:
        yield api


def load(api, topic, text, *options, code=0):
    return strom(api.broker, "table", "load", topic, "-", *options, text=text, code=code)


def rows(api, topic):
    return strom(api.broker, "table", "read", topic).split()


def follow(api, complaint):
    """Runs the last command that an error names."""
    words = shlex.split(re.findall("`strom (.*?)`", complaint)[-1])
    strom(*words, to=None if "-b" in words or "--bootstrap" in words else api.broker.bootstrap)


def names(api, prefix):
    return [each["topic"] for each in api.get("/topics", internal=True)["topics"] if each["topic"].startswith(prefix)]


def lake_tables(api, topic):
    return [each["table"] for each in api.get("/tables") if each["topic"] == topic and each["state"] != "dropped"]


@pytest.mark.parametrize("end, form", [("table drop", "plain-json"), ("topic delete", "avro")])
def test_a_table_that_is_made_again_has_nothing_of_the_earlier_one(api, end, form):
    name = f"{end.split()[1]}_{form.replace('-', '_')}"
    options = ["--primary-key", "id", "--config", "strom.lake=iceberg"]
    load(api, name, "id,price,gone\n1.5,2.5,x\n", *options, "--format", form)
    strom(api.broker, "lake", "flush", name)
    strom(api.broker, *end.split(), name)
    load(api, name, "id,price\n1,cheap\n", *options)
    package.write(api.url, name, [{"id": 1, "price": "dear"}])
    assert rows(api, name) == ["id,price", "1,dear"]
    lake = read_lake(api, name)
    assert [column for column in lake.column_names if not column.startswith("__")] == ["id", "price"]
    assert lake["__key_decoded"].to_pylist() == [{"id": 1}]
    with request(api, f"/config/{name}-value") as answer:
        assert answer.status == 404
    if end == "topic delete":
        follow(api, strom(api.broker, "lake", "delete", name, "--where", "price = 'x'", code=1))
    strom(api.broker, "lake", "delete", name, "--where", "price = 'x'")


def test_a_drop_takes_all_parts_of_a_table_and_only_that_table(api):
    first = api.put("/topics/parts/table", {"columns": ID, "key": ["id"], "configs": {"strom.merge": "last", "strom.lake": "iceberg"}}, 201)
    load(api, "parts", "id\n1\n")
    assert "strom table drop parts" in strom(api.broker, "table", "drop", "parts__in", code=1)
    assert "strom lake drop parts" in said(api.broker, "table", "drop", "parts", "--keep-lake")
    assert (names(api, "parts"), lake_tables(api, "parts")) == ([], ["parts"])
    package.drop(api.url, "parts")
    assert lake_tables(api, "parts") == []
    assert "no table parts" in strom(api.broker, "table", "drop", "parts", code=1)
    load(api, "parts", "n\n1\n")
    api.delete("/topics/parts/table", status=410, topicId=first["topicId"])
    assert api.delete("/topics/parts/table")["subjects"] == ["parts-value"]
    api.delete("/topics/_schemas/table", status=400)


def test_a_refused_drop_or_replacement_changes_nothing(api):
    load(api, "held", "n\n1\n", "--config", "strom.deletion.protection=true")
    both = [("table", "drop", "held"), ("table", "load", "held", "-", "--replace")]

    def refusals():
        found = [strom(api.broker, *words, text="m\n2\n", code=1) for words in both]
        assert (rows(api, "held"), names(api, "held")) == (["n", "1"], ["held"])
        return found

    follow(api, refusals()[1])
    strom(api.broker, "schema", "config", "held-value", "--mode", "readonly")
    assert all("read-only" in each for each in refusals())
    strom(api.broker, "schema", "config", "held-value", "--mode", "readwrite")
    strom(api.broker, "acl", "add", "--allow", "*", "--operation", "all", "--topic", "held")
    strom(api.broker, "acl", "add", "--deny", "*", "--operation", "delete", "--topic", "held")
    refusals()


def test_a_producers_subject_is_deleted_only_on_request(api):
    register(api, "taken-key", {"type": "string"})
    register(api, "taken-value", {"type": "long"})
    follow(api, load(api, "taken", "n\n1\n", code=1))
    load(api, "taken", "n\n1\n")
    assert rows(api, "taken") == ["n", "1"]


def test_a_failed_first_write_leaves_no_type_behind(api):
    with pytest.raises((package.ApiError, ValueError)):
        package.write(api.url, "retried", [{"id": 1.5, "n": 1}, {"id": None, "n": 2}], primary_key="id")
    assert names(api, "retried") == []
    for n in 1, 2:
        package.write(api.url, "retried", [{"id": 1, "n": n}], primary_key="id")
    assert rows(api, "retried") == ["id,n", "1,2"]


def test_a_replacement_keeps_what_it_does_not_name(api):
    settings = {"strom.lake": "iceberg", "max.message.bytes": "100000"}
    package.write(api.url, "report", [{"id": 0, "old": "x"}], primary_key="id", partitions=3, configs=settings, replace=True)
    strom(api.broker, "lake", "flush", "report")
    assert "replaced, 12000 rows" in load(api, "report", "id,n\n" + "".join(f"{n},{n}\n" for n in range(1, 12_001)), "--replace")
    assert sorted(tuples(read(api, "report", "id", "n"))) == [(n, n) for n in range(1, 12_001)]
    package.write(api.url, "report", [{"id": 7, "word": "a"}], replace=True)
    table = api.get("/topics/report/table")
    assert (table["key"], len(table["partitions"]), own(api.broker, "report")) == (["__key_decoded.id"], 3, settings)
    assert read_lake(api, "report")["word"].to_pylist() == ["a"]
    assert (names(api, "report"), lake_tables(api, "report")) == (["report"], ["report"])
    assert "line 2" in load(api, "report", "id,word\n1," + "y" * 200_000, "--replace", code=1)
    assert "--primary-key ''" in load(api, "report", "word\nb\nb\n", "--replace", code=1)
    assert (rows(api, "report"), names(api, "report")) == (["id,word", "7,a"], ["report"])
    load(api, "report", "word\nb\nb\n", "--replace", "--primary-key", "", "--partitions", "1", "--no-transaction")
    assert rows(api, "report") == ["word", "b", "b"]


def test_a_replaced_table_of_sums_has_only_the_new_ones(api):
    load(api, "totals", "id,n\n1,100\n", "--primary-key", "id", "--config", "strom.merge=aggregate:sum(n)")
    load(api, "totals", "id,n\n1,2\n1,3\n", "--replace")
    assert (rows(api, "totals"), names(api, "totals")) == (["id,n", "1,5"], ["totals", "totals__in"])
    stage = api.put("/topics/totals/replacement", {"columns": [*ID, {"name": "n", "type": "long"}]}, 201)["topic"]
    assert values(api.broker, f"{stage}__in")["retention.ms"] == "-1", "the changes must stay until they are copied"


def test_a_repeated_replacement_finishes_one_that_has_lost_the_table(api):
    load(api, "half", "id\n1\n", "--primary-key", "id", "--partitions", "2", "--config", "segment.ms=86400000")
    stale = api.put("/topics/half/replacement", {"columns": ID}, 201)["topic"]
    api.delete("/topics/half/table", topicId=api.get("/topics/half/table")["topicId"])
    load(api, "half", "id,n\n2,2\n", "--replace")
    assert (rows(api, "half"), names(api, "half")) == (["id,n", "2,2"], ["half"])
    assert (own(api.broker, "half"), len(api.get("/topics/half")["partitions"])) == ({"segment.ms": "86400000"}, 2)
    api.post("/topics/half/replacement", {"from": stale}, 404)
    # A replacement spares a table that has taken the name since it began, and a drop takes its stage.
    stale = api.put("/topics/half/replacement", {"columns": ID}, 201)["topic"]
    strom(api.broker, "topic", "delete", "half")
    load(api, "half", "other\n3\n")
    api.post("/topics/half/replacement", {"from": stale}, 410)
    assert api.delete("/topics/half/table")["topics"] == ["half", stale]


def test_the_second_file_and_frame_fit_by_widening(api):
    load(api, "wider", "id,price\n1,2.25\n")
    second = "id,price,note\n2.5,2.938,a\n"
    assert "--widen" in load(api, "wider", second, code=1)
    before = api.get("/topics/wider/table")["columns"]
    load(api, "wider", second, "--widen", "--dry-run")
    load(api, "wider", second + "1,2,3,4\n", "--widen", code=1)
    assert api.get("/topics/wider/table")["columns"] == before
    load(api, "wider", second, "--widen")
    third = [{"id": 3, "price": Decimal("1"), "more": True}]
    with pytest.raises((package.ApiError, ValueError), match="widen=True"):
        package.write(api.url, "wider", third)
    before = api.get("/topics/wider/table")["columns"]
    with pytest.raises(package.ApiError, match="row 1: column price"):
        package.write(api.url, "wider", [{"price": "0.12345", "more": True}, {"price": "free"}], widen=True)
    assert api.get("/topics/wider/table")["columns"] == before
    package.write(api.url, "wider", third, widen=True)
    assert tuples(read(api, "wider", "id", "price", "note", "more")) == [(1, 2.25, None, None), (2.5, Decimal("2.938"), "a", None), (3, 1, None, True)]


def test_a_created_table_keeps_its_rows_until_its_user_names_a_retention(api):
    assert "keeps its rows for ever" in load(api, "lasting", "n\n1\n")
    replace(api.broker, "lasting", {})
    assert [values(api.broker, "lasting")[name] for name in ("retention.ms", "retention.bytes")] == ["-1", "-1"]
    assert own(api.broker, "lasting") == {}
    strom(api.broker, "config", "set", "--topic", "lasting", "retention.ms=7200000", "retention.bytes=1000000")
    assert "It keeps its rows for 2 hours, and up to 1000000 bytes" in strom(api.broker, "table", "describe", "lasting")
    create(api, "earlier")
    assert "keeps its rows for 7 days" in load(api, "earlier", "n\n1\n")
    create(api, "no-table")
    listed = strom(api.broker, "table", "list")
    assert re.search(r"earlier +append +1 +for 7 days", listed) and "no-table" not in listed
    assert "earlier" in [each["topic"] for each in api.get("/sql-tables")]


def test_an_older_table_keeps_its_rows_from_level_5_unless_a_retention_is_named():
    with served(*FEW, "strom.feature.upgrade.enable=false") as api:
        for name in "new", "old", "named":
            load(api, name, "n\n1\n")
        # Version 0.5.0 has created tables without these.
        for name in "old", "named":
            strom(api.broker, "config", "delete", "--topic", name, "retention.ms", "retention.bytes")
        strom(api.broker, "config", "set", "--topic", "named", "retention.bytes=1000000")
        assert re.findall(r"the table (\w+) will keep", said(api.broker, "doctor", "--production", succeeds=False)) == ["old"]
        follow(api, load(api, "new", "n\n2\n", "--replace", code=1))
        until(lambda: all(values(api.broker, name)["strom.table.created"] for name in ("new", "old", "named")), "the marks")
        assert {each["topic"]: each["retention"]["ms"] for each in api.get("/sql-tables")} == {"new": None, "old": None, "named": 604_800_000}
        assert own(api.broker, "new") == own(api.broker, "old") == {}


@pytest.mark.upgrade
def test_a_broker_that_cannot_replace_a_table_gets_no_rows_for_it():
    with Cluster.joined(1, [*SERVED, *FEW], os.environ["STROM_BEFORE"]) as cluster:
        api = Api(cluster.nodes[0])
        load(api, "kept", "n\n1\n")
        assert "too old" in load(api, "kept", "n\n2\n", "--replace", code=1)
        with pytest.raises(package.ApiError, match="too old"):
            package.write(api.url, "kept", [{"n": 3}], replace=True)
        assert rows(api, "kept") == ["n", "1"]


def test_a_load_that_loses_its_broker_says_what_became_of_its_transaction(tmp_path):
    (tmp_path / "file").write_text("n\n" + "1\n" * 60_000)
    with served(*FEW) as api:
        load(api, "cut", "n\n0\n")
        end = api.get("/topics/cut")["records"]
        line = [binary(), "table", "load", "cut", tmp_path / "file", "-b", api.broker.bootstrap]
        with subprocess.Popen(line, stderr=subprocess.PIPE, text=True) as loading:
            until(lambda: api.get("/topics/cut")["records"] > end, "the first rows")
            api.broker.end(signal.SIGKILL)
            complaint = loading.stderr.read()
        assert "No row is loaded" in complaint and "--registry" not in complaint
        api.broker.start()
        follow(api, complaint)
        assert "warning" not in said(api.broker, "table", "load", "cut", "-", text="n\n2\n")
        assert rows(api, "cut") == ["n", "0", "2"]
