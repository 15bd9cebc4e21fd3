"""Random Avro schemas and data, beside fastavro.

Each round makes a schema and some values. fastavro writes the payloads; Strom must print the JSON that the manual
promises, and must turn that JSON into the same bytes, so into the same branches of unions. The canonical text must be
its own canonical text and describe the same data for fastavro. Truncated payloads must be refused. A mutated payload
is refused, or it is printed as JSON that gives the same text when it is encoded and decoded again.
"""

import decimal
import json
import random

from lib.random_avro import Schemas, for_fastavro, payload_of, same, value

from .probe import Probe


def check_mutants(probe, rng, schema, payloads):
    mutants = []
    for payload in filter(None, payloads):
        position = rng.randrange(len(payload))
        mutants.append(payload[:position] + rng.randbytes(rng.randint(0, 2)) + payload[position + 1:])
    texts = [item["json"] for item in probe.ask(schema, decode=mutants)["decoded"] if "json" in item]
    encoded = probe.ask(schema, encode=texts)["encoded"]
    assert all("payload" in item for item in encoded), f"{texts} became {encoded}"
    again = probe.ask(schema, decode=[item["payload"] for item in encoded])["decoded"]
    assert probe.ask(schema, encode=[item["json"] for item in again])["encoded"] == encoded, f"{texts} became {again}"


def check(probe, schemas):
    rng, schema = schemas.rng, json.dumps(schemas.root)
    values = [value(schemas, schemas.root) for _ in range(6)]
    parsed = for_fastavro(schema)
    payloads = [payload_of(parsed, datum) for datum, _ in values]
    answer = probe.ask(schema, decode=payloads, writer={"schema": schema})
    assert answer.get("incompatibilities") == [], answer
    for (_, expected), item in zip(values, answer["decoded"], strict=True):
        assert "json" in item, item
        assert same(expected, json.loads(item["json"], parse_float=decimal.Decimal)), f"{item}, not {expected}"
        assert not set(item["json"]) & set("\n\t\x00\x1f\x7f\x85\u2028\u202e"), f"{item} is not safe to print"

    texts, canonical = [item["json"] for item in answer["decoded"]], answer["canonical"]
    damaged = [payload[:rng.randrange(len(payload))] for payload in payloads if payload] + [payloads[0] + b"\0"]
    answer = probe.ask(canonical, encode=texts, decode=damaged)
    assert answer.get("canonical") == canonical, f"{canonical} became {answer}"
    assert payload_of(for_fastavro(canonical), values[0][0]) == payloads[0], canonical
    for printed, payload, item in zip(texts, payloads, answer["encoded"], strict=True):
        assert item.get("payload") == payload, f"{printed} became {item}, not {payload}"
    assert all("error" in item for item in answer["decoded"]), f"{damaged} became {answer['decoded']}"
    if not schemas.has_empty_items(schemas.root):
        check_mutants(probe, rng, schema, payloads)


def test_random_schemas_agree_with_fastavro(seed):
    with Probe("AVRO") as probe:
        for number in range(200):
            schemas = Schemas(random.Random(f"{seed} {number}"))
            try:
                check(probe, schemas)
            except AssertionError:
                print(f"seed {seed}, round {number}\nschema: {json.dumps(schemas.root)}")
                raise
