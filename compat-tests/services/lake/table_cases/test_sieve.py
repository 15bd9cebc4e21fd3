"""Readers filter a large file that has lost rows."""

import pyarrow
import pytest
from deltalake import DeltaTable, QueryBuilder
from lib.lake import attached, catalog, duck

from .keyed import folder_of
from .sieve import RANGES, fill, queries


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_upserts_in_a_large_file_survive_filters(broker):
    offsets, folder = fill(broker), folder_of(broker, "t")
    by_iceberg, by_delta, fusion = attached(broker), duck("delta"), QueryBuilder().register("t", DeltaTable(folder))
    for query, row in queries(offsets):
        assert by_iceberg.execute(query.format("lake.strom.t")).fetchall() == [row], query
        assert by_delta.execute(query.format(f"delta_scan('{folder}')")).fetchall() == [row], query
        assert tuple(pyarrow.table(fusion.execute(query.format("t"))).to_pylist()[0].values()) == row, query
    for start, end in RANGES:
        found = catalog(broker).load_table("strom.t").scan(f"__offset >= {start} AND __offset < {end}", ("__offset",)).to_arrow()
        assert sorted(found[0].to_pylist()) == sorted(offsets.intersection(range(start, end))), start
