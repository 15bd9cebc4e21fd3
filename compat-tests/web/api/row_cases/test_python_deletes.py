"""`strom.overwrite`, `strom.delete` and `strom.truncate`."""

import pytest
import strom
from lib.records import stored

SETTINGS = ["transaction.state.log.num.partitions=1"]
SALES = [{"day": "mon", "n": 1}, {"day": "tue", "n": 2}, {"day": "tue", "n": 3}]


@pytest.fixture
def url(api):
    return f"http://{api.broker.admin}"


def numbers(url, topic):
    return strom.sql(url, f"SELECT n FROM {topic} ORDER BY n")["n"].to_pylist()


@pytest.mark.smoke
def test_a_day_is_written_again_and_deleted(api, url):
    assert strom.overwrite(url, "days", SALES, partitions=1) == 3
    assert strom.overwrite(url, "days", [{"day": "tue", "n": 4.5}], "day = 'tue'", widen=True) == 1
    assert numbers(url, "days") == [1, 4.5]
    assert strom.delete(url, "days", "n < 2") == 1 and numbers(url, "days") == [4.5]
    strom.overwrite(url, "days", SALES)
    strom.overwrite(url, "days", [], "day = 'mon'")
    assert numbers(url, "days") == [2, 3] and len(stored(api, "days")) == 7
    strom.truncate(url, "days")
    assert numbers(url, "days") == [] and stored(api, "days") == []


def test_a_refused_call_changes_nothing(api, url):
    strom.write(url, "kept", SALES)
    for error, words, call in (
        (strom.ApiError, "row 1: .*does not meet", lambda: strom.overwrite(url, "kept", SALES, "day = 'mon'")),
        (strom.ApiError, "dya", lambda: strom.overwrite(url, "kept", SALES, "dya = 'mon'")),
        (strom.ApiError, "dya", lambda: strom.overwrite(url, "missing", SALES, "dya = 'mon'")),
        (strom.ApiError, "missing", lambda: strom.truncate(url, "missing")),
        (strom.ApiError, "belongs to the brokers", lambda: strom.truncate(url, "_schemas")),
        (ValueError, "empty", lambda: strom.overwrite(url, "kept", SALES, " ")),
        (ValueError, "strom.truncate", lambda: strom.delete(url, "kept")),
        (TypeError, "not list", lambda: strom.delete(url, "kept", [{"n": 1}])),
    ):
        with pytest.raises(error, match=words):
            call()
    assert numbers(url, "kept") == [1, 2, 3] and api.get("/transactions", state="Ongoing")["transactions"] == []


@pytest.mark.parametrize("configs", [{}, {"strom.merge": "last"}], ids=["keyed", "merged"])
def test_a_table_with_a_key_gets_tombstones(url, configs):
    strom.write(url, topic := f"keyed{len(configs)}", [{"n": n} for n in range(1200)], primary_key="n", partitions=1, configs=configs)
    with pytest.raises(strom.ApiError, match="primary key"):
        strom.overwrite(url, topic, [{"n": 1}])
    assert strom.delete(url, topic, "n > 1") == 1198 and numbers(url, topic) == [0, 1]
    for _ in range(2):
        strom.truncate(url, topic)
        assert numbers(url, topic) == []


def test_a_read_that_spans_a_replacement_fails(url):
    strom.write(url, "spanned", SALES, partitions=2)
    reader = strom.read(url, "spanned", stream=True)
    strom.overwrite(url, "spanned", SALES)
    with pytest.raises(strom.ApiError, match="during the read") as raised:
        reader.read_all()
    assert raised.value.status == 410
