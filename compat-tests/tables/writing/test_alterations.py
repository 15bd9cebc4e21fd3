"""A table's one definition beside its producers' schemas, and what ALTER checks. Each test follows the advice of its errors."""

import json
import re
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal

import pyarrow
import pytest
import strom as package
from lib.commands import strom
from lib.keyed import caught_up, rows
from lib.records import register, request, served, write
from lib.rows import read, read_lake
from lib.tables import change, follow
from strom import ApiError

from .test_definitions import alter, column, create_table, newest


def columns_of(api, name):
    return [each["name"] for each in api.get(f"/topics/{name}/table")["columns"] if each["part"] == "value" and each["kind"] != "extra"]


def insert(api, name, status=200, **row):
    return change(api, name, {"insert": row}, status=status)


def register_with_city(api, name, text):
    """Registers the next version of a producer that began with this schema."""
    schema = json.loads(text)
    if "fields" in schema:
        return register(api, f"{name}-value", schema | {"fields": [*schema["fields"], {"name": "city", "type": ["null", "string"], "default": None}]})
    return register(api, f"{name}-value", schema | {"properties": schema["properties"] | {"city": {"type": ["null", "string"]}}}, "JSON")


def level_of(api, name):
    with request(api, f"/config/{name}-value") as answer:
        return json.load(answer).get("compatibilityLevel")


@pytest.mark.smoke
@pytest.mark.parametrize("format", ["avro", "plain-json"])
def test_the_next_schema_of_a_producer_undoes_no_alteration(api, format):
    create_table(api, name := f"customers_{format}", column("email", "string"), format=format)
    insert(api, name, id=1, email="ann@example.org")
    first = newest(api, f"{name}-value")["schema"]
    alter(api, name, add=[column("score", "long")], drop=["email"])
    insert(api, name, id=2, score=2)
    register_with_city(api, name, first)
    described = api.get(f"/topics/{name}/table")
    assert described["needsSchema"] and ("city" in " ".join(described["warnings"])) == (format == "plain-json")
    assert "email" not in columns_of(api, name) and rows(api, name, "id", "score")[0] == [(1, None), (2, 2)]
    insert(api, name, id=3, score=3, city="Oslo")
    assert columns_of(api, name) == ["id", "score", "city"]
    assert rows(api, name, "id", "score", "city") == ([(1, None, None), (2, 2, None), (3, 3, "Oslo")], "")
    assert alter(api, name)["schemaVersion"] == newest(api, f"{name}-value")["version"] == 4


def test_a_producer_cannot_take_a_column_from_a_table_that_was_never_altered(api):
    create_table(api, "untouched", column("n", "long"))
    schema = json.loads(newest(api, "untouched-value")["schema"])
    register_with_city(api, "untouched", json.dumps(schema | {"fields": schema["fields"][:1]}))
    assert alter(api, "untouched")["schemaVersion"] == 3
    insert(api, "untouched", id=1, n=1, city="Oslo")
    assert rows(api, "untouched", "id", "n", "city")[0] == [(1, 1, "Oslo")]


def test_a_table_keeps_its_format_when_it_is_altered_after_a_schema_without_its_title(api):
    create_table(api, "untitled", column("n", "int"), format="plain-json")
    register(api, "untitled-value", {"type": "object", "properties": {"city": {"type": ["null", "string"]}}}, "JSON")
    alter(api, "untitled", add=[column("score", "long")])
    described = api.get("/topics/untitled/table")
    assert described["format"] == "plain-json" and [each["declaredType"] for each in described["columns"] if each["name"] == "n"] == ["int"]


def test_no_schema_makes_a_reader_round_a_long_of_plain_json(api):
    create_table(api, "stamps", column("n", "long"), format="plain-json")
    insert(api, "stamps", id=1, n=2**53 + 1)
    insert(api, "stamps", id=2, n=2)
    register(api, "stamps-value", {"type": "object", "properties": {"id": {"type": ["null", "integer"]}, "n": {"type": ["null", "number"]}}}, "JSON")
    alter(api, "stamps")
    with pytest.raises(ApiError, match="n: a double would round"):
        read(api, "stamps")
    assert "would round" in insert(api, "stamps", 422, id=3, n=2**53 + 1)["message"]
    alter(api, "stamps", modify=[column("n", "long")])
    assert sorted(read(api, "stamps")["n"].to_pylist()) == [2, 2**53 + 1]
    alter(api, "stamps", drop=["n"])
    assert "would round" in alter(api, "stamps", 409, add=[column("n", "double")])["message"]


