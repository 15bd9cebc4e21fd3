"""A column VARIANT is JSON in the command and in Python. The values are encoded here, by Parquet's specification."""

import json
import re
import struct
import uuid
from datetime import date
from decimal import Decimal

import pytest
import strom as package
from lib.commands import strom
from lib.records import base64_of, create, read_all, served, write
from lib.rows import read, tuples
from lib.tables import change

NO_NAMES = b"\1\0\0"
ID = "00112233-4455-6677-8899-aabbccddeeff"
#: The number of each primitive type, its bytes, and its JSON.
PRIMITIVES = [
    (1, b"", "true"), (2, b"", "false"), (3, b"\xff", "-1"), (4, struct.pack("<h", -300), "-300"), (5, struct.pack("<i", 70000), "70000"),
    (6, struct.pack("<q", -2**63), str(-2**63)), (7, struct.pack("<d", 0.1), "0.1"), (7, struct.pack("<d", float("-inf")), '"-Infinity"'),
    (8, struct.pack("<Bi", 2, -150), "-1.50"), (9, struct.pack("<Bq", 18, 10**18 - 1), "0." + "9" * 18),
    (10, b"\1" + (1 - 10**38).to_bytes(16, "little", signed=True), "-" + "9" * 37 + ".9"), (11, struct.pack("<i", -1), '"1969-12-31"'),
    (12, struct.pack("<q", 1), '"1970-01-01T00:00:00.000001Z"'), (13, struct.pack("<q", 1), '"1970-01-01T00:00:00.000001"'),
    (14, struct.pack("<f", 0.1), "0.1"), (15, b"\2\0\0\0\xff\0", '"/wA="'), (16, b"\1\0\0\0007", '"7"'),
    (17, struct.pack("<q", 3_600_000_001), '"01:00:00.000001"'), (18, struct.pack("<q", 1), '"1970-01-01T00:00:00.000000001Z"'),
    (19, struct.pack("<q", 1), '"1970-01-01T00:00:00.000000001"'), (20, uuid.UUID(ID).bytes, f'"{ID}"'),
]
DOCUMENTS = [{"a": [1, None, {"é": "x" * 70}], "b": {}}, "=text", "", "null", -7, [], {f"k{n}": n for n in range(300)}]


def parts(value, metadata=NO_NAMES):
    return {"variant_metadata": base64_of(metadata), "variant_value": base64_of(value)}


def declare(api, topic, *more, **others):
    api.put(f"/topics/{topic}/table", {"columns": [{"name": "id", "type": "long"}, {"name": "v", "type": "variant"}, *more], **others}, 201)


def insert(api, topic, values):
    change(api, topic, *({"insert": {"id": id, "v": value}} for id, value in enumerate(values)))


def texts(api, topic):
    return read(api, topic, "v", variants="json")["v"].to_pylist()


def url(api):
    return f"http://{api.broker.admin}"


@pytest.mark.smoke
def test_every_primitive_type_is_json_and_an_export_can_be_loaded_again(api):
    declare(api, "types")
    insert(api, "types", [parts(bytes([kind << 2]) + data) for kind, data, _ in PRIMITIVES] + DOCUMENTS + [None])
    wanted = [text for *_, text in PRIMITIVES] + [json.dumps(each, ensure_ascii=False, separators=(",", ":"), sort_keys=True) for each in DOCUMENTS] + [None]
    assert texts(api, "types") == wanted == package.sql(url(api), "SELECT v FROM types")["v"].to_pylist()
    assert ["v", "variant"] in [line.split() for line in strom(api.broker, "table", "describe", "types").splitlines()]
    lines = strom(api.broker, "table", "read", "types", "--json").splitlines()
    assert [json.loads(line, parse_float=Decimal)["v"] for line in lines] == [text and json.loads(text, parse_float=Decimal) for text in wanted]
    for form in "csv", "json":
        exported = strom(api.broker, "table", "read", "types", f"--{form}")
        declare(api, f"old_{form}")
        strom(api.broker, "table", "load", f"old_{form}", "-", "--widen", text=exported)
        strom(api.broker, "table", "load", f"new_{form}", "-", "--type", "v=variant", text=exported)
        assert texts(api, f"old_{form}") == texts(api, f"new_{form}") == wanted


def test_python_writes_back_either_form_and_queries_members(api):
    declare(api, "frames", key=["id"])
    insert(api, "frames", [*DOCUMENTS, parts(bytes([11 << 2, 0, 0, 0, 0]))])
    wanted, binary = texts(api, "frames"), read(api, "frames", "id", "v")
    package.write(url(api), "frames", binary)
    assert read(api, "frames", "id", "v") == binary and [each.name for each in binary["v"].type] == list(parts(b""))
    package.write(url(api), "frames", read(api, "frames", "id", "v", variants="json"), widen=True)
    assert texts(api, "frames") == wanted
    package.write(url(api), "frames", [{"id": 1, "v": {"user": "ann"}}])
    package.write(url(api), "frames", [{"id": 2, "v": '1},"id":{'}])
    change(api, "frames", {"update": {"id": 0, "v": {"user": "bo"}}})
    query = "SELECT id, v ->> 'user' FROM frames WHERE id < 3 ORDER BY id"
    assert tuples(package.sql(url(api), query)) == [(0, "bo"), (1, "ann"), (2, None)]
    with pytest.raises(package.ApiError, match="variants"):
        read(api, "frames", variants="text")


