"""Compares Strom's JSON Schema with Python's jsonschema on random schemas and values."""

import copy
import json
import random

import jsonschema
import pytest

from .probe import Probe

DRAFTS = {
    4: jsonschema.Draft4Validator,
    6: jsonschema.Draft6Validator,
    7: jsonschema.Draft7Validator,
    2019: jsonschema.Draft201909Validator,
    2020: jsonschema.Draft202012Validator,
}
TYPES = ["object", "array", "string", "number", "integer", "boolean", "null"]
NAMES = ["a", "b", "ab", "\u00e9", "e\u0301"]
STRINGS = NAMES + ["", "a1", "\U0001f600", "\x1b[0m", "b b"]
# The fractions are exact in binary, so Python does not round them.
NUMBERS = [0, 2, 2.0, 3, -4, 6, 0.5, -2.25, 2**63 - 1, 2**63, 2**64 + 1]
PATTERNS = ["^a", "b$", "^.$", r"\d", r"^[a-b]{2}$", r"\u00e9", r"\s", "^(a|b)+$"]


def random_value(rng, depth=2):
    """Has neither 1 nor false: jsonschema's uniqueItems sorts true beside 1, and false beside 0."""
    kind = rng.randrange(8 if depth else 4)
    if kind < 4:
        return rng.choice([STRINGS, NUMBERS, NUMBERS[:6], [None, True]][kind])
    if kind < 6:
        return [random_value(rng, depth - 1) for _ in range(rng.randrange(4))]
    return {name: random_value(rng, depth - 1) for name in rng.sample(NAMES, rng.randrange(4))}


class Schemas:
    """Makes schemas of one draft. Strict ones leave out all that Confluent's rules are lenient about."""

    def __init__(self, rng, draft, strict=False):
        self.rng, self.draft, self.strict = rng, draft, strict

    def document(self):
        uri = DRAFTS[self.draft].META_SCHEMA["$schema"]
        return {"$schema": uri, **self.object(2, ["#/definitions/d"]), "definitions": {"d": self.object(1, [])}}

    def schema(self, depth, targets):
        if self.draft > 4 and self.rng.random() < 0.12:
            return self.rng.random() < 0.6
        if targets and self.rng.random() < 0.15:
            return {"$ref": self.rng.choice(targets)}
        return self.object(depth, targets)

    def object(self, depth, targets):
        keywords = self.assertions() | (self.applicators(depth - 1, targets) if depth else {})
        chosen = self.rng.sample(sorted(keywords), self.rng.randint(0, 4 if depth else 2))
        if depth and self.draft == 2020 and not self.strict and self.rng.random() < 0.3:
            chosen.append(self.rng.choice(["unevaluatedItems", "unevaluatedProperties"]))
        if self.strict or self.rng.random() < 0.3:
            chosen.append("type")
        return {keyword: keywords[keyword]() for keyword in chosen}

    def assertions(self):
        rng = self.rng
        keywords = {
            "type": lambda: rng.choice([rng.choice(TYPES), rng.sample(TYPES, 4)]),
            "enum": lambda: [random_value(rng, 1) for _ in range(6)],
            "multipleOf": lambda: rng.choice([2, 3]),
            "pattern": lambda: rng.choice(PATTERNS),
            "uniqueItems": lambda: rng.random() < 0.8,
        }
        bounds = ["minimum", "maximum"] + (["exclusiveMinimum", "exclusiveMaximum"] if self.draft > 4 else [])
        keywords |= dict.fromkeys(bounds, lambda: rng.choice(NUMBERS))
        sizes = [end + unit for end in ("min", "max") for unit in ("Length", "Items", "Properties", "Contains")]
        keywords |= dict.fromkeys(sizes, lambda: rng.randrange(4))
        if not self.strict:
            keywords |= {"required": lambda: rng.sample(NAMES, 1), "const": lambda: random_value(rng, 1)}
        return keywords

    def applicators(self, depth, targets):
        """Only a schema of an item or a member refers to the root: any other circle would never end."""
        rng = self.rng

        def same():
            return self.schema(depth, targets)

        def child():
            return self.schema(depth, targets + ["#"])

        def several(make):
            return lambda: [make() for _ in range(rng.randint(1, 3))]

        def named(names, make):
            return lambda: {name: make() for name in rng.sample(names, 2)}

        keywords = dict.fromkeys(["not", "if", "then", "else"], same)
        keywords |= dict.fromkeys(["additionalProperties", "contains", "propertyNames"], child)
        keywords |= dict.fromkeys(["allOf", "anyOf"], several(same))
        keywords |= {
            "properties": named(NAMES, child),
            "items": lambda: several(child)() if self.draft < 2020 and rng.random() < 0.5 else self.object(0, []),
            "prefixItems": several(child),
            "additionalItems": child,
            "dependencies": named(NAMES, lambda: rng.choice([same(), rng.sample(NAMES, 1)])),
            "dependentRequired": named(NAMES, lambda: rng.sample(NAMES, 1)),
            "dependentSchemas": named(NAMES, same),
        }
        if not self.strict:
            keywords |= {"oneOf": several(same), "patternProperties": named(PATTERNS, child)}
        # For 2019-09, jsonschema counts other items and members as evaluated than the specification does.
        if not self.strict and self.draft == 2020:
            keywords |= dict.fromkeys(["unevaluatedItems", "unevaluatedProperties"], child)
        return keywords


