"""Writes records through `LakeProbe columns`, and reads their rows with pyarrow."""

import collections
import json
import math
import re
import struct
import tempfile

import pyarrow as pa
import pyarrow.parquet as pq

from .probe import Probe

OWN = "__partition __leader_epoch __offset __timestamp __key __headers __value __schema_id __error __schema_name".split()
Record = collections.namedtuple("Record", "value key headers timestamp", defaults=(None, (), 1_790_000_000_000))


class Bad(Exception):
    """The manual says that no column can hold this value."""


class Text:
    """A cell of JSON text, which a function judges after it has been parsed."""

    def __init__(self, judge=lambda _: True, **options):
        self.judge, self.options = judge, options


def varint(number):
    """Of a number that is not negative."""
    data = bytearray()
    while number >= 0x80:
        data.append(number & 0x7F | 0x80)
        number >>= 7
    return bytes(data) + bytes([number])


def zigzag(number):
    return varint(number << 1 ^ number >> 63)


def sized(data):
    return b"\1" if data is None else varint(len(data) << 1) + data


def frame(identifier):
    return struct.pack(">bi", 0, identifier)


def batches(records):
    """The records in batches of 100, without checksums."""
    for first in range(0, len(records), 100):
        own, bodies = records[first:first + 100], []
        for delta, (value, key, headers, timestamp) in enumerate(own):
            listed = zigzag(len(headers)) + b"".join(sized(name) + sized(data) for name, data in headers)
            time = zigzag(timestamp - own[0].timestamp)
            bodies.append(sized(b"\0" + time + zigzag(delta) + sized(key) + sized(value) + listed))
        body = b"".join(bodies)
        numbers = (first, 49 + len(body), 0, 2, 0, 0, len(own) - 1, own[0].timestamp, 0, -1, -1, -1, len(own))
        yield struct.pack(">qiibIhiqqqhii", *numbers) + body


class Writer(Probe):
    """A running probe, and a folder for its files."""

    def __init__(self):
        super().__init__("columns")
        self.folder = tempfile.TemporaryDirectory()
        self.batches, self.file = f"{self.folder.name}/batches", f"{self.folder.name}/rows.parquet"

    def __exit__(self, *_):
        super().__exit__()
        self.folder.cleanup()

    def store(self, records):
        with open(self.batches, "wb") as file:
            file.writelines(batches(records))

    def convert(self, kind="AVRO", schemas=(), **modes):
        """Writes the stored records as `self.file`, and returns the probe's answer."""
        listed = [{"type": kind, "schema": schema} for schema in schemas]
        return self.ask(batches=self.batches, file=self.file, schemas=listed, **modes)

    def rows(self, records, kind="AVRO", schemas=(), **modes):
        """The rows, with times as numbers. It checks what holds for each, whatever its value."""
        self.store(records)
        bad = self.convert(kind, schemas, **modes)["bad"]
        table = pq.ParquetFile(self.file).read(use_threads=False)
        table.validate(full=True)
        rows = table.cast(pa.schema(map(with_numbers, table.schema))).to_pylist()
        assert bad == sum(row["__error"] is not None for row in rows)
        for offset, (record, row) in enumerate(zip(records, rows, strict=True)):
            assert [row[name] for name in OWN[:3]] == [3, 7, offset] and row["__key"] == record.key, row
            assert row["__value"] in (None, record.value), row
            if (row["__error"] or "").startswith("value"):
                assert row["__value"] == record.value and not decoded(row), row
        return rows


def with_numbers(field):
    kind = field.type
    if pa.types.is_struct(kind):
        return field.with_type(pa.struct(map(with_numbers, kind)))
    if pa.types.is_map(kind):
        return field.with_type(pa.map_(kind.key_field, with_numbers(kind.item_field)))
    if pa.types.is_list(kind):
        return field.with_type(pa.list_(with_numbers(kind.value_field)))
    if pa.types.is_timestamp(kind):
        return field.with_type(pa.int64())
    return field.with_type(pa.int32()) if pa.types.is_date(kind) else field


def filled(struct_):
    """The fields that are not null, by their names in the schema: without the suffix of a second type."""
    pairs = [(re.sub(r"__\d+$", "", name), cell) for name, cell in struct_.items() if cell is not None]
    assert len(dict(pairs)) == len(pairs), f"one field has filled two columns: {struct_}"
    return dict(pairs)


def decoded(row):
    """The columns of the decoded value."""
    return {name: cell for name, cell in filled(row).items() if name not in [*OWN, "__key_decoded"]}


def same(expected, cell):
    """A dict stands for a struct, and a list of pairs for a map."""
    if isinstance(expected, Text):
        return isinstance(cell, str) and expected.judge(json.loads(cell, **expected.options))
    if isinstance(expected, dict):
        if not isinstance(cell, dict):
            return False
        expected, cell = filled(expected), filled(cell)
        return expected.keys() == cell.keys() and all(same(expected[name], cell[name]) for name in cell)
    if type(expected) is not type(cell):
        return False
    if isinstance(expected, (list, tuple)):
        return len(expected) == len(cell) and all(map(same, expected, cell))
    if isinstance(expected, float):
        return math.isnan(cell) if math.isnan(expected) else struct.pack("d", expected) == struct.pack("d", cell)
    return expected == cell


def check_value(row, expected, is_record):
    assert row["__error"] is None, f"{row}, not {expected}"
    assert same((expected or {}) if is_record else {"value": expected}, decoded(row)), f"{row}, not {expected}"


def mutated(rng, data):
    at = rng.randrange(len(data) + 1)
    piece = rng.choice([b"", rng.randbytes(1), bytes([rng.randrange(32)]), data[rng.randrange(at + 1):at][:30]])
    return data[:at] if rng.random() < 0.2 else data[:at] + piece + data[at + rng.randrange(2):]
