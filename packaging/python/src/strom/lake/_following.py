"""The rows of a table in the order of each partition, first the old ones and then those that are added.

A row's place is its partition, leader epoch and offset. It never changes, and new rows come behind all others of their
partition and epoch. So "the rows behind a position" has the same meaning in every snapshot, whatever was merged or has expired.
Offsets have holes, so only counts show missed rows: all rows that the table ever had, less the unread ones, must have been read.
"""

from __future__ import annotations

import itertools
import time
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Callable, Dict, Iterator, List, Mapping, NamedTuple, Optional, Sequence, Set, Tuple, TypeVar

from strom.lake._catalog import LakeError, Source, needed
from strom.lake._position import Counts, Position

if TYPE_CHECKING:
    import pyarrow  # type: ignore[import-not-found, import-untyped, unused-ignore]

PLACE = PARTITION, EPOCH, OFFSET = "__partition", "__leader_epoch", "__offset"
COMMIT, CHANGE = "__commit", "__change"
# pyiceberg evaluates a filter with a term for each stretch; larger ones cost more than they save.
MOST_STRETCHES = 64

Found = TypeVar("Found")


class Batch(NamedTuple):
    """Rows in the order of partition and offset, and the position behind them."""

    rows: pyarrow.Table
    position: Position


class MissedRows(LakeError):
    """Rows or records were removed before `follow` had them. With `start=position` it goes on without them."""

    def __init__(self, message: str, position: Position) -> None:
        super().__init__(message)
        self.position = position


@dataclass
class Stretch:
    """New rows of one partition and epoch between two offsets, and the paths of their files."""

    partition: int
    epoch: int
    first: int
    last: int
    count: int = 0
    paths: Set[str] = field(default_factory=set)


def history_order(table: Any) -> List[str]:
    """A history is replayed by commit: when an election brings a log back, its older epoch comes later."""
    return [COMMIT] if table.properties.get("strom.mode") in ("changelog", "binlog") else []


def committer_of(sequence: int, table: Any) -> str:
    """The mark of the committer that made a snapshot; empty if the table no longer knows."""
    entries = (entry.partition(":") for entry in reversed(table.properties.get("strom.committers", "0").split(",")))
    return next((mark for first, _, mark in entries if int(first) <= sequence), "")


def check_history(position: Position, table: Any, topic: str) -> None:
    """A table from a backup gives places again, so rows before the position could be new ones."""
    if position.table_id != str(table.metadata.table_uuid):
        raise LakeError(f"{topic} is another table than the one that was read so far. Begin anew.")
    # A broker that has just started may be behind for a moment.
    is_behind = table.metadata.last_sequence_number < position.sequence
    if is_behind or position.committer and committer_of(position.sequence, table) not in ("", position.committer):
        raise LakeError(f"{topic} lacks commits that were read, as after a restored backup. Begin anew.", may_pass=is_behind)


def rows_behind(position: Position, places: Any) -> Any:
    """The rows that were not read at this position."""
    arrow, compute = needed("pyarrow"), needed("pyarrow.compute")
    pairs = compute.add(compute.multiply(places[PARTITION].cast(arrow.int64()), 1 << 32), places[EPOCH])
    distinct = compute.unique(pairs).drop_null()
    firsts = arrow.array([position.first_unread(*divmod(pair, 1 << 32)) for pair in distinct.to_pylist()], arrow.int64())
    return places.filter(compute.greater_equal(places[OFFSET], firsts.take(compute.index_in(pairs, distinct))))


def including(position: Position, places: Any) -> Position:
    """The position after these rows were read too."""
    new = rows_behind(position, places)
    lasts = new.group_by([PARTITION, EPOCH]).aggregate([(OFFSET, "max")]).to_pylist()
    position = position.behind(sorted((row[PARTITION], row[EPOCH], row[f"{OFFSET}_max"]) for row in lasts))
    return position._replace(counts=position.counts._replace(passed=position.counts.passed + new.num_rows)) if position.counts else position


