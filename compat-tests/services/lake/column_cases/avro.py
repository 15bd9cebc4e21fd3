"""Avro beside fastavro. A table gets unrelated schemas whose names clash, and a later version of one of them."""

import decimal
import io
import itertools
import json
import struct
import uuid

import fastavro
from lib import random_avro
from lib.lake_tables.table import Bad, Record, Text, check_value, filled, frame, mutated, same

# For a value that was not generated, so that its JSON is not known.
UNKNOWN = object()


def with_branches(schema, numbers):
    """A schema of the same bytes whose values tell their branches: each is a record around a field `b0`, `b1`…"""
    if isinstance(schema, list):
        fields = [{"name": f"b{index}", "type": with_branches(branch, numbers)} for index, branch in enumerate(schema)]
        return [{"type": "record", "name": f"w.W{next(numbers)}", "fields": [field]} for field in fields]
    if isinstance(schema, str):
        return schema
    inner = {key: with_branches(schema[key], numbers) for key in ("items", "values") if key in schema}
    if "fields" in schema:
        inner["fields"] = [{**field, "type": with_branches(field["type"], numbers)} for field in schema["fields"]]
    return {**schema, **inner}


def logical(schema, datum):
    name = schema["logicalType"]
    if name == "decimal":
        number = int.from_bytes(datum, "big", signed=True)
        fits = datum and abs(number) < 10 ** schema["precision"]
        exact = decimal.Decimal(f"{number}e-{schema['scale']}")
        if schema["precision"] > 38:
            return f"{exact:f}" if fits else "0x" + datum.hex()
        if not fits:
            raise Bad
        return exact
    if name == "duration":
        months, days, milliseconds = struct.unpack("<III", datum)
        return f"P{months}M{days}DT{milliseconds // 1000}.{milliseconds % 1000:03}S"
    if name.endswith("timestamp-millis"):
        if not -(2**63) <= datum * 1000 < 2**63:
            raise Bad
        return datum * 1000
    return str(uuid.UUID(bytes=datum)) if name == "uuid" else datum


def cell(schemas, schema, datum, printed, path=()):
    """What the manual promises for a value that fastavro has read with its branches."""
    def inner(schema, key, path=path):
        return cell(schemas, schema, datum[key], printed if printed is UNKNOWN else printed[key], path)

    if isinstance(schema, list):
        [(name, datum)] = datum.items()
        branch = schema[int(name[1:])]
        value = cell(schemas, branch, datum, getattr(printed, "value", printed), path)
        is_struct = len([other for other in schema if other != "null"]) > 1 and branch != "null"
        return {schemas.label(branch).split(".")[-1]: value} if is_struct else value
    schema = schemas.resolve(schema)
    if schema["type"] == "record":
        if schema["name"] in path or not schema["fields"]:
            return Text(lambda value: printed is UNKNOWN or random_avro.same(printed, value), parse_float=decimal.Decimal)
        return {f["name"]: inner(f["type"], f["name"], (*path, schema["name"])) for f in schema["fields"]}
    if schema["type"] == "array":
        return [inner(schema["items"], index) for index in range(len(datum))]
    if schema["type"] == "map":
        return [(key, inner(schema["values"], key)) for key in datum]
    return logical(schema, datum) if "logicalType" in schema else datum


class Version:
    """A random schema with some payloads, and with damaged ones."""

    def __init__(self, rng, earlier=None):
        self.schemas = schemas = random_avro.Schemas(rng)
        if earlier:
            # Records gain fields and lose some, at any depth.
            schemas.root, schemas.named = json.loads(earlier.text), {}
            self.evolve(rng, schemas.root)
        elif rng.random() < 0.7:
            fields = [{"name": name, "type": schemas.any(3)} for name in rng.sample(random_avro.FIELDS, 4)]
            fields.insert(0, {"name": "first", "type": schemas.root})
            schemas.root = schemas.define("record", fields=fields)
        self.text = json.dumps(schemas.root)
        self.reader = random_avro.for_fastavro(json.dumps(with_branches(schemas.root, itertools.count())))
        writer = random_avro.for_fastavro(self.text)
        values = [random_avro.value(schemas, schemas.root) for _ in range(8)]
        self.payloads = [(random_avro.payload_of(writer, datum), printed) for datum, printed in values]
        if not schemas.has_empty_items(schemas.root):
            self.payloads += [(mutated(rng, payload), UNKNOWN) for payload, _ in self.payloads]
        self.is_bare = not isinstance(schemas.root, list) and schemas.resolve(schemas.root)["type"] == "bytes"

    def evolve(self, rng, schema):
        for inner in schema if isinstance(schema, list) else []:
            self.evolve(rng, inner)
        if not isinstance(schema, dict):
            return
        if "name" in schema:
            self.schemas.named[schema["name"]] = schema
        for inner in [schema.get("items"), schema.get("values"), *(f["type"] for f in schema.get("fields", []))]:
            self.evolve(rng, inner)
        if "fields" in schema:
            kept = [f for f in schema["fields"] if f["type"] not in random_avro.PRIMITIVES or rng.random() < 0.6]
            kept.insert(rng.randint(0, len(kept)), {"name": "added", "type": rng.choice(random_avro.PRIMITIVES)})
            schema["fields"] = kept

    def expected(self, payload, printed):
        """The cell of the whole value, and whether it is a record."""
        stream, root = io.BytesIO(payload), self.schemas.root
        datum = payload if self.is_bare else fastavro.schemaless_reader(stream, self.reader, None)
        assert self.is_bare or not stream.read(), f"{payload} has bytes behind its value"
        value = cell(self.schemas, root, datum, UNKNOWN if self.is_bare else printed)
        others = [branch for branch in root if branch != "null"] if isinstance(root, list) else [root]
        return value, len(others) == 1 and bool(self.schemas.resolve(others[0]).get("fields"))


def check(writer, rng):
    versions = [Version(rng) for _ in range(3)]
    versions.append(Version(rng, earlier=versions[0]))
    items = [(index + 1, version, *pair) for index, version in enumerate(versions) for pair in version.payloads]
    rng.shuffle(items)
    records = [Record(frame(number) + payload, key=frame(number) + payload) for number, _, payload, _ in items]
    rows = writer.rows(records, "AVRO", [version.text for version in versions])
    for (number, version, payload, printed), row in zip(items, rows):
        assert row["__schema_id"] == number, row
        if printed is UNKNOWN and row["__error"]:
            continue
        try:
            value, is_record = version.expected(payload, printed)
        except Bad:
            assert row["__error"] and "__key_decoded" not in filled(row), f"{row} of {version.text} is not bad"
            continue
        check_value(row, value, is_record)
        assert row["__value"] is None and same(value, filled(row).get("__key_decoded")), f"{row}, not {value}"
    return rows
