"""`python -m strom.lake lance URL TOPIC PATH`."""

from __future__ import annotations

import argparse
import contextlib
import math
import sys
import warnings
from pathlib import Path
from typing import Any, Dict, Iterable, Iterator, Optional, Sequence

from strom.lake._catalog import LakeError, Source
from strom.lake._erasures import Erasures, compared_columns, erased
from strom.lake._following import Follower, MissedRows, watch
from strom.lake._group import commit_offsets
from strom.lake._lance import LanceCopy
from strom.lake._maintenance import Maintenance
from strom.lake._upserts import UpsertFollower
from strom.lake._vectors import declared_vectors


def parser() -> argparse.ArgumentParser:
    root = argparse.ArgumentParser(prog="python -m strom.lake", description="Copies the table of a topic.")
    lance = root.add_subparsers(dest="format", required=True).add_parser(
        "lance", help="keep a Lance data set",
        description="Keeps a Lance data set with every row of a table, once. Stop it at any time: it goes on where it was.",
    )
    lance.add_argument("url", help="the broker's HTTP address, such as http://localhost:9644")
    lance.add_argument("topic")
    lance.add_argument("path", help="the folder of the data set, or a URL such as s3://BUCKET/orders.lance")
    lance.add_argument("--once", action="store_true", help="end at the last record that is committed now")
    lance.add_argument("--skip-missed", action="store_true", help="go on without the rows that were removed before this start")
    lance.add_argument("--group", metavar="NAME", help="commit the copied offsets to this consumer group, which then shows the lag")
    lance.add_argument("--grace", type=float, default=3600, metavar="SECONDS", help="how long the versions from before an erasure stay (3600)")
    lance.add_argument("--delete-expired", action="store_true", help="let an erasure or a deletion also delete the rows that have expired from the table")
    lance.add_argument("--interval", type=float, default=10, metavar="SECONDS", help="time between looks for new rows (10)")
    lance.add_argument("--batch-rows", type=int, default=100_000, metavar="COUNT", help="most rows in a commit, except of an upsert table (100000)")
    lance.add_argument("--compact-interval", type=float, default=3600, metavar="SECONDS", help="time between compactions of the data set (3600)")
    lance.add_argument("--keep-versions", type=float, default=86400, metavar="SECONDS", help="how long a replaced version can still be read (86400)")
    lance.add_argument("--no-maintenance", action="store_true", help="compact and delete versions only for an erasure")
    lance.add_argument("--properties", metavar="FILE", help="lines such as credential=NAME:PASSWORD for pyiceberg's catalog")
    lance.add_argument("--storage", metavar="FILE", help="lines such as aws_region=eu-west-1 for Lance's storage_options")
    return root


def properties_in(path: Optional[str]) -> Dict[str, str]:
    lines = Path(path).read_text(encoding="utf-8").splitlines() if path else []
    pairs = (line.partition("=") for line in lines if "=" in line and not line.lstrip().startswith("#"))
    return {name.strip(): value.strip() for name, _, value in pairs}


