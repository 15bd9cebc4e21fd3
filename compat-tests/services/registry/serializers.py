"""Confluent's serializers in all three formats, with references, and with ids in the payload or GUIDs in headers."""

import json

from confluent_kafka.schema_registry import (
    Schema,
    SchemaReference,
    SchemaRegistryClient,
    header_schema_id_serializer,
)
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

from .rest import address

VALUE = {"buyer": {"name": "Ada Lovelace"}}


def referring(client, kind, name, inner, outer):
    client.register_schema(name, Schema(json.dumps(inner), kind))
    return Schema(json.dumps(outer), kind, [SchemaReference(name, name, 1)])


def avro(writer, reader, settings):
    inner = {"type": "record", "name": "Buyer", "fields": [{"name": "name", "type": "string"}]}
    outer = {"type": "record", "name": "Order", "fields": [{"name": "buyer", "type": "Buyer"}]}
    schema = referring(writer, "AVRO", "Buyer", inner, outer)
    return AvroSerializer(writer, schema, conf=settings), AvroDeserializer(reader), VALUE


def json_schema(writer, reader, settings):
    inner = {"type": "object", "properties": {"name": {"type": "string"}}}
    outer = {"title": "Order", "type": "object", "properties": {"buyer": {"$ref": "buyer.json"}}}
    schema = referring(writer, "JSON", "buyer.json", inner, outer)
    return JSONSerializer(schema, writer, conf=settings), JSONDeserializer(None, schema_registry_client=reader), VALUE


def protobuf(writer, reader, settings):
    pool, field = descriptor_pool.DescriptorPool(), descriptor_pb2.FieldDescriptorProto
    for path, imports, name, member in [
        ("shop/buyer.proto", [], "Buyer", {"name": "name", "type": field.TYPE_STRING}),
        ("shop/order.proto", ["shop/buyer.proto"], "Order", {"name": "buyer", "type": field.TYPE_MESSAGE, "type_name": ".shop.Buyer"}),
    ]:
        file = descriptor_pb2.FileDescriptorProto(name=path, package="shop", syntax="proto3", dependency=imports)
        file.message_type.add(name=name).field.add(number=1, label=field.LABEL_OPTIONAL, **member)
        pool.AddSerializedFile(file.SerializeToString())
    order = message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Order"))
    return ProtobufSerializer(order, writer, settings), ProtobufDeserializer(order, schema_registry_client=reader), order(**VALUE)


def round_trips(writing, reading, topic):
    """Serializes with the registry of one broker, and deserializes with that of another."""
    for make in (avro, json_schema, protobuf):
        for in_header in (False, True):
            writer, reader = (SchemaRegistryClient({"url": f"http://{address(each)}"}) for each in (writing, reading))
            settings = {"schema.id.serializer": header_schema_id_serializer} if in_header else {}
            serialize, deserialize, value = make(writer, reader, settings)
            context = SerializationContext(f"{topic}-{make.__name__}-{in_header}", MessageField.VALUE, [])
            payload = serialize(value, context)
            assert bool(context.headers) == in_header, context.headers
            assert deserialize(payload, context) == value, (make.__name__, in_header)