def check_values(probe, rng):
    """Both accept the same values, and a value comes back as it was."""
    draft = rng.choice(list(DRAFTS))
    schema = Schemas(rng, draft).document()
    judge = DRAFTS[draft](schema)
    values = [random_value(rng) for _ in range(25)]
    texts = [json.dumps(value, indent=rng.choice([None, 1])) for value in values]
    answer = probe.ask(json.dumps(schema, indent=1), encode=texts, decode=[text.encode() for text in texts])
    assert "error" not in answer, (schema, answer)
    assert answer["canonical"] == compact(schema), (schema, answer)
    assert answer["normalized"] == compact(schema, sort_keys=True), (schema, answer)
    for value, encoded, decoded in zip(values, answer["encoded"], answer["decoded"], strict=True):
        case = (json.dumps(schema), json.dumps(value), encoded, decoded)
        if judge.is_valid(value):
            assert encoded.get("payload") == compact(value).encode() and decoded.get("json") == compact(value), case
        else:
            assert "error" in encoded and encoded == decoded, case
    again = probe.ask(answer["canonical"], writer={"schema": answer["normalized"]})
    assert again.get("incompatibilities") == [], (json.dumps(schema), again)


def compact(value, **options):
    return json.dumps(value, separators=(",", ":"), ensure_ascii=False, **options)


def check_compatibility(probe, rng):
    """A reader that is called compatible accepts the values of the writer."""
    draft = rng.choice([7, 2019, 2020])
    schemas = Schemas(rng, draft, strict=True)
    old = schemas.document()
    new = copy.deepcopy(old)
    part = rng.choice([part for part in objects(new) if "type" in part])
    if rng.random() < 0.5:
        part.pop(rng.choice(sorted(part.keys() - {"type", "$schema", "definitions"}) or [""]), None)
    else:
        part.update(schemas.object(1, []))
    values = [random_value(rng) for _ in range(25)]
    for reader, writer in (old, new), (new, old):
        answer = probe.ask(json.dumps(reader), writer={"schema": json.dumps(writer)})
        assert "error" not in answer, (reader, writer, answer)
        for value in [] if answer["incompatibilities"] else filter(DRAFTS[draft](writer).is_valid, values):
            assert DRAFTS[draft](reader).is_valid(value), (json.dumps(reader), json.dumps(writer), value)


def objects(value):
    if isinstance(value, dict):
        yield value
    for child in value.values() if isinstance(value, dict) else value if isinstance(value, list) else []:
        yield from objects(child)


def damaged(rng, text):
    start = rng.randrange(len(text))
    piece = rng.choice(["", "-", "1e999999999", "[]", "{}", '"', "\\", "\\\\", "(", "{9}", "~", "%", "null", "\0"])
    return text[:start] + piece + text[start + rng.randrange(3) :]


def check_damage(probe, rng):
    """Damaged schemas and payloads get an answer: the probe's `ask` fails if it has crashed."""
    schema = Schemas(rng, rng.choice(list(DRAFTS))).document()
    wrong = copy.deepcopy(schema)
    part = rng.choice([part for part in objects(wrong) if part])
    part[rng.choice([*part, "$id", "$ref", "$anchor", "$dynamicRef"])] = random_value(rng)
    payloads = [damaged(rng, json.dumps(random_value(rng))).encode() for _ in range(5)] + [rng.randbytes(5)]
    for text in damaged(rng, json.dumps(schema)), json.dumps(wrong, indent=1):
        probe.ask(text, decode=payloads, writer={"schema": json.dumps(schema)})


@pytest.mark.release
def test_random_schemas_agree_with_jsonschema(seed):
    rng = random.Random(seed)
    with Probe("JSON") as probe:
        for _ in range(500):
            check_values(probe, rng)
            check_compatibility(probe, rng)
            check_damage(probe, rng)
