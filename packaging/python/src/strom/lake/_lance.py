"""A Lance data set with the rows of a table.

A kill must repeat no row, so rows and their position are one transaction. But Lance's clean-up removes the transactions of
old versions. So the position is also among the *notes* in the schema's metadata, which every later version inherits. Lance cannot
add rows and change these in one commit. After a kill between the two, the places of the rows show how far the notes are behind.
"""

from __future__ import annotations

import fcntl
import itertools
import json
import os
import time
import warnings
from typing import Any, Callable, Dict, Iterable, Iterator, List, Mapping, Optional, Sequence

from strom.lake._catalog import LakeError, needed
from strom.lake._erasures import Erasures
from strom.lake._following import PLACE, including
from strom.lake._position import Position
from strom.lake._row_ids import id_columns, row_ids
from strom.lake._vectors import with_vectors

# The first version of Lance's files that has maps.
FILE_VERSION = "2.2"
# A commit is repeated so often if a compaction of the data set comes in between.
MOST_ATTEMPTS = 10
# An id that no fragment gets. Each commit of rows claims to remove it, and so conflicts with that of another follower.
CLAIMED_FRAGMENT: int = (1 << 32) - 2
# The notes of the erasures that the copy has followed, and of the time at which the versions before a number must go.
ERASURES, PURGES = "strom.erasures", "strom.purges"

# Reads some columns of all rows that the table has now.
Stored = Callable[[Sequence[str]], Any]


def notes_of(dataset: Any) -> Dict[str, str]:
    return {name: value for name, value in dataset.schema_metadata.items() if name.startswith("strom.")}