def test_a_member_with_a_huge_long_and_a_fraction_is_read_by_the_remedies_of_its_error(api):
    def declare(n):
        register(api, "uneven-value", {"type": "object", "properties": {"id": {"type": ["null", "integer"]}, "n": n}}, "JSON")
        alter(api, "uneven")

    create_table(api, "uneven", column("n", "long"), format="plain-json")
    insert(api, "uneven", id=1, n=2**53 + 1)
    declare({"type": ["null", "number"]})
    insert(api, "uneven", id=2, n=2.5)
    with pytest.raises(ApiError, match='bad_records="skip"') as refusal:
        read(api, "uneven")
    assert "JSON Schema {}" in str(refusal.value)
    assert "--skip-bad-records" in strom(api.broker, "table", "read", "uneven", code=1)
    declare({})
    assert sorted(read(api, "uneven")["n"].to_pylist()) == ["2.5", str(2**53 + 1)]


def test_a_table_that_names_no_version_keeps_its_alterations(api):
    """The tables of 0.5.0 are such."""
    create_table(api, "released", column("email", "string"))
    first = newest(api, "released-value")["schema"]
    alter(api, "released", add=[column("score", "long")], drop=["email"])
    strom(api.broker, "config", "delete", "--topic", "released", "strom.table.schema")
    register_with_city(api, "released", first)
    insert(api, "released", id=1, score=1, city="Oslo")
    assert columns_of(api, "released") == ["id", "score", "city"]


def test_a_write_names_the_field_with_which_the_registry_refuses_the_joined_schema(api):
    create_table(api, "opened", column("n", "long"), format="json")
    register(api, "opened-value", {"type": "object", "properties": {"id": {"type": ["null", "integer"]}, "city": {}}}, "JSON")
    refusal = insert(api, "opened", 409, id=1, n=1)
    assert "refuses one with" in refusal["message"] and "city" in refusal["message"]
    follow(api, refusal["advice"], "opened")
    insert(api, "opened", id=1, n=1)


@pytest.mark.parametrize("format", ["avro", "plain-json"])
def test_concurrent_statements_all_have_their_effect(api, format):
    create_table(api, name := f"busy_{format}", *(column(f"old{n}", "long") for n in range(4)), format=format)
    with ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda n: alter(api, name, add=[column(f"new{n}", "long")], drop=[f"old{n}"]), range(4)))
    insert(api, name, id=1, **{f"new{n}": n for n in range(4)})
    assert sorted(columns_of(api, name)) == ["id", "new0", "new1", "new2", "new3"]


def test_a_column_that_a_setting_uses_stays_until_the_setting_lets_it_go(api):
    flink = {"schema.3.expr": "`seen` + `inner`.`free`", "schema.watermark.0.rowtime": "late"}
    create_table(api, "used", *(column(name, "long") for name in ("total", "indexed", "day", "seen", "late", "free")), index=["indexed"],
                 configs={"strom.merge": "aggregate:sum(total)", "strom.lake.partition.by": "day", "strom.table.definition": json.dumps(flink)})
    for name, user in {"day": "strom.lake.partition.by", "seen": "Flink"}.items():
        assert user in alter(api, "used", 409, modify=[column(name, "double")])["message"]
    alter(api, "used", drop=["free"])
    assert "watermark" in alter(api, "used", 409, drop=["late"])["message"]
    for name, user, value in [("total", "strom.merge", "partial"), ("indexed", "strom.index", "key"), ("day", "strom.lake.partition.by", "none"), ("seen", "Flink", "")]:
        refusal = alter(api, "used", 409, drop=[name])
        assert user in refusal["message"] and name in columns_of(api, "used")
        follow(api, refusal["advice"].replace("=...", f"={value}"), "used")
        alter(api, "used", drop=[name])


