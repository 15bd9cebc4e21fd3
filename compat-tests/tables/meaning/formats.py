"""Writes the model's schemas and values in each format. Confluent's serializers register the schemas and make the bytes."""

import base64
import json
from collections.abc import Callable
from datetime import date, datetime, timedelta
from decimal import Decimal
from typing import Any

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory, timestamp_pb2, wrappers_pb2

from .kinds import Kind
from .model import Field, Struct

Serializer = Callable[[dict[int, Any], SerializationContext], bytes]
#: Gives a simple value the form that a serializer takes.
Spelling = Callable[[Kind, Any], Any]


def named(fields: Struct, struct: dict[int, Any], spell: Spelling) -> dict[str, Any]:
    return {field.names[-1]: spelled(field, struct[field.number], spell) for field in fields}


def spelled(field: Field, value: Any, spell: Spelling) -> Any:
    if value is None:
        return None
    if isinstance(value, list):
        return [spelled(field, item, spell) for item in value]
    return spell(field.kind, value) if field.kind else named(field.fields, value, spell)


def as_text(_: Kind, value: Any) -> Any:
    return value.isoformat().replace("+00:00", "Z") if isinstance(value, date) else value


def as_number(kind: Kind, value: Any) -> Any:
    if not kind.unit:
        return as_text(kind, value)
    epoch = datetime(1970, 1, 1, tzinfo=value.tzinfo) if isinstance(value, datetime) else date(1970, 1, 1)
    return (value - epoch) // timedelta(microseconds=kind.unit)


