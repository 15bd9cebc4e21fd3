"""Protobuf beside Python's. A table gets three messages of a file, in three versions."""

import decimal
import re

from google.protobuf import descriptor_pool, json_format
from google.protobuf.descriptor import FieldDescriptor as Field
from google.protobuf.message import DecodeError
from lib import random_protobuf
from lib.lake_tables.table import Record, Text, check_value, frame, mutated, zigzag

AS_TEXT = ["Any", "Struct", "Value", "ListValue"]
SCALAR_LINE = re.compile(rf"(?:optional|repeated|) (?:{'|'.join(random_protobuf.SCALARS)}) (a_field\d+) = .*")


class Expectation:
    """What the manual promises for a message, under a schema that lacks the fields in `dropped`."""

    def __init__(self, message, dropped, knows_json):
        self.dropped, self.knows_json, self.is_cut = dropped, knows_json, False
        self.value = self.message(message, ())

    def message(self, message, path):
        descriptor = message.DESCRIPTOR
        name, pool = descriptor.name, descriptor.file.pool
        fields = [*descriptor.fields, *pool.FindAllExtensions(descriptor)]
        if name in AS_TEXT or not fields or descriptor in path:
            if not self.knows_json:
                return Text()
            expected = json_format.MessageToDict(message, preserving_proto_field_name=True, descriptor_pool=pool)
            return Text(lambda value: random_protobuf.same_json(value, expected))
        if name == "Timestamp":
            self.is_cut |= message.nanos % 1000 != 0
            return message.seconds * 10**6 + message.nanos // 1000
        if name.endswith("Value"):
            return message.value
        return {
            field.full_name.replace(".", "_") if field.is_extension else field.name:
            self.field(message, field, (*path, descriptor))
            for field in fields if field.name not in self.dropped}

    def field(self, message, field, path):
        value = message.Extensions[field] if field.is_extension else getattr(message, field.name)
        if field.message_type and field.message_type.GetOptions().map_entry:
            keys, values = field.message_type.fields
            return sorted((self.single(keys, key, path), self.single(values, value[key], path)) for key in value)
        if field.is_repeated:
            return [self.single(field, item, path) for item in value]
        if field.has_presence and not (message.HasExtension(field) if field.is_extension else message.HasField(field.name)):
            return None
        return self.single(field, value, path)

    def single(self, field, value, path):
        if field.message_type:
            return self.message(value, path)
        if field.enum_type:
            return getattr(field.enum_type.values_by_number.get(value), "name", str(value))
        return decimal.Decimal(value) if field.cpp_type == Field.CPPTYPE_UINT64 else value


def with_sorted_maps(cell):
    if isinstance(cell, dict):
        return {name: with_sorted_maps(inner) for name, inner in cell.items()}
    if isinstance(cell, list) and cell and isinstance(cell[0], tuple):
        return sorted((key, with_sorted_maps(inner)) for key, inner in cell)
    return [with_sorted_maps(item) for item in cell] if isinstance(cell, list) else cell


def older(rng, text):
    """The text without some fields, and their names. No message becomes empty."""
    lines, dropped = text.split("\n"), set()
    for index in range(0, len(lines) - 1, 2):
        found = SCALAR_LINE.fullmatch(lines[index])
        if found and SCALAR_LINE.fullmatch(lines[index + 1]) and rng.random() < 0.7:
            lines[index] = ""
            dropped.add(found[1])
    return "\n".join(lines), dropped


def samples(rng, descriptor):
    """Payloads, with the way in which each came about."""
    messages = [random_protobuf.new_message(descriptor) for _ in range(4)]
    for message in messages:
        random_protobuf.fill(rng, message, 3)
    payloads = [message.SerializeToString() for message in messages]
    odd = [("merged", payloads[0] + payloads[1]), ("unknown", payloads[2] + random_protobuf.UNKNOWN)]
    return [("plain", payload) for payload in payloads] + odd + [("mutated", mutated(rng, p)) for p in payloads]


def check_row(row, descriptor, way, payload, dropped, knows_json):
    message = random_protobuf.new_message(descriptor)
    try:
        message.MergeFromString(payload)
    except DecodeError:
        assert way == "mutated"
        return
    if way == "mutated":
        size = len(message.SerializePartialToString())
        message.DiscardUnknownFields()
        if row["__value"] is not None or len(message.SerializePartialToString()) != size:
            return
    if way == "merged" and re.search("a key comes twice", row["__error"] or ""):
        return
    expectation = Expectation(message, dropped, knows_json and way == "plain")
    is_record = isinstance(expectation.value, dict)
    check_value(with_sorted_maps(row), expectation.value, is_record)
    if expectation.is_cut or way == "unknown" and is_record:
        assert row["__value"] is not None, f"{row} has lost something"
    else:
        assert row["__value"] is None or dropped, row


def files(rng, count):
    """Texts, each with the descriptor of its file."""
    texts = [random_protobuf.RandomFile(rng, f"p{index}").text for index in range(count)]
    imports, compiled = random_protobuf.compile_files(texts)
    pool = descriptor_pool.DescriptorPool()
    for file in [*imports, *compiled]:
        pool.Add(file)
    return [(text, pool.FindFileByName(file.name)) for text, file in zip(texts, compiled)]


def check(writer, rng, text, file):
    old, dropped = older(rng, text)
    items, records = [], []
    # The last version renames the fields. They keep their columns, which have the first names.
    for number, lacks in enumerate([dropped, set(), set()], 1):
        for position, name in enumerate(["M0", "M1", "M2"]):
            descriptor = file.message_types_by_name[name]
            prefix = frame(number) + (zigzag(1) + zigzag(position) if position else b"\0")
            for way, payload in samples(rng, descriptor):
                items.append((descriptor, way, payload, lacks, number == 2))
                in_header = Record(payload, headers=[(b"__value_schema_id", prefix)])
                records.append(in_header if rng.random() < 0.2 else Record(prefix + payload))
    rows = writer.rows(records, "PROTOBUF", [old, text, text.replace("a_field", "renamed")], value="schema")
    for row, item in zip(rows, items):
        try:
            check_row(row, *item)
        except AssertionError as error:
            raise AssertionError(f"{item} of {text}") from error
    return rows
