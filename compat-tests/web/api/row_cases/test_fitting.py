"""What fits a column without loss is taken from every writer, and what does not fit names its remedy."""

import math
from datetime import UTC, date, datetime, time
from decimal import Decimal

import pyarrow as pa
import pytest
import strom
from lib.rows import tuples

SETTINGS = ["transaction.state.log.num.partitions=1"]
TYPES = {"id": "long", "n": "long", "price": "decimal", "day": "date", "at": "timestamptz", "code": "string", "flag": "boolean"}
ROW = (1, 1200, Decimal("19.90"), date(2026, 4, 3), datetime(2026, 4, 3, 10, tzinfo=UTC), "7", True)


@pytest.fixture
def url(api):
    return f"http://{api.broker.admin}"


def table(api, name):
    columns = [{"name": each, "type": kind} | ({"precision": 6, "scale": 2} if kind == "decimal" else {}) for each, kind in TYPES.items()]
    api.put(f"/topics/{name}/table", {"columns": columns, "key": ["id"]}, 201)


def rows(url, name):
    return tuples(strom.read(url, name, columns=list(TYPES)).sort_by("id"))


def test_numbers_texts_and_frames_give_the_same_row(api, url):
    table(api, "same")
    for values in [(1.0, 1.2e3, 19.9, "2026-04-03T00:00:00", "2026-04-03 10:00", 7, 1), ("1", "1,200.00", "19,90", "03.04.2026", "2026/04/03 10:00:00", "7", "yes")]:
        api.post("/topics/same/rows", {"rows": [{"insert": dict(zip(TYPES, values))}]})
        assert rows(url, "same") == [ROW]
    frame = {"id": [1.0, 2.0], "n": [1200.0, math.nan], "price": pa.array([19.9, math.nan], pa.float32()), "day": [datetime(2026, 4, 3), None],
             "at": [datetime(2026, 4, 3, 10), None], "code": [7.0, math.nan], "flag": ["true", ""]}
    strom.write(url, "same", pa.table(frame))
    assert rows(url, "same") == [ROW, (2, *[None] * 6)]


def test_what_would_change_is_refused_with_its_row_and_column(api, url):
    table(api, "lossy")
    for name, values in {"n": [1.0, 2.0**53], "price": ["1.5", "1,234"], "day": [datetime(2026, 4, 3), datetime(2026, 4, 3, 10)], "at": [None, 1767261600],
                         "id": [1, 1.5]}.items():
        with pytest.raises((strom.ApiError, ValueError), match=f"row 1: column {name}: ") as raised:
            strom.write(url, "lossy", [{"id": number, name: value} for number, value in enumerate(values)])
        assert "widen" not in str(raised.value)
    for values in [datetime(2026, 4, 3), datetime(2026, 4, 3, tzinfo=UTC)], [[date(2026, 4, 3)], [datetime(2026, 4, 3, 10)]], [time(9), time(10, tzinfo=UTC)]:
        with pytest.raises(ValueError, match="row 1: column when: "):
            strom.write(url, "zones", [{"when": value} for value in values])
    assert rows(url, "lossy") == []


def test_widening_is_named_and_widens_only_what_the_values_need(api, url):
    table(api, "wider")
    for number, more in enumerate([{"price": 0.125}, {"price": "123456.5"}, {"note": "new"}, {"n": 0.5}]):
        row = {"id": number, "n": 2.0, "price": 1.5, "code": 7, "day": datetime(2026, 4, 3)} | more
        with pytest.raises(strom.ApiError, match=f"row 0: column {[*more][0]}: .*widen=True"):
            strom.write(url, "wider", [row])
        assert strom.write(url, "wider", [row], widen=True) == 1
        kinds = {each["name"]: each["type"] for each in api.get("/topics/wider/table")["columns"]}
        assert [kinds[name] for name in ("n", "price", "day")] == ["double" if "n" in more else "long", "decimal", "date"]
    assert [row[1:3] for row in rows(url, "wider")] == [(2, Decimal("0.125")), (2, Decimal("123456.5")), (2, Decimal("1.5")), (0.5, Decimal("1.5"))]
