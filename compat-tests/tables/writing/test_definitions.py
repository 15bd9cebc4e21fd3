"""PUT and PATCH of /table, which CREATE TABLE and ALTER TABLE call."""

import json
from decimal import Decimal

import pytest
from lib.commands import strom
from lib.keyed import rows
from lib.records import request, served, write
from lib.rows import Topic, read, read_lake
from lib.tables import change

ID = {"name": "id", "type": "int"}


def column(name, type, **more):
    return {"name": name, "type": type} | more


def create_table(api, name, *columns, status=201, **more):
    return api.put(f"/topics/{name}/table", {"columns": [ID, *columns], "key": ["id"]} | more, status)


def newest(api, subject):
    with request(api, f"/subjects/{subject}/versions/latest") as answer:
        return json.load(answer)


def alter(api, name, status=200, **changes):
    return api.patch(f"/topics/{name}/table", changes, status)


def test_keys_have_the_schemas_that_the_released_connectors_made(api):
    columns = [column("2 größe", "decimal", precision=9, scale=2), column("day", "date")]
    create_table(api, "avro_key", *columns, key=["id", "2 größe", "day"])
    assert json.loads(newest(api, "avro_key-key")["schema"]) == {"type": "record", "name": "Key", "namespace": "strom.table", "fields": [
        {"name": "id", "type": "int"}, {"name": "_2_gruf6udfe", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}},
        {"name": "day", "type": {"type": "int", "logicalType": "date"}}]}
    create_table(api, "json_key", format="json")
    assert newest(api, "json_key-key")["schema"] == '{"additionalProperties":false,"properties":{"id":{"type":["null","integer"]}},"title":"strom.table.Key","type":"object"}'


@pytest.mark.smoke
@pytest.mark.parametrize("format", ["avro", "json", "plain-json"])
def test_columns_are_added_widened_and_dropped_for_every_reader(api, format):
    create_table(api, name := f"people_{format}", column("n", "int"), column("email", "string", required=True), format=format)
    change(api, name, {"insert": {"id": 1, "n": 1, "email": "old@example.org"}})
    change(api, name, {"insert": {"id": 2}}, status=422)
    alter(api, name, modify=[column("n", "long")], add=[column("city", "string")], drop=["email"], configs={"segment.ms": "5000000"})
    change(api, name, {"insert": {"id": 2, "n": 2**40, "city": "Oslo"}}, {"update": {"id": 1, "n": 2}})
    assert rows(api, name, "id", "n", "city")[0] == [(1, 2, None), (2, 2**40, "Oslo")]
    described = api.get(f"/topics/{name}/table")
    assert [(each["name"], each["declaredType"]) for each in described["columns"] if each["part"] == "value" and each["kind"] != "extra"] == [("id", "int"), ("n", "long"), ("city", "string")]
    assert "email" not in read(api, name).column_names and described["format"] == format
    assert "no such column" in change(api, name, {"insert": {"id": 3, "email": "new"}}, status=422)["message"]
    if format != "plain-json":
        assert "had a column email" in alter(api, name, 409, add=[column("email", "string")])["message"]


def test_decimals_floats_and_structs_grow_in_their_columns(api):
    spot = column("spot", "struct", fields=[column("x", "int")])
    create_table(api, "grown", column("price", "decimal", precision=3, scale=1), column("kg", "float"), spot)
    change(api, "grown", {"insert": {"id": 1, "price": 1.5, "kg": 0.5, "spot": {"x": 1}}})
    alter(api, "grown", modify=[column("price", "decimal", precision=9, scale=1), column("kg", "double"), spot | {"fields": [column("x", "long"), column("y", "int")]}])
    change(api, "grown", {"update": {"id": 1, "price": 12345.5, "spot": {"y": 2}}})
    assert rows(api, "grown", "id", "price", "kg", "spot")[0] == [(1, Decimal("12345.5"), 0.5, {"x": 1, "y": 2})]


@pytest.mark.parametrize("format", ["avro", "json"])
def test_the_lake_table_shows_an_alter_before_the_next_record(api, format):
    create_table(api, name := f"shown_{format}", column("n", "long"), format=format, configs={"strom.lake": "iceberg"})
    change(api, name, {"insert": {"id": 1, "n": 7}})
    read_lake(api, name)
    alter(api, name, add=[column("city", "string")], modify=[column("n", "double")])
    found = read_lake(api, name).select(["n", "city"])
    assert found.to_pylist() == [{"n": 7, "city": None}] and found.schema.field("n").type == "double"


