"""Turns what a caller wants to write into batches of Arrow, and their schema into the columns of a new table."""

# pyarrow is optional and not typed.
# mypy: disable-error-code="import-not-found,import-untyped"
from __future__ import annotations

import importlib
import os
import re
from datetime import date, datetime, time
from decimal import Decimal
from typing import Any, Callable, Dict, Iterable, Iterator, List, Mapping, NamedTuple, Tuple
from uuid import UUID

import pyarrow
from pyarrow import types

#: The most digits of a decimal column.
MAX_PRECISION = 38
_REFUSALS = (pyarrow.ArrowException, OverflowError, TypeError, ValueError)
#: Arrow stores these types of pandas as numbers that mean nothing without them.
_OF_PANDAS = ("pandas.period", "pandas.interval")


class Frame(NamedTuple):
    schema: Any
    batches: Iterable[Any]
    #: Whether the types come from the values, so that later values may have more digits.
    is_inferred: bool = False

    def declared(self, name: str) -> Dict[str, Any]:
        """A column as PUT /table takes it."""
        return _declared(name, self.schema.field(name).type, self.is_inferred)


def frame_of(rows: Any, prepare: Callable[[str, Any], Any] = lambda _, values: values) -> Frame:
    """Files and readers are read batch by batch. `prepare` may change the values of each column that Arrow does not have yet."""
    if isinstance(rows, (str, os.PathLike)):
        try:
            file = importlib.import_module("pyarrow.parquet").ParquetFile(rows)
        except pyarrow.ArrowInvalid:
            raise ValueError(f"{rows} is not a Parquet file; `strom table load` takes CSV and JSON") from None
        return Frame(_checked(file.schema_arrow), file.iter_batches(10_000))
    if isinstance(rows, (list, tuple)):
        for number, row in enumerate(rows):
            if not isinstance(row, Mapping):
                raise TypeError(f"row {number} is not a dictionary")
        return _inferred(((name, [row.get(name) for row in rows]) for name in dict.fromkeys(name for row in rows for name in row)), prepare)
    if hasattr(rows, "reset_index") and hasattr(rows, "columns"):
        return _inferred([*_index_of(rows), *rows.items()], prepare)
    if hasattr(rows, "get_columns"):
        # polars gives Arrow only the addresses of Python's objects.
        arrays = [_column(each.name, prepare(each.name, each.to_list())) if str(each.dtype) == "Object" else each.to_arrow()
                  for each in rows.get_columns()]
        rows = pyarrow.table(arrays, rows.columns)
    elif hasattr(rows, "to_arrow"):
        rows = rows.to_arrow()
    if not hasattr(rows, "__arrow_c_stream__"):
        raise TypeError(f"strom.write takes a frame of pandas, polars or Arrow, a list of dictionaries, or a Parquet file, not {type(rows).__name__}")
    reader = rows if isinstance(rows, pyarrow.RecordBatchReader) else pyarrow.RecordBatchReader.from_stream(rows)
    return Frame(_checked(reader.schema), reader)


def _checked(schema: Any) -> Any:
    for field in schema:
        name = (field.metadata or {}).get(b"ARROW:extension:name", b"").decode()
        for each in _OF_PANDAS:
            if name == each or f"extension<{each}" in str(field.type):
                raise unsupported(field.name, each)
    return schema


def _index_of(frame: Any) -> Iterator[Tuple[Any, Any]]:
    """The levels of a pandas index that say more than the frame's columns and the numbers of its rows."""
    for level, name in enumerate(frame.index.names):
        values = frame.index.get_level_values(level).to_series(index=range(len(frame)))
        if name is None and (values.dtype.kind in "iu" or values.empty):
            continue
        if name is None:
            name = "index" if frame.index.nlevels == 1 else f"level_{level}"
        if name not in frame.columns:
            yield name, values
        elif not values.equals(frame[name].reset_index(drop=True)):
            raise ValueError(f"the index and a column have the name {name}; name the index with rename_axis, or drop it with reset_index(drop=True)")


def _inferred(columns: Iterable[Any], prepare: Callable[[str, Any], Any]) -> Frame:
    found = [(str(name), _column(name, prepare(str(name), values))) for name, values in columns]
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
        if any(f"extension<{each}" in str(array.type) for each in _OF_PANDAS):
            raise pyarrow.ArrowInvalid
    except (OverflowError, ValueError, pyarrow.ArrowTypeError) as error:
        is_large = isinstance(error, OverflowError)
        # Among values that are no floats, NaN stands for a missing one.
        array = pyarrow.array([None if is_missing(value) else _plain(value, is_large) for value in values], from_pandas=not isinstance(values, list))
    if str(getattr(values, "dtype", "object")) == "object" and re.search("date|time", str(array.type)):
        kinds: Dict[str, str] = {}
        for path, kind in _times(list(values), ""):
            if kinds.setdefault(path, kind) != kind:
                raise ValueError(f"it has both {kinds[path]} and {kind}")
        if isinstance(values, list) and any(map(is_missing, values)):
            return pyarrow.array(values, from_pandas=True)
    return array


def is_missing(value: Any) -> bool:
    return type(value).__name__ in ("NAType", "NaTType") or (isinstance(value, float) and value != value)


def _times(value: Any, path: str) -> Iterator[Tuple[str, str]]:
    """The kinds of dates and times in a value, with their places. Arrow would give them all the kind of the first."""
    if isinstance(value, dict):
        for name, member in value.items():
            yield from _times(member, f"{path}.{name}")
    elif isinstance(value, (list, tuple)):
        for item in value:
            yield from _times(item, path)
    elif isinstance(value, time) and value.tzinfo:
        raise ValueError("a time of day cannot keep its zone; give it a date, or convert it to a text")
    elif getattr(value, "nanosecond", 0) > 0:
        raise ValueError(f"{value} has a fraction of a microsecond")
    elif isinstance(value, datetime):
        if value == value:
            yield path, "timestamps with a zone" if value.tzinfo else "timestamps"
    elif isinstance(value, date):
        yield path, "dates"


def _plain(value: Any, is_large: bool) -> Any:
    """Only a decimal holds an integer beyond 64 bits, and older versions of pyarrow take a UUID only as text."""
    if isinstance(value, dict):
        return {name: _plain(member, is_large) for name, member in value.items()}
    if isinstance(value, list):
        return [_plain(item, is_large) for item in value]
    if isinstance(value, UUID) or type(value).__name__ in ("Period", "Interval"):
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
        return having("decimal", precision=MAX_PRECISION if widens else min(kind.precision, MAX_PRECISION), scale=kind.scale)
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
