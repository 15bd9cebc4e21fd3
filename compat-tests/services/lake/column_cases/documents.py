"""JSON beside Python's: with a schema, as text, and as a Variant that DuckDB reads."""

import contextlib
import decimal
import json
import math
import re
import struct

import duckdb
from lib.lake_tables.table import Bad, Record, Text, check_value, frame, mutated

NAMES = ["a", "b", "order-id", "1st", "ü", "a_name_that_is_longer_than_the_others", 'q"']
CHARACTERS = 'abc xyz019"\\/\n\t\x00\x1f\x7fé€\u2028😀'


def number_text(rng):
    digits = str(rng.randrange(10 ** rng.randint(1, 25)))
    random_bits = struct.unpack("d", rng.randbytes(8))[0]
    return rng.choice(["", "-"]) + rng.choice([
        digits, f"{digits[:6]}.{digits}", f"0.{digits}", f"{digits[:17]}e{rng.randint(-30, 30)}", "0", "0.0", "1E+2",
        repr(rng.random() * 10 ** rng.randint(-12, 17)), repr(abs(random_bits) if math.isfinite(random_bits) else 1.5),
        str(2 ** rng.randint(0, 64) + rng.randint(-1, 1))])


def string_text(rng):
    return json.dumps("".join(rng.choices(CHARACTERS, k=rng.choice([0, 3, 20, 70]))), ensure_ascii=rng.random() < 0.5)


def joined(rng, brackets, parts):
    blank = rng.choice(["", "", " ", "\r\n\t"])
    return brackets[0] + blank + f"{blank},{blank}".join(parts) + blank + brackets[1]


def members(rng, texts):
    pairs = [f"{json.dumps(name, ensure_ascii=rng.random() < 0.5)} : {text}" for name, text in texts.items()]
    return joined(rng, "{}", rng.sample(pairs, len(pairs)) if rng.random() < 0.5 else pairs)


def any_text(rng, depth):
    kind, count = rng.random(), rng.choice([0, 1, 3, 3, 300 if depth == 1 and rng.random() < 0.1 else 2])
    if depth and kind < 0.25:
        return joined(rng, "[]", [any_text(rng, depth - 1) for _ in range(count)])
    if depth and kind < 0.6:
        names = rng.sample(NAMES, count) if count < 9 else [f"k{rng.randrange(10**4)}" for _ in range(count)]
        return members(rng, {name: any_text(rng, depth - 1) for name in names})
    return rng.choice([number_text(rng), number_text(rng), string_text(rng), "true", "false", "null"])


def random_schema(rng, depth):
    """A schema, and its form without the keywords that only wrap it."""
    kind = rng.choice(["boolean", "integer", "number", "string", "mixed"] + ["array", "map", "object", "object"] * depth)
    if kind == "mixed":
        return rng.choice([{}, True, {"type": ["string", "number"]}, {"type": "object"}]), {"type": kind}
    schema, form = {"type": kind}, {"type": kind}
    if kind in ("array", "map"):
        inner, form["inner"] = random_schema(rng, depth - 1)
        schema = {"type": "array", "items": inner} if kind == "array" else {"type": "object", "additionalProperties": inner}
        if kind == "map" and inner in ({}, True):
            form = {"type": "mixed"}
    elif kind == "object":
        pairs = {name: random_schema(rng, depth - 1) for name in rng.sample(NAMES, rng.randint(1, 5))}
        form.update(members={name: pair[1] for name, pair in pairs.items()}, is_open=rng.random() < 0.7)
        schema.update(properties={name: pair[0] for name, pair in pairs.items()}, additionalProperties=form["is_open"])
    wrapped = [{"allOf": [schema]}, {"oneOf": [{"type": "null"}, schema]}, {**schema, "type": [schema["type"], "null"]}]
    return rng.choice([schema] * 3 + wrapped), form


def text_of(rng, form):
    kind, count = form["type"], rng.choice([0, 1, 3])
    if kind == "mixed" or rng.random() < 0.02:
        return any_text(rng, 2)
    if kind == "array":
        return joined(rng, "[]", [text_of(rng, form["inner"]) for _ in range(count)])
    if kind == "map":
        return members(rng, {name: text_of(rng, form["inner"]) for name in rng.sample(NAMES, count)})
    if kind == "object":
        texts = {name: text_of(rng, inner) for name, inner in form["members"].items() if rng.random() < 0.8}
        more = {name: any_text(rng, 2) for name in ["other", "__extra"] if rng.random() < 0.05 + 0.3 * form["is_open"]}
        return members(rng, texts | more)
    whole = str(rng.randint(-(2**63), 2**63) >> rng.randrange(64)) + rng.choice(["", "", ".00", "0e-1"])
    return {"boolean": rng.choice(["true", "false"]), "integer": whole, "number": number_text(rng)}.get(kind) or string_text(rng)


class Members(list):
    """The pairs of an object, of which two may have the same name."""


def refuse(word):
    raise ValueError(word)


def exact(text):
    """Python's decimals have no exponents of 19 digits."""
    return decimal.Decimal(re.sub(r"(?<=[eE])([+-]?)0*[1-9]\d{6,}", r"\g<1>999999", text))


EXACT = {"parse_float": exact, "parse_int": exact, "parse_constant": refuse, "object_pairs_hook": Members}


def parsed(payload):
    try:
        value = json.loads(payload.decode("utf-8-sig"), **EXACT)
        json.dumps(value, ensure_ascii=False, default=str).encode()  # It refuses half of a surrogate pair.
        return value
    except ValueError:
        raise Bad from None


