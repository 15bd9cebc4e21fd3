"""Ids by which the rows of a table are found in a copy of it. They stay the same through the table's merges."""

from __future__ import annotations

from typing import Any, List

from strom.lake._catalog import needed
from strom.lake._following import CHANGE, PLACE


def id_columns(schema: Any) -> List[str]:
    """In a history, one record can make several rows."""
    return [*PLACE, CHANGE, "__key"] if CHANGE in schema.names else list(PLACE)


def row_ids(rows: Any) -> Any:
    """An array with the id of each row of a table or a batch."""
    arrow, compute = needed("pyarrow"), needed("pyarrow.compute")
    parts = [rows[name] if name == "__key" else rows[name].cast(arrow.string()) for name in id_columns(rows.schema)]
    joined = compute.binary_join_element_wise(
        *(part.cast(arrow.large_binary()) for part in parts), arrow.scalar(b":", arrow.large_binary()), null_handling="replace")
    return joined.combine_chunks() if isinstance(joined, arrow.ChunkedArray) else joined
