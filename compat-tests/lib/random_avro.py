"""Random Avro schemas and values, and the JSON that the manual promises for them."""

import base64
import datetime
import decimal
import io
import json
import math
import struct
import uuid

import fastavro

PRIMITIVES = ["null", "boolean", "int", "long", "float", "double", "bytes", "string"]
# The type that carries each, and its digits behind the seconds.
TIMES = {"date": ("int", 0), "time-millis": ("int", 3), "time-micros": ("long", 6)} | {
    f"{prefix}timestamp-{unit}": ("long", places)
    for prefix in ("", "local-")
    for unit, places in (("millis", 3), ("micros", 6), ("nanos", 9))
}
# Words that another branch of a union could take for its own.
WORDS = ["", "A", "B", "NaN", "AAAA", "12.5", "0x01", "1970-01-01", "null", "string", "map", "int", "a", "b"]
CHARACTERS = 'abc xyz019"\\/\n\t\x00\x1f\x7f\x85é€\u2028\u202e😀'
FIELDS = ["a", "b", "c", "null", "string", "a_rather_long_name", "a_name_that_is_longer_than_32_bytes"]


class Schemas:
    """Makes one schema. Each name is a full name."""

    def __init__(self, rng):
        self.rng, self.named, self.open = rng, {}, []
        self.root = self.any(4)

    def resolve(self, schema):
        return self.named.get(schema, {"type": schema}) if isinstance(schema, str) else schema

    def label(self, schema):
        return self.resolve(schema).get("name", self.resolve(schema)["type"])

    def define(self, kind, **more):
        name = self.rng.choice(["n.", "n.m.", "other."]) + f"T{len(self.named)}"
        self.named[name] = {"type": kind, "name": name, **more}
        return self.named[name]

    def any(self, depth):
        return self.union(depth) if self.rng.random() < 0.3 else self.single(depth)

    def union(self, depth):
        # A record holds itself only beside null, so that values end.
        branches = ["null", self.rng.choice(self.open)] if self.open and self.rng.random() < 0.2 else []
        for _ in range(self.rng.randint(1, 5)):
            before = dict(self.named)
            branch = self.single(depth - 1)
            if self.label(branch) in map(self.label, branches):
                self.named = before
            else:
                branches.append(branch)
        return branches

    def single(self, depth):
        rng = self.rng
        kind = rng.choice(["plain", "plain", "logical", "enum", "fixed", "known"] + ["record", "array", "map"] * depth)
        closed = [name for name in self.named if name not in self.open]
        if kind == "known" and closed:
            return rng.choice(closed)
        if kind == "enum":
            return self.define("enum", symbols=rng.sample(["A", "B", "NaN", "AAAA"], rng.randint(1, 3)))
        if kind == "fixed":
            return self.define("fixed", size=rng.randint(1, 20))
        if kind == "array":
            return {"type": "array", "items": self.any(depth - 1)}
        if kind == "map":
            return {"type": "map", "values": self.any(depth - 1)}
        if kind == "record":
            record = self.define("record", doc=rng.choice(CHARACTERS))
            self.open.append(record["name"])
            names = rng.sample(FIELDS, rng.choice([0, 1, 1, 2, 3, 5]))
            record["fields"] = [{"name": name, "type": self.any(depth - 1)} for name in names]
            self.open.pop()
            return record
        return self.logical() if kind == "logical" else rng.choice(PRIMITIVES)

    def logical(self):
        name = self.rng.choice([*TIMES, "decimal", "decimal", "decimal", "uuid", "duration"])
        if name in TIMES:
            return {"type": TIMES[name][0], "logicalType": name}
        if name != "decimal":
            return self.define("fixed", size=16 if name == "uuid" else 12, logicalType=name)
        precision = self.rng.randint(1, 45)
        members = {"logicalType": name, "precision": precision, "scale": self.rng.randint(0, precision)}
        return self.rng.choice([lambda: {"type": "bytes", **members}, lambda: self.define("fixed", size=19, **members)])()

    def has_empty_items(self, schema):
        """Whether it has an array whose items take no bytes: a mutated count would make many megabytes of them."""
        if isinstance(schema, list):
            return any(map(self.has_empty_items, schema))
        if isinstance(schema, str):
            return False
        inner = [field["type"] for field in schema.get("fields", [])] + [schema.get("items", schema.get("values", ""))]
        return self.is_empty(schema.get("items", "int")) or any(map(self.has_empty_items, inner))

    def is_empty(self, schema):
        if isinstance(schema, list):
            return False
        schema = self.resolve(schema)
        return schema["type"] in ("null", "record") and all(self.is_empty(f["type"]) for f in schema.get("fields", []))


class Branch:
    """The value of a union, which is printed bare or with the name of its branch."""

    def __init__(self, label, value, must_be_bare):
        self.label, self.value, self.must_be_bare = label, value, must_be_bare

    def __repr__(self):
        return f"Branch({self.label!r}, {self.value!r})"


def whole(rng, bits):
    width = rng.randint(0, bits - 1)
    return rng.choice([rng.randint(-(1 << width), (1 << width) - 1)] * 8 + [-(1 << bits - 1), (1 << bits - 1) - 1])


