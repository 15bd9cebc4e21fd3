"""The bytes, partitions and errors that /rows gives to many rows stay those that `recorded.json` has digests of.

A key's bytes decide which row it replaces. The file was made by the writer that interpreted each row as a tree; with
RECORD=1 a run writes it anew. To see what differs, compare the output of two programs under `pytest -s`.
"""

import base64
import hashlib
import json
import os
import random
from pathlib import Path

from lib.records import create, register, served, write
from lib.rows import INDEXED, Topic, read, record

from .generated import AvroTypes, JsonTypes

RECORDED = Path(__file__).with_name("recorded.json")
ANY = ["null", "true", "1", '"x"', '{"a":1}']
WHOLE = ["0", "-0", "-7", "2147483647", "2147483648", "-2147483648", "9223372036854775807", "-9223372036854775808", "9223372036854775808", "1.0", "1e3", "1.5", '"12"']
REAL = ["0", "-0", "0.1", "-19.90", "1.005", "1.28", "-1.28", "1e2", "1e-50", "1e400", "9007199254740993", "0.30000000000000004", "1.00000005960464478", "123456789.12", '"1,5"', '"NaN"']
TEXT = ['""', '"plain text"', '"té 😀"', r'"\u00e9\ud83d\ude00"', r'"a\"b\\u\n\/"', r'"\t\b"', '"\x7f"', "1.50"]
TIME = [f'"{text}"' for text in (
    "2024-02-29", "2023-02-29", "0001-01-01", "1969-12-31T23:59:59.999Z", "2026-01-02 03:04:05.000000", "2026-01-02T03:04:05", "2026-01-02T03:04:05+02:00",
    "2026-01-02 03:04:05Z", "2026-01-02t03:04z", "2026-01-02T03:04:05.1234567Z", "2016-12-31T23:59:60Z", "9999-12-31T00:00:00Z", "03.04.2026")]
SPELLINGS = {
    "boolean": ["false", "0", '"yes"'], "int": WHOLE, "long": WHOLE, "double": REAL, "string": TEXT, "date": TIME, "timestamptz": TIME,
    "float": REAL, "decimal": REAL, "timestamp": TIME, "timestampNanos": TIME, "binary": ['"AP8="'],
}


def column(kind):
    return {"name": kind, "type": kind} | ({"precision": 9, "scale": 2} if kind == "decimal" else {})


def preview(api, topic, change, **more):
    """`change` is JSON text, so that its numbers and escapes arrive as they are spelled."""
    rest = "".join(f",{json.dumps(name)}:{json.dumps(value)}" for name, value in more.items())
    return change, api.send("POST", f"/topics/{topic}/rows/preview", f'{{"rows":[{change}]{rest}}}'.encode())


def scalars(api):
    for format in "avro", "json", "plain-json":
        kinds = list(SPELLINGS)[:None if format == "avro" else 7]
        api.put(f"/topics/{format}/table", {"columns": [column(kind) for kind in kinds], "format": format}, 201)
        for kind in kinds if format != "plain-json" else ["int", "string"]:
            yield f"{format} {kind}", [preview(api, format, f'{{"insert":{{"{kind}":{text}}}}}') for text in ANY + SPELLINGS[kind]]
        rows = ["{}", '{ "long" : 1, "\\u0069nt":2 }', '{"int":1,"int":2}', '{"int":null,"int":2}', '{"other":null}', '{"__key":"YQ==","int":1}', '{"__extra":"{\\"z\\":1}"}']
        yield f"{format} names", [preview(api, format, f'{{"insert":{row}}}', **more) for row in rows for more in ({}, {"columns": ["int", "long", "date"]})]


def keys(api):
    for format, kinds in {"avro": ["int", "string", "decimal", "timestamptz"], "json": ["long", "string", "date"], "plain-json": ["string"]}.items():
        for kind in kinds:
            name, columns = f"{format}_{kind}", [column(kind), column("boolean"), {"name": "Shop-Id", "type": "long"}]
            api.put(f"/topics/{name}/table", {"columns": columns, "key": ["Shop-Id", kind], "format": format, "partitions": 3}, 201)
            rows = [f'{{"insert":{{"{kind}":{text},"Shop_Id":5}}}}' for text in ["null", *SPELLINGS[kind]]]
            yield f"key {name}", [preview(api, name, row) for row in [*rows, f'{rows[1]},{rows[1].replace("insert", "delete")},{rows[1]}', '{"insert":{}}']]


def spelled(value):
    return base64.b64encode(value).decode() if isinstance(value, bytes) else str(value)


def generated(api):
    for seed, types in enumerate([AvroTypes, JsonTypes] * 3):
        name, dice = f"seed{seed}", random.Random(seed)
        made = types(dice)
        create(api, name, 1, *INDEXED, "strom.lake.key=string")
        _, frame = register(api, f"{name}-value", made.schema, made.KIND)
        write(api, name, [{"key": str(id), "value": frame + made.payload(id)} for id in range(6)])
        rows = read(api, name, "__key_decoded", "id", *made.fields).to_pylist(maps_as_pydicts="strict")
        assert len(rows) == 6
        updates = [{"update": {each: row[each] for each in dice.sample(list(made.fields), 4)}, "partition": 0, "offset": dice.randrange(6)} for row in rows]
        yield name, [preview(api, name, json.dumps(change, default=spelled)) for change in [{"insert": row} for row in rows] + updates]


def events(api):
    row = record("Value", id="long", n=["null", "string"], spot=["null", record("Spot", x="long", y=["null", "long"])])
    fields = {"before": ["null", row], "after": ["null", "Value"], "source": record("Source", db="string", at="double"), "op": "string"}
    topic = Topic(api, "events", fields, *INDEXED, "strom.lake.unwrap=debezium", "strom.lake.key=string")
    write(api, "events", [{"key": "a", "value": topic.value({"before": None, "after": {"id": 1, "n": "x", "spot": {"x": 1, "y": 2}}, "source": {"db": "d", "at": 1.0}, "op": "c"})}])
    rows = [{"id": 2}, {"n": None}, {"id": 2, "spot": {"x": 5}}, {"id": None}]
    yield "events", [preview(api, "events", json.dumps(change)) for row in rows
                     for change in ({"insert": {"__key_decoded": "b"} | row}, {"update": row, "partition": 0, "offset": 0})]


def test_rows_get_the_recorded_bytes_and_errors():
    digests = {}
    # Records name their schemas by ids, so the broker has only these, in this order.
    with served() as api:
        for cases in scalars, keys, generated, events:
            for name, answers in cases(api):
                print(*(f"{name}: {each}" for each in answers), sep="\n")
                assert any(status == 200 for _, (status, _) in answers), name
                digests[name] = hashlib.sha256(json.dumps(answers).encode()).hexdigest()[:12]
    if os.environ.get("RECORD"):
        RECORDED.write_text(json.dumps(digests, indent=1) + "\n")
    assert digests == json.loads(RECORDED.read_text())