class LanceCopy:
    """The data set in a folder or a bucket. Of two followers, one stops before it writes a row twice."""

    def __init__(self, path: str, options: Mapping[str, str]) -> None:
        self._lance, self._arrow, self._compute = needed("lance", "pylance"), needed("pyarrow"), needed("pyarrow.compute")
        self._path, self._options = path, dict(options) or None
        # The newest version that this follower has read its position from, or has written.
        self._version = 0
        self._notes: Dict[str, str] = {}
        if "://" not in path:
            os.makedirs(path, exist_ok=True)
            try:
                fcntl.flock(os.open(path, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                raise self._rival() from None
        if (dataset := self._open()) is not None:
            self._version, self._notes = dataset.version, notes_of(dataset)
            self._note(self._find_position(dataset).to_properties())

    def position(self) -> Optional[Position]:
        """How far the table is copied; None without a data set."""
        return Position.from_properties(self._notes)

    def _find_position(self, dataset: Any) -> Position:
        """Releases before the notes have left it only in their transactions."""
        position, limit = self.position(), dataset.version
        for version in [limit] if position else sorted((each["version"] for each in dataset.versions()), reverse=True):
            transaction = self._transaction(dataset, version) if version <= limit else None
            if transaction is None:
                continue
            if isinstance(transaction.operation, self._lance.LanceOperation.Restore):
                limit = transaction.operation.version
            if written := Position.from_properties(transaction.transaction_properties or {}):
                position = written
                break
        if position is None:
            raise LakeError(f"No version of the data set {self._path} has offsets. Name a new folder.")
        # The position in an upsert table has no offsets.
        return including(position, dataset.to_table(columns=list(PLACE))) if position.offsets else position

    def ids(self) -> Any:
        """The ids of its rows; None without a data set."""
        dataset = self._open()
        return None if dataset is None else row_ids(dataset.to_table(columns=id_columns(dataset.schema.names)))

    def columns(self, names: Sequence[str]) -> Iterator[Any]:
        """Some columns of its rows, in batches. A name can be the path of a field in a struct."""
        return iter(self.newest().to_batches(columns=list(names)))

    def erasures(self) -> Erasures:
        """Those that it has followed."""
        return Erasures(*json.loads(self._notes.get(ERASURES, "[]")))

    def begin_after(self, erasures: Erasures) -> None:
        """For a data set that does not exist yet, and so has no erased rows."""
        self._notes[ERASURES] = json.dumps(erasures)

    def note_deletions(self, count: int) -> None:
        """Notes that it has followed so many deleted rows."""
        self._note({ERASURES: json.dumps(self.erasures()._replace(deleted=count))})

    def seal(self, erasures: Erasures, grace: float) -> None:
        """Rewrites the files with deleted rows, and notes that all earlier versions must go after `grace` seconds."""
        dataset = self.newest()
        dataset.optimize.compact_files(materialize_deletions=True, materialize_deletions_threshold=0)
        purges = [*json.loads(self._notes.get(PURGES, "[]")), [time.time() + grace, dataset.version]]
        self._note({ERASURES: json.dumps(erasures), PURGES: json.dumps(purges)})
        if names := [index.name for index in dataset.describe_indices()]:
            warnings.warn(f"These indexes may keep erased values until you create them again: {', '.join(names)}.", stacklevel=1)

    def purge(self) -> int:
        """Deletes the versions that are due, with their files. Returns their number."""
        purges = json.loads(self._notes.get(PURGES, "[]"))
        end = max((version for due, version in purges if due <= time.time()), default=0)
        if not end:
            return 0
        dataset = self.newest()

        def old() -> List[int]:
            return [each["version"] for each in dataset.versions() if each["version"] < end]

        if (before := old()) and dataset.cleanup_old_versions(versions=before, error_if_tagged_old_versions=False).failed_deletes:
            raise LakeError(f"Some files of {self._path} with erased rows cannot be deleted. Check the permissions, and run Lance's clean-up.")
        if left := old():
            warnings.warn(f"The versions {left} of {self._path} keep erased rows until you remove their tags and branches.", stacklevel=1)
        else:
            self._note({PURGES: json.dumps([[due, version] for due, version in purges if version > end])})
        return len(before) - len(left)

    def commit(self, pieces: Iterable[Any], position: Position, vectors: Mapping[str, int], stored: Stored, removed: Any = None) -> None:
        """Adds the rows of `pieces`, of which there is at least one, and deletes those with the ids in `removed`."""
        tables = (with_vectors(piece, vectors) for piece in pieces)
        first = next(tables)
        batches = (batch for table in itertools.chain([first], tables) for batch in table.to_batches())
        properties, dataset = position.to_properties(), self.newest()
        known = {} if dataset is None else {column.name: column.type for column in dataset.schema}
        new = [column.name for column in first.schema if known.get(column.name) != column.type]

        def values() -> Any:
            ids = id_columns(first.schema.names)
            return with_vectors(stored([*ids, *(name for name in new if name not in ids)]), vectors)

        if dataset is None:
            self._write(first.schema, batches, "create", properties)
        elif known.keys() & new:
            own = [column for column in dataset.schema if column.name not in first.schema.names]
            schema = self._arrow.schema([*first.schema, *own])
            old = self._filled(dataset, new, values(), vectors, removed)
            self._write(schema, (self._shaped(each, schema) for each in itertools.chain(old, batches)), "overwrite", properties)
        else:
            if new:
                self._add_columns(dataset, new, values())
            rows = self._arrow.RecordBatchReader.from_batches(first.schema, batches)
            self._update(self._lance.fragment.write_fragments(rows, self.newest(), storage_options=self._options), removed, properties)
            self._note(properties)

    def _note(self, notes: Mapping[str, str]) -> None:
        if not notes.items() <= self._notes.items():
            self.newest().update_schema_metadata(dict(notes))
            self._notes.update(notes)

    def _update(self, fragments: List[Any], removed: Any, properties: Dict[str, str]) -> None:
        """Lance would let two followers append the same rows, so this is an update. It conflicts with a compaction only by its deletes."""
        for attempt in range(1, MOST_ATTEMPTS + 1):
            dataset = self.newest()
            changed: Dict[int, Any] = {CLAIMED_FRAGMENT: None}
            for fragment in dataset.get_fragments() if removed is not None and len(removed) else []:
                rows = fragment.to_table(columns=id_columns(dataset.schema.names), with_row_address=True)
                addresses = rows["_rowaddr"].filter(self._compute.is_in(row_ids(rows), removed)).to_pylist()
                if addresses:
                    changed[fragment.fragment_id] = fragment.delete_rows([address & 0xFFFFFFFF for address in addresses])
            update = self._lance.LanceOperation.Update(
                removed_fragment_ids=[number for number, each in changed.items() if each is None],
                updated_fragments=[each for each in changed.values() if each is not None], new_fragments=fragments)
            try:
                transaction = self._lance.Transaction(dataset.version, update, transaction_properties=properties)
                self._version = self._lance.LanceDataset.commit(dataset, transaction, storage_options=self._options).version
                return
            except self._lance.commit.CommitConflictError:
                if attempt == MOST_ATTEMPTS:
                    raise

    def _write(self, schema: Any, batches: Iterable[Any], mode: str, properties: Dict[str, str]) -> None:
        notes = {**self._notes, **properties}
        self._version = self._lance.write_dataset(
            self._arrow.RecordBatchReader.from_batches(schema.with_metadata(notes), batches), self._path, mode=mode,
            transaction_properties=properties, data_storage_version=FILE_VERSION, storage_options=self._options).version
        self._notes = notes

    def _add_columns(self, dataset: Any, names: Sequence[str], values: Any) -> None:
        """Older rows get what the table has for them, such as a default."""
        ids, columns = row_ids(values), values.select(names)

        def look_up(batch: Any) -> Any:
            return columns.take(self._compute.index_in(row_ids(batch), ids)).combine_chunks().to_batches()[0]

        dataset.add_columns(self._lance.batch_udf(columns.schema)(look_up), read_columns=id_columns(dataset.schema.names), batch_size=1 << 20)

    def _filled(self, dataset: Any, names: Sequence[str], values: Any, vectors: Mapping[str, int], removed: Any) -> Iterable[Any]:
        """The old rows with the table's values in these columns. Rows that the table no longer has keep their own."""
        ids = row_ids(values)
        for batch in dataset.to_batches(batch_size=1 << 16):
            rows = with_vectors(self._arrow.table(batch), vectors)
            if removed is not None:
                rows = rows.filter(self._compute.invert(self._compute.is_in(row_ids(rows), removed)))
            places = self._compute.index_in(row_ids(rows), ids)
            found = rows.filter(places.is_valid()).drop_columns([name for name in names if name in rows.schema.names])
            for name in names:
                found = found.append_column(values.field(name), values[name].take(places.drop_null()))
            yield from (*rows.filter(places.is_null()).to_batches(), *found.to_batches())

    def _shaped(self, batch: Any, schema: Any) -> Any:
        """The rows with wider types, and with null for the columns and the fields of structs that they lack."""
        present = batch.select([name for name in schema.names if name in batch.schema.names])
        return self._arrow.RecordBatch.from_struct_array(present.to_struct_array().cast(self._arrow.struct(schema)))

    def newest(self) -> Any:
        """The newest version, unless another follower or a restore has changed the rows since this one's last."""
        dataset = self._open()
        if dataset is None:
            return None
        for version in range(self._version + 1, dataset.version + 1):
            transaction = self._transaction(dataset, version)
            if transaction and Position.from_properties(transaction.transaction_properties or {}):
                raise self._rival()
            if transaction and isinstance(transaction.operation, self._lance.LanceOperation.Restore):
                raise LakeError(f"The data set {self._path} was restored to an earlier version. Start again.")
            self._version = version
        if notes_of(dataset) != self._notes:
            raise LakeError(f"Another follower or a restore has changed {self._path}. Start again.")
        return dataset

    def _transaction(self, dataset: Any, version: int) -> Any:
        """None if a clean-up has removed the version."""
        try:
            return dataset.read_transaction(version)
        except OSError as error:
            if "was not found" not in str(error):
                raise
            return None

    def _rival(self) -> LakeError:
        return LakeError(f"Another follower writes to {self._path}.")

    def _open(self) -> Any:
        """None before the first commit. A kill may have left files of it."""
        try:
            return self._lance.dataset(self._path, storage_options=self._options)
        except ValueError as error:
            if "was not found" not in str(error):
                raise
            return None
