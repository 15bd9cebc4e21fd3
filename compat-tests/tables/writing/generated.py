"""Random schemas in Avro and JSON Schema, with values that fit them. A type comes with the function that draws its values."""

import io
import json
import uuid
from datetime import datetime, timezone
from decimal import Decimal

import fastavro
from lib.rows import EVERY_TYPE, logical


class Types:
    def __init__(self, dice):
        self.dice, self.count = dice, 0
        self.fields = {f"c{n}": self.maybe_null(self.any(2)) for n in range(14)}
        self.schema = self.root()

    def any(self, depth):
        return self.dice.choice([self.plain] * 3 + [self.struct, self.array, self.map, self.union] * bool(depth))(depth - 1)

    def of(self, kind, values):
        return kind, lambda: self.dice.choice(values)

    def some(self, draw):
        return [draw() for _ in range(self.dice.randrange(3))]

    def members(self, depth):
        return {f"f{n}": self.maybe_null(self.any(depth)) for n in range(2)}

    def row(self, id):
        return {"id": id} | {name: draw() for name, (_, draw) in self.fields.items()}


class AvroTypes(Types):
    KIND = "AVRO"
    MORE = [
        (logical("long", "timestamp-millis"), [datetime(2024, 3, 1, 10, 0, 0, 1000, timezone.utc)]), (logical("long", "time-micros"), [5, 86399999999]),
        (logical("string", "uuid"), [uuid.UUID(int=7)]), ({"type": "fixed", "name": "Pair", "size": 2}, [b"ab"]),
    ]

    def name(self):
        self.count += 1
        return f"space.T{self.count}"

    def plain(self, _):
        kind, values = self.dice.choice([*list(EVERY_TYPE.values())[:15], *self.MORE])
        return self.of(kind | {"name": self.name()} if "name" in kind else kind, values)

    def record(self, members):
        """Some fields have a default, which a null must not become."""
        return {"type": "record", "name": self.name(), "fields": [
            {"name": name, "type": kind} | ({"default": "x"} if kind == ["string", "null"] else {}) for name, (kind, _) in members.items()]}

    def struct(self, depth):
        members = self.members(depth)
        return self.record(members), lambda: {name: draw() for name, (_, draw) in members.items()}

    def array(self, depth):
        kind, draw = self.maybe_null(self.any(depth))
        return {"type": "array", "items": kind}, lambda: self.some(draw)

    def map(self, depth):
        kind, draw = self.maybe_null(self.any(depth))
        return {"type": "map", "values": kind}, lambda: dict(zip("ab", self.some(draw)))

    def union(self, depth):
        kind, draw = self.struct(depth)
        return ["int", "long", "string", kind], lambda: self.dice.choice([("int", 1), ("long", 2), ("string", "3"), (kind["name"], draw())])

    def maybe_null(self, given):
        kind, draw = given
        if self.dice.random() < 0.3:
            return given
        branches = kind if isinstance(kind, list) else [kind]
        return self.dice.choice([["null", *branches], [*branches, "null"]]), lambda: None if self.dice.random() < 0.25 else draw()

    def root(self):
        return self.record({"id": ("long", None)} | self.fields)

    def payload(self, id):
        fastavro.schemaless_writer(out := io.BytesIO(), self.schema, self.row(id))
        return out.getvalue()


