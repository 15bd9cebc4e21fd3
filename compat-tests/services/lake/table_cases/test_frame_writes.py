"""`strom.write` takes the frames of pandas and polars."""

import io
import uuid
from datetime import UTC, datetime
from decimal import Decimal

import pytest
import strom
from lib.api import SERVED
from lib.commands import run
from lib.rows import tuples
from lib.strom import Broker

# pyarrow looks for numpy when it is imported, so these cases need a new process.
pytestmark = [pytest.mark.long, pytest.mark.packages("lake-packages", "--no-deps", "-r", "compat-tests/services/lake/requirements-long.txt")]
NOON = datetime(2026, 12, 1, 12, tzinfo=UTC)
COLUMNS = {"id": [1, 2], "item": ["tea", None], "price": [Decimal("1.50"), None], "weight": [None, 0.5], "at": [NOON, None], "tags": [["a"], []]}


@pytest.fixture
def broker():
    with Broker([*SERVED, "transaction.state.log.num.partitions=1"]) as broker:
        yield broker


@pytest.fixture
def url(broker):
    return f"http://{broker.admin}"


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


def test_the_objects_of_a_frame_become_variants(url, broker):
    import numpy
    import pandas

    run(broker, "table", "load", "variants", "-", "--type", "v=variant", text='{"v": 1}', code=0)
    strom.write(url, "variants", pandas.DataFrame({"v": [{"a": numpy.int64(1)}, {"b": pandas.NA}, numpy.array([1.5]), numpy.nan]}))
    assert strom.read(url, "variants", variants="json")["v"].to_pylist() == ["1", '{"a":1}', '{"b":null}', "[1.5]", None]


def test_periods_indexes_and_uuids_are_kept_or_refused(url, tmp_path):
    import pandas
    import polars

    days, id = pandas.date_range("2026-01-05", periods=1), uuid.uuid4()
    months = pandas.DataFrame({"month": days.to_period("M")})
    for topic, frame, wanted in [("months", months, ("2026-01",)), ("dated", pandas.DataFrame({"n": [1]}, index=days), (datetime(2026, 1, 5), 1)),
                                 ("repeated", pandas.DataFrame({"n": [1]}).set_index("n", drop=False), (1,)), ("ids", polars.DataFrame({"id": [id]}), (str(id),))]:
        strom.write(url, topic, frame)
        assert tuples(strom.sql(url, f"SELECT * FROM {topic}")) == [wanted]
    months.to_parquet(tmp_path / "months.parquet")
    for rows, words in (tmp_path / "months.parquet", "pandas.period"), (pandas.DataFrame({"shop": ["north"]}).groupby("shop").agg({"shop": "count"}), "rename_axis"):
        with pytest.raises((TypeError, ValueError), match=words):
            strom.write(url, "refused", rows)


def test_the_frames_of_a_file_give_its_rows(url, broker):
    import pandas
    import polars

    text = "id,n,price,day,at,code,flag\n1,,19.90,2026-01-05,2026-01-05 10:00:00,7,true\n2,3,,,,,\n"
    frames = {"pandas": pandas.read_csv(io.StringIO(text)), "parsed": pandas.read_csv(io.StringIO(text), parse_dates=["day", "at"]),
              "polars": polars.read_csv(io.StringIO(text), try_parse_dates=True)}
    frames["records"] = frames["parsed"].to_dict("records")
    run(broker, "table", "load", "file", "-", "--primary-key", "id", "--type", "code=string", text=text, code=0)
    wanted = tuples(strom.sql(url, "SELECT * FROM file ORDER BY id"))
    for name, frame in frames.items():
        strom.write(url, "file", frame)
        assert tuples(strom.sql(url, "SELECT * FROM file ORDER BY id")) == wanted, name
