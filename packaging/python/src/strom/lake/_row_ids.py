"""Ids by which the rows of a table are found in a copy of it. They stay the same through the table's merges."""

from __future__ import annotations

from typing import Any, Iterable, Iterator, List, Sequence, Tuple

from strom.lake._catalog import Source, needed
from strom.lake._following import CHANGE, PLACE


def id_columns(names: Sequence[str]) -> List[str]:
    """In a history, one record can make several rows."""
    return [*PLACE, CHANGE, "__key"] if CHANGE in names else list(PLACE)


def row_ids(rows: Any, *more: Any) -> Any:
    """An array with the id of each row of a table or a batch, and its values in `more` behind that."""
    arrow, compute = needed("pyarrow"), needed("pyarrow.compute")
    parts = [rows[name] if name == "__key" else rows[name].cast(arrow.string()) for name in id_columns(rows.schema.names)]
    parts += [part.cast(arrow.string()) for part in more]
    ids = compute.binary_join_element_wise(
        *(part.cast(arrow.large_binary()) for part in parts), arrow.scalar(b":", arrow.large_binary()), null_handling="replace")
    return ids.combine_chunks() if isinstance(ids, arrow.ChunkedArray) else ids


def joined(arrays: List[Any]) -> Any:
    """One array of ids."""
    arrow = needed("pyarrow")
    return arrow.chunked_array(arrays, arrow.large_binary()).combine_chunks()


def rows_with(wanted: Any, source: Source, table: Any, files: Iterable[Tuple[Any, Any]]) -> Iterator[Any]:
    """Reads the rows with some ids, and gives at least one table. `files` are pairs of a file and its ids."""
    compute, every = needed("pyarrow.compute"), needed("pyiceberg.expressions").AlwaysTrue()
    yield source.rows(table, [], every)
    for task, ids in files:
        if compute.any(compute.is_in(ids, wanted)).as_py():
            rows = source.rows(table, [task], every)
            yield rows.filter(compute.is_in(row_ids(rows), wanted))