def test_a_change_without_its_effect_is_refused_and_changes_nothing(api):
    create_table(api, "fixed", column("n", "long"), column("price", "decimal", precision=5, scale=2))
    Topic(api, "foreign", {"n": "int"})
    for name, changes, status, words in [
        ("fixed", {"modify": [column("n", "int")]}, 409, "cannot be used as int"), ("fixed", {"modify": [column("n", "float")]}, 409, "cannot be used as"),
        ("fixed", {"modify": [column("price", "decimal", precision=5, scale=3)]}, 409, "decimal(5,3)"),
        ("fixed", {"modify": [column("price", "decimal", precision=9, scale=3)]}, 409, "fixed schema"),
        ("fixed", {"modify": [column("n", "long", required=True)]}, 409, "NOT NULL"), ("fixed", {"add": [column("m", "int", required=True)]}, 409, "NOT NULL"),
        ("fixed", {"modify": [column("id", "long")]}, 409, "primary key"), ("fixed", {"drop": ["id"]}, 409, "primary key"), ("fixed", {"drop": ["m"]}, 409, "no column m"),
        ("fixed", {"add": [column("n", "int")]}, 409, "already"), ("fixed", {"add": [column("m", "int")], "configs": {"retention.ms": "soon"}}, 400, "retention.ms"),
        ("foreign", {"drop": ["n"]}, 409, "come from its producers"),
    ]:
        assert words in (message := alter(api, name, status, **changes)["message"]), message
        assert newest(api, f"{name}-value")["version"] == 1


def test_a_table_that_cannot_be_made_leaves_no_topic(api):
    for columns, more, words in [
        ([column("m", "map", fields=[ID, ID])], {}, "keys are no strings"), ([column("p", "decimal", precision=5, scale=2)], {"format": "json"}, "no type for decimal"),
        ([column("a-b", "int"), column("a_b", "int")], {}, "same name"), ([], {"key": ["other"]}, "no column other"), ([], {"key": [], "index": ["id"]}, "needs a primary key"),
        ([column(f"c{n}", "int") for n in range(2000)], {}, "2000 columns"), ([column("t", "time")], {}, "needs one of the types"),
    ]:
        assert words in (message := create_table(api, "unmade", *columns, status=400, **more)["message"]), message
    create_table(api, "unmade", status=200, dryRun=True)
    api.get("/topics/unmade", status=404)
    create_table(api, "unmade")
    create_table(api, "unmade", status=409)


def test_a_dry_run_refuses_what_would_fail_after_the_old_table_is_deleted(api):
    create_table(api, "replaced")
    for name in "replaced", "absent":
        create_table(api, name, status=200, dryRun=True)
        for more in {"configs": {"retention.ms": "soon"}}, {"configs": {"strom.merge": "partial", "cleanup.policy": "delete"}}, {"replicas": 2}:
            create_table(api, name, status=400, dryRun=True, **more)
    assert not {"absent", "replaced-replacement"} & {each["topic"] for each in api.get("/topics")["topics"]}


def test_a_user_who_may_not_write_the_schemas_leaves_no_topic():
    with served("allow.everyone.if.no.acl.found=true", "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer") as api:
        strom(api.broker, "acl", "add", "--allow-principal", "User:ANONYMOUS", "--operation", "create", "--operation", "read", "--topic", "half")
        create_table(api, "half", status=403)
        api.get("/topics/half", status=404)


def test_a_table_in_plain_json_can_share_its_keys_with_other_producers(api):
    create_table(api, "shared_keys", column("n", "int"), format="plain-json", partitions=3, configs={"strom.lake.key": "latest"})
    write(api, "shared_keys", [{"key": json.dumps({"id": id}), "value": json.dumps({"id": id, "n": 0})} for id in range(6)], partitioner="murmur2_random")
    change(api, "shared_keys", *({"insert": {"id": id, "n": 1}} for id in range(6)))
    assert rows(api, "shared_keys", "id", "n") == ([(id, 1) for id in range(6)], "")


def test_a_table_in_plain_json_keeps_its_names_and_takes_other_members(api):
    create_table(api, "shared", column("user-id", "string"), column("größe", "long"), format="plain-json", key=[])
    write(api, "shared", [json.dumps({"id": 1, "user-id": "u", "größe": 2, "country": "NO"})])
    alter(api, "shared", add=[column("country", "string")], modify=[column("größe", "double")])
    change(api, "shared", {"insert": {"id": 2, "user-id": "v", "größe": 2.5}})
    assert rows(api, "shared", "id", "user-id", "größe", "country")[0] == [(1, "u", 2.0, "NO"), (2, "v", 2.5, None)]