def double(number, losses):
    if not math.isfinite(float(number)):
        raise Bad
    _, digits, exponent = number.as_tuple()
    is_long = len("".join(map(str, digits)).rstrip("0")) > 17
    is_tiny = number != 0 and abs(float(number)) < 2.2250738585072014e-308
    if is_long or is_tiny or exponent == 0 and decimal.Decimal(float(number)) != number:
        losses.append(number)
    return float(number)


def cell(form, value, losses):
    """What the manual promises. Numbers that a double does not hold are added to `losses`."""
    kind = form["type"]
    if value is None or kind == "mixed":
        return None if value is None else Text(lambda other: repr(other) == repr(value), **EXACT)
    kinds = {"boolean": bool, "string": str, "array": list, "map": Members, "object": Members}
    if type(value) is not kinds.get(kind, decimal.Decimal):
        raise Bad
    if kind == "integer":
        if not -(2**63) <= value < 2**63 or value != int(value):
            raise Bad
        return int(value)
    if kind in ("boolean", "string", "number"):
        return double(value, losses) if kind == "number" else value
    if kind == "array":
        return [cell(form["inner"], item, losses) for item in value]
    own = [(name, inner) for name, inner in value if name in form.get("members", [name])]
    extra = Members(pair for pair in value if pair[0] not in form.get("members", [pair[0]]))
    if len(dict(own)) < len(own) or extra and not form["is_open"]:
        raise Bad
    if kind == "map":
        return [(name, cell(form["inner"], inner, losses)) for name, inner in own]
    fields = {re.sub(r'[-"]|^(?=\d)', "_", name): cell(form["members"][name], inner, losses) for name, inner in own}
    return fields | {"__extra": cell({"type": "mixed"}, extra or None, losses)}


def with_mutants(rng, texts):
    return [text.encode() for text in texts] + [mutated(rng, text.encode()) for text in texts]


def check_schemas(writer, rng):
    versions = [random_schema(rng, 3) for _ in range(3)]
    items = [
        (number, form, payload) for number, (_, form) in enumerate(versions, 1)
        for payload in with_mutants(rng, [text_of(rng, form) for _ in range(10)])]
    rng.shuffle(items)
    records = [Record(frame(number) + payload) for number, _, payload in items]
    rows = writer.rows(records, "JSON", [json.dumps(schema) for schema, _ in versions])
    for (_, form, payload), row in zip(items, rows):
        try:
            losses = []
            check_value(row, cell(form, parsed(payload), losses), form["type"] == "object")
            assert (row["__value"] is not None) == bool(losses), f"{row} of {payload} loses {losses}"
        except Bad:
            assert row["__error"], f"{row} of {payload} is not bad for {form}"
    return rows


def check_texts(writer, rng):
    payloads = with_mutants(rng, [any_text(rng, 3) for _ in range(50)] + ["\ufeff{}", r'["\ud800"]'])
    rows = writer.rows([Record(payload, key=payload) for payload in payloads], key="string", value="json")
    for payload, row in zip(payloads, rows):
        text = payload.decode(errors="replace")
        assert row["__key_decoded"] == (text if text.encode() == payload else None), row
        try:
            parsed(payload)
            assert (row["value"], row["__value"], row["__error"]) == (text.removeprefix("\ufeff"), None, None), row
        except Bad:
            assert row["__error"], row
    return rows


def variant(value, losses):
    """As DuckDB gives it."""
    if isinstance(value, Members):
        if len(dict(value)) < len(value):
            raise Bad
        return {name: variant(inner, losses) for name, inner in value}
    if isinstance(value, list):
        return [variant(item, losses) for item in value]
    if not isinstance(value, decimal.Decimal):
        return value
    sign, digits, exponent = value.as_tuple()
    spare = min(max(len(digits) - 38, 0), len(digits) - len("".join(map(str, digits)).rstrip("0")))
    if exponent == 0 and -(2**63) <= value < 2**63 and not (sign and value == 0):
        return int(value)
    is_decimal = 19 <= len(digits) - spare <= 38 and exponent + spare <= 0 and value.copy_abs() >= 1
    return value if is_decimal else double(value, losses)


def suits_duckdb(payload):
    """Its Python client turns objects into structs, which have no empty names and none that differ only in case."""
    names = set()
    with contextlib.suppress(ValueError):
        json.loads(payload.decode(), object_hook=lambda members: names.update(members))
    return all(name in NAMES or re.fullmatch(r"k\d+", name) for name in names)


def check_variants(writer, rng):
    payloads = with_mutants(rng, [any_text(rng, 3) for _ in range(100)] + ["1e-18", "0.5"])
    payloads = list(filter(suits_duckdb, payloads))
    writer.store([Record(payload) for payload in payloads])
    writer.convert(value="variant")
    with duckdb.connect(config={"threads": 1, "autoinstall_known_extensions": False}) as connection:
        text = "SELECT value, __value, __error, value::JSON FROM read_parquet(?) ORDER BY __offset"
        query = connection.execute(text, [writer.file])
        assert str(query.description[0][1]) == "VARIANT", query.description
        rows = query.fetchall()
    for payload, row in zip(payloads, rows, strict=True):
        try:
            losses = []
            expected = variant(parsed(payload), losses)
            assert row[:3] == (expected, payload if losses else None, None), f"{row} of {payload}, not {expected}"
            json.loads(row[3] or "null")
        except Bad:
            assert row[:2] == (None, payload) and row[2], row
    return [{"__error": row[2]} for row in rows]
