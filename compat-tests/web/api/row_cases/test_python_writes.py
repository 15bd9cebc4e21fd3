"""`strom.write` and `strom.sql`."""

import math
import os
import uuid
from datetime import UTC, date, datetime, time, timedelta, timezone
from decimal import Decimal

import duckdb
import pyarrow as pa
import pyarrow.parquet
import pytest
import strom
from lib.records import create, write
from lib.rows import Topic, tuples
from lib.strom import binary

SETTINGS = ["transaction.state.log.num.partitions=1"]
POINT = pa.struct({"x": pa.int64(), "tags": pa.list_(pa.string())})
#: For each column its type and its values, which come back as they are.
VALUES = {
    "flag": (pa.bool_(), [True, False]),
    "small": (pa.int8(), [-128, 127]),
    "big": (pa.int64(), [-(2**63), 2**63 - 1]),
    "unsigned": (pa.uint64(), [0, 2**64 - 1]),
    "ratio": (pa.float32(), [0.1, -math.inf, 3.4e38]),
    "weight": (pa.float64(), [0.1, math.nan, math.inf, -0.0, 5e-324, 1e300, 1e20, 2.0]),
    "price": (pa.decimal128(38, 10), [Decimal(0), Decimal("1e-10"), Decimal("-" + "9" * 28 + "." + "9" * 10)]),
    "word": (pa.large_string(), ["", "NaN", "null", 'a "b" \\ c', "".join(map(chr, range(128))), "é😀\u2028"]),
    "kind": (pa.dictionary(pa.int8(), pa.string()), ["a", '"']),
    "data": (pa.binary(), [b"", b"\0\xff"]),
    "born": (pa.date32(), [date(1, 1, 1), date(9999, 12, 31)]),
    "wall": (pa.timestamp("ns"), [datetime(1969, 12, 31, 23, 59, 59, 999999)]),
    "seen": (pa.timestamp("ms", "+02:00"), [datetime(2026, 12, 1, 10, 0, 0, 5000, timezone(timedelta(hours=2)))]),
    "spot": (POINT, [{"x": 1, "tags": ["a", None]}, {"x": None, "tags": None}]),
    "route": (pa.large_list(POINT), [[], [None], [{"x": 2, "tags": []}] * 2]),
    "vector": (pa.list_(pa.float32(), 2), [[0.5, math.nan]]),
    "places": (pa.map_(pa.string(), pa.list_(pa.decimal128(5, 2))), [[], [('"', None), ("b", [Decimal("1.50")])]]),
}


@pytest.fixture
def url(api):
    return f"http://{api.broker.admin}"


def rows(url, topic):
    return tuples(strom.sql(url, f'SELECT * FROM "{topic}" ORDER BY ALL'))


def test_values_come_back_as_they_were(url):
    table = pa.table({"id": range(12)} | {name: pa.array((([None] + values) * 12)[:12], kind) for name, (kind, values) in VALUES.items()})
    assert strom.write(url, "types", table[1:], primary_key="id") == 11
    found = strom.read(url, "types").sort_by("id")
    for field in table.schema:
        # NaN is not equal to itself, but its text is.
        assert repr(found[field.name].cast(field.type).to_pylist()) == repr(table[1:][field.name].to_pylist()), field.name
    # What was read can be written again, although it has the columns of the records too.
    strom.write(url, "types-copy", found)
    assert repr(strom.read(url, "types-copy", columns=table.column_names).to_pylist()) == repr(found.select(table.column_names).to_pylist())


def test_dictionaries_keep_all_members_and_digits(url):
    token, now = uuid.uuid4(), datetime.now(UTC)
    with pytest.warns(UserWarning, match="unit price is named unit_price"):
        strom.write(url, "dicts", [{"id": 1, "unit price": Decimal("1.5")}, {"id": 10**30, "token": token, "at": now, "alarm": time(0, 0, 1)}])
    strom.write(url, "dicts", [{"id": 2, "unit price": Decimal("12345.5")}])
    assert tuples(strom.read(url, "dicts", columns=["id", "unit_price", "token", "at", "alarm"])) == [
        (1, Decimal("1.5"), None, None, None), (10**30, None, str(token), now, 1000), (2, Decimal("12345.5"), None, None, None)]
    strom.write(url, "maps", pa.table({"größe😀": pa.array([], pa.map_(pa.string(), pa.int64()))}))
    strom.write(url, "maps", [{"größe😀": {"a": 1}}, {"größe😀": {"b": 2}}, {"größe😀": {}}])
    assert strom.read(url, "maps")[0].to_pylist() == [[("a", 1)], [("b", 2)], []]