def unscaled(value: Decimal) -> bytes:
    number = int(value.scaleb(2))
    return number.to_bytes(number.bit_length() // 8 + 1, signed=True)


def in_avro_default(kind: Kind, value: Any) -> Any:
    return unscaled(value).decode("latin-1") if isinstance(value, Decimal) else as_number(kind, value)


def in_json(kind: Kind, value: Any) -> Any:
    return (as_text if kind.json["type"] == "string" else as_number)(kind, value)


def in_connect(kind: Kind, value: Any) -> Any:
    return base64.b64encode(unscaled(value)).decode() if isinstance(value, Decimal) else as_number(kind, value)


def term(format: str, kind: Kind, value: Any) -> str:
    """The text by which an index finds a value, which is the text that is printed for it."""
    if format in ("json", "connect"):
        value = (in_json if format == "json" else in_connect)(kind, value)
    elif kind.name.startswith("io.debezium"):
        value = as_number(kind, value)
    elif isinstance(value, datetime):
        value = value.isoformat(timespec="microseconds" if kind.unit == 1 else "milliseconds").replace("+00:00", "Z")
        value = value.replace(".000Z", "Z") if format == "protobuf" else value
    return json.dumps(value) if isinstance(value, bool) else str(value)


def avro(top: Struct, registry: SchemaRegistryClient, settings: dict[str, Any]) -> Serializer:
    def record(name: str, fields: Struct) -> dict[str, Any]:
        return {"type": "record", "name": name, "fields": [declared(field) for field in fields]}

    def declared(field: Field) -> dict[str, Any]:
        schema = field.kind.avro if field.kind else record(f"Struct{field.number}", field.fields)
        if schema == "enum":
            schema = {"type": "enum", "name": f"Enum{field.number}", "symbols": field.kind.values}
        if field.is_list:
            schema = {"type": "array", "items": schema}
        if field.is_nullable:
            schema = ["null", schema] if field.default is None else [schema, "null"]
        # Only the name before is an alias, so the first name is found only through the versions between.
        result = {"name": field.names[-1], "type": schema, "aliases": field.names[-2:-1]}
        if field.is_nullable or field.default is not None:
            result["default"] = spelled(field, field.default, in_avro_default)
        return result

    serialize = AvroSerializer(registry, json.dumps(record("Event", top)), conf=settings)
    return lambda value, context: serialize(named(top, value, as_number), context)


def protobuf(top: Struct, registry: SchemaRegistryClient, settings: dict[str, Any]) -> Serializer:
    def declare(message: descriptor_pb2.DescriptorProto, scope: str, fields: Struct) -> None:
        for field in fields:
            label, name = "LABEL_REPEATED" if field.is_list else "LABEL_OPTIONAL", f"Type{field.number}"
            member = message.field.add(name=field.names[-1], number=field.number, label=label, type="TYPE_MESSAGE")
            if not field.kind:
                member.type_name = f"{scope}.{name}"
                declare(message.nested_type.add(name=name), member.type_name, field.fields)
            elif field.kind.protobuf.startswith("."):
                member.type_name = field.kind.protobuf
            else:
                member.type = member.Type.Value(f"TYPE_{field.kind.protobuf.upper()}")
            if member.type == member.TYPE_ENUM:
                # Each enum has a message around it, because symbols must be unique in their scope.
                symbols = [{"name": symbol, "number": number} for number, symbol in enumerate(field.kind.values)]
                message.nested_type.add(name=name).enum_type.add(name="Enum", value=symbols)
                member.type_name = f"{scope}.{name}.Enum"
            if field.is_nullable and member.type != member.TYPE_MESSAGE:
                member.proto3_optional, member.oneof_index = True, len(message.oneof_decl)
                message.oneof_decl.add(name=f"_{member.name}")

    pool = descriptor_pool.DescriptorPool()
    imports = [pool.AddSerializedFile(module.DESCRIPTOR.serialized_pb).name for module in (timestamp_pb2, wrappers_pb2)]
    file = descriptor_pb2.FileDescriptorProto(name="event.proto", package="shop", syntax="proto3", dependency=imports)
    declare(file.message_type.add(name="Event"), ".shop.Event", top)
    event = message_factory.GetMessageClass(pool.AddSerializedFile(file.SerializeToString()).message_types_by_name["Event"])
    serialize = ProtobufSerializer(event, registry, settings)
    return lambda value, context: serialize(json_format.ParseDict(named(top, value, as_text), event()), context)


def json_schema(top: Struct, registry: SchemaRegistryClient, settings: dict[str, Any]) -> Serializer:
    def struct(fields: Struct) -> dict[str, Any]:
        properties = {field.names[-1]: declared(field) for field in fields}
        return {"type": "object", "properties": properties, "additionalProperties": False}

    def declared(field: Field) -> dict[str, Any]:
        schema = field.kind.json if field.kind else struct(field.fields)
        if field.is_list:
            schema = {"type": "array", "items": schema}
        if field.is_nullable:
            schema = {"oneOf": [{"type": "null"}, schema]}
        return schema if field.default is None else schema | {"default": spelled(field, field.default, in_json)}

    def without_nulls(members: dict[str, Any]) -> dict[str, Any]:
        """The top leaves its nulls out, and nested objects spell them."""
        return {name: member for name, member in members.items() if member is not None}

    serialize = JSONSerializer(json.dumps({"title": "Event"} | struct(top)), registry, conf=settings | {"validate": False})
    return lambda value, context: serialize(without_nulls(named(top, value, in_json)), context)


def connect(top: Struct, *_: object) -> Serializer:
    """The JSON of Connect's JsonConverter with `schemas.enable=true`. That converter exists only for Java."""

    def struct(fields: Struct) -> dict[str, Any]:
        return {"type": "struct", "fields": [declared(field) for field in fields]}

    def declared(field: Field) -> dict[str, Any]:
        schema = field.kind.connect if field.kind else struct(field.fields)
        if field.is_list:
            schema = {"type": "array", "items": schema | {"optional": False}}
        return schema | {"optional": field.is_nullable, "field": field.names[-1]}

    schema = struct(top) | {"optional": False, "name": "shop.Event"}
    return lambda value, _: json.dumps({"schema": schema, "payload": named(top, value, in_connect)}, separators=(",", ":")).encode()


FORMATS = {"avro": avro, "protobuf": protobuf, "json": json_schema, "connect": connect}
