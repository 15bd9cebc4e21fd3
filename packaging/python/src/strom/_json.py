"""Writes batches of Arrow as the JSON of POST /rows.

Each column becomes a column of JSON texts, and these are joined into rows. Arrow's kernels do both, so Python touches no single
value except bytes, UUIDs and Variants. The broker then checks the values, and encodes the records.
"""

# pyarrow is optional and not typed.
# mypy: disable-error-code="import-not-found,import-untyped"
from __future__ import annotations

import base64
import itertools
import json
import re
import struct
import unicodedata
from typing import Any, Iterable, Iterator, List, Mapping, Optional, Sequence, Tuple

import pyarrow
from pyarrow import compute, types

from strom._frames import is_bytes, is_list, is_text, is_uuid, unsupported

#: A column as GET /table describes it; empty if the table lacks it.
Column = Mapping[str, Any]

#: The most changes of a call.
MAX_ROWS = 10_000
#: A quarter of what a call may have, to spare the broker's memory.
MAX_PAGE_BYTES = 4 << 20

_SPELLINGS = {"ä": "ae", "æ": "ae", "ö": "oe", "œ": "oe", "ø": "oe", "ü": "ue", "ß": "ss", "ł": "l", "ı": "i"}
#: The types of columns that keep each digit of a number.
_EXACT = ("long", "decimal", "string")
_TEXT = pyarrow.string()
_VARIANT_PARTS = [("metadata", True), ("value", True)]
#: The bytes that need no escape in a string.
_PLAIN = bytes(range(32, 256)).translate(None, b'"\\')


def field_name(name: str) -> str:
    """The name that PUT /table gives a column in Avro, which allows only the letters of ASCII, digits and underscores."""
    def spelled(found: re.Match[str]) -> str:
        return "_" if found[0].isascii() else "".join(f"u{int(unit, 16):x}" for unit in found[0].encode("utf-16-be").hex(" ", 2).split())

    return "_" * bool(re.match("[0-9]", name)) + re.sub("[^0-9A-Za-z]", spelled, name)


def plain_name(name: str) -> str:
    """The name that `strom table load` gives a column: `Größe (cm)` becomes `Groesse_cm`."""
    def spelled(letter: str) -> str:
        plain = _SPELLINGS.get(letter.lower()) or unicodedata.normalize("NFD", letter.lower())[0]
        return letter if not plain.isascii() else plain.capitalize() if letter.isupper() else plain

    if re.fullmatch(r"(?!__)\w+", name, re.ASCII):
        return field_name(name)
    return field_name("_".join("".join(map(spelled, word)) for word in re.findall(r"[^\W_]+", name)) or "column")


def column_of(name: str, columns: Sequence[Column]) -> Tuple[str, Column]:
    """The name by which the broker knows a column of a frame, and its description."""
    for spelling in name, plain_name(name), field_name(name):
        for column in columns:
            if spelling == column["name"] or spelling in column["sourceNames"]:
                return spelling, column
    return name, {}


