"""A topic's columns do not depend on who asks or when, and a field whose type has changed is never null in silence."""

import json
from decimal import Decimal

import pytest
import strom
from lib.commands import run
from lib.keyed import connect_json, rows
from lib.records import create, request, write
from lib.rows import Topic, logical, read, record, tuples
from lib.tables import change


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
    ("joined", {"name": "amount", "type": "long"}, {"name": "amount", "type": "double"}, "iceberg"),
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


def money(precision, scale):
    return logical("bytes", "decimal", precision=precision, scale=scale)


@pytest.mark.parametrize("old, first, new, second, common", [
    ("long", 2**53, "double", 2.5, "double"),
    ("double", 2.5, "int", 7, "double"),
    ("long", 2**63 - 1, money(9, 2), Decimal("3.01"), "decimal128(21, 2)"),
    (money(38, 2), Decimal("-1.25"), money(38, 3), Decimal("2.938"), "decimal128(38, 3)"),
    (money(3, 1), Decimal("0.1"), "float", 100.5, "double"),
], ids=range(5))
def test_numbers_of_two_types_lie_in_one_column(api, request, old, first, new, second, common):
    topic = evolving(api, name := f"numbers{request.node.callspec.id}", {"a": old})
    topic.write([{"a": first}])
    topic.value = topic.encoder("value", record("Row", a=new))
    topic.write([{"a": second}])
    wanted = [float(each) if common == "double" else Decimal(each) for each in (first, second)]
    table = strom.sql(api.url, f"SELECT * FROM {name}")
    assert (table.to_pydict(), str(table["a"].type)) == ({"a": wanted}, common)
    assert rows(api, name, "a", filter=f"a = {first}")[0] == [(wanted[0],)]


def test_no_reader_gets_a_long_that_a_double_has_rounded(api):
    topic = evolving(api, "rounded", {"id": "long", "a": "long"})
    topic.write([{"id": 1, "a": 2**53 + 1}])
    topic.encoder("value", record("Row", id="long", a="double"))
    with pytest.raises(strom.ApiError, match="offset 0 .* more digits"):
        read(api, "rounded", "a")
    assert rows(api, "rounded", "id")[0] == [(1,)]


@pytest.mark.parametrize("name, settings", [("updated", ["cleanup.policy=compact", "strom.index=key"]), ("summed", ["strom.merge=aggregate:sum(price)"])])
def test_a_change_of_a_row_converts_its_old_numbers(api, name, settings):
    topic = evolving(api, name, {"id": "long", "price": money(9, 2), "weight": "long", "tax": "long"}, *settings, key=["id"])
    change(api, name, {"insert": {"id": 1, "price": "1.25", "weight": 3, "tax": 4}})
    topic.encoder("value", record("Row", id="long", price=money(10, 3), weight="double", tax=money(21, 2)))
    if name == "updated":
        change(api, name, {"update": {"id": 1, "weight": 3.5}})
    else:
        change(api, name, {"insert": {"id": 1, "price": "0.001", "weight": 3.5, "tax": "4.00"}})
    assert rows(api, name, "price", "weight", "tax")[0] == [(Decimal("1.25" if name == "updated" else "1.251"), 3.5, Decimal(4))]


@pytest.mark.parametrize("old, new, fitting, expected, misfit", [
    ("string", "bytes", b"tea", "tea", b"\xff"),
    ("long", logical("long", "time-micros"), None, None, 5),
], ids=range(2))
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
    with pytest.raises(strom.ApiError, match="in the column a__2"):
        strom.sql(api.url, f"SELECT count(a) FROM {name}")
    assert strom.sql(api.url, f"SELECT * FROM {name}").column_names == ["a", "a__2"]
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
