"""Compares Strom's Parquet files with pyarrow's reading of them, for random nested schemas and values.

Each round writes two files whose schemas lack different fields, and has Strom merge them into a third that has all.
pyarrow must find the rows, types, field ids and statistics of each. Tools/LakeProbe writes the files.
"""

import base64
import decimal
import itertools
import json
import math
import os
import random
import struct

import pyarrow as pa
import pyarrow.parquet as pq
from lib.lake_tables.probe import Probe

#: For each type its form in Arrow, and how a value is stored.
PRIMITIVES = {
    "boolean": (pa.bool_(), "?"), "int": (pa.int32(), "<i"), "long": (pa.int64(), "<q"),
    "float": (pa.float32(), "<f"), "double": (pa.float64(), "<d"), "date": (pa.date32(), "<i"),
    "timestamp": (pa.timestamp("us"), "<q"), "timestamptz": (pa.timestamp("us", "UTC"), "<q"),
    "string": (pa.string(), None), "binary": (pa.binary(), None),
}
SCALARS = "ab\0\x7f\x80é\u07ff€\ud7ff\uffff😀\U0010ffff"


class Field:
    """A kind is a primitive, `decimal`, `variant`, `struct`, `list` or `map`. A struct's value is a dict by id."""

    def __init__(self, number, kind, required=False, children=(), digits=None):
        self.id, self.kind, self.required, self.children, self.digits = number, kind, required, list(children), digits
        self.name = f"f{number}é"

    def without_some(self, rng):
        """The field as it was before evolution added some optional fields to its structs."""
        kept = self.children
        if self.kind == "struct":
            kept = [child for child in kept if child.required or rng.random() < 0.7] or kept[-1:]
        return Field(self.id, self.kind, self.required, [child.without_some(rng) for child in kept], self.digits)

    def leaves(self):
        return [leaf for child in self.children for leaf in child.leaves()] or [self] * (1 + (self.kind == "variant"))

    def iceberg(self):
        if self.kind == "struct":
            fields = [{"id": c.id, "name": c.name, "required": c.required, "type": c.iceberg()} for c in self.children]
            return {"type": "struct", "fields": fields}
        if not self.children:
            return f"decimal({self.digits[0]}, {self.digits[1]})" if self.digits else self.kind
        result = {"type": self.kind}
        for name, child in zip(["element"] if self.kind == "list" else ["key", "value"], self.children, strict=True):
            result |= {name: child.iceberg(), f"{name}-id": child.id, f"{name}-required": child.required}
        return result


def random_field(rng, ids, depth):
    number, required = next(ids), rng.random() < 0.3
    kind = rng.choice(["struct", "list", "map"] if rng.random() < 0.15 * depth else [*PRIMITIVES, "decimal", "variant"])
    if kind == "decimal":
        precision = rng.choice([9, 10, 18, 19, 38, rng.randint(1, 38)])
        return Field(number, kind, required, digits=(precision, rng.randint(0, precision)))
    count = {"struct": rng.randint(1, 3), "list": 1, "map": 1}.get(kind, 0)
    key = [Field(next(ids), rng.choice(["string", "long"]), True)] if kind == "map" else []
    return Field(number, kind, required, key + [random_field(rng, ids, depth - 1) for _ in range(count)])


def random_primitive(rng, field):
    if field.kind in ("float", "double"):
        number = rng.choice([0.0, -0.0, math.inf, -math.inf, math.nan] + [rng.uniform(-9, 9), rng.random()] * 9)
        return struct.unpack("<f", struct.pack("<f", number))[0] if field.kind == "float" else number
    length = rng.choice([0, 1, 3, 9, 17, 64, 65, 90])
    if field.kind == "string":
        return "".join(rng.choices(rng.sample(SCALARS, 2), k=length)).encode()
    if field.kind == "binary":
        return bytes(rng.choices(rng.sample([0, 1, 127, 128, 254, 255, 255], 2), k=length))
    if field.kind == "variant":
        return b"\1\0\0", bytes([12, rng.randrange(256)])
    if field.kind == "boolean":
        return rng.random() < 0.5
    limit = 10 ** field.digits[0] - 1 if field.digits else 2 ** (31 if field.kind in ("int", "date") else 63) - 1
    return rng.choice([limit, -limit, 0, rng.randint(-limit, limit), rng.randint(-9, 9)])


def random_value(rng, field, seen):
    """Each field has its own share of nulls and of repeated values, so that runs and dictionaries come and go."""
    nulls, repeats, values = seen.setdefault(field.id, (rng.choice([0, 0.03, 0.3, 0.9]), rng.choice([0, 0.7, 1]), []))
    if not field.required and rng.random() < nulls:
        return None
    if field.kind == "struct":
        return {child.id: random_value(rng, child, seen) for child in field.children}
    if field.children:
        count = rng.choice([0, 1, 1, 2, 3])
        return [[random_value(rng, child, seen) for child in field.children] for _ in range(count)]
    if not values or rng.random() >= repeats:
        values.append(random_primitive(rng, field))
        return values[-1]
    return rng.choice(values)