def test_python_writes_each_value_as_it_is(api):
    declare(api, topic := "objects", {"name": "l", "type": "list", "fields": [{"name": "v", "type": "variant"}]})
    others = {"d": Decimal("1.10"), "n": float("nan"), "t": date(2026, 12, 1), "u": uuid.UUID(ID), "x": b"\xff\0"}
    for values in [{"a": 1}, {"b": 2}, {}], [{"a": 2**60 + 1}, {"a": 0.5}, {"a": "x"}, [1, "x", None], True, 7, "text", None]:
        package.overwrite(url(api), topic, rows := [{"id": id, "v": value, "l": values} for id, value in enumerate(values)])
        lines = strom(api.broker, "table", "read", topic, "--json").splitlines()
        assert list(map(json.loads, lines)) == rows
    package.write(url(api), topic, [{"id": 9, "v": others}])
    assert texts(api, topic)[-1] == f'{{"d":1.10,"n":"NaN","t":"2026-12-01","u":"{ID}","x":"/wA="}}'
    with pytest.raises(ValueError, match="row 1: column v: .*set"):
        package.write(url(api), topic, [{"id": 0, "v": 1}, {"id": 1, "v": {1}}])


def test_variants_inside_other_columns_are_json_too(api):
    inner = {"name": "v", "type": "variant"}
    declare(api, "nested", {"name": "l", "type": "list", "fields": [inner]}, {"name": "s", "type": "struct", "fields": [inner]},
            {"name": "m", "type": "map", "fields": [{"name": "k", "type": "string"}, inner]})
    rows = [{"id": 0, "v": 0, "l": [1], "s": {"v": 1}, "m": {"k": 1}}, {"id": 1, "v": None, "l": None, "s": None, "m": {}},
            {"id": 2, "v": 2, "l": [{"a": 1}, None, "x"], "s": {"v": [True]}, "m": {"k": "y", "n": None}}]
    change(api, "nested", *({"insert": row} for row in rows))
    assert [json.loads(line) for line in strom(api.broker, "table", "read", "nested", "--json").splitlines()] == rows
    table = read(api, "nested", "l", "s", "m", filter="id > 0", variants="json")
    table.validate(full=True)
    assert tuples(table) == [(None, None, []), (['{"a":1}', None, '"x"'], {"v": "[true]"}, [("k", '"y"'), ("n", None)])]


def test_a_damaged_value_keeps_its_two_parts(api):
    twice = b"\0"
    for _ in range(40):
        twice = bytes([3, 2, 0, 0, len(twice)]) + twice
    long_name = b"\x41\1\0\0\0" + struct.pack("<H", 5000) + b"n" * 5000
    repeated = bytes([2, 250, *[0] * 250, *range(251), *[0] * 250])
    damaged = [parts(b""), parts(bytes([6 << 2, 1])), parts(bytes([21 << 2])), parts(b"\0", b"\2\0\0"), parts(b"\5\xff"),
               parts(b"\x13\xff\xff\xff\xff"), parts(b"\2\1\7\0\1\0"), parts(twice), parts(repeated, long_name)]
    declare(api, "damaged")
    insert(api, "damaged", damaged)
    assert [json.loads(text) for text in texts(api, "damaged")] == damaged
    strom(api.broker, "table", "load", "copied", "-", "--type", "v=variant", text=strom(api.broker, "table", "read", "damaged"))
    assert read(api, "copied", "v") == read(api, "damaged", "v")


def test_a_topic_in_the_mode_variant_is_json_too(api):
    for name in "whole", "whole_copy":
        create(api, name, 1, "strom.lake.value=variant")
    write(api, "whole", [json.dumps(each) for each in DOCUMENTS])
    package.write(url(api), "whole_copy", package.sql(url(api), "SELECT value FROM whole"))
    assert [json.loads(text) for text, in tuples(read(api, "whole_copy", "value", variants="json"))] == DOCUMENTS
    with pytest.raises(ValueError, match='variants="json"'):
        package.write(url(api), "whole_copy", read(api, "whole", "value"))


def test_a_mask_of_a_member_hides_the_whole_variant():
    with served("strom.api.masked.fields=cards:value.v.pin") as api:
        declare(api, "cards")
        insert(api, "cards", [{"pin": 47114711}])
        assert "47114711" not in strom(api.broker, "table", "read", "cards")
        with pytest.raises(package.ApiError, match="mask"):
            texts(api, "cards")
        shown, = read_all(api, "/topics/cards/records")
        assert re.search(r'"variant_value": ?"\*\*\*"', json.dumps(shown).replace("\\", ""))