def test_a_keyed_table_takes_upserts_and_deletes(url):
    strom.write(url, "stock", [{"shop": "a", "item": n, "count": 1} for n in range(3)], primary_key=["shop", "item"], partitions=3)
    assert strom.write(url, "stock", [{"shop": "a", "item": 0, "count": 5}], delete=[{"shop": "a", "item": n} for n in (0, 1)]) == 3
    assert rows(url, "stock") == [("a", 0, 5), ("a", 2, 1)]
    strom.write(url, "stock", delete=strom.read(url, "stock", filter="count = 5"))
    assert strom.write(url, "stock", []) == 0
    assert rows(url, "stock") == [("a", 2, 1)]
    with pytest.raises(ValueError, match="exists with the primary key shop, item"):
        strom.write(url, "stock", [], primary_key="item")


def test_an_empty_topic_gets_the_columns_of_its_first_rows(url, api):
    create(api, "blank", 2)
    strom.write(url, "blank", [{"id": 1, "n": 1}, {"id": 1, "n": 2}], primary_key="id", last_row_wins=True)
    assert rows(url, "blank") == [(1, 2)]


def test_a_failed_write_changes_nothing_and_names_row_and_column(url, api):
    strom.write(url, "whole", pa.table({"id": [-1], "n": pa.array([0], pa.int32())}), primary_key="id")
    with pytest.raises(strom.ApiError, match="^row 10001: column n: "):
        strom.write(url, "whole", pa.table({"id": range(10_002), "n": [1] * 10_001 + [2**40]}), delete=[{"id": -1}])
    for error, words, given in [
        (strom.ApiError, "^row 2: column id: .*null", [{"id": 1}, {"id": 2}, {"id": None}, {"id": 3}]),
        (strom.ApiError, "^row 0: column m: the table has no such column", [{"id": 1, "m": 1}]),
        (ValueError, "^row 1: column n: ", [{"id": 1, "n": 1}, {"id": 2, "n": "x"}, {"id": 3, "n": 1}]),
        (ValueError, "^row 1: column n: .*dates and timestamps", [{"n": date.today()}, {"n": datetime.now()}]),
        (TypeError, "^column n: .*duration", [{"id": 1, "n": timedelta(1)}]),
        (ValueError, "not a Parquet file", __file__),
    ]:
        with pytest.raises(error, match=words):
            strom.write(url, "whole", given)
    # An open transaction would hide this row.
    strom.write(url, "whole", [{"id": 0, "n": 0}])
    assert rows(url, "whole") == [(-1, 0), (0, 0)]


def test_a_table_that_was_created_for_a_failed_write_is_deleted(url):
    def batches():
        yield pa.record_batch({"n": [1]})
        raise OSError("the source has failed")

    with pytest.raises(OSError, match="the source has failed"):
        strom.write(url, "undone", pa.RecordBatchReader.from_batches(pa.schema({"n": pa.int64()}), batches()))
    with pytest.raises(strom.ApiError, match="^row 1: column at: "):
        strom.write(url, "undone", pa.table({"at": pa.array([0, 1], pa.timestamp("ns")), "id": [1, 2]}), primary_key="id")
    with pytest.raises(strom.ApiError, match="topic undone does not exist"):
        rows(url, "undone")
    strom.write(url, "undone", [{"n": "text"}], primary_key="n")
    assert rows(url, "undone") == [("text",)]


def test_a_parquet_file_with_more_than_a_call_can_hold_is_written(url, tmp_path):
    # In JSON, each of these letters takes six bytes.
    table = pa.table({"text": ["\1" * 100_000] * 30 + ["x"] * 100})
    pyarrow.parquet.write_table(table, tmp_path / "long.parquet")
    assert strom.write(url, "long", tmp_path / "long.parquet") == 130
    assert strom.read(url, "long", columns=["text"]) == table
    with pytest.raises(strom.ApiError, match="^row 1: it has .* bytes"):
        strom.write(url, "long", [{"text": ""}, {"text": "x" * (17 << 20)}])


def test_a_query_gets_the_topics_that_it_names(url, api):
    Topic(api, "shop.items", {"id": "long", "name": "string"}, "cleanup.policy=compact", key=["id"]).write({"id": 1, "name": name} for name in ("t", "tea"))
    strom.write(url, "sales", [{"id": 1, "price": 2}, {"id": 1, "price": 3}])
    query = 'WITH sales AS (FROM sales WHERE price > ?), named AS (FROM "shop.items") SELECT name, sum(price) FROM sales JOIN named USING (id) GROUP BY ALL'
    if duckdb.__version__.startswith("1.1."):  # It has no WITH clause that hides its own table.
        query = query.replace("WITH sales", "WITH paid").replace("sales JOIN", "paid JOIN")
    assert tuples(strom.sql(url, query, parameters=[0])) == [("tea", 5)]
    assert tuples(strom.sql(url, "SELECT price FROM sales WHERE __offset = 1")) == [(3,)]
    create(api, "raw")
    write(api, "raw", [b"x"])
    assert rows(url, "raw") == [(None, b"x")]
    for error, query in (duckdb.ParserException, "SELEC 1"), (ValueError, "DELETE FROM sales"), (strom.ApiError, "FROM tree"):
        with pytest.raises(error):
            strom.sql(url, query)


