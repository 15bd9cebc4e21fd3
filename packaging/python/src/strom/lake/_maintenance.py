"""Keeps a Lance data set small: each commit adds a fragment, and a version whose manifest lists all fragments.

It runs between the commits of the copy, so it never conflicts with them. But a compaction makes Lance refuse an index or
another compaction that was begun before it. So compactions are rare, and such a job then succeeds at its second attempt.
"""

from __future__ import annotations

import time
import warnings
from typing import Any, Callable, Iterator, List, Optional, Sequence, Set

# Lance's default size of a fragment, at which it merges no further.
FULL_ROWS: int = 1 << 20
# Fewer small fragments are not worth a compaction.
MIN_FRAGMENTS: int = 16
# So many new ones are compacted before the interval ends. The default intervals make 360.
MAX_FRAGMENTS: int = 500
# A fragment is rewritten when this share of its rows is deleted.
DELETED_SHARE: float = 0.3


def mergeable(fragments: Sequence[Any]) -> List[int]:
    """The ids of the small fragments from the oldest one that is no larger than all newer ones together.

    Lance alone would merge all small ones each time. This way a row is rewritten about once for each doubling.
    """
    small: List[Any] = [each for each in fragments if each.physical_rows < FULL_ROWS]
    newer: int = sum(each.num_rows for each in small)
    for index, fragment in enumerate(small):
        newer -= fragment.num_rows
        if fragment.num_rows <= newer:
            return [each.id for each in small[index:]]
    return []


class Maintenance:
    """`newest` opens the data set, or gives None. The times are in seconds. Both jobs are due at the start."""

    def __init__(self, newest: Callable[[], Any], compact_interval: float, keep_versions: float) -> None:
        self._newest: Callable[[], Any] = newest
        self._compact_interval: float = compact_interval
        self._keep_versions: float = keep_versions
        self._next_compaction: float = time.monotonic()
        self._next_clean_up: float = time.monotonic()
        # Whether the fragments may be worth a compaction, and how many the last one has left.
        self._has_work: bool = True
        self._left_count: int = 0

    def run(self, has_committed: bool) -> Iterator[str]:
        """Does what is due, and yields a line for each change. The copy goes on if a job fails."""
        self._has_work |= has_committed
        if has_committed or self._has_work and time.monotonic() >= self._next_compaction:
            yield from self._attempt("compact the data set", self._compact)
        if time.monotonic() >= self._next_clean_up:
            # A clean-up reads all manifests.
            self._next_clean_up = time.monotonic() + self._keep_versions / 4
            yield from self._attempt("delete old versions", self._clean_up)

    def _attempt(self, purpose: str, job: Callable[[Any], Optional[str]]) -> Iterator[str]:
        dataset: Any = self._newest()
        try:
            line: Optional[str] = None if dataset is None else job(dataset)
        except Exception as error:
            warnings.warn(f"Cannot {purpose}, and will try again later: {error}", stacklevel=1)
            return
        if line:
            yield line

    def _compact(self, dataset: Any) -> Optional[str]:
        fragments: List[Any] = [each.metadata for each in dataset.get_fragments()]
        if time.monotonic() < self._next_compaction and len(fragments) < self._left_count + MAX_FRAGMENTS:
            return None
        small: List[int] = mergeable(fragments)
        chosen: Set[int] = {each.id for each in fragments if each.num_deletions > DELETED_SHARE * each.physical_rows}
        chosen.update(small if len(small) >= MIN_FRAGMENTS else [])
        self._has_work, self._left_count = bool(chosen), len(fragments)
        if not chosen:
            return None
        try:
            done: Any = dataset.optimize.compact_files(
                excluded_fragment_ids=[each.id for each in fragments if each.id not in chosen],
                materialize_deletions_threshold=DELETED_SHARE)
        finally:
            self._next_compaction = time.monotonic() + self._compact_interval
        self._left_count += done.fragments_added - done.fragments_removed
        return f"compacted {done.fragments_removed} fragments into {done.fragments_added}" if done.fragments_removed else None

    def _clean_up(self, dataset: Any) -> Optional[str]:
        """A version's age counts from its successor, because readers have opened it until then."""
        versions: List[Any] = dataset.versions()
        limit: float = time.time() - self._keep_versions
        old: List[int] = [each["version"] for each, successor in zip(versions, versions[1:]) if successor["timestamp"].timestamp() <= limit]
        if not old:
            return None
        done: Any = dataset.cleanup_old_versions(versions=old, error_if_tagged_old_versions=False)
        if done.failed_deletes:
            raise OSError(f"{done.failed_deletes} files cannot be deleted")
        return f"deleted {done.old_versions} old versions" if done.old_versions else None