def shred(field, value, leaf, repetition, definition, depth):
    """Yields Dremel's entries of a value: leaf, repetition level, definition level, and the value if there is one."""
    definition += value is not None and not field.required
    if value is None or value == []:
        yield from ((leaf + index, repetition, definition) for index in range(len(field.leaves())))
    elif not field.children:
        parts = value if field.kind == "variant" else [value]
        yield from ((leaf + index, repetition, definition, part) for index, part in enumerate(parts))
    else:
        repeats = field.kind != "struct"
        for index, items in enumerate(value if repeats else [[value.get(child.id) for child in field.children]]):
            first, level = leaf, depth + 1 if index else repetition
            for child, item in zip(field.children, items, strict=True):
                yield from shred(child, item, first, level, definition + repeats, depth + repeats)
                first += len(child.leaves())


def for_probe(leaves, entry):
    if len(entry) == 3:
        return entry
    field, value = leaves[entry[0]], entry[3]
    if isinstance(value, bytes):
        value = base64.b64encode(value).decode()
    elif field.digits:
        value = str(value)
    else:
        value = int.from_bytes(struct.pack(PRIMITIVES[field.kind][1], value), "little", signed=True)
    return [*entry[:3], value]


def check_array(field, arrow_field, array, values):
    """Compares level by level, so that no value has to fit Python's dates."""
    assert arrow_field.nullable != field.required, arrow_field
    assert array.is_null().to_pylist() == [value is None for value in values], f"nulls of field {field.id}"
    array = array.storage if isinstance(array, pa.ExtensionArray) else array
    array, values = array.drop_null(), [value for value in values if value is not None]
    if field.kind == "variant":
        assert array.to_pylist() == [{"metadata": metadata, "value": value} for metadata, value in values]
    elif field.kind == "struct":
        for index, (child, inner) in enumerate(zip(field.children, array.type, strict=True)):
            assert (inner.name, int(inner.metadata[b"PARQUET:field_id"])) == (child.name, child.id), inner
            check_array(child, inner, array.field(index), [value.get(child.id) for value in values])
    elif field.children:
        offsets, is_map = array.offsets.to_pylist(), field.kind == "map"
        assert pa.types.is_map(array.type) == is_map, array.type
        assert [end - start for start, end in itertools.pairwise(offsets)] == [len(value) for value in values]
        entries = array.values[offsets[0]:offsets[-1]]
        for index, child in enumerate(field.children):
            inner = entries.type[index] if is_map else array.type.value_field
            assert int(inner.metadata[b"PARQUET:field_id"]) == child.id, inner
            items = [item[index] for value in values for item in value]
            check_array(child, inner, entries.field(index) if is_map else entries, items)
    elif field.digits:
        assert array.type == pa.decimal128(*field.digits), array.type
        assert [int(number.scaleb(field.digits[1])) for number in array.to_pylist()] == values
    else:
        kind, form = PRIMITIVES[field.kind]
        assert array.type == kind, array.type
        found = array.cast({"<i": pa.int32(), "<q": pa.int64(), None: pa.binary()}.get(form, kind)).to_pylist()
        assert repr(found) == repr(values), f"values of field {field.id}"


def check_bounds(field, values, lower, upper):
    values = [value for value in values if value == value and field.kind != "variant"]
    if not values:
        assert lower is upper is None, (lower, upper)
        return
    least, greatest = min(values), max(values)
    if isinstance(least, float):
        least, greatest = least or -0.0, greatest or 0.0
    if isinstance(least, bytes) and len(least) > 64:
        assert least.startswith(lower) and 60 < len(lower) <= 64, (lower, least)
        least = lower
    if isinstance(greatest, bytes) and len(greatest) > 64:
        assert upper is None or (upper > greatest and len(upper) <= 64), (upper, greatest)
        greatest = upper
    assert repr((lower, upper)) == repr((least, greatest)), (field.kind, lower, upper, least, greatest)
    if field.kind == "string":
        (lower + (upper or b"")).decode()


def stored(field, data):
    """The value of a bound's bytes."""
    if data is None or field.kind in ("string", "binary"):
        return data
    if field.digits:
        return int.from_bytes(data, "big" if field.digits[0] > 18 else "little", signed=True)
    return struct.unpack(PRIMITIVES[field.kind][1], data)[0]


