"""`python -m strom.lake lance URL TOPIC PATH`."""

from __future__ import annotations

import argparse
import sys
import warnings
from pathlib import Path
from typing import Any, Dict, Iterator, Optional, Sequence

from strom.lake._catalog import LakeError, Source
from strom.lake._following import Follower, MissedRows, watch
from strom.lake._lance import LanceCopy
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
    lance.add_argument("--interval", type=float, default=10, metavar="SECONDS", help="time between looks for new rows (10)")
    lance.add_argument("--batch-rows", type=int, default=100_000, metavar="COUNT", help="most rows in a commit, except of an upsert table (100000)")
    lance.add_argument("--properties", metavar="FILE", help="lines such as credential=NAME:PASSWORD for pyiceberg's catalog")
    lance.add_argument("--storage", metavar="FILE", help="lines such as aws_region=eu-west-1 for Lance's storage_options")
    return root


def properties_in(path: Optional[str]) -> Dict[str, str]:
    lines = Path(path).read_text(encoding="utf-8").splitlines() if path else []
    pairs = (line.partition("=") for line in lines if "=" in line and not line.lstrip().startswith("#"))
    return {name.strip(): value.strip() for name, _, value in pairs}


def copy_to_lance(given: argparse.Namespace) -> Iterator[str]:
    """Yields a line for each commit."""
    copy, source = LanceCopy(given.path, properties_in(given.storage)), Source(given.url, given.topic, properties_in(given.properties))
    start = copy.position()
    appends = Follower(source, start.with_counts(()) if start and given.skip_missed else start, given.batch_rows)
    upserts: Optional[UpsertFollower] = None

    def commit(*change: Any) -> None:
        """The followers have gone past these rows, so only a new start may repeat it."""
        try:
            copy.commit(*change)
        except LakeError:
            raise
        except Exception as error:
            raise LakeError(f"Cannot write the data set {given.path}: {error}") from error

    def look(table: Any) -> Iterator[str]:
        nonlocal upserts

        def stored(columns: Sequence[str]) -> Any:
            scan = table.scan()
            return source.rows(table, list(scan.plan_files()), scan.row_filter, columns)

        vectors = declared_vectors(table)
        if missing := vectors.keys() - set(table.schema().column_names):
            warnings.warn(f"strom.lake.vectors names {', '.join(sorted(missing))}, which the table lacks. Columns need a schema.", stacklevel=1)
        if table.properties.get("strom.mode") != "upsert":
            if int(table.properties.get("strom.erased.rows", 0)):
                warnings.warn("Rows were erased from the table. Delete those that the data set got before.", stacklevel=1)
            for rows, position in appends.new_batches(table):
                commit([rows], position, vectors, stored)
                yield f"{rows.num_rows} more rows"
            return
        upserts = upserts or UpsertFollower(source, start, copy.ids())
        for pieces, added, removed, position in upserts.differences(table):
            commit(pieces, position, vectors, stored, removed)
            yield f"{added} new rows, {len(removed)} replaced or deleted"

    return watch(source, look, wait=not given.once, interval=given.interval)


def main() -> int:
    given = parser().parse_args()
    warnings.showwarning = lambda message, *_, **__: print(f"strom.lake: warning: {message}", file=sys.stderr)
    try:
        for line in copy_to_lance(given):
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
