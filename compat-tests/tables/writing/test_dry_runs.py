"""`strom table load --dry-run` refuses what the load refuses, with the same words, and changes nothing."""

import json

import pytest
from lib.commands import run, strom

BIG = "id,text\n1,a\n2," + "x" * 2_000_000 + "\n"
DAYS = "day,n\n1,1\n2,2\n"


def wide(count):
    return ",".join(f"c{number}" for number in range(count)) + "\n" + ",".join(["1"] * count) + "\n"


def nested(depth):
    return '{"a":' * depth + "1" + "}" * depth


def merged(engine):
    return ["--primary-key", "day", "--config", f"strom.merge={engine}"]


def load(api, topic, text, *options):
    return run(api.broker, "table", "load", topic, "-", *options, text=text)


def state(api):
    return strom(api.broker, "topic", "list", "--json"), strom(api.broker, "schema", "export")


# The first load, if there is one, then the file and its options, and what the refusal says.
OLD = ("id,text\n1,a\n",)
CASES = {
    "columns": (None, wide(2001), [], "a table can have 2000 columns"),
    "many-columns": (None, wide(50_000), [], "a table can have 2000 columns"),
    "plain-columns": (None, wide(2000), ["--format", "plain-json"], "count as one more"),
    "plain-fitting": (None, wide(1999), ["--format", "plain-json"], None),
    "deep": (None, nested(100), [], None),
    "deep-json": (None, nested(100), ["--format", "json"], None),
    "too-deep": (None, nested(300), [], "can be nested 200 deep"),
    "record": (None, BIG, [], "line 3: its record has"),
    "keyed-record": (None, BIG, ["--primary-key", "id", "--format", "plain-json"], "line 3: its record has"),
    "allowed-record": (None, BIG, ["--primary-key", "id", "--config", "max.message.bytes=3000000"], None),
    "batch-header": (None, "id,text\n1," + "x" * 900 + "\n", ["--config", "max.message.bytes=960"], "max.message.bytes is 960"),
    "segment": (None, BIG, ["--config", "max.message.bytes=3000000", "--config", "segment.bytes=1048576"], "segment.bytes is 1048576"),
    "no-ids": (None, DAYS, ["--format", "plain-json", "--config", "confluent.value.schema.validation=true"], "have no schema ids"),
    "later-record": (OLD, BIG, [], "line 3: its record has"),
    "replacing-record": (OLD, BIG, ["--replace"], "line 3: its record has"),
    "kept-limit": ((*OLD, "--config", "max.message.bytes=3000000"), BIG, ["--replace"], None),
    "setting": (None, DAYS, ["--config", "retention.ms=soon"], "retention.ms"),
    "merged": (None, DAYS, ["--primary-key", "day", "--config", "strom.merge=partial"], None),
    "sums": (None, DAYS, merged("aggregate:sum(n)"), None),
    "plain-sums": (None, DAYS, [*merged("aggregate:sum(n)"), "--format", "plain-json"], None),
    "misspelt-sum": (None, DAYS, merged("aggregate:sum(m)"), "no version of the schema has it"),
    "unchecked-sum": (None, DAYS, [*merged("aggregate:sum(m)"), "--config", "strom.merge.validation=false"], None),
    "summed-text": (None, "day,n\n1,\n2,x\n", merged("aggregate:sum(n)"), "line 3: "),
    "no-version": (None, DAYS, merged("versioned:v"), "it has no version"),
    "kept-version": (("day,n,v\n1,1,1\n", *merged("versioned:v")), DAYS, [], None),
    "widened-sums": ((DAYS, *merged("aggregate:sum(n)")), "day,n,note\n1,1,x\n", ["--widen", "--add-to-sums"], None),
    "later-text": (("day,n\n1,\n", "--type", "n=string", *merged("aggregate:sum(n)")), "day,n\n1,x\n", ["--add-to-sums"], "sum needs a number"),
    "some-columns": (("id,a,b\n1,2,3\n", "--primary-key", "id"), "id,a,c\n1,2.5,x\n", ["--widen"], None),
    "widened-columns": ((wide(2000),), "other\n1\n", ["--widen"], "a table can have 2000 columns"),
    "new-stray": (None, DAYS, ["--replace-where", "day = 1"], "line 3: the row does not meet"),
    "new-filter": (None, DAYS, ["--replace-where", "month = 1"], "month"),
    "new-matching": (None, DAYS, ["--replace-where", "day < 3"], None),
    "widened-stray": (("day\n1\n",), DAYS, ["--widen", "--replace-where", "day = 1"], "line 3: the row does not meet"),
    "widened-matching": (("day\n1\n",), "day,n\n1.5,1\n", ["--widen", "--replace-where", "day < 2"], None),
    "widened-plain": (("day\n1\n", "--format", "plain-json"), DAYS, ["--widen", "--replace-where", "day = 1"], "line 3: the row does not meet"),
}
SLOW = ("plain-fitting", "widened-columns")


@pytest.mark.parametrize("name", [pytest.param(name, marks=pytest.mark.release) if name in SLOW else name for name in CASES])
def test_the_dry_run_and_the_load_agree(api, name):
    first, text, options, words = CASES[name]
    if first:
        assert load(api, name, *first).returncode == 0
    before = state(api)
    dry = load(api, name, text, *options, "--dry-run")
    assert state(api) == before
    real = load(api, name, text, *options)
    for done in dry, real:
        assert done.returncode == (1 if words else 0) and (words or "") in done.stderr, done.stderr


def test_an_empty_topic_keeps_its_limit_and_its_settings(api):
    strom(api.broker, "topic", "create", "empty", "-c", "max.message.bytes=3000000")
    described = strom(api.broker, "topic", "describe", "empty", "--json")
    assert load(api, "empty", BIG, "--primary-key", "id", "--dry-run").returncode == 0
    assert strom(api.broker, "topic", "describe", "empty", "--json") == described


def test_the_registry_refuses_a_widening_in_a_dry_run_too(api):
    load(api, "strict", "n\n1\n", "--type", "n=int")
    strom(api.broker, "schema", "config", "strict-value", "--compatibility", "full")
    for options in ("--dry-run",), ():
        done = load(api, "strict", f"n\n{1 << 40}\n", "--widen", *options)
        assert done.returncode == 1 and "--compatibility none" in done.stderr, done.stderr


def test_readers_see_no_column_of_a_dry_run(api):
    load(api, "unseen", "a\n1\n")
    assert load(api, "unseen", "a,b\n2,3\n", "--widen", "--replace-where", "a = 2", "--dry-run").returncode == 0
    assert json.loads(strom(api.broker, "table", "read", "unseen", "--json")) == {"a": 1}