def test_a_query_compares_floats_and_times_as_duckdb_does(url):
    weights, times = [0.0, -0.0, math.nan, 1.0], [datetime(2026, 12, day, tzinfo=UTC) for day in (1, 1, 2, 3)]
    strom.write(url, "odd", pa.table({"weight": weights, "seen": times, "box": [{"weight": each} for each in weights]}))
    for rest, count in {
        "WHERE weight IN (0, 7)": 2, "WHERE weight > 0.5": 2, "WHERE box.weight > 0.5": 2, "JOIN odd other USING (weight)": 6,
        "WHERE seen IN ('2026-12-01 00:00:00Z', '2026-12-03 00:00:00Z')": 3, "JOIN odd other USING (seen)": 6,
    }.items():
        assert tuples(strom.sql(url, f"SELECT count(*) FROM odd {rest}")) == [(count,)], rest


def test_the_broker_leaves_out_the_rows_of_other_days(url, monkeypatch):
    times = [datetime(2026, 12, 1) + timedelta(hours=12 * n) for n in range(6)]
    days = pa.table({"n": range(6), "Day": [each.date() for each in times], "word": [f"{each.day}'" for each in times], "wall": times,
                     "seen": [each.replace(tzinfo=UTC) for each in times]})
    strom.write(url, "days", days)
    fetched, whole = [], duckdb.connect().register("days", days)
    monkeypatch.setattr("strom._sql.read", lambda *given, **options: fetched.append(strom.read(*given, **options)) or fetched[-1])

    def count_fetched(rest, parameters=None):
        query = f"SELECT days.n FROM days {rest} ORDER BY ALL"
        assert tuples(strom.sql(url, query, parameters=parameters)) == whole.sql(query, params=parameters).fetchall(), rest
        return fetched[-1].num_rows

    for condition, parameters in {
        "day = '2026-12-02'": None, "days.day IN (DATE '2026-12-02', ?) AND n + 1 > 0": [date(2027, 1, 1)], "word = $word": {"word": "2'"},
        "wall >= DATE '2026-12-02' AND '2026-12-03' > wall": None, "wall BETWEEN ? AND ?": times[2:4], "seen > ?": [days["seen"][3].as_py()],
        "seen BETWEEN '2026-12-02 05:30:00+05:30' AND TIMESTAMPTZ '2026-12-02 12:00:00Z'": None, "day < '2026-12-02' AND wall < 'infinity'": None,
        "n = 0 OR wall = '2026-12-02'": None, "n IN (-1, 02, 3, 1_000)": None,
        "wall IN (DATE '2026-12-02 12:00', TIMESTAMP '2026-12-01 12:00')": None,
    }.items():
        assert count_fetched(f"WHERE {condition}", parameters) == 2, condition
    for rest in ["WHERE day = '2026-12-02' OR n + 1 = 1", "WHERE day < TIMESTAMP '2026-12-02 10:00'", "WHERE word = 'A' COLLATE NOCASE",
                 "WHERE day NOT IN ('2026-12-02')", "WHERE word = word", "WHERE day = '2026-12-02' AND n < (SELECT max(n) FROM days)",
                 "WHERE day = '2026-12-02' AND n < (SELECT max(n) FROM query_table('days'))", "AS days(n, wall, word, day) WHERE wall = '2026-12-02'",
                 f"WHERE word IN ('{'x' * 5000}', 'y')"]:
        assert count_fetched(rest) == 6, rest


@pytest.mark.smoke
def test_a_test_broker_writes_and_queries_under_the_login_of_its_first_user(monkeypatch):
    monkeypatch.setattr("strom._broker.BINARY", os.path.abspath(binary()))
    with strom.Broker(http=True, users={"ann": "secret"}, transaction_state_log_num_partitions=1) as broker:
        broker.write("orders", [{"n": 1}])
        broker.write(broker.url, "orders", [{"n": 2}], user="ann", password="secret")
        assert tuples(broker.sql("SELECT sum(n) FROM orders")) == [(3,)]
        with pytest.raises(strom.ApiError) as caught:
            strom.write(broker.url, "orders", [{"n": 3}])
        assert caught.value.status == 401