def check_file(path, root, groups, summary):
    file, rows = pq.ParquetFile(path, page_checksum_verification=True), [row for group in groups for row in group]
    table = file.read()
    table.validate(full=True)
    check_array(root, pa.field("row", pa.int8(), False), table.to_struct_array().combine_chunks(), rows)
    assert (summary["bytes"], summary["rows"]) == (os.path.getsize(path), len(rows))
    leaves, footers = root.leaves(), [file.metadata.row_group(index) for index in range(file.num_row_groups)]
    firsts = [footer.column(0) for footer in footers]
    assert summary["offsets"] == [first.dictionary_page_offset or first.data_page_offset for first in firsts]
    entries = [[[] for _ in leaves] for _ in groups]
    for group, columns in zip(groups, entries, strict=True):
        for entry in (entry for row in group for entry in shred(root, row, 0, 0, 0, 0)):
            columns[entry[0]].append(entry[3:])
    for index, (field, told) in enumerate(zip(leaves, summary["columns"], strict=True)):
        chunks = [footer.column(index) for footer in footers]
        for chunk, columns in zip(chunks, entries, strict=True):
            values, found = [entry[0] for entry in columns[index] if entry], chunk.statistics
            assert (chunk.num_values, found.null_count) == (len(columns[index]), len(columns[index]) - len(values))
            if found.has_min_max:
                assert all(value == value for value in values), "bounds beside NaN"
                bounds = [stored(field, x) if isinstance(x, bytes) else x for x in (found.min_raw, found.max_raw)]
                check_bounds(field, values, *bounds)
            elif values and field.kind != "variant":
                assert any(v != v or (isinstance(v, bytes) and len(v) > 64) for v in values), "no bounds"
        every = [entry for columns in entries for entry in columns[index]]
        values = [entry[0] for entry in every if entry]
        counts = [len(every), len(every) - len(values), sum(value != value for value in values)]
        assert [told["values"], told["nulls"], told["nans"]] == counts, (told, counts)
        assert told["bytes"] == sum(chunk.total_compressed_size for chunk in chunks)
        bounds = [None if told[end] is None else base64.b64decode(told[end]) for end in ("lower", "upper")]
        check_bounds(field, values, *(stored(field, bound) for bound in bounds))
    if any(leaf.kind == "variant" for leaf in leaves):
        assert "(Variant(1))" in str(file.schema), file.schema


def write(probe, rng, path, root, groups):
    """Rows that are begun and taken back lie between the others."""
    leaves, asked = root.leaves(), []
    for group in groups:
        asked.append([])
        for _, same in itertools.groupby(group, id):
            same = list(same)
            entries = [for_probe(leaves, entry) for entry in shred(root, same[0], 0, 0, 0, 0)]
            if rng.random() < 0.1:
                asked[-1].append({"entries": entries[:rng.randint(0, len(entries))], "discard": True})
            asked[-1].append({"entries": entries, "times": len(same)})
    check_file(path, root, groups, probe.ask(path=path, schema=root.iceberg(), groups=asked))


def random_files(rng):
    ids = itertools.count(1)
    root = Field(0, "struct", True, [random_field(rng, ids, 4) for _ in range(rng.randint(1, 5))])
    files, seen = [], {}
    for old in root.without_some(rng), root.without_some(rng):
        sizes = rng.choices([1, 7, 8, 9, 40], k=rng.randint(1, 2))
        files.append((old, [[random_value(rng, old, seen) for _ in range(size)] for size in sizes]))
    return root, files


def large_files(rng):
    """Several pages to a chunk, indices of more than eight bits, and dictionaries that are given up."""
    blobs = Field(1, "list", children=[Field(2, "binary")])
    root = Field(0, "struct", True, [blobs, Field(3, "long"), Field(4, "int", True), Field(5, "string")])
    rows = [{3: rng.randrange(600), 4: number} for number in range(4200)]
    for _ in range(5):
        rows += [{1: [[rng.randbytes(1000)], [None], [b""]], 4: -1, 5: b"x" * rng.randrange(700)}] * 600
    return root, [(root, [rows]), (root, [[{1: [[rng.randbytes(3) * 200_000]], 4: 0} for _ in range(3)]])]


def test_random_files_agree_with_pyarrow(seed, tmp_path):
    with Probe("parquet") as probe, decimal.localcontext(prec=50):
        for number in range(100):
            rng = random.Random(f"{seed} {number}")
            root, files = random_files(rng) if number else large_files(rng)
            paths, merged = [f"{tmp_path}/{index}" for index in range(len(files))], f"{tmp_path}/merged"
            try:
                for path, (schema, groups) in zip(paths, files, strict=True):
                    write(probe, rng, path, schema, groups)
                rows = [row for _, groups in files for group in groups for row in group]
                check_file(merged, root, [rows], probe.ask(path=merged, schema=root.iceberg(), merge=paths))
            except Exception:
                print(f"seed {seed}, round {number}\nschema: {json.dumps(root.iceberg())}")
                raise
