"""A scan reads only what it must, and loses no record by that."""

import random
from typing import Any

from lib.api import Api
from lib.commands import run, strom
from lib.records import column, create, read_all, write

SETTINGS = ["log.retention.ms=-1"]


def condition(dice: random.Random, depth: int) -> str:
    """A filter that is also an expression of Python."""
    if depth:
        left, right = condition(dice, depth - 1), condition(dice, dice.randrange(depth))
        return f"{dice.choice(['', 'not '])}({left} {dice.choice(['and', 'or'])} {right})"
    field, end = dice.choice([("partition", 3), ("offset", 35), ("timestamp", 100), ("value", 90)])
    sign = dice.choice(["<", "<=", ">", ">=", "==", "!=", "in", "not in"])
    numbers = dice.randint(-2, end), dice.randint(-2, end)
    return f"{field} {sign} {numbers if 'in' in sign else numbers[0]}"


def test_no_condition_loses_a_record_that_is_out_of_order(api: Api, seed: int) -> None:
    path, dice = create(api, "unordered", 3), random.Random(seed)
    records = [{"value": n, "partition": n % 3, "timestamp": n + 1 if n % 7 else dice.randint(1, 99)} for n in range(90)]
    write(api, "unordered", [record | {"value": str(record["value"])} for record in records], batch_num_messages=4)
    for _ in range(40):
        text = condition(dice, dice.randrange(3))
        expected = [n for n, record in enumerate(records) if eval(text, record | {"offset": n // 3})]
        for direction in ("forward", "backward"):
            found = column(read_all(api, path, filter=text, direction=direction, limit=20))
            assert sorted(map(int, found)) == expected, (text, direction)
        assert sorted(map(int, strom(api.broker, "consume", "unordered", "--where", text).split())) == expected, text


def test_conditions_and_until_narrow_a_scan(api: Api) -> None:
    path = create(api, "ordered", 2)
    write(api, "ordered", [{"value": str(n), "partition": n % 2, "timestamp": 1000 + n} for n in range(100)])

    def check(values: range, **query: Any) -> None:
        page = api.get(path, **query)
        assert (page["progress"]["records"], page["stopped"]) == (len(values), "end"), query
        assert column(read_all(api, path, limit=3, **query)) == [str(n) for n in values], query

    for text, values in {"partition = 1 and offset >= 5 and offset < 9": range(11, 19, 2), "timestamp > 2000": range(0),
                         "not timestamp < 1090": range(90, 100), "partition = 7": range(0)}.items():
        check(values, filter=text)
        check(values[::-1], filter=text, direction="backward")
    for place, first in {"@1030": 30, "5": 10, "-2": 96, "beginning": 0, "2999-01-01": 100, str(2**63 - 1): 100}.items():
        check(range(first), until=place)
        check(range(first, 100)[::-1], until=place, direction="backward")
    check(range(20, 30), filter="timestamp >= 1020", until="@1030")
    check(range(0), **{"from": "9", "until": "5"})
    assert "until" in api.get(path, until="soon", status=400)["message"]
    assert "until" in api.get(path, until="5", follow="true", status=400)["message"]
    assert strom(api.broker, "consume", "ordered", "--where", "timestamp > 1002", "--until", "3").split() == ["4", "3", "5"]
    cursor = api.get(path, filter="offset > 50")["cursor"]
    write(api, "ordered", [{"value": value, "partition": 0} for value in "ab"])
    assert column(read_all(api, path, filter="offset > 50", cursor=cursor)) == ["b"]
    assert strom(api.broker, "consume", "ordered", "--where", "offset > 50 and partition = 0", "--follow", "--count", "1") == "b\n"


def test_the_command_does_not_look_at_what_it_leaves_out(api: Api) -> None:
    create(api, "costly", 2)
    large = "g" * 900_000
    write(api, "costly", [{"value": large, "partition": 1, "timestamp": 2}]
          + [{"value": value, "partition": 0, "timestamp": n + 1} for n, value in enumerate([large, "small", large])])
    words = (api.broker, "consume", "costly", "--where")
    assert "too large" in strom(*words, "value not matches 'g.{900}x'", code=1)
    for text in ("offset = 1", "timestamp = 2 and partition = 0"):
        assert strom(*words, "value not matches 'g.{900}x' and " + text) == "small\n"


def test_a_cursor_that_deletion_has_overtaken_says_so_once(api: Api) -> None:
    path = create(api, "overtaken")
    write(api, "overtaken", [str(n) for n in range(100)])
    cursor = api.get(path, limit=10)["cursor"]
    for start in (60, 100):
        strom(api.broker, "topic", "delete-records", "overtaken", "--before", str(start))
        for direction in ("forward", "backward"):
            page = api.get(path, cursor=cursor, direction=direction, limit=1)
            assert [(gap["reason"], gap["offset"]) for gap in page["gaps"]] == [("deleted", start)]
            assert "gaps" not in api.get(path, cursor=page["cursor"], direction=direction)
        for query in ({"from": "10"}, {"cursor": cursor, "until": "10"}, {"cursor": cursor, "filter": "offset < 10"}):
            assert "gaps" not in api.get(path, **query), query
        assert f"before offset {start} " in run(api.broker, "consume", "overtaken", "--from", "10", code=0).stderr