class Copier:
    """Brings a data set up to each version of a table. Its methods yield a line for each change."""

    def __init__(self, given: argparse.Namespace) -> None:
        for name in "grace", "compact-interval", "keep-versions":
            if not 0 <= getattr(given, name.replace("-", "_")) < math.inf:
                raise ValueError(f"--{name} must be a number of seconds, and not negative")
        self._given = given
        self._copy = LanceCopy(given.path, properties_in(given.storage))
        self._maintenance: Maintenance = Maintenance(self._copy.newest, given.compact_interval, given.keep_versions)
        self._source = Source(given.url, given.topic, properties_in(given.properties), is_stream=not given.once)
        start = self._copy.position()
        self._appends = Follower(self._source, start._replace(counts=None) if start and given.skip_missed else start, given.batch_rows)
        self._upserts: Optional[UpsertFollower] = None

    def run(self) -> Iterator[str]:
        return watch(self._source, self._look, wait=not self._given.once, interval=self._given.interval)

    def _look(self, table: Any) -> Iterator[str]:
        if missing := declared_vectors(table).keys() - set(table.schema().column_names):
            warnings.warn(f"strom.lake.vectors names {', '.join(sorted(missing))}, which the table lacks. Columns need a schema.", stacklevel=1)
        erasures = Erasures.of(table)
        if self._copy.position() is None:
            self._copy.begin_after(erasures)
        followed: Erasures = self._copy.erasures()
        has_lost_rows: bool = erasures.exceed(followed) or erasures.deleted > followed.deleted
        # It stops before it adds the rows of a replacement whose old rows it could not delete.
        if has_lost_rows and int(table.properties.get("strom.expired.rows", 0)) and not self._given.delete_expired:
            raise LakeError("The data set has rows that were erased or deleted, and cannot tell them from those that have expired. "
                            "--delete-expired deletes both.")
        for line in self._copy_rows(table):
            yield line
            yield from self._maintain(has_committed=True)
        if has_lost_rows:
            yield from self._erase(table, erasures)
        with self._writing():
            count = self._copy.purge()
        if count:
            yield f"deleted {count} versions from before an erasure"
        if self._given.group:
            commit_offsets(self._source, table, self._given.group)
        yield from self._maintain(has_committed=False)

    def _maintain(self, has_committed: bool) -> Iterator[str]:
        if not self._given.no_maintenance:
            with self._writing():
                yield from self._maintenance.run(has_committed)

    def _copy_rows(self, table: Any) -> Iterator[str]:
        if table.properties.get("strom.mode") != "upsert":
            for rows, position in self._appends.new_batches(table):
                self._commit(table, [rows], position)
                if self._given.group:
                    commit_offsets(self._source, table, self._given.group, position.offsets)
                yield f"{rows.num_rows} more rows"
            return
        self._upserts = self._upserts or UpsertFollower(self._source, self._copy.position(), self._copy.ids())
        for pieces, added, removed, position in self._upserts.differences(table):
            self._commit(table, pieces, position, removed)
            yield f"{added} new rows, {len(removed)} replaced or deleted"

    def _erase(self, table: Any, erasures: Erasures) -> Iterator[str]:
        pieces, removed = erased(self._source, table, self._copy.columns(compared_columns(table)))
        if len(removed):
            self._commit(table, pieces, self._copy.position(), removed)
        is_erasure: bool = erasures.exceed(self._copy.erasures())
        with self._writing():
            if is_erasure:
                self._copy.seal(erasures, self._given.grace)
            else:
                self._copy.note_deletions(erasures.deleted)
        yield f"followed {'an erasure' if is_erasure else 'a deletion'}, which has changed {len(removed)} more rows"

    def _commit(self, table: Any, pieces: Iterable[Any], position: Any, removed: Any = None) -> None:
        def stored(columns: Sequence[str]) -> Any:
            scan = table.scan()
            return self._source.rows(table, list(scan.plan_files()), scan.row_filter, columns)

        with self._writing():
            self._copy.commit(pieces, position, declared_vectors(table), stored, removed)

    @contextlib.contextmanager
    def _writing(self) -> Iterator[None]:
        """The followers have gone past the rows of a commit that fails, so only a new start may repeat it."""
        try:
            yield
        except LakeError:
            raise
        except Exception as error:
            raise LakeError(f"Cannot write the data set {self._given.path}: {error}") from error


def main() -> int:
    given = parser().parse_args()
    warnings.showwarning = lambda message, *_, **__: print(f"strom.lake: warning: {message}", file=sys.stderr)
    try:
        for line in Copier(given).run():
            print(f"{given.topic}: {line}", flush=True)
    except (LakeError, ImportError, OSError, ValueError) as error:
        advice = " --skip-missed goes on without them." if isinstance(error, MissedRows) else ""
        print(f"strom.lake: {error}{advice}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main())