class AllAvroTypes(AvroTypes):
    """Each schema has every logical type, uses named types again, has each name in three namespaces, and refers to other subjects."""

    MORE = AvroTypes.MORE + [
        *((logical("long", name), [-1000, 1709287200001]) for name in ("local-timestamp-millis", "timestamp-nanos", "local-timestamp-nanos")),
        (logical("fixed", "uuid", size=16) | {"name": "Id"}, [bytes(range(240, 256))]),
        (logical("fixed", "duration", size=12) | {"name": "Span"}, [bytes(12), b"\x0d\0\0\0\x02\0\0\0\xff\xff\xff\xff"]),
        (logical("bytes", "decimal", precision=50, scale=3), [Decimal("-0.001"), Decimal("9" * 47 + ".500")]),
        (logical("fixed", "decimal", size=20, precision=40) | {"name": "Long"}, [Decimal(-7), Decimal(10**39)]),
        (logical("bytes", "big-decimal"), [b"\x02\xfb\x04", b"\x04\x04\xd2\x00"]), (logical("long", "unknown"), [3]),
        ({"type": "record", "name": "Empty", "fields": []}, [{}]),
    ]

    def __init__(self, dice):
        self.dice, self.count, self.named = dice, 0, []
        status = self.enum(0)
        money = self.struct_of({"status": (status[0]["name"], status[1]), "own": self.enum(0)})
        #: The schemas of other subjects by their names; each refers to those before it.
        self.referenced = {kind["name"]: kind for kind, _ in (status, money)}
        every = [(money[0]["name"], money[1]), self.namesakes(0), *(self.leaf(*each) for each in [*list(EVERY_TYPE.values())[:15], *self.MORE])]
        every += [self.any(2) for _ in range(8)] + [(kind["name"], draw) for kind, draw in self.named]
        self.fields = {f"c{n}": self.maybe_null(each) for n, each in enumerate(every)}
        self.fields |= {"nothing": self.of("null", [None]), "alone": self.of(["string"], ["a"]),
                        "failure": self.of(self.record({"code": ("int", None)}) | {"type": "error"}, [{"code": 7}])}
        self.schema = self.root()
        known = {}
        for kind in [*self.referenced.values(), self.schema]:
            self.parsed = fastavro.parse_schema(kind, known)

    def name(self):
        self.count += 1
        return f"{['shop', 'shop.order', 'bank'][self.count % 3]}.T{(self.count - 1) // 3}"

    def define(self, kind, draw):
        self.named.append((kind, draw))
        return kind, draw

    def leaf(self, kind, values):
        return self.define(*self.of(kind | {"name": self.name()}, values)) if "name" in kind else self.of(kind, values)

    def enum(self, _):
        symbols = self.dice.sample(["NEW", "PENDING", "DONE", "LOST"], 3)
        return self.leaf({"type": "enum", "name": "", "symbols": symbols, "default": symbols[0]}, symbols)

    def again(self, _):
        kind, draw = self.dice.choice(self.named)
        return kind["name"], draw

    def plain(self, depth):
        return self.dice.choice([super().plain, self.enum, self.again])(depth)

    def struct_of(self, members):
        return self.define(self.record(members), lambda: {name: draw() for name, (_, draw) in members.items()})

    def struct(self, depth):
        return self.struct_of(self.members(depth))

    def namesakes(self, depth):
        """A union whose branches differ only in their namespaces."""
        self.count += -self.count % 3
        branches = [self.enum(depth), self.enum(depth), self.struct(depth)]
        return [kind for kind, _ in branches], lambda: self.dice.choice([(kind["name"], draw()) for kind, draw in branches])

    def payload(self, id):
        fastavro.schemaless_writer(out := io.BytesIO(), self.parsed, self.row(id))
        return out.getvalue()


class JsonTypes(Types):
    KIND = "JSON"
    PLAIN = [
        ({"type": "boolean"}, [True, False]), ({"type": "integer"}, [0, -7, 2**63 - 1]), ({"type": "number"}, [0.1, -1e300, 3]),
        ({"type": "string"}, ["", "7", 'té "😀"\n']), ({"type": "string", "enum": ["a", "b"]}, ["a", "b"]), ({"type": "string", "format": "date"}, ["1969-12-31"]),
        ({"type": "string", "format": "date-time"}, ["2024-03-01T10:00:00.5+02:00"]), ({"$ref": "#/definitions/count"}, [1, 2]),
    ]

    def plain(self, _):
        return self.of(*self.dice.choice(self.PLAIN))

    def object(self, members):
        return {"type": "object", "properties": {name: kind for name, (kind, _) in members.items()}, "required": [name for name in members if self.dice.random() < 0.5]}

    def struct(self, depth):
        members, is_open = self.members(depth), self.dice.random() < 0.5
        return self.object(members) | {"additionalProperties": is_open}, lambda: {name: draw() for name, (_, draw) in members.items()} | ({"other": [1]} if is_open else {})

    def array(self, depth):
        kind, draw = self.maybe_null(self.any(depth))
        return {"type": "array", "items": kind}, lambda: self.some(draw)

    def map(self, depth):
        kind, draw = self.maybe_null(self.any(depth))
        return {"type": "object", "additionalProperties": kind}, lambda: dict(zip("ab", self.some(draw)))

    def union(self, _):
        return self.of({"oneOf": [{"type": "integer"}, {"type": "string"}, {"type": "object"}]}, [7, "7", {"a": 1}])

    def maybe_null(self, given):
        kind, draw = given
        return given if self.dice.random() < 0.3 else ({"anyOf": [{"type": "null"}, kind]}, lambda: None if self.dice.random() < 0.25 else draw())

    def root(self):
        return self.object({"id": ({"type": "integer"}, None)} | self.fields) | {"definitions": {"count": {"type": "integer"}}}

    def payload(self, id):
        return json.dumps(self.row(id), separators=(",", ":")).encode()


class AllJsonTypes(JsonTypes):
    """Each schema also refers to other subjects, whose objects require members that can be null."""

    def __init__(self, dice):
        super().__init__(dice)
        note, text = {"type": ["null", "string"]}, lambda: dice.choice([None, "a"])
        inner = {"type": "object", "properties": {"note": {"$ref": "#/definitions/a~1b"}}, "required": ["note"], "definitions": {"a/b": note}}
        outer = {"type": "object", "properties": {"inner": {"$ref": "inner.json"}, "note": {"anyOf": [{"$ref": "inner.json#/definitions/a~1b"}]}},
                 "required": ["inner", "note"]}
        #: The schemas of other subjects by their names; each refers to those before it.
        self.referenced = {"inner.json": inner, "outer.json": outer}
        self.fields["outer"] = self.maybe_null(({"$ref": "outer.json"}, lambda: {"inner": {"note": text()}, "note": text()}))
        self.schema = self.root()