def text(rng):
    return rng.choice(WORDS) if rng.random() < 0.5 else "".join(rng.choices(CHARACTERS, k=rng.randint(0, 20)))


def real(rng, code):
    number = rng.choice([
        struct.unpack(code, rng.randbytes(struct.calcsize(code)))[0],
        round(rng.uniform(-1000, 1000), rng.randint(0, 6)),
        rng.random() * 10 ** rng.randint(-6, 18),
        rng.choice([0.0, -0.0, math.inf, -math.inf, math.nan, 2.0 ** rng.randint(-20, 60)]),
    ])
    if not math.isfinite(number):
        return (math.nan, "NaN") if math.isnan(number) else (number, "Infinity" if number > 0 else "-Infinity")
    # The digits of a double are Python's too. Those of a float are judged by the bytes that they give.
    return number, decimal.Decimal(repr(number)) if code == "<d" else struct.unpack(code, struct.pack(code, number))[0]


def time_text(name, number):
    places = TIMES[name][1]
    seconds, fraction = divmod(number, 10**places) if places else (number * 86400, 0)
    if not (0 <= seconds < 86400 if name.startswith("time-") else -62135596800 <= seconds < 253402300800):
        return number
    date, time = (datetime.datetime(1970, 1, 1) + datetime.timedelta(seconds=seconds)).isoformat().split("T")
    time += f".{fraction:0{places}}"
    return {"date": date, "time": time, "timestamp": f"{date}T{time}Z", "local": f"{date}T{time}"}[name.split("-")[0]]


def decimal_value(rng, schema):
    most = 10 ** rng.randint(0, min(schema["precision"] + 1, 45)) - 1
    number = rng.randint(-most, most)
    size = schema.get("size", (number if number >= 0 else ~number).bit_length() // 8 + 1)
    data = number.to_bytes(size, "big", signed=True)
    fits = abs(number) < 10 ** schema["precision"]
    return data, decimal.Decimal(f"{number}e-{schema['scale']}") if fits else "0x" + data.hex()


def value(schemas, schema, depth=0):
    """A random value as fastavro takes it, and as Strom must print it."""
    rng = schemas.rng
    if isinstance(schema, list):
        branch = schema[0] if depth > 6 else rng.choice(schema)
        label, (datum, printed) = schemas.label(branch), value(schemas, branch, depth + 1)
        is_alone = len([other for other in schema if other != "null"]) <= 1
        return (label, datum), Branch(label, printed, is_alone and not (isinstance(printed, dict) and len(printed) == 1))
    schema = schemas.resolve(schema)
    kind, logical = schema["type"], schema.get("logicalType")
    count = rng.choice([0, 1, 1, 3]) if depth < 6 else 0
    if kind == "array":
        items = [value(schemas, schema["items"], depth + 1) for _ in range(count)]
        return [item[0] for item in items], [item[1] for item in items]
    if kind in ("record", "map"):
        types = {f["name"]: f["type"] for f in schema["fields"]} if kind == "record" else {
            text(rng): schema["values"] for _ in range(count)}
        members = {name: value(schemas, inner, depth + 1) for name, inner in types.items()}
        return {name: pair[0] for name, pair in members.items()}, {name: pair[1] for name, pair in members.items()}
    if kind in ("float", "double"):
        return real(rng, "<" + kind[0])
    if kind in ("int", "long"):
        number = whole(rng, 32 if kind == "int" else 64)
        return number, time_text(logical, number) if logical else number
    if logical == "decimal":
        return decimal_value(rng, schema)
    if kind in ("bytes", "fixed"):
        data = rng.randbytes(schema.get("size", rng.randint(0, 20)))
        if logical == "duration":
            months, days, milliseconds = struct.unpack("<III", data)
            return data, f"P{months}M{days}DT{milliseconds // 1000}.{milliseconds % 1000:03}S"
        return data, str(uuid.UUID(bytes=data)) if logical else base64.b64encode(data).decode()
    datum = rng.choice({"null": [None], "boolean": [False, True], "string": [text(rng)]}.get(kind) or schema["symbols"])
    return datum, datum


def same(expected, printed):
    if isinstance(expected, Branch):
        is_wrapped = isinstance(printed, dict) and list(printed) == [expected.label] and not expected.must_be_bare
        return (is_wrapped and same(expected.value, printed[expected.label])) or same(expected.value, printed)
    if isinstance(expected, dict):
        return isinstance(printed, dict) and same(list(expected.items()), list(printed.items()))
    if isinstance(expected, (list, tuple)):
        return type(printed) is type(expected) and len(printed) == len(expected) and all(map(same, expected, printed))
    if isinstance(expected, float):
        return isinstance(printed, decimal.Decimal) and math.isclose(printed, expected, rel_tol=1e-7, abs_tol=1e-45)
    return printed == expected and isinstance(printed, bool) == isinstance(expected, bool)


def for_fastavro(schema_text):
    """The schema without logical types, so that fastavro takes the numbers and bytes themselves."""
    def plain(members):
        return {name: member for name, member in members.items() if name != "logicalType"}
    return fastavro.parse_schema(json.loads(schema_text, object_hook=plain))


def payload_of(schema, datum):
    stream = io.BytesIO()
    fastavro.schemaless_writer(stream, schema, datum)
    return stream.getvalue()
