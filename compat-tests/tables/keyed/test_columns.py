"""A topic's columns do not depend on who asks or when, and a field whose type has changed is never null in silence."""

import json
from decimal import Decimal

import pytest
import strom
from lib.commands import run
from lib.keyed import connect_json, rows
from lib.records import create, request, write
from lib.rows import Topic, logical, read, record, tuples


def evolving(api, name, old, *settings, **options):
    with request(api, "/config", json.dumps({"compatibility": "NONE"}), method="PUT") as answer:
        assert answer.status == 200
    return Topic(api, name, old, *settings, **options)


def value_columns(topic):
    return {each["name"]: each["type"] for each in topic.describe()["columns"] if each["part"] == "value"}


def test_the_first_description_has_the_columns_that_only_records_in_the_middle_have(api):
    create(api, "orders")
    for first in range(0, 900, 50):
        write(api, "orders", [connect_json("Order", id=n, **({"discount": 5} if 300 <= n < 600 else {})) for n in range(first, first + 50)])
    assert [each["name"] for each in api.get("/topics/orders/table")["columns"] if each["part"]] == ["id", "discount"]
    api.broker.end()
    api.broker.start()
    assert read(api, "orders", "discount", filter="discount = 5").num_rows == 300


def test_a_read_has_a_column_that_no_sample_shows(api):
    create(api, "sparse")
    for values in ["x" * 20_000], [connect_json("Order", id=1)], ["x"] * 20:
        write(api, "sparse", values)
    assert read(api, "sparse", bad_records="keep").column_names[0] == "id"


@pytest.mark.parametrize("name, old, new, formats", [
    ("split", {"name": "amount", "type": "long"}, {"name": "amount", "type": "double"}, "iceberg"),
    ("renamed", {"name": "price", "type": "double"}, {"name": "amount", "type": "double", "aliases": ["price"]}, "iceberg"),
    ("widened", {"name": "amount", "type": "float"}, {"name": "amount", "type": "double"}, "iceberg,delta"),
])
def test_turning_the_lake_on_changes_no_name_and_no_type(api, name, old, new, formats):
    topic = evolving(api, name, {old["name"]: old["type"]})
    if name == "widened":
        topic.write([{"amount": 1.5}])
    topic.value = topic.encoder("value", record("Row") | {"fields": [new]})
    topic.write([{"amount": 2.5}])
    before = value_columns(topic)
    topic.configure({"strom.lake": formats})
    run(api.broker, "lake", "flush", name, code=0)
    assert value_columns(topic) == before


@pytest.mark.parametrize("old, new, fitting, expected, misfit", [
    ("long", "double", 4.0, 4, 2.5),
    ("double", "long", 7, 7.0, 2**53 + 1),
    ("long", logical("bytes", "decimal", precision=9, scale=2), Decimal("3.00"), 3, Decimal("3.01")),
    (logical("bytes", "decimal", precision=3, scale=1), "double", 2.5, Decimal("2.5"), 100.0),
    ("string", "bytes", b"tea", "tea", b"\xff"),
    ("long", logical("long", "time-micros"), None, None, 5),
], ids=range(6))
def test_a_reader_gets_a_value_of_another_type_or_the_name_of_its_column(api, request, old, new, fitting, expected, misfit):
    name = f"changed{request.node.callspec.id}"
    topic = evolving(api, name, {"a": ["null", old]})
    topic.value = topic.encoder("value", record("Row", a=["null", new]))
    topic.write([{"a": fitting}, {"a": misfit}])
    assert rows(api, name, "a", filter="__offset = 0")[0] == [(expected,)]
    for columns, condition in (["a"], ""), (["a", "a__2"], "a is null"):
        with pytest.raises(strom.ApiError, match="offset 1 .* in the column a__2"):
            read(api, name, *columns, filter=condition)
    assert rows(api, name, "a", bad_records="skip") == ([(expected,)], f"1 records of {name} cannot be decoded, and were skipped")
    assert read(api, name, "a", "a__2")["a"].null_count == 2
    assert [each["splitFrom"] for each in topic.describe()["columns"][:2]] == [None, "a"]


def twins(topic):
    (key,) = (each for each in topic.describe()["columns"] if each["part"] == "key")
    return {field["name"]: field["twin"] for field in key["fields"]}


def test_a_field_of_key_and_value_is_one_column_only_while_they_agree(api):
    topic = evolving(api, "accounts", {"id": "long", "tenant": "string"}, "cleanup.policy=compact", key=["id"])
    topic.write([{"id": 1, "tenant": "a"}])
    topic.key = topic.encoder("key", record("Key", id="long", tenant="string"))
    assert twins(topic) == {"id": "id", "tenant": None}
    assert tuples(topic.page(columns="__key_decoded.tenant", twins="tenant")[0]) == [("a",)]
    write(api, "accounts", [{"key": topic.key({"id": 7, "tenant": "a"}), "value": topic.value({"id": 1001, "tenant": "a"})}])
    assert topic.page(columns="__key_decoded.id,__key_decoded.tenant", twins="tenant")[0]
    assert "different values" in topic.page(409, columns="__key_decoded.id", twins="tenant,id")
    assert twins(topic) == {"id": None, "tenant": None}
