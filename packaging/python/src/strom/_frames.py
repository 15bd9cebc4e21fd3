"""Turns what a caller wants to write into batches of Arrow, and their schema into the columns of a new table."""

# pyarrow is optional and not typed.
# mypy: disable-error-code="import-not-found,import-untyped"
from __future__ import annotations

import importlib
import os
from datetime import datetime
from decimal import Decimal
from typing import Any, Dict, Iterable, List, Mapping, NamedTuple
from uuid import UUID

import pyarrow
from pyarrow import types

#: The most digits of a decimal column.
_MAX_PRECISION = 38
_REFUSALS = (pyarrow.ArrowException, OverflowError, TypeError, ValueError)


class Frame(NamedTuple):
    schema: Any
    batches: Iterable[Any]
    #: Whether the types come from the values, so that later values may have more digits.
    is_inferred: bool = False

    def declared(self, name: str) -> Dict[str, Any]:
        """A column as PUT /table takes it."""
        return _declared(name, self.schema.field(name).type, self.is_inferred)


def frame_of(rows: Any) -> Frame:
    """Files and readers are read batch by batch."""
    if isinstance(rows, (str, os.PathLike)):
        try:
            file = importlib.import_module("pyarrow.parquet").ParquetFile(rows)
        except pyarrow.ArrowInvalid:
            raise ValueError(f"{rows} is not a Parquet file; `strom table load` takes CSV and JSON") from None
        return Frame(file.schema_arrow, file.iter_batches(10_000))
    if isinstance(rows, (list, tuple)):
        for number, row in enumerate(rows):
            if not isinstance(row, Mapping):
                raise TypeError(f"row {number} is not a dictionary")
        return _inferred((name, [row.get(name) for row in rows]) for name in dict.fromkeys(name for row in rows for name in row))
    if hasattr(rows, "reset_index") and hasattr(rows, "columns"):
        named = [name for name in rows.index.names if name is not None and name not in rows.columns]
        return _inferred((rows.reset_index(named) if named else rows).items())
    if hasattr(rows, "to_arrow"):
        rows = rows.to_arrow()
    if not hasattr(rows, "__arrow_c_stream__"):
        raise TypeError(f"strom.write takes a frame of pandas, polars or Arrow, a list of dictionaries, or a Parquet file, not {type(rows).__name__}")
    reader = rows if isinstance(rows, pyarrow.RecordBatchReader) else pyarrow.RecordBatchReader.from_stream(rows)
    return Frame(reader.schema, reader)


def _inferred(columns: Iterable[Any]) -> Frame:
    found = [(str(name), _column(name, values)) for name, values in columns]
    table = pyarrow.table([array for _, array in found], [name for name, _ in found])
    return Frame(table.schema, table.to_batches(), is_inferred=True)


def _column(name: str, values: Any) -> Any:
    """Arrow's errors name no row, so this looks for the shortest beginning of the column that it refuses."""
    try:
        return _array(values)
    except _REFUSALS as error:
        good, bad, reason = 0, len(values), error
    while bad - good > 1:
        middle = (good + bad) // 2
        try:
            _array(getattr(values, "iloc", values)[:middle])
            good = middle
        except _REFUSALS as error:
            bad, reason = middle, error
    raise ValueError(f"row {good}: column {name}: {reason}")


def _array(values: Any) -> Any:
    try:
        array = pyarrow.array(values)
    except (OverflowError, pyarrow.ArrowInvalid) as error:
        is_large = isinstance(error, OverflowError)
        array = pyarrow.array([_plain(value, is_large) for value in values], from_pandas=not isinstance(values, list))
    # Arrow would drop the time.
    if types.is_date(array.type) and any(isinstance(value, datetime) and value == value for value in values):
        raise ValueError("it has both dates and timestamps")
    return array


def _plain(value: Any, is_large: bool) -> Any:
    """Only a decimal holds an integer beyond 64 bits, and older versions of pyarrow take a UUID only as text."""
    if isinstance(value, dict):
        return {name: _plain(member, is_large) for name, member in value.items()}
    if isinstance(value, list):
        return [_plain(item, is_large) for item in value]
    if isinstance(value, UUID):
        return str(value)
    return Decimal(value) if is_large and type(value) is int else value


def is_text(kind: Any) -> bool:
    return str(kind) in ("string", "large_string", "string_view", "null")


def is_bytes(kind: Any) -> bool:
    return str(kind) in ("binary", "large_binary", "binary_view") or bool(types.is_fixed_size_binary(kind))


def is_list(kind: Any) -> bool:
    return hasattr(kind, "value_field")


def is_uuid(kind: Any) -> bool:
    return getattr(kind, "extension_name", "") == "arrow.uuid"


def _declared(name: str, kind: Any, widens: bool) -> Dict[str, Any]:
    def having(type_name: str, **more: Any) -> Dict[str, Any]:
        return {"name": name, "type": type_name, **more}

    def parts(*kinds: Any) -> List[Dict[str, Any]]:
        return [_declared(name, each, widens) for each in kinds]

    if is_text(kind) or is_uuid(kind):
        return having("string")
    if types.is_dictionary(kind):
        return _declared(name, kind.value_type, widens)
    if isinstance(kind, pyarrow.BaseExtensionType):
        return _declared(name, kind.storage_type, widens)
    if types.is_boolean(kind):
        return having("boolean")
    if types.is_uint64(kind):
        return having("decimal", precision=20, scale=0)
    if types.is_integer(kind):
        return having("int" if kind.bit_width < 32 or types.is_int32(kind) else "long")
    if types.is_floating(kind):
        return having("double" if kind.bit_width == 64 else "float")
    if types.is_decimal(kind):
        return having("decimal", precision=_MAX_PRECISION if widens else min(kind.precision, _MAX_PRECISION), scale=kind.scale)
    if is_bytes(kind):
        return having("binary")
    if types.is_date(kind):
        return having("date")
    if types.is_time(kind):
        return having("timeMillis")
    if types.is_timestamp(kind):
        return having("timestamptz" if kind.tz else "timestamp")
    if types.is_struct(kind):
        return having("struct", fields=[_declared(field.name, field.type, widens) for field in kind])
    if types.is_map(kind):
        return having("map", fields=parts(kind.key_type, kind.item_type))
    if is_list(kind):
        return having("list", fields=parts(kind.value_type))
    raise unsupported(name, kind)


def unsupported(name: str, kind: Any) -> TypeError:
    return TypeError(f"column {name}: a table has no type for {kind}; convert it to a number or a text")
