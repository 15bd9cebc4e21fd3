"""Turns Python's objects for Variants into texts of JSON, before Arrow sees them.

Arrow gives all values of a column one type. It would add the members of each dictionary to all others, and refuse most mixtures.
"""

# pyarrow is optional and not typed.
# mypy: disable-error-code="import-not-found,import-untyped"
from __future__ import annotations

import base64
import json
import math
from datetime import date, time
from decimal import Decimal
from typing import Any, List, Mapping, Sequence
from uuid import UUID

from strom._frames import is_missing
from strom._json import Column, column_of


def with_variants_as_texts(columns: Sequence[Column], name: str, values: Any) -> Any:
    """The values of a frame's column, in which a text has the place of each Variant of the table."""
    column: Column = column_of(name, columns)[1]
    if not _has_variants(column) or str(getattr(values, "dtype", "object")) != "object":
        return values
    texts: List[Any] = []
    for value in values:
        try:
            texts.append(_converted(value, column))
        except (TypeError, RecursionError) as error:
            raise ValueError(f"row {len(texts)}: column {name}: {error}") from None
    return texts


def _has_variants(column: Column) -> bool:
    return bool(column.get("variant")) or any(map(_has_variants, column.get("fields") or ()))


def _converted(value: Any, column: Column) -> Any:
    if isinstance(value, str) or not _has_variants(column):
        return value
    if value is None or is_missing(value):
        return None
    if column.get("variant"):
        # The writer refuses the bytes that were read from a topic of JSON.
        is_encoded: bool = isinstance(value, Mapping) and list(value) == ["metadata", "value"] and all(isinstance(part, bytes) for part in value.values())
        return value if is_encoded else _text(value)
    parts: Sequence[Column] = column["fields"]
    if isinstance(value, Mapping):
        return {name: _converted(member, parts[-1] if column["type"] == "map" else column_of(name, parts)[1]) for name, member in value.items()}
    if column["type"] == "map":
        return {name: _converted(member, parts[-1]) for name, member in value}
    return [_converted(item, parts[0]) for item in value] if column["type"] == "list" else value


def _text(value: Any) -> str:
    """What JSON has no type for becomes the string that a reader gets for it."""
    if value is None or (is_missing(value) and not isinstance(value, float)):
        return "null"
    if isinstance(value, Mapping):
        return "{" + ",".join(f"{json.dumps(str(name))}:{_text(member)}" for name, member in value.items()) + "}"
    if isinstance(value, (list, tuple)):
        return "[" + ",".join(map(_text, value)) + "]"
    if isinstance(value, Decimal):
        return f"{value:f}" if value.is_finite() else _text(float(value))
    if isinstance(value, float) and not math.isfinite(value):
        return f'"{json.dumps(value)}"'
    if isinstance(value, (date, time)):
        return f'"{value.isoformat()}"'
    if isinstance(value, (bytes, UUID)):
        return f'"{value if isinstance(value, UUID) else base64.b64encode(value).decode()}"'
    # numpy's arrays and numbers have this method.
    return _text(value.tolist()) if hasattr(value, "tolist") else json.dumps(value)
