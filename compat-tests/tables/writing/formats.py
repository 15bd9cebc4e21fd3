"""The formats of the model's topics, with encoders and decoders that owe nothing to Strom.

A row has a key `id`, a number `n`, and a text `note` that no update sets. After a change of the schema it also has `more`.
"""

import io
import json

import fastavro
from lib.records import register, request
from lib.rows import record
from lib.tables import adopt_schema


class Format:
    settings = ()
    key_column = "__key_decoded.id"
    columns = ("n", "note")
    #: Whether `strom produce` and /records must encode by the schema; otherwise they get the bytes.
    has_schema = True

    def __init__(self, api, topic):
        self.api, self.topic = api, topic

    def begin(self, first_row):
        """Gives the topic its columns. `first_row` writes one row as the topic's own producer does."""
        first_row()

    def evolve(self, next_row):
        """Adds the column `more`, if the format can. `next_row` writes a row with it."""

    def typed_key(self, id):
        return id

    def key_json(self, id):
        return {"id": id}

    def value_json(self, id, row):
        return {"id": id} | row


class Text(Format):
    settings = ("strom.lake.key=string", "strom.lake.value=string")
    key_column, columns, has_schema = "__key_decoded", ("value",), False

    def typed_key(self, id):
        return str(id)

    def key(self, id):
        return str(id).encode()

    def value(self, _, row):
        return row["value"].encode()

    def decode(self, key, value):
        return int(key), {"value": value.decode()}


class PlainJson(Format):
    """Python puts a blank behind each colon, and `strom produce --schema` does not."""

    def begin(self, first_row):
        first_row()
        adopt_schema(self.api, self.topic, "--key")
        adopt_schema(self.api, self.topic)

    def evolve(self, next_row):
        self.columns += ("more",)
        next_row()
        adopt_schema(self.api, self.topic)

    def key(self, id):
        return json.dumps({"id": id}).encode()

    def value(self, id, row):
        return json.dumps({"id": id} | row).encode()

    def decode(self, key, value):
        return json.loads(key)["id"], json.loads(value)


class JsonSchema(Format):
    def begin(self, first_row):
        self.key_frame = self.register("key", id="integer")
        self.frame = self.register("value", id="integer", n="integer", note="string")
        first_row()

    def register(self, part, **members):
        properties = {name: {"type": kind} for name, kind in members.items()}
        return register(self.api, f"{self.topic}-{part}", {"type": "object", "properties": properties, "additionalProperties": False}, "JSON")[1]

    def evolve(self, next_row):
        self.frame = self.register("value", id="integer", n="integer", note="string", more="string")
        self.columns += ("more",)

    def key(self, id):
        return self.key_frame + json.dumps({"id": id}, separators=(",", ":")).encode()

    def value(self, id, row):
        return self.frame + json.dumps({"id": id} | row).encode()

    def decode(self, key, value):
        assert key[0] == value[0] == 0
        return json.loads(key[5:])["id"], json.loads(value[5:])


class Avro(Format):
    """The type of `note` is an enum of another subject."""

    NOTE = {"type": "enum", "name": "Note", "symbols": ["a", "b", "c"]}

    def begin(self, first_row):
        self.schemas = {}
        register(self.api, "note", self.NOTE)
        self.key_frame = self.register("key", record("Key", id="long"))
        self.frame = self.register("value", self.wrapped(record("Row", id="long", n="long", note="Note")))
        first_row()

    def register(self, part, schema):
        body = {"schema": json.dumps(schema), "references": [{"name": "Note", "subject": "note", "version": 1}] * (part == "value")}
        with request(self.api, f"/subjects/{self.topic}-{part}/versions", json.dumps(body)) as answer:
            frame = json.load(answer)["id"].to_bytes(5, "big")
        self.schemas[frame] = fastavro.parse_schema(json.loads(json.dumps(schema).replace('"Note"', json.dumps(self.NOTE), 1)))
        return frame

    def wrapped(self, row):
        return row

    def evolve(self, next_row):
        row = record("Row", id="long", n="long", note="Note")
        row["fields"].insert(1, {"name": "more", "type": ["null", "string"], "default": None})
        self.frame = self.register("value", self.wrapped(row))
        self.columns += ("more",)

    def encode(self, frame, value):
        fastavro.schemaless_writer(out := io.BytesIO(), self.schemas[frame], value)
        return frame + out.getvalue()

    def read(self, data):
        return fastavro.schemaless_reader(io.BytesIO(data[5:]), self.schemas[data[:5]])

    def key(self, id):
        return self.encode(self.key_frame, {"id": id})

    def value(self, id, row):
        return self.encode(self.frame, self.value_json(id, row))

    def decode(self, key, value):
        return self.read(key)["id"], self.read(value)


class Debezium(Avro):
    settings = ("strom.lake.unwrap=debezium",)

    def wrapped(self, row):
        return record("Envelope", before=["null", row], after=["null", "Row"], source=record("Source", lsn="long"), op="string")

    def value_json(self, id, row):
        return {"before": None, "after": {"id": id} | row, "source": {"lsn": 1}, "op": "c"}

    def decode(self, key, value):
        return self.read(key)["id"], self.read(value)["after"]


class Protobuf(Format):
    """All numbers are from 1 to 127, so each takes one byte."""

    def begin(self, first_row):
        self.key_frame = register(self.api, f"{self.topic}-key", 'syntax = "proto3"; message K { int32 id = 1; }', "PROTOBUF")[1] + b"\0"
        self.frame = register(self.api, f"{self.topic}-value", 'syntax = "proto3"; message V { int32 id = 1; int32 n = 2; string note = 3; }', "PROTOBUF")[1] + b"\0"
        first_row()

    def key(self, id):
        return self.key_frame + bytes([8, id])

    def value(self, id, row):
        return self.frame + bytes([8, id, 16, row["n"], 26, 1]) + row["note"].encode()

    def decode(self, key, value):
        id, row = key[-1], {"n": value[9], "note": value[12:].decode()}
        assert (key, value) == (self.key(id), self.value(id, row))
        return id, row


class ConnectJson(Format):
    has_schema = False

    def text(self, title, payload):
        fields = [{"type": "string" if name == "note" else "int64", "optional": False, "field": name} for name in payload]
        return json.dumps({"schema": {"type": "struct", "fields": fields, "optional": False, "name": title}, "payload": payload}, separators=(",", ":")).encode()

    def key(self, id):
        return self.text("Key", {"id": id})

    def value(self, id, row):
        return self.text("Value", {"id": id} | row)

    def decode(self, key, value):
        return json.loads(key)["payload"]["id"], json.loads(value)["payload"]


FORMATS = {"text": Text, "plain_json": PlainJson, "json_schema": JsonSchema, "avro": Avro, "debezium": Debezium, "protobuf": Protobuf, "connect_json": ConnectJson}
