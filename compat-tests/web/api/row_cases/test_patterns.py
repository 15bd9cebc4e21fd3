"""`like` and `between` in the filter of rows, compared with DuckDB."""

import itertools

import duckdb
from lib.rows import Topic, of_every_type, read


def check(api, topic, tests, suffix=""):
    """Each test of a column, and both forms of its negation, keeps the rows that DuckDB keeps."""
    with duckdb.connect() as sql:
        sql.execute("SET TimeZone = 'UTC'")
        sql.from_arrow(read(api, topic)).create("t")
        counts = set()
        for (column, test), form in itertools.product(tests, ["{} {}", "{} NOT {}", "NOT {} {}"]):
            condition = form.format(column, test)
            wanted = [n for (n,) in sql.execute(f"SELECT id FROM t WHERE {condition}{suffix} ORDER BY id").fetchall()]
            assert sorted(read(api, topic, "id", filter=condition)["id"].to_pylist()) == wanted, condition
            counts.add(len(wanted))
    assert len(counts) > 2, "the conditions do not tell the rows apart"


def test_like_keeps_the_rows_that_duckdb_keeps(api):
    words = [None, "", "tea", "Tea", "té", "t.a", "t_a", "5%", "a\\b", "it's", "tea\n", "😀", "a long text that ends with tea"]
    Topic(api, "like", {"id": "long", "word": ["null", "string"]}).write({"id": n, "word": word} for n, word in enumerate(words))
    patterns = ["", "%", "_", "tea", "t%", "%tea", "%e%a%", "t_", "t_a", "tea_", "t.a", "[t]%", r"t\_a", r"%\%", r"%\\%", "%''%", "%é"]
    # DuckDB has no escape character unless one is named.
    check(api, "like", [("word", f"LIKE '{pattern}'") for pattern in patterns], r" ESCAPE '\'")


def test_between_keeps_the_rows_that_duckdb_keeps(api):
    of_every_type(api, "between")
    ranges = [
        ("small", "-1 AND 7"), ("small", "7 AND -1"), ("small", "-0.5 AND 6.5"), ("big", "5 AND 9223372036854775807"),
        ("weight", "0.1 AND 2.5"), ("price", "-0.005 AND 19.90"), ("word", "'Tee' AND 'tea'"), ("spot.x", "1 AND 1"),
        ("born", "'1969-12-31' AND '2024-02-28'"), ("seen", "'2026-12-01 10:00:00.000001' AND '2026-12-01 10:00:00.000999'"),
        ("small", "0 AND 7 AND flag = true OR big IS NULL"),
    ]
    check(api, "between", [(column, f"BETWEEN {ends}") for column, ends in ranges])


def test_a_wrong_or_costly_pattern_is_refused(api):
    topic = Topic(api, "patterns", {"n": "long", "word": "string"})
    topic.write([{"n": 1, "word": "x" * 600_000}])
    assert topic.pages(columns="n", filter="word like 'x_%'") == [(1,)]
    for condition, words in [("n like '1'", "no string"), ("word like 1", "single quotes"), ("n between 1", "expected and"),
                             (" or ".join(["word like 'a'"] * 17), "16 patterns"), (f"word like '{'_' * 1000}'", "too large for this filter")]:
        assert words in topic.page(400, filter=condition), condition
