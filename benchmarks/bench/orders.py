"""Orders of eight fields in each format."""
# The libraries of the tests are not typed.
# mypy: disable-error-code="import-not-found"
import json
import random
import struct
from collections.abc import Callable
from typing import NamedTuple

from lib.lake_tables.table import varint, zigzag

NOW = 1_790_000_000_000
STATUSES = ["NEW", "PAID", "SHIPPED", "DELIVERED"]
COUNTRIES = "DE FR US GB JP BR IN ES IT NL".split()


class Order(NamedTuple):
    id: int
    customer: str
    product: str
    quantity: int
    price: float
    country: str
    status: str
    created: int


def order(rng: random.Random, number: int) -> Order:
    bits = rng.getrandbits(64)
    return Order(
        10**9 + number, f"customer-{bits % 999_983:06}", f"SKU-{(bits >> 20) % 4999:05}", 1 + (bits >> 34) % 9,
        (bits >> 38) % 50_000 / 100, COUNTRIES[(bits >> 54) % 10], STATUSES[bits >> 62], NOW + 3 * number + bits % 3)


def as_json(o: Order) -> bytes:
    return (
        f'{{"id":{o.id},"customer":"{o.customer}","product":"{o.product}","quantity":{o.quantity},"price":{o.price},'
        f'"country":"{o.country}","status":"{o.status}","created":{o.created}}}').encode()


def as_avro(o: Order) -> bytes:
    return b"%b\x1e%b\x12%b%c%b\4%b%c%b" % (
        zigzag(o.id), o.customer.encode(), o.product.encode(), 2 * o.quantity, struct.pack("<d", o.price),
        o.country.encode(), 2 * STATUSES.index(o.status), zigzag(o.created))


def as_protobuf(o: Order) -> bytes:
    """With the position of its message."""
    return b"\0\x08%b\x12\x0f%b\x1a\x09%b\x20%c\x29%b\x32\2%b\x38%c\x40%b" % (
        varint(o.id), o.customer.encode(), o.product.encode(), o.quantity, struct.pack("<d", o.price),
        o.country.encode(), STATUSES.index(o.status), varint(o.created))


AVRO_TYPES = [
    "long", "string", "string", "int", "double", "string", {"type": "enum", "name": "Status", "symbols": STATUSES},
    {"type": "long", "logicalType": "timestamp-millis"}]
AVRO = {"type": "record", "name": "Order", "fields": [{"name": n, "type": t} for n, t in zip(Order._fields, AVRO_TYPES)]}
PROTOBUF = """syntax = "proto3";
    message Order { int64 id = 1; string customer = 2; string product = 3; int32 quantity = 4; double price = 5;
        string country = 6; Status status = 7; int64 created = 8; }
    enum Status { NEW = 0; PAID = 1; SHIPPED = 2; DELIVERED = 3; }"""
JSON_TYPES = "integer string string integer number string string integer".split()
JSON = {"type": "object", "properties": {name: {"type": kind} for name, kind in zip(Order._fields, JSON_TYPES)}}
# The encoder, and the schema's type and text.
FORMATS: dict[str, tuple[Callable[[Order], bytes], str, str]] = {
    "bytes": (as_json, "", ""),
    "avro": (as_avro, "AVRO", json.dumps(AVRO)),
    "protobuf": (as_protobuf, "PROTOBUF", PROTOBUF),
    "json": (as_json, "JSON", json.dumps(JSON)),
}