def pages(batches: Iterable[Any], names: Sequence[str], columns: Sequence[Column], verb: str) -> Iterator[Any]:
    """Yields arrays with a change for each row, such as `{"insert":{"id":1}},`. Each fits into a call, unless it has only one row."""
    held: List[Any] = []
    rows = size = before = 0
    for batch in batches:
        _check_floats(batch, names, columns, before)
        before += len(batch)
        step = max(1, min(MAX_ROWS, MAX_PAGE_BYTES * len(batch) // max(1, batch.nbytes)))
        for first in range(0, len(batch), step):
            # The copy has no offset, and none of the other rows' bytes.
            arrays = [pyarrow.concat_arrays([batch.column(name).slice(first, step)]) for name in names]
            for changes in _halved(_joined(f'{{"{verb}":{{', *_members(names, arrays, columns), "}},")):
                if held and (rows + len(changes) > MAX_ROWS or size + changes.nbytes > MAX_PAGE_BYTES):
                    yield pyarrow.concat_arrays(held)
                    held, rows, size = [], 0, 0
                held.append(changes)
                rows += len(changes)
                size += changes.nbytes
    if held:
        yield pyarrow.concat_arrays(held)


def _check_floats(batch: Any, names: Sequence[str], columns: Sequence[Column], before: int) -> None:
    """pandas reads integers as floats if one is missing, which changes the last digits of a long id. The broker sees only digits."""
    for name in names:
        array = batch.column(name)
        if types.is_floating(array.type) and column_of(name, columns)[1].get("type") in _EXACT:
            limit = 2.0 ** {16: 11, 32: 24, 64: 53}[array.type.bit_width]
            if (row := compute.index(compute.greater_equal(compute.abs(array.cast(pyarrow.float64())), limit), True).as_py()) >= 0:
                raise ValueError(f"row {before + row}: column {name}: the float {array[row]} may have lost digits; "
                                 'give the column as integers or texts, as dtype="Int64" or dtype=str of pandas does')


def value_texts(batch: Any, names: Sequence[str], columns: Sequence[Column]) -> Any:
    """For each row the JSON of some of its values, with commas between them; null if one is null."""
    texts = [_texts(pyarrow.concat_arrays([batch.column(name)]), name, column_of(name, columns)[1]) for name in names]
    return compute.binary_join_element_wise(*texts, ", ")


def listed(changes: Any) -> bytes:
    """The changes with commas between them."""
    return _bytes(changes)[:-1]


def _bytes(texts: Any) -> bytes:
    """The texts of an array, which lie one after the other in its buffer."""
    _, offsets, data = texts.buffers()
    start, end = (struct.unpack_from("i", offsets, 4 * (texts.offset + index))[0] for index in (0, len(texts)))
    return bytes(data[start:end]) if end > start else b""


def _halved(changes: Any) -> List[Any]:
    half = len(changes) // 2
    return _halved(changes[:half]) + _halved(changes[half:]) if half and changes.nbytes > MAX_PAGE_BYTES else [changes]


def _joined(*parts: Any) -> Any:
    """Null where a part is null."""
    # Each part costs time for each row, so neighbouring constants become one.
    runs = (["".join(run)] if is_constant else list(run) for is_constant, run in itertools.groupby(parts, lambda part: isinstance(part, str)))
    return compute.binary_join_element_wise(*itertools.chain(*runs), "")


def _members(names: Sequence[str], arrays: Sequence[Any], columns: Sequence[Column]) -> Iterator[Any]:
    for position, (name, array) in enumerate(zip(names, arrays)):
        spelling, column = column_of(name, columns)
        yield "," * bool(position) + json.dumps(spelling) + ":"
        if not array.null_count and not column.get("variant") and (parts := _string_parts(array)):
            yield from parts
        else:
            yield _texts(array, name, column).fill_null("null")


def _string_parts(array: Any) -> Optional[Tuple[str, Any, str]]:
    """The JSON strings of texts or times, as what comes before each value, the values, and what follows; None for other types."""
    kind = array.type
    if is_text(kind):
        return '"', _escaped(array.cast(_TEXT)), '"'
    if types.is_timestamp(kind):
        return '"', array.view(pyarrow.timestamp(kind.unit)).cast(_TEXT), 'Z"' if kind.tz else '"'
    return ('"', array.cast(_TEXT), '"') if types.is_date(kind) or types.is_time(kind) else None


def _texts(array: Any, name: str, column: Column) -> Any:
    """The JSON of each value, or null."""
    kind, parts = array.type, column.get("fields") or [{}]
    if column.get("variant") and is_text(kind):
        return pyarrow.array([text if text is None or _is_json(text) else json.dumps(text) for text in array.to_pylist()], _TEXT)
    if column.get("type") == "variant" and types.is_struct(kind) and [(each.name, is_bytes(each.type)) for each in kind] == _VARIANT_PARTS:
        raise ValueError(f'column {name}: the topic stores JSON, and not the bytes of a Variant; read it with variants="json"')
    if strings := _string_parts(array):
        return _joined(*strings)
    if types.is_integer(kind) or types.is_boolean(kind):
        return array.cast(_TEXT)
    if types.is_decimal(kind):
        # pyarrow 17 spells small decimals as 1.E-10, which is no JSON.
        return compute.replace_substring(array.cast(_TEXT), ".E", "E")
    if types.is_floating(kind):
        if column.get("type", "double") in ("float", "double"):
            return _numbers(array.cast(pyarrow.float64()))
        # Only a missing value puts NaN into a column of another type.
        floats = array if kind.bit_width > 16 else array.cast(pyarrow.float32())
        return compute.if_else(compute.is_nan(floats), None, _numbers(floats))
    if is_bytes(kind) or is_uuid(kind):
        spell = str if is_uuid(kind) else base64.b64encode
        return _joined('"', pyarrow.array([None if value is None else spell(value) for value in array.to_pylist()], _TEXT), '"')
    if types.is_dictionary(kind):
        values = array.dictionary.cast(_TEXT) if str(kind.value_type) == "string_view" else array.dictionary
        return _texts(values.take(array.indices), name, column)
    if isinstance(kind, pyarrow.BaseExtensionType):
        return _texts(array.storage, name, column)
    if types.is_struct(kind):
        return compute.if_else(array.is_valid(), _objects(array, name, column), None)
    if types.is_map(kind):
        entries = array.cast(pyarrow.list_(pyarrow.struct([kind.key_field, kind.item_field])))
        keys, values = entries.flatten().flatten()
        return _joined("{", _regrouped(_joined('"', _escaped(keys.cast(_TEXT)), '":', _texts(values, name, parts[-1]).fill_null("null")), entries), "}")
    if is_list(kind):
        return _joined("[", _regrouped(_texts(array.flatten(), name, parts[0]).fill_null("null"), array), "]")
    raise unsupported(name, kind)


def _is_json(text: str) -> bool:
    try:
        # JSON has no NaN, at which `int` fails. Long integers stay texts, because Python limits their digits.
        json.loads(text, parse_constant=int, parse_int=str)
    except (ValueError, RecursionError):
        return False
    return True


def _escaped(texts: Any) -> Any:
    letters = set(_bytes(texts).translate(None, _PLAIN).decode()) if len(texts) else set()
    # The backslash has the highest code among them, and must come first.
    for letter in sorted(letters, reverse=True):
        texts = compute.replace_substring(texts, letter, json.dumps(letter)[1:-1])
    return texts


def _numbers(array: Any) -> Any:
    texts = array.cast(_TEXT)
    special = compute.index_in(texts, pyarrow.array(["nan", "inf", "-inf", "-0"]))
    return compute.coalesce(pyarrow.array(['"NaN"', '"Infinity"', '"-Infinity"', "-0.0"]).take(special), texts)


def _objects(array: Any, name: str, column: Column) -> Any:
    names = [field.name for field in array.type]
    if column.get("type") != "map":
        return _joined("{", *_members(names, array.flatten(), column.get("fields", [])), "}")
    # Arrow has made a struct of dictionaries, with null for each key that only other rows have.
    entries = (_joined(f",{json.dumps(key)}:", _texts(values, name, column["fields"][1])).fill_null("") for key, values in zip(names, array.flatten()))
    return compute.replace_substring(_joined("{", *entries, "}"), "{,", "{", max_replacements=1)


def _regrouped(items: Any, lists: Any) -> Any:
    """Puts commas between the texts of the items that belong to the same list."""
    ends = compute.cumulative_sum(compute.list_value_length(lists).fill_null(0)).cast(pyarrow.int32())
    offsets = pyarrow.concat_arrays([pyarrow.array([0], pyarrow.int32()), ends])
    return compute.if_else(lists.is_valid(), compute.binary_join(pyarrow.ListArray.from_arrays(offsets, items), ","), None)
