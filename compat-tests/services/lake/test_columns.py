"""Random schemas and records become rows, and outside readers see what docs/reference/lake-columns.md promises.

fastavro and protobuf write the payloads and judge the damaged ones. `LakeProbe columns` turns them into a Parquet file.
pyarrow reads it, and DuckDB reads Variants.
"""

import random

import pytest
from lib.lake_tables.table import Writer

from .column_cases import avro, documents, protobuf, records


@pytest.mark.parametrize("check, count", [
    pytest.param(records.check, 2, id="every_record"),
    pytest.param(records.check_identifiers, 1, id="identifiers"),
    pytest.param(avro.check, 30, id="avro"),
    pytest.param(protobuf.check, 10, id="protobuf"),
    pytest.param(documents.check_schemas, 30, id="json_schema"),
    pytest.param(documents.check_texts, 4, id="text"),
    pytest.param(documents.check_variants, 2, id="variant"),
])
def test_columns_of_random_tables(check, count, seed):
    rng = random.Random(seed)
    inputs = protobuf.files(rng, count) if check is protobuf.check else [()] * count
    with Writer() as writer:
        errors = [row["__error"] for more in inputs for row in check(writer, rng, *more)]
    print(f"{count} tables, {len(errors)} rows, {len(errors) - errors.count(None)} of bad records")
    assert 0 < errors.count(None) < len(errors)
