"""The requests to an S3 server for each commit of a table, with the maintenance between the commits.

A commit has 1,000 records: new rows, or random updates in an upsert table. The server is moto.
`config` has settings of the upsert table, as NAME=VALUE with spaces between them.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found"
from typing import Any

from services.lake.table_cases.costs import cost
from lib.stores import Moto

from . import Figures

KINDS = ("LIST", "HEAD", "GET", "PUT", "DELETE")


def measure(run: Any, given: Any) -> Figures:
    for title, keys, settings in ("new rows", 0, []), ("updates", given.keys, given.config.split()):
        with Moto() as server:
            counts = cost(server, given.commits, keys, given.partitions, settings)
        yield from ((f"{title}: {kind}", counts.get(kind, 0)) for kind in KINDS)
        yield f"{title}: all", sum(counts.values())
