"""How many megabytes of Avro one core decodes in a second, beside fastavro.

Both get the same 2,000 payloads of each shape, one at a time and in turns. Strom makes JSON text of them. fastavro is
measured twice: to Python's objects, and on to text with `json.dumps`. The figures count the bytes of Avro.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found"
import decimal
import io
import json
import random
import statistics
import time
import uuid
from collections.abc import Callable
from typing import Any

import fastavro
from formats.schemas.probe import Probe

from . import Figures

Record = dict[str, Any]
NOW = 1_790_000_000_000
TIMESTAMP = {"type": "long", "logicalType": "timestamp-millis"}
MONEY = {"type": "bytes", "logicalType": "decimal", "precision": 12, "scale": 2}
WORDS = "the order was sent from our warehouse and should arrive before Monday please keep this number".split()


def record(name: str, /, **fields: object) -> Record:
    return {"type": "record", "name": name, "fields": [{"name": key, "type": kind} for key, kind in fields.items()]}


def words(rng: random.Random, count: int, between: str = " ") -> str:
    return between.join(rng.choices(WORDS, k=count))


def identifier(rng: random.Random) -> str:
    return str(uuid.UUID(int=rng.getrandbits(128)))


EVENT = record(
    "Event", id="string", time=TIMESTAMP, user="long", url="string", referrer=["null", "string"], agent="string",
    kind={"type": "enum", "name": "Kind", "symbols": ["VIEW", "CLICK", "SEARCH"]}, message="string",
    labels={"type": "map", "values": "string"})


def event(rng: random.Random) -> Record:
    """Mostly text. One message in ten has quotation marks and letters outside ASCII."""
    return {
        "id": identifier(rng), "time": NOW + rng.randrange(10**9), "user": rng.randrange(10**9),
        "url": "https://shop.example/" + words(rng, 4, "/"),
        "referrer": rng.choice([None, "https://search.example/?q=" + words(rng, 3, "+")]),
        "agent": "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0 Safari/537.36",
        "kind": rng.choice(["VIEW", "CLICK", "SEARCH"]),
        "message": words(rng, rng.randint(5, 40)) + (' "Grüße"' if rng.random() < 0.1 else ""),
        "labels": {"region": "eu-west-1", "campaign": words(rng, 2, "-")},
    }


ORDER = record(
    "Order", id="string", created=TIMESTAMP, paid="boolean", coupon=["null", "string"], total=MONEY,
    status={"type": "enum", "name": "Status", "symbols": ["NEW", "SHIPPED", "DELIVERED"]},
    customer=record(
        "Customer", id="long", name="string", email=["null", "string"],
        address=record("Address", street="string", city="string", postcode="string", country="string")),
    items={"type": "array", "items": record("Item", sku="string", title="string", quantity="int", price=MONEY)})


def order(rng: random.Random) -> Record:
    """Nested records with short strings and decimals."""
    def money() -> decimal.Decimal:
        return decimal.Decimal(rng.randrange(100_000)).scaleb(-2)
    address = {
        "street": f"{rng.randrange(200)} {words(rng, 2)}", "city": words(rng, 1),
        "postcode": f"{rng.randrange(10**5):05}", "country": "DE"}
    email = words(rng, 2, ".") + "@mail.example"
    return {
        "id": identifier(rng), "created": NOW + rng.randrange(10**9), "paid": rng.random() < 0.9,
        "coupon": rng.choice([None, None, "SPRING10"]), "total": money(),
        "status": rng.choice(["NEW", "SHIPPED", "DELIVERED"]),
        "customer": {"id": rng.randrange(10**7), "name": words(rng, 2), "email": email, "address": address},
        "items": [
            {"sku": f"SKU-{rng.randrange(10**6):06}", "title": words(rng, 4), "quantity": rng.randint(1, 5),
             "price": money()} for _ in range(rng.randint(1, 6))],
    }


READING = record(
    "Reading", sensor="int", time=TIMESTAMP, sequence="long", temperature="double", humidity="float",
    latitude="double", longitude="double", battery=["null", "int"], samples={"type": "array", "items": "double"})


def reading(rng: random.Random) -> Record:
    """Only numbers. The samples need all 16 or 17 digits."""
    return {
        "sensor": rng.randrange(10**5), "time": NOW + rng.randrange(10**9), "sequence": rng.randrange(10**9),
        "temperature": round(rng.uniform(-20, 40), 2), "humidity": round(rng.uniform(0, 100), 1),
        "latitude": round(rng.uniform(-90, 90), 6), "longitude": round(rng.uniform(-180, 180), 6),
        "battery": rng.choice([None, rng.randrange(100)]), "samples": [rng.gauss(0, 10) for _ in range(8)],
    }


SHAPES = {"events": (EVENT, event), "orders": (ORDER, order), "readings": (READING, reading)}


def payloads_of(shape: str) -> list[bytes]:
    schema, make = SHAPES[shape]
    rng, parsed, payloads = random.Random(1), fastavro.parse_schema(schema), []
    for _ in range(2000):
        stream = io.BytesIO()
        fastavro.schemaless_writer(stream, parsed, make(rng))
        payloads.append(stream.getvalue())
    return payloads


def rate(decode: Callable[[bytes], object], payloads: list[bytes], seconds: float) -> float:
    start, size = time.perf_counter(), 0
    while time.perf_counter() - start < seconds:
        for payload in payloads:
            decode(payload)
        size += sum(map(len, payloads))
    return size / (time.perf_counter() - start)


def measure(run: Any, given: Any) -> Figures:
    shape = given.shape
    schema, payloads = json.dumps(SHAPES[shape][0]), payloads_of(shape)
    parsed, encoder = fastavro.parse_schema(SHAPES[shape][0]), json.JSONEncoder(default=str)

    def objects(payload: bytes) -> object:
        return fastavro.schemaless_reader(io.BytesIO(payload), parsed, None)

    with Probe("AVRO") as probe:
        decoded = probe.ask(schema, decode=payloads)["decoded"]
        timed = probe.ask(schema, decode=payloads, milliseconds=round(1000 * given.seconds))
    yield "bytes of Avro", statistics.mean(map(len, payloads))
    yield "bytes of JSON", statistics.mean(len(item["json"].encode()) for item in decoded)
    yield "Strom to JSON, MB/s", timed["bytesPerSecond"] / 1e6
    for name, decode in ("objects", objects), ("JSON", lambda payload: encoder.encode(objects(payload))):
        yield f"fastavro {fastavro.__version__} to {name}, MB/s", rate(decode, payloads, given.seconds) / 1e6
