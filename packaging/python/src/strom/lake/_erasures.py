"""What `strom lake delete` or a deletion of rows has removed from a table, and a copy still has.

The broker stores the condition nowhere. So a copy is compared with the table: it loses the rows that the table lacks, and gets
those again that have lost their `__value`.
"""

from __future__ import annotations

import json
from typing import Any, Iterable, Iterator, List, NamedTuple, Sequence, Tuple

from strom.lake._catalog import Source, needed
from strom.lake._row_ids import id_columns, joined, row_ids, rows_with

VALUE = "__value"


class Erasures(NamedTuple):
    """The count of a table's erased rows, and the sequence number of the last erasure, which may have removed no whole row."""

    rows: int = 0
    sequence: int = 0
    #: The rows that statements have deleted, which earlier versions of a copy may keep.
    deleted: int = 0

    @staticmethod
    def of(table: Any) -> Erasures:
        # Earlier releases of the broker name an erasure only until its purge has ended.
        sequences = [purge["before"] for purge in json.loads(table.properties.get("strom.purges", "[]"))]
        rows, last, deleted = (int(table.properties.get(f"strom.{name}", 0)) for name in ("erased.rows", "last.erasure", "deleted.rows"))
        return Erasures(rows, max([last, *sequences]), deleted)

    def exceed(self, followed: Erasures) -> bool:
        return self.rows > followed.rows or self.sequence > followed.sequence


def compared_columns(table: Any) -> List[str]:
    """The columns of a row's id, and those that are or contain its `__value`."""
    names = table.schema().column_names
    return [*id_columns(names), *(name for name in names if name in (VALUE, f"before.{VALUE}", f"after.{VALUE}"))]


def erased(source: Source, table: Any, copied: Iterable[Any]) -> Tuple[Iterator[Any], Any]:
    """The rows that a copy must add, and the ids of those that it must delete. `copied` are its `compared_columns`."""
    compute, columns = needed("pyarrow.compute"), compared_columns(table)
    files, kept = [], []
    for task in table.scan().plan_files():
        ids, states = _states(source.rows(table, [task], needed("pyiceberg.expressions").AlwaysTrue(), columns).flatten(), columns)
        files.append((task, ids))
        kept.append(states)
    own = [_states(rows, columns) for rows in copied]
    is_kept = compute.is_in(joined([states for _, states in own]), joined(kept))
    removed = joined([ids for ids, _ in own]).filter(compute.invert(is_kept))
    return rows_with(removed, source, table, files), removed


def _states(rows: Any, columns: Sequence[str]) -> Tuple[Any, Any]:
    """The ids of rows, and the same with whether each has its `__value`."""
    return row_ids(rows), row_ids(rows, *(rows[name].is_valid() for name in columns if name.endswith(VALUE)))