def test_plain_json_takes_any_type_that_its_records_fit_and_each_change_can_be_undone(api):
    create_table(api, "sampled", column("n", "long"), format="plain-json", key=[], partitions=1, configs={"strom.lake": "iceberg"})
    write(api, "sampled", [json.dumps({"id": 1, "n": 1, "zip": 150}), json.dumps({"id": 2, "n": 2**40, "zip": "N1"})])
    read_lake(api, "sampled")
    for changes in {"add": [column("zip", "long")]}, {"modify": [column("n", "int")]}:
        assert "offset 1 of partition 0" in alter(api, "sampled", 409, **changes)["message"]
    for kind in "double", "long", "double", "long":
        alter(api, "sampled", modify=[column("n", kind)])
        assert [each["type"] for each in api.get("/topics/sampled/table")["columns"] if each["name"].startswith("n")] == [kind]
    alter(api, "sampled", add=[column("note", "long")])
    alter(api, "sampled", drop=["note"])
    write(api, "sampled", [json.dumps({"id": 3, "note": "text"})])
    alter(api, "sampled", add=[column("note", "string")])
    expected = [(1, 1, None), (2, 2**40, None), (3, None, "text")]
    assert rows(api, "sampled", "id", "n", "note") == (expected, "")
    assert [(row["id"], row["n"], row["note"]) for row in read_lake(api, "sampled").to_pylist()] == expected


def test_plain_json_keeps_a_declared_type_and_says_so(api):
    create_table(api, "contested", column("zip", "long"), format="plain-json", key=[])
    schema = json.loads(newest(api, "contested-value")["schema"])
    register(api, "contested-value", schema | {"properties": schema["properties"] | {"zip": {"type": "string"}}}, "JSON")
    insert(api, "contested", id=1, zip=150)
    found, warning = rows(api, "contested", "zip")
    assert found == [(150,)] and "gives zip another type" in warning
    alter(api, "contested", modify=[column("zip", "long")])
    assert rows(api, "contested", "zip") == ([(150,)], "")


def test_a_merged_table_checks_plain_json_by_its_own_schema_and_not_by_a_narrower_one(api):
    create_table(api, "weighed", column("kg", "double"), format="plain-json", configs={"strom.merge": "partial"})
    register(api, "weighed-value", {"type": "object", "properties": {"kg": {"type": ["null", "integer"]}}}, "JSON")
    insert(api, "weighed", id=1, kg=2.5)
    assert rows(api, "weighed", "kg")[0] == [(2.5,)]


def test_a_schema_that_lacks_a_column_cannot_round_the_rows_of_a_lake_table(api):
    create_table(api, "exact", column("n", "long"), format="plain-json", key=[], configs={"strom.lake": "iceberg"})
    insert(api, "exact", id=1, n=2**53 + 1)
    schema = {"type": "object", "properties": {"n": {"type": ["null", "number"]}}}
    with request(api, "/subjects/exact-value/versions", json.dumps({"schemaType": "JSON", "schema": json.dumps(schema)})) as answer:
        assert answer.status == 409
    insert(api, "exact", id=2, n=1)
    assert rows(api, "exact", "n")[0] == [(1,), (2**53 + 1,)]


def test_a_sample_tells_nothing_about_a_masked_member():
    with served("strom.api.masked.fields=cards:value.pin") as api:
        create_table(api, "cards", format="plain-json", key=[])
        write(api, "cards", [json.dumps({"id": 1, "pin": "secret", "bank": "b"})])
        alter(api, "cards", add=[column("pin", "long")])
        alter(api, "cards", 409, add=[column("bank", "long")])


def test_a_dropped_column_of_avro_comes_back_only_when_it_is_asked_for(api):
    create_table(api, "undone", column("email", "string", required=True))
    insert(api, "undone", id=1, email="ann@example.org")
    alter(api, "undone", drop=["email"])
    insert(api, "undone", id=2)
    for member in "add", "widen":
        assert "`restore`" in alter(api, "undone", 409, **{member: [column("email", "string")]})["advice"]
    alter(api, "undone", restore=["email"])
    assert rows(api, "undone", "id", "email")[0] == [(1, "ann@example.org"), (2, None)]


def test_a_long_becomes_a_double_only_if_no_row_would_change(api):
    create_table(api, "ids", column("n", "long"), column("small", "long"), column("all", "list", fields=[column("each", "long")]))
    insert(api, "ids", id=1, n=2**53 + 1, small=2**53 + 1, all=[1, -2**53 - 1])
    change(api, "ids", {"update": {"id": 1, "small": 2**53}})
    version = alter(api, "ids", modify=[column("small", "double")])["schemaVersion"]
    follow(api, f"`strom schema delete ids-value --schema-version {version}`", "ids")
    assert read(api, "ids", "small").schema.types == [pyarrow.int64()]
    alter(api, "ids", modify=[column("small", "double")])
    assert str(-2**53 - 1) in alter(api, "ids", 409, modify=[column("all", "list", fields=[column("each", "double")])])["message"]
    refusal = alter(api, "ids", 409, widen=[column("n", "double")])
    precision, scale = map(int, re.search(r"decimal\((\d+), (\d+)\)", refusal["advice"]).groups())
    exact = [column("n", "decimal", precision=precision, scale=scale)]
    follow(api, alter(api, "ids", 409, modify=exact)["advice"], "ids")
    alter(api, "ids", modify=exact)
    insert(api, "ids", id=2, n=0.5, small=0.5)
    assert rows(api, "ids", "id", "n", "small")[0] == [(1, Decimal(2**53 + 1), 2.0**53), (2, Decimal("0.5"), 0.5)]


