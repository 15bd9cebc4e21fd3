"""Both directions with the serializers of confluent-kafka."""

import json

import pytest
from confluent_kafka.schema_registry import (
    Schema,
    SchemaReference,
    SchemaRegistryClient,
    header_schema_id_serializer,
    prefix_schema_id_serializer,
)
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pool, message_factory

from ..registry import descriptors

pytestmark = pytest.mark.smoke
LARGEST = 2**63 - 1
PARTS = MessageField.KEY, MessageField.VALUE
AVRO_MONEY = {"type": "record", "name": "shop.Money", "fields": [{"name": "cents", "type": "long"}]}
AVRO_ORDER = {"type": "record", "name": "shop.Order", "fields": [
    {"name": "price", "type": "shop.Money"}, {"name": "note", "type": "string"}, {"name": "photo", "type": "bytes"}]}
JSON_MONEY = {"type": "object", "properties": {"cents": {"type": "integer"}}}
JSON_ORDER = {"title": "Order", "type": "object", "properties": {"price": {"$ref": "money.json"}}}
PROTO_FILES = {
    "shop/money.proto": 'syntax = "proto3"; package shop; message Money { int64 cents = 1; }',
    "order.proto": """syntax = "proto3"; package shop; import "shop/money.proto";
        message First {}
        message Cart { message Empty {} message Order { Money price = 1; string note = 2; bytes photo = 3; } }""",
}


def both_ways(user, topic, serializer, deserializer, value, *options):
    """Checks records with ids and with GUIDs, and returns the JSON of the value and whether copies are exact.

    `serializer` makes one of settings. Keys have the same schema as values.
    """
    records = []
    for framing in (prefix_schema_id_serializer, header_schema_id_serializer):
        headers, write = [("before", b"\xff")], serializer({"schema.id.serializer": framing})
        key, data = (write(value, SerializationContext(topic, part, headers)) for part in PARTS)
        records += [(key, data, headers), (key, None, headers[:2])]
    user.writes(topic, *records)
    lines = user.sees("consume", topic, "--decode", "--json")
    user.sees("produce", f"{topic}-copy", "--schema", "--json", input=lines)
    copies = user.finds(f"{topic}-copy")
    assert [len(record[2]) for record in copies] == [1, 1, 3, 2] and copies[1][1] is None and copies[3][1] is None
    assert [record[2] for record in copies] == [record[2] for record in records]

    text = user.sees("consume", topic, "--decode", "--count", "1").strip()
    for framing in ((), ("--guid-header",)):
        user.sees("produce", topic, "--schema", "--key-schema", "-K", "\t", *framing, *options, input=f"{text}\t{text}")
    written = user.finds(topic)[4:]
    assert [len(record[2]) for record in written] == [0, 2]
    for key, data, headers in copies + written:
        assert deserializer(key, SerializationContext(topic, MessageField.KEY, headers)) == value
        assert data is None or deserializer(data, SerializationContext(topic, MessageField.VALUE, headers)) == value
    return json.loads(text), copies == records


def test_avro_goes_both_ways(user):
    client = SchemaRegistryClient({"url": user.registry.url})
    user.sees("schema", "add", "money", "-", input=json.dumps(AVRO_MONEY))
    schema = Schema(json.dumps(AVRO_ORDER), "AVRO", [SchemaReference("shop.Money", "money", 1)])
    value = {"price": {"cents": LARGEST}, "note": "käse\n😀", "photo": b"\0\xff"}
    printed, is_exact = both_ways(
        user, "avro", lambda conf: AvroSerializer(client, schema, conf=conf), AvroDeserializer(client), value)
    assert is_exact and printed == value | {"photo": "AP8="}, printed


def test_plain_avro_bytes_have_no_length(user):
    client = SchemaRegistryClient({"url": user.registry.url})
    printed, is_exact = both_ways(
        user, "bytes", lambda conf: AvroSerializer(client, '"bytes"', conf=conf), AvroDeserializer(client), b"abc" * 50)
    assert is_exact and printed == "YWJj" * 50, printed


def test_json_schema_goes_both_ways(user):
    client = SchemaRegistryClient({"url": user.registry.url})
    user.sees("schema", "add", "money", "-", input=json.dumps(JSON_MONEY))
    schema = Schema(json.dumps(JSON_ORDER), "JSON", [SchemaReference("money.json", "money", 1)])
    value = {"price": {"cents": 2**64 + 1}, "note": "käse\n😀"}
    reader = JSONDeserializer(None, schema_registry_client=client)
    printed, _ = both_ways(user, "json", lambda conf: JSONSerializer(schema, client, conf=conf), reader, value)
    assert printed == value, printed
    user.is_told("field price.cents: ", "produce", "json", "--schema", input='{"price": {"cents": 0.5}}')


def test_protobuf_goes_both_ways(user):
    client, pool = SchemaRegistryClient({"url": user.registry.url}), descriptor_pool.DescriptorPool()
    for file in descriptors(PROTO_FILES, "order.proto"):
        pool.Add(file)
    order = message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Cart.Order"))
    user.sees("schema", "add", "shop/money.proto", "-", input=PROTO_FILES["shop/money.proto"])
    for subject in ("protobuf-key", "protobuf-value"):
        user.sees("schema", "add", subject, "-", "--reference", "shop/money.proto=shop/money.proto",
                  input=PROTO_FILES["order.proto"])
    value = order(price={"cents": LARGEST}, note="käse\n😀", photo=b"\0\xff")
    printed, is_exact = both_ways(
        user, "protobuf", lambda conf: ProtobufSerializer(order, client, conf),
        ProtobufDeserializer(order, schema_registry_client=SchemaRegistryClient({"url": user.registry.url})), value,
        "--message", "shop.Cart.Order", "--key-message", "shop.Cart.Order")
    assert is_exact and int(printed["price"]["cents"]) == LARGEST and printed["photo"] == "AP8=", printed
    user.sees("produce", "first", "--subject", "protobuf-value", input="{}")
    assert user.finds("first") == [(None, b"\0\0\0\0\2\0", [])]