class Follower:
    """Reads each snapshot twice: the places of the rows in its new files, and then these rows, batch by batch."""

    def __init__(self, source: Source, position: Optional[Position], batch_rows: int) -> None:
        if batch_rows < 1:
            raise ValueError("batch_rows must be positive")
        self._source, self._position, self._batch_rows = source, position, batch_rows
        self._terms, self._compute = needed("pyiceberg.expressions"), needed("pyarrow.compute")
        # The snapshot and the files whose rows all lie before the position.
        self._snapshot: Optional[int] = None
        self._finished: Set[str] = set()

    def new_batches(self, table: Any) -> Iterator[Batch]:
        """The batches of the rows behind the position."""
        position = self._position or Position(str(table.metadata.table_uuid), {}, {})
        topic = self._source.topic
        if table.properties.get("strom.mode") == "upsert":
            raise LakeError(f"{topic} is an upsert table, whose rows change. Follow {topic}__changelog, which strom.lake.history=changelog makes.")
        check_history(position, table, topic)
        sequence = table.metadata.last_sequence_number
        self._position = position
        if table.metadata.current_snapshot_id == self._snapshot:
            return
        files = {task.file.file_path: task for task in table.scan().plan_files()}
        commit = history_order(table)
        # "-U" comes before "+U".
        order = [(name, "ascending") for name in (PARTITION, *commit, EPOCH, OFFSET)] + [(CHANGE, "descending")] * len(commit)
        stretches = self._stretches(table, files, position)
        counts = self._count(position, table, sum(task.file.record_count for task in files.values()) - sum(each.count for each in stretches))
        self._position = position._replace(counts=counts)
        for group in self._groups(stretches):
            paths = sorted({path for stretch in group for path in stretch.paths})
            rows = self._source.rows(table, [files[path] for path in paths], self._filter(group))
            position = position.behind((each.partition, each.epoch, each.last) for each in group)
            counts = counts._replace(passed=counts.passed + rows.num_rows)
            self._position = position = position._replace(sequence=sequence, committer=committer_of(sequence, table), counts=counts)
            yield Batch(rows.sort_by(order), position)
        self._snapshot, self._finished = table.metadata.current_snapshot_id, set(files)

    def _count(self, position: Position, table: Any, passed: int) -> Counts:
        """`passed` rows of the table's files lie before the position. Rows that were erased on purpose are not missed."""
        expired, erased, lost = (int(table.properties.get(f"strom.{name}", 0)) for name in ("expired.rows", "erased.rows", "lost.offsets"))
        erased += int(table.properties.get("strom.deleted.rows", 0))
        counts, topic = Counts(passed + expired + erased, expired, lost), self._source.topic
        known = position.counts or counts
        missed = min(counts.passed - known.passed, expired - known.expired)
        # The counts do not tell whether the erased rows or the expired ones were the unread ones.
        fate = "have expired or were erased" if erased else "have expired"
        reasons = [f"{missed} rows of {topic} {fate} before they were read."] * (missed > 0)
        reasons += [f"{lost - known.lost} offsets were removed before the table {topic} had them."] * (lost > known.lost)
        if reasons:
            raise MissedRows(" ".join(reasons), position._replace(counts=counts))
        return counts

    def _stretches(self, table: Any, files: Mapping[str, Any], position: Position) -> List[Stretch]:
        """The rows behind the position, in order. A stretch spans no more offsets than a batch has rows."""
        found: Dict[Tuple[int, ...], Stretch] = {}
        commit = history_order(table)
        names = [PARTITION, *commit, EPOCH, "stretch"]
        # An update has two rows in a changelog.
        span = max(1, self._batch_rows // (1 + len(commit)))
        for path in files.keys() - self._finished:
            places = rows_behind(position, self._source.rows(table, [files[path]], self._terms.AlwaysTrue(), (*PLACE, *commit)))
            places = places.append_column("stretch", self._compute.divide(places[OFFSET], span))
            sums = places.group_by(names).aggregate([(OFFSET, how) for how in ("min", "max", "count")])
            for row in sums.to_pylist():
                partition, epoch, first, last = row[PARTITION], row[EPOCH], row[f"{OFFSET}_min"], row[f"{OFFSET}_max"]
                stretch = found.setdefault(tuple(row[name] for name in names), Stretch(partition, epoch, first, last))
                stretch.first, stretch.last = min(stretch.first, first), max(stretch.last, last)
                stretch.count += row[f"{OFFSET}_count"]
                stretch.paths.add(path)
        return self._joined([found[key] for key in sorted(found)], span)

    def _joined(self, stretches: Sequence[Stretch], span: int) -> List[Stretch]:
        """Joins the stretches of a history that only their commits have kept apart."""
        joined: List[Stretch] = []
        for _, run in itertools.groupby(stretches, lambda each: (each.partition, each.epoch, each.first // span)):
            whole, *rest = run
            for stretch in rest:
                whole.last, whole.count = stretch.last, whole.count + stretch.count
                whole.paths |= stretch.paths
            joined.append(whole)
        return joined

    def _groups(self, stretches: Sequence[Stretch]) -> Iterator[List[Stretch]]:
        group: List[Stretch] = []
        for stretch in stretches:
            if group and (len(group) == MOST_STRETCHES or sum(each.count for each in group) + stretch.count > self._batch_rows):
                yield group
                group = []
            group.append(stretch)
        if group:
            yield group

    def _filter(self, group: Sequence[Stretch]) -> Any:
        terms = self._terms
        return terms.Or(terms.AlwaysFalse(), *(
            terms.And(
                terms.EqualTo(PARTITION, each.partition), terms.EqualTo(EPOCH, each.epoch),
                terms.GreaterThanOrEqual(OFFSET, each.first), terms.LessThanOrEqual(OFFSET, each.last),
            )
            for each in group
        ))


def follow(
    url: str, topic: str, *, start: Optional[Position] = None, wait: bool = True, interval: float = 1.0, live: bool = True,
    batch_rows: int = 100_000, patience: float = 300.0, properties: Optional[Mapping[str, str]] = None,
) -> Iterator[Batch]:
    """Yields every row of a topic's table once, each partition in its order, and then waits for more.

    `start` is the position of an earlier batch. Without `wait`, it ends at the last record that was committed at its
    start. It looks for new rows every `interval` seconds; with `live`, each look that finds records makes a commit. Later
    batches can have more columns, and wider ones. Once it has reached the catalog, it bears failures for `patience` seconds, such as a
    restart of the broker. `url` and `properties` are those of `read`. It raises `MissedRows` if rows have expired unread, or the
    table has missed records.
    """
    source = Source(url, topic, properties, is_stream=wait)
    # A position that went through JSON has texts for its partitions.
    follower = Follower(source, start, batch_rows)
    yield from watch(source, follower.new_batches, wait=wait, interval=interval, live=live, patience=patience)


def watch(
    source: Source, look: Callable[[Any], Iterator[Found]], *, wait: bool, interval: float, live: bool = True, patience: float = 300.0,
) -> Iterator[Found]:
    """Yields what `look` finds in each version of the table that it loads; the options are those of `follow`."""
    if interval < 0:
        raise ValueError("interval must not be negative")
    has_loaded = False
    deadline: Optional[float] = None
    while True:
        next_look = time.monotonic() + interval
        try:
            with source.explained():
                table, has_loaded = source.load(live), True
                for found in look(table):
                    deadline = None
                    yield found
            if not wait:
                return
            deadline = None
        except LakeError as error:
            deadline = deadline or time.monotonic() + patience
            if not (error.may_pass and has_loaded and time.monotonic() < deadline):
                raise
            next_look = time.monotonic() + 1
        time.sleep(max(0.0, next_look - time.monotonic()))