def test_a_narrower_type_is_refused_with_commands_that_undo_the_wider_one(api, tmp_path):
    create_table(api, "regretted", column("n", "long"), column("small", "int"), column("code", "string"), column("price", "decimal", precision=9, scale=2))
    before = api.get("/topics/regretted/table")
    insert(api, "regretted", id=1, n=1, code="007", price=1.5)
    alter(api, "regretted", modify=[column("n", "double")])
    insert(api, "regretted", id=2, n=2.0, code="NA")
    reading, loading = re.findall(r"`(.+?)`", alter(api, "regretted", 409, modify=[column("n", "long")])["advice"])
    command, file = reading.split(" > ")
    (tmp_path / file).write_text(follow(api, f"`{command}`", "regretted"))
    follow(api, f"`{loading.replace(file, str(tmp_path / file))}`", "regretted")
    assert [api.get("/topics/regretted/table")[part] for part in ("columns", "key")] == [before["columns"], before["key"]]
    assert rows(api, "regretted", "id", "n", "code", "price")[0] == [(1, 1, "007", Decimal("1.50")), (2, 2, "NA", None)]


def with_defaults(api, name, **options):
    create_table(api, name, column("n", "long"), **options)
    schema = json.loads(newest(api, f"{name}-value")["schema"])
    added = [{"name": "unit", "type": ["string", "null"], "default": "kg"}, {"name": "tier", "type": "string", "default": "basic"}]
    register(api, f"{name}-value", schema | {"fields": schema["fields"] + added})


@pytest.mark.parametrize("key", [["id"], []])
def test_every_writer_gives_a_default_only_to_a_column_that_it_does_not_name(api, key):
    with_defaults(api, name := f"defaulted{len(key)}", key=key)
    insert(api, name, id=1)
    insert(api, name, id=2, unit=None)
    api.post(f"/topics/{name}/rows", {"rows": [{"insert": {"id": 3}}], "columns": ["id", "unit"]})
    for text in "id,n\n4,1\n", "id,unit\n5,\n", '{"id":6,"n":1,"tier":"basic"}\n{"id":7,"unit":null}\n{"id":8}':
        strom(api.broker, "table", "load", name, "-", text=text)
    for row in {"id": 9}, {"id": 10, "unit": None}:
        package.write(f"http://{api.broker.admin}", name, [row])
    insert(api, name, 422, id=11, tier=None)
    assert sorted(rows(api, name, "id", "unit", "tier")[0]) == [(id, "kg" if id in (1, 4, 6, 8, 9) else None, "basic") for id in range(1, 11)]


def test_a_column_keeps_its_default_when_it_is_altered(api):
    def field(name, kind, default):
        return {"name": name, "type": kind, "default": default}

    cents = {"type": "bytes", "logicalType": "decimal", "precision": 4, "scale": 2}
    box = {"type": "record", "name": "Box", "fields": [field("w", "int", 3)]}
    create_table(api, "reshaped")
    schema = json.loads(newest(api, "reshaped-value")["schema"])
    added = [field("n", "int", 5), field("whole", ["long", "null"], 2), field("fee", cents, "\xff"), field("rate", cents, "\x00\xfa"),
             field("tier", "string", "basic"), field("box", ["null", box], None)]
    register(api, "reshaped-value", schema | {"fields": schema["fields"] + added})
    insert(api, "reshaped", id=1, box={})
    finer = [column(name, "decimal", precision=4, scale=3) for name in ("whole", "fee")]
    alter(api, "reshaped", widen=[column("n", "double"), *finer, column("rate", "double"), column("box", "struct", fields=[column("w", "long")])])
    alter(api, "reshaped", drop=["tier"])
    alter(api, "reshaped", restore=["tier"])
    insert(api, "reshaped", id=2, box={})
    assert rows(api, "reshaped", "n", "whole", "fee", "rate", "tier", "box")[0] == [(5, 2, Decimal("-0.01"), 2.5, "basic", {"w": 3})] * 2


