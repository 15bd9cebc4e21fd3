"""A move from Karapace, which serves schemas in other spellings than producers send. The served texts are made by its code."""

import base64
import importlib.resources
import json
import tempfile
from pathlib import Path

from google.protobuf.descriptor_pb2 import FileDescriptorSet
from grpc_tools import protoc
from lib import commands
from lib.strom import Broker

from .rest import SERVED, address, ask, done

PARCEL = """syntax = "proto3";
package shop;
import "google/protobuf/timestamp.proto";
option go_package = "x/shop";
option optimize_for = SPEED;
enum Size { reserved 9; SMALL = 0; TINY = 1 [deprecated = true]; }
message Parcel {
  option deprecated = true;
  reserved 8, 10 to 12; reserved "old";
  map<string, Line> lines = 1;
  oneof place { string street = 2 [json_name = "road"]; int32 box = 3; }
  optional Size size = 4;
  repeated int32 weights = 5 [packed = false];
  google.protobuf.Timestamp sent = 6;
  message Line { string item = 1; }
}
service Post { rpc Send (Parcel) returns (Parcel); }
"""
SERVED_PARCEL = """syntax = "proto3";
package shop;

import "google/protobuf/timestamp.proto";

option optimize_for = 1;
option go_package = "x/shop";

message Parcel {
  reserved 8, 10 to 12, "old";

  repeated .shop.Parcel.LinesEntry lines = 1;
  optional .shop.Size size = 4;
  repeated int32 weights = 5;
  .google.protobuf.Timestamp sent = 6;

  oneof place {
    string street = 2;
    int32 box = 3;
  }

  message LinesEntry {
    string key = 1;
    .shop.Parcel.Line value = 2;
  }
  message Line {
    string item = 1;
  }
}
enum Size {
  SMALL = 0;
  TINY = 1 [deprecated = true];
}
"""
NOTE = 'syntax = "proto3";\n\nmessage Note {\n  string text = 1%s;\n}\n'
PERSON = {"title": "Person", "type": "object", "properties": {"name": {"type": "string"}, "age": {"type": "number", "maximum": 1e3}}}
ORDER = {"type": "record", "name": "Order", "owner": {"team": "a", "lead": "b"}, "fields": [
    {"name": "tags", "type": {"type": "map", "values": "string"}, "default": {"z": "1", "a": "ä"}}]}


def descriptor(text):
    """What the serializers for Python and .NET send."""
    with tempfile.TemporaryDirectory() as home:
        Path(home, "a.proto").write_text(text)
        assert protoc.main(["protoc", f"-I{home}", f"-I{importlib.resources.files('grpc_tools') / '_proto'}", f"-o{home}/out", "a.proto"]) == 0
        return base64.b64encode(FileDescriptorSet.FromString(Path(home, "out").read_bytes()).file[0].SerializeToString()).decode()


def test_unchanged_producers_find_their_schemas():
    cases = {
        "parcels": ("PROTOBUF", SERVED_PARCEL, descriptor(PARCEL)),
        "notes": ("PROTOBUF", NOTE % "", descriptor(NOTE % " [deprecated = true]")),
        **{name: (kind, json.dumps(schema, sort_keys=True, separators=(",", ":")), json.dumps(schema))
           for name, kind, schema in [("people", "JSON", PERSON), ("orders", "AVRO", ORDER)]},
    }
    export = [{"subject": subject, "version": 1, "id": number, "schemaType": kind, "schema": served}
              for number, (subject, (kind, served, _)) in enumerate(cases.items(), 1)]
    export.append({"subject": "old", "version": 1, "id": 9, "schemaType": "PROTOBUF", "schema": "message Old {\n  string a = 1;\n}\n"})
    with Broker(SERVED) as broker:
        imported = commands.run("schema", "import", "-", "--registry", f"http://{address(broker)}", text=json.dumps(export), code=1)
        notice, failure, *_ = imported.stderr.splitlines()
        assert "all is imported, but the registry cannot parse 1 version" in failure
        assert "version 1 of old" in notice and "use.schema.id=9" in notice and "must be optional" in notice
        for number, (subject, (kind, _, sent)) in enumerate(cases.items(), 1):
            for path in f"/subjects/{subject}", f"/subjects/{subject}/versions", f"/subjects/{subject}?normalize=true":
                assert done(broker, "POST", path, {"schemaType": kind, "schema": sent})["id"] == number, path
        assert done(broker, "GET", "/schemas/ids/3?includeSubjects=True")["subjects"] == ["people"]

        def register(subject, text):
            return ask(broker, "POST", f"/subjects/{subject}/versions", {"schemaType": "PROTOBUF", "schema": descriptor(text)})

        assert register("parcels", PARCEL.replace("map<string,", "map<int32,"))[0] == 409
        assert register("parcels", PARCEL.replace("sent = 6;", "sent = 6; bool late = 7;"))[1]["version"] == 2
        # Only imported versions are found by less than the whole schema.
        assert [register("new", NOTE.replace("Note", "Memo") % options)[1]["version"] for options in ("", " [deprecated = true]")] == [1, 2]
