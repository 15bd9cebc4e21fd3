"""What a copy of an upsert table must add and delete to equal the table."""

from __future__ import annotations

from typing import Any, Dict, Iterator, NamedTuple, Optional, Tuple

from strom.lake._catalog import Source, needed
from strom.lake._following import PLACE, check_history, committer_of
from strom.lake._position import Position
from strom.lake._row_ids import joined, row_ids, rows_with


class Difference(NamedTuple):
    """`pieces` reads the new rows, and gives at least one table."""

    pieces: Iterator[Any]
    added: int
    removed: Any
    position: Position


class UpsertFollower:
    """Compares the ids of rows, since a row never changes. It reads them again only for files whose deletes have changed.

    So it needs no history, and no snapshot but the newest.
    """

    def __init__(self, source: Source, position: Optional[Position], copied: Any) -> None:
        self._source, self._position = source, position
        self._compute, self._all = needed("pyarrow.compute"), needed("pyiceberg.expressions").AlwaysTrue()
        # The ids that the copy has, by the paths of a data file and its delete files; at the start no file is known.
        self._ids: Dict[Tuple[str, ...], Any] = {} if copied is None else {(): copied}

    def differences(self, table: Any) -> Iterator[Difference]:
        """Yields one, unless the copy is up to date; the caller must apply it before it asks for the next."""
        table_id, sequence = str(table.metadata.table_uuid), table.metadata.last_sequence_number
        if self._position:
            check_history(self._position, table, self._source.topic)
        tasks = {(task.file.file_path, *sorted(each.file_path for each in task.delete_files)): task for task in table.scan().plan_files()}
        new = {key: row_ids(self._source.rows(table, [task], self._all, PLACE)) for key, task in tasks.items() if key not in self._ids}
        before, after = joined([ids for key, ids in self._ids.items() if key not in tasks]), joined(list(new.values()))
        added, removed = self._without(after, before), self._without(before, after)
        position = Position(table_id, {}, {}, sequence, committer_of(sequence, table))
        if len(added) or len(removed):
            yield Difference(rows_with(added, self._source, table, [(tasks[key], ids) for key, ids in new.items()]), len(added), removed, position)
        self._position, self._ids = position, {key: new[key] if key in new else self._ids[key] for key in tasks}

    def _without(self, ids: Any, others: Any) -> Any:
        return ids.filter(self._compute.invert(self._compute.is_in(ids, others)))
