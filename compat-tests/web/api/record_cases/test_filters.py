"""Random filters on random records, against a model of docs/reference/filters.md."""

import json
import operator
import re
from decimal import Decimal
from random import Random

from lib.records import column, create, read_all, write

DICE = Random()
choice, choices, random, randrange = DICE.choice, DICE.choices, DICE.random, DICE.randrange
NAMES = ["a", "a", "b", "é x"]
NUMBERS = ["0", "-0.0", "1", "1.10", "11e-1", "-1", "-2.5", "100", "1E+2", "0.05", "9007199254740992", "9007199254740993",
           "18446744073709551615", "1e400"]
TEXTS = ["", "k", "kk", "it's", 'q"\\', "Ü😀", "k\nm", "1.1", "007", "true", "k%"]
ORDERS = {"=": operator.eq, "<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge}


def document(depth):
    """The source of a value, the text that conditions see, and its members or elements."""
    comma = choice([",", " ,\n"])
    if depth and random() < 0.5:
        members = [(choice(NAMES), document(depth - 1)) for _ in range(randrange(5))]
        source = "{" + comma.join(f"{quoted(name)}: {value[0]}" for name, value in members) + "}"
        return source, source, dict(members)
    if depth and random() < 0.4:
        items = [document(depth - 1) for _ in range(randrange(4))]
        source = "[" + comma.join(item[0] for item in items) + "]"
        return source, source, dict(enumerate(items))
    text, word = choice(TEXTS), choice([*NUMBERS, "true", "false", "null"])
    return choice([(quoted(text), text, {}), (word, None if word == "null" else word, {})])


def quoted(text):
    return json.dumps(text, ensure_ascii=random() < 0.5)


def part(depth):
    source, _, inner = document(depth)
    return choices([(source, source, inner), (source + "}", source + "}", {}), (None, None, {})], [10, 1, 1])[0]


def field():
    """The text of a field, and what gives its values in a record."""
    root = choice(["value"] * 5 + ["key", "offset", "headers.h"])
    steps = choices([*NAMES, 0, 1, None], k=choice([0, 1, 1, 2, 3])) if root in ("key", "value") else []

    def values(record):
        found = [record[root]]
        for step in steps:
            found = [inner for each in found for name, inner in each[2].items()
                     if name == step or step is None and isinstance(name, int)]
        return [each[1] for each in found if each[1] is not None]

    spelled = {"a": ".a", "b": ".`b`", "é x": '."é x"', 0: "[0]", 1: "[1]", None: "[*]"}
    return (root + "".join(spelled[step] for step in steps)).removeprefix("value."), values


def literal(text):
    return "'" + text.replace("'", "''") + "'"


def comparison():
    """Its text, that of its negation if it has one, and its meaning."""
    sign, number, text = choice(list(ORDERS)), choice(NUMBERS), choice(TEXTS)
    like, pattern = "".join(choices("k%_1.", k=randrange(4))), choice(["^k+", "[0-9]{3}", "true|😀"])

    def numeric(value, order):
        return re.fullmatch(r"-?\d+(\.\d+)?([eE][-+]?\d+)?", value) and order(Decimal(value), Decimal(number))

    wild = like.replace(".", r"\.").replace("%", ".*").replace("_", ".")
    words, meaning = choice([
        (f"in ({number}, {literal(text)}, true)", lambda value: value in (text, "true") or numeric(value, operator.eq)),
        (f"contains {literal(text)}", lambda value: text in value),
        (f"LIKE '{like}'", lambda value: re.fullmatch(wild, value, re.S)),
        (f"matches '{pattern}'", lambda value: re.search(pattern, value)),
    ])
    return choices([
        (f"{sign} {number}", sign == "=" and f"!= {number}", lambda value: numeric(value, ORDERS[sign])),
        (f"{sign} {literal(text)}", sign == "=" and f"<> {literal(text)}", lambda value: ORDERS[sign](value, text)),
        (words, f"not {words}", meaning), ("is not null", "is null", lambda value: True),
    ], [4, 2, 4, 1])[0]


def condition(depth):
    if depth and random() < 0.4:
        (x, first), (y, second), (z, third) = (condition(depth - 1) for _ in range(3))
        return f"({x} or not {y} and {z})", lambda record: first(record) or not second(record) and third(record)
    (name, values), (words, negation, meaning) = field(), comparison()
    negated = bool(negation) and random() < 0.3
    return f"{name} {negation if negated else words}", lambda record: any(map(meaning, values(record))) != negated


def test_filters_agree_with_the_model(api, seed):
    DICE.seed(seed)
    path = create(api, "random")
    records = [{"key": part(1), "value": part(3), "offset": (None, str(n), {}), "headers.h": part(0)} for n in range(100)]
    write(api, "random", [{"key": each["key"][0], "value": each["value"][0],
                           "headers": [("h", "1"), ("h", each["headers.h"][0])]} for each in records])
    telling = 0
    for _ in range(500):
        text, meaning = condition(2)
        expected = [n for n, record in enumerate(records) if meaning(record)]
        assert column(read_all(api, path, filter=text, fields="offset"), "offset") == expected, text
        telling += 0 < len(expected) < len(records)
    assert telling > 200, telling


def test_search_and_fields(api):
    path = create(api, "searched")
    write(api, "searched", [{"key": "MÜLLER"}, json.dumps({"to": "Müller", "n": [2**64, 1]}), "other",
                            {"headers": [("by", b"\xff m\xc3\xbcller")]}])
    assert column(read_all(api, path, search="müller"), "offset") == [0, 1, 3]
    page = api.get(path, search="müller", filter="n[*] = 1 and timestamp > '-1h'", fields="to, n[0], key")
    assert column(page["records"], "fields") == [{"to": "Müller", "n[0]": 2**64, "key": None}]