def test_a_default_replaces_no_value_of_a_merged_row(api):
    with_defaults(api, "kept", configs={"strom.merge": "partial"})
    insert(api, "kept", id=1, unit="g", tier="gold")
    insert(api, "kept", id=1, n=2, unit=None)
    caught_up(api, "kept")
    assert rows(api, "kept", "n", "unit", "tier")[0] == [(2, "g", "gold")]


def test_a_write_whose_delete_is_refused_widens_nothing(api):
    create_table(api, "unwidened")
    with pytest.raises(package.ApiError, match="of delete"):
        package.write(f"http://{api.broker.admin}", "unwidened", [{"id": 1, "city": "Oslo"}], delete=[{"id": "x"}], widen=True)
    assert columns_of(api, "unwidened") == ["id"]


def test_widening_adds_and_widens_only_what_is_needed_and_leaves_the_compatibility(api):
    def decimal(name, precision, scale):
        return column(name, "decimal", precision=precision, scale=scale)

    create_table(api, "prices", decimal("price", 18, 2), decimal("large", 38, 2), column("n", "int", required=True), column("code", "string"))
    insert(api, "prices", id=1, price=10.25, large=1, n=1, code="a")
    fitting = [column("id", "long"), decimal("price", 4, 1), column("n", "int"), column("code", "long")]
    assert alter(api, "prices", widen=fitting) == {"topic": "prices", "schemaVersion": 1, "warning": None}
    answer = alter(api, "prices", widen=[decimal("price", 4, 3), decimal("large", 4, 3), column("n", "long"), column("city", "string", required=True)])
    assert "fixed schema" in answer["warning"] and level_of(api, "prices") is None
    insert(api, "prices", id=2, price=2.938, large=0.125, n=2**40, city="Oslo")
    insert(api, "prices", 422, id=3)
    assert rows(api, "prices", "price", "large", "n", "city")[0] == [(Decimal("10.25"), 1, 1, None), (Decimal("2.938"), Decimal("0.125"), 2**40, "Oslo")]
    change(api, "prices", {"update": {"id": 1, "large": 10**34}})
    assert "cannot hold" in alter(api, "prices", 409, widen=[decimal("large", 5, 4)])["message"]


def test_declaring_columns_needs_only_write_and_a_greater_scale_more():
    with served("allow.everyone.if.no.acl.found=true", "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer") as api:
        strom(api.broker, "acl", "add", "--allow-principal", "User:ANONYMOUS", *(word for each in ("create", "read", "write") for word in ("--operation", each)), "--topic", "own")
        create_table(api, "own", column("n", "long"), column("m", "long"))
        alter(api, "own", drop=["m"])
        assert "ALTER_CONFIGS" in alter(api, "own", 403, widen=[column("n", "decimal", precision=4, scale=2)])["advice"]
        assert columns_of(api, "own") == ["id", "n"] and newest(api, "own-value")["version"] == 2


@pytest.mark.parametrize("format", ["json", "plain-json"])
def test_every_writer_checks_the_range_of_an_int(api, format):
    create_table(api, name := f"ints_{format}", column("n", "int"), column("all", "list", fields=[column("each", "int")]), format=format, key=[])
    insert(api, name, n=2**31 - 1, all=[-2**31])
    frame = newest(api, f"{name}-value")["id"].to_bytes(5, "big") * (format == "json")
    for row in {"n": 3_000_000_000}, {"all": [1, -2**31 - 1]}:
        assert "does not fit" in insert(api, name, 422, **row)["message"]
        with pytest.raises(AssertionError, match="INVALID_RECORD"):
            write(api, name, [frame + json.dumps(row).encode()])
    write(api, name, [frame + b'{"n": 1}'])


def test_so_does_a_producer_whose_value_leaves_the_int_to_its_key(api):
    create_table(api, "int_keys", column("n", "int"), format="plain-json", partitions=1, configs={"strom.lake.key": "latest"})
    write(api, "int_keys", [{"key": '{"id":-2147483648}', "value": '{"n":1}'}])
    with pytest.raises(AssertionError, match="INVALID_RECORD"):
        write(api, "int_keys", [{"key": '{"id":3000000000}', "value": '{"n":1}'}])
