"""Declares what a frame's values need of a table's columns, so that the broker widens no column further than that."""

# pyarrow is optional and not typed.
# mypy: disable-error-code="import-not-found,import-untyped"
from __future__ import annotations

from decimal import Decimal, InvalidOperation
from typing import Any, Dict, List, Optional, Sequence, Tuple

import pyarrow
from pyarrow import compute, types

from strom._frames import MAX_PRECISION, Frame, frame_of, is_text
from strom._json import Column, column_of, plain_name

_NESTED = ("struct", "list", "map")


def widening(frame: Frame, names: Sequence[str], columns: Sequence[Column]) -> Tuple[Frame, List[Dict[str, Any]], Optional[Frame]]:
    """The frame, which it reads into memory; the member `widen` of PATCH /table; and rows that fit now if the frame fits afterwards."""
    table = pyarrow.Table.from_batches(frame.batches, frame.schema)
    wanted = []
    trial = {}
    for name in names:
        _, column = column_of(name, columns)
        if not column or (column["type"] in _NESTED and not column.get("variant")):
            wanted.append({**frame.declared(name), "name": column.get("name", plain_name(name))})
        elif column["part"] == "value" and column["type"] in ("long", "decimal") and (needed := _needed(table[name], column)):
            wanted.append({"name": column["name"], **needed})
            trial[name] = _with_zeros(table[name])
        else:
            trial[name] = table[name]
    # No row of the trial could lack a nested column that is required.
    can_try = trial and not any(column["required"] and column["type"] in _NESTED and column["part"] == "value" for column in columns)
    return frame._replace(batches=table.to_batches()), wanted, frame_of(pyarrow.table(trial)) if can_try else None


def _with_zeros(values: Any) -> Any:
    """Puts 0, which every column of numbers takes, in the place of each number."""
    if not is_text(values.type):
        return compute.if_else(values.is_valid(), 0, None)
    texts = values.cast(pyarrow.string())
    others = [text for text in texts.unique().to_pylist() if _number(text) is None]
    return compute.if_else(compute.is_in(texts, pyarrow.array(others, pyarrow.string())), texts, "0")


def _needed(values: Any, column: Column) -> Optional[Dict[str, Any]]:
    """The narrowest type for the numbers among some values; a decimal column stays one, so that money keeps its digits."""
    numbers = [number for number in map(_number, values.unique().to_pylist()) if number is not None]
    if not numbers:
        return None
    scale = max(len(f"{number:f}".partition(".")[2].rstrip("0")) for number in numbers)
    size = max(number.copy_abs() for number in numbers)
    if column["type"] == "long" and not scale and size < 1 << 63:
        return {"type": "int" if size < 1 << 31 else "long"}
    precision = max(1, max(0, size.adjusted() + 1) + scale)
    is_exact = column["type"] == "decimal" or types.is_decimal(values.type) or types.is_integer(values.type) or is_text(values.type)
    return {"type": "decimal", "precision": precision, "scale": scale} if is_exact and precision <= MAX_PRECISION else {"type": "double"}


def _number(value: Any) -> Optional[Decimal]:
    try:
        number = Decimal(str(value))
    except InvalidOperation:
        return None
    return number if number.is_finite() else None
