"""`strom.write` takes the frames of pandas and polars."""

from datetime import UTC, datetime
from decimal import Decimal

import pytest
import strom
from lib.api import SERVED
from lib.rows import tuples
from lib.strom import Broker

# pyarrow looks for numpy when it is imported, so these cases need a new process.
pytestmark = [pytest.mark.long, pytest.mark.packages("lake-packages", "--no-deps", "-r", "compat-tests/services/lake/requirements-long.txt")]
NOON = datetime(2026, 12, 1, 12, tzinfo=UTC)
COLUMNS = {"id": [1, 2], "item": ["tea", None], "price": [Decimal("1.50"), None], "weight": [None, 0.5], "at": [NOON, None], "tags": [["a"], []]}


@pytest.fixture
def url():
    with Broker([*SERVED, "transaction.state.log.num.partitions=1"]) as broker:
        yield f"http://{broker.admin}"


def test_frames_of_pandas_and_polars_are_written(url):
    import pandas
    import polars

    for topic, frame in {
        "pandas": pandas.DataFrame(COLUMNS, index=[7, 3]).astype({"item": "category"}),
        "indexed": pandas.DataFrame(COLUMNS).set_index("id"),
        "polars": polars.DataFrame(COLUMNS).cast({"item": polars.Categorical}),
    }.items():
        assert strom.write(url, topic, frame, primary_key="id") == 2
        assert tuples(strom.sql(url, f"FROM {topic} ORDER BY id")) == list(zip(*COLUMNS.values())), topic
    with pytest.raises(ValueError, match="^row 1: column item: "):
        strom.write(url, "pandas", pandas.DataFrame({"id": [1, 2], "item": ["tea", 3]}, index=[1, 0]))
