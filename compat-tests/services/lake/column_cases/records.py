"""What every record has, whatever its bytes, and how a schema is found."""

import base64

from lib.lake_tables.table import Record, decoded, frame, zigzag

LAST_MILLISECOND = 253_402_300_799_999
NAMES = [b"", b"trace", "é".encode(), b"\xff\xfe"]


def check(writer, rng):
    def data():
        return rng.choice([None, b"", rng.randbytes(rng.randrange(40)), b"\0" + rng.randbytes(7), b"\0" * 8])

    times = [-1, 0, 1_790_000_000_000, LAST_MILLISECOND, LAST_MILLISECOND + 1, 2**62]
    records = [
        Record(data(), data(), [(rng.choice(NAMES), data()) for _ in range(rng.randrange(3))], rng.choice(times))
        for _ in range(400)]
    rows = writer.rows(records, key=rng.choice(["auto", "bytes"]), value=rng.choice(["auto", "bytes"]))
    for record, row in zip(records, rows):
        time = record.timestamp * 1000 if 0 <= record.timestamp <= LAST_MILLISECOND else None
        assert (row["__timestamp"], row["__value"], row["__schema_id"]) == (time, record.value, None), row
        names = [(base64.b64encode(name) if name == NAMES[-1] else name).decode() for name, _ in record.headers]
        assert row["__headers"] == [{"key": name, "value": value} for name, (_, value) in zip(names, record.headers)]
        assert (row["__error"] is not None) == (NAMES[-1] in dict(record.headers)), row
    return rows


def check_identifiers(writer, rng):
    """More schemas than a writer keeps, named by id or by GUID."""
    numbers = [rng.randint(1, 310) for _ in range(700)]
    records = [
        rng.choice([Record(frame(n) + zigzag(n)), Record(zigzag(n), headers=[(b"__value_schema_id", guid(n))])])
        for n in numbers]
    rows = writer.rows(records, "AVRO", ['"long"'] * 300, value="schema")
    for number, row in zip(numbers, rows):
        expected = ({"value": number}, number, None) if number <= 300 else ({}, None, "value: no such schema")
        assert (decoded(row), row["__schema_id"], row["__error"]) == expected, row
    newest = writer.rows([Record(zigzag(n)) for n in numbers], "AVRO", ['"string"', '"long"'], value="latest")
    assert [(row["value"], row["__schema_id"]) for row in newest] == [(number, 2) for number in numbers]
    return rows


def guid(number):
    return b"\1" + bytes.fromhex(f"{number:032}")
