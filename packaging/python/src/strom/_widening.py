"""Declares what a frame's values need of a table's columns, so that the broker widens no column further than that."""

# pyarrow is optional and not typed.
# mypy: disable-error-code="import-not-found,import-untyped"
from __future__ import annotations

from decimal import Decimal, InvalidOperation
from typing import Any, Dict, List, Optional, Sequence, Tuple

import pyarrow
from pyarrow import types

from strom._frames import MAX_PRECISION, Frame, is_text
from strom._json import Column, column_of, plain_name


def widening(frame: Frame, names: Sequence[str], columns: Sequence[Column]) -> Tuple[Frame, List[Dict[str, Any]]]:
    """The frame, which it reads into memory, and the member `widen` of PATCH /table."""
    table = pyarrow.Table.from_batches(frame.batches, frame.schema)
    wanted = []
    for name in names:
        _, column = column_of(name, columns)
        if not column or column["type"] in ("struct", "list", "map"):
            wanted.append({**frame.declared(name), "name": column.get("name", plain_name(name))})
        elif column["part"] == "value" and column["type"] in ("long", "decimal") and (needed := _needed(table[name], column)):
            wanted.append({"name": column["name"], **needed})
    return frame._replace(batches=table.to_batches()), wanted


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
