"""A filter skips the offsets that the files of the lake table rule out, and its answer is that of a read that skips nothing."""

import json
import math
import os
import random
import time
from datetime import date, timedelta

import pyarrow.ipc
import pytest
from confluent_kafka import Producer
from lib.cluster import until
from lib.commands import strom
from lib.keyed import trim
from lib.lake_tables.judges import status
from lib.records import create, register, request, served, write
from lib.rows import EVERY_TYPE, Topic, lake_of, random_filter, read, record, tuples
from lib.tables import adopt_schema

LAKE = ("strom.lake=iceberg", "retention.ms=-1")
DAY_MS = 86_400_000
# The broker asks the lake table only for 2,048 offsets or more.
DAYS, EACH = 8, 300
FIRST_MS = (int(time.time()) // 86_400 - 2 * DAYS) * DAY_MS
FILTERED = ["flag", "small", "big", "weight", "word", "price", "total", "born", "seen", "wall", "spot", "route", "places"]


def scan(api, topic, condition):
    """The rows of all partitions, the number of bad records, and the number of pruned offsets."""
    rows, bad, pruned = [], 0, 0
    table = api.get(f"/topics/{topic}/table")
    for number, partition in enumerate(table["partitions"]):
        start, end = partition["startOffset"], partition["endOffset"]
        place = {"to": end} | ({"snapshotOffset": end} if table["key"] else {})
        while start < end:
            with request(api, f"/api/v1/topics/{topic}/partitions/{number}/rows", filter=condition, columns="__offset",
                         badRecords="skip", **{"from": start}, **place) as answer:
                data = answer.read()
            assert answer.status == 200, (condition, data)
            rows += [(number, *row) for row in tuples(pyarrow.ipc.open_stream(data).read_all())]
            start, headers = int(answer.headers["Strom-Next-Offset"]), answer.headers
            bad, pruned = bad + int(headers["Strom-Skipped-Rows"]), pruned + int(headers.get("Strom-Pruned-Offsets", 0))
    return rows, bad, pruned


def compare(api, topic, condition):
    """The number of rows and of pruned offsets. No file has the column `__change_offset`, so it keeps the second read from pruning."""
    rows, bad, pruned = scan(api, topic, condition)
    assert (rows, bad, 0) == scan(api, topic, f"({condition}) or __change_offset < 0"), condition
    return len(rows), pruned


def by_days(api, name, *settings, **fields):
    """A topic with a file for each day, whose number is in the column `day`."""
    topic = Topic(api, name, {"day": "long"} | dict.fromkeys(fields, "string"), *LAKE, *settings)
    topic.write({"day": day, "timestamp": FIRST_MS + day * DAY_MS} | {field: text(day) for field, text in fields.items()}
                for day in range(DAYS) for _ in range(EACH))
    strom(api.broker, "lake", "flush", name)
    return topic


@pytest.mark.parametrize("kind", ["append", "keyed"])
def test_pruning_never_changes_an_answer(api, kind, seed):
    """Each day takes a few values of each column. Some records are late, bad or deletes, and the schema changes on the way."""
    dice, name = random.Random(f"{kind} {seed}"), f"random_{kind}"
    fields = {"id": "long"} | {column: ["null", EVERY_TYPE[column][0]] for column in FILTERED}
    first = {column: type_ for column, type_ in fields.items() if column != "small"}
    topic = Topic(api, name, first, *LAKE, *(["cleanup.policy=compact,delete", "strom.lake.maintenance=false"] if kind == "keyed" else []), key=["id"])
    pools = {column: [None, *EVERY_TYPE[column][1]] for column in FILTERED}
    pools["weight"] += [math.nan, -0.0, math.inf]
    pools["word"] += ["tea" * 9, "😀" * 9]
    bad_day, newer_day = dice.randrange(DAYS), dice.randrange(1, DAYS // 2)

    def write_day(day):
        own = {column: dice.sample(values, dice.choice([1, 1, 2])) for column, values in pools.items()}
        if day == newer_day:
            schema = record("Row", **first)
            schema["fields"].append({"name": "small", "type": ["int", "null"], "default": 7})
            topic.value = topic.encoder("value", schema)
        topic.write({column: dice.choice(values) for column, values in own.items()} | {
            "id": dice.randrange(day * EACH + 1) if dice.random() < 0.1 else day * EACH + n,
            "deleted": kind == "keyed" and dice.random() < 0.03,
            "timestamp": FIRST_MS + (dice.randrange(day + 1) if dice.random() < 0.001 else day) * DAY_MS} for n in range(EACH))
        if day == bad_day:
            write(api, name, [{"key": topic.key({"id": -1}), "value": topic.value(dict.fromkeys(fields) | {"id": 0})[:6],
                               "timestamp": FIRST_MS + day * DAY_MS}])

    def prunings():
        return sum(compare(api, name, random_filter(dice, {}))[1] > 0 for _ in range(15))

    for day in range(DAYS):
        write_day(day)
        if day in (0, 1, 2, DAYS - 1):
            strom(api.broker, "lake", "flush", name)
    write_day(DAYS)
    in_log = prunings()
    trim(api, name)
    write_day(DAYS + 1)
    assert in_log + prunings() > 0


def test_one_day_is_all_that_a_query_reads_in_the_log_and_below_it(api):
    by_days(api, "days")
    for _ in "the log", "the lake table":
        assert compare(api, "days", "day = 0") == (EACH, (DAYS - 1) * EACH)
        # The short gap behind the day is read, because another page would cost more.
        assert compare(api, "days", "not (day < 2 or day > 2.5)") == (EACH, 2 * EACH)
        assert compare(api, "days", "day = 99") == (0, DAYS * EACH)
        assert read(api, "days", filter="day = 3").num_rows == EACH
        moment = date(1970, 1, 1) + timedelta(milliseconds=FIRST_MS, days=DAYS - 1)
        assert compare(api, "days", f"__timestamp >= '{moment}T00:00:00Z'") == (EACH, (DAYS - 1) * EACH)
        trim(api, "days")


def test_a_file_with_nan_has_it_for_the_greatest_number(api):
    topic = Topic(api, "nan", {"weight": ["null", "double"]}, *LAKE)
    weights = [[1.0], [1.0, math.nan], [None], [-0.0, None]]
    topic.write({"weight": own[n % len(own)], "timestamp": FIRST_MS + day * DAY_MS} for day, own in enumerate(weights) for n in range(600))
    strom(api.broker, "lake", "flush", "nan")
    assert compare(api, "nan", "weight > 5") == (300, 600)
    assert compare(api, "nan", "weight = 0")[0] == 300
    assert compare(api, "nan", "weight is null")[0] == 900


@pytest.mark.parametrize("transform", ["shop", "bucket(64, shop)"])
def test_the_partition_tells_apart_texts_that_are_longer_than_their_bounds(api, transform):
    name = f"shops_{len(transform)}"
    by_days(api, name, f"strom.lake.partition.by={transform}", shop=lambda day: f"a shop in the high street, number {day}")
    assert compare(api, name, "shop = 'a shop in the high street, number 7'") == (EACH, (DAYS - 1) * EACH)
    assert compare(api, name, "shop <> 'a shop in the high street, number 3'") == ((DAYS - 1) * EACH, 0)


def test_a_late_record_does_not_make_its_file_cover_the_days_between(api):
    topic = by_days(api, "late", "strom.lake.commit.interval.ms=3600000")
    records = {day: {"value": topic.value({"day": day}), "timestamp": FIRST_MS + day * DAY_MS} for day in (DAYS, DAYS + 1)}
    # The broker opens a file only if it stands to skip so many rows.
    write(api, "late", [records[day] for day in [DAYS] + [DAYS + 1] * 50_000 + [DAYS]])
    strom(api.broker, "lake", "flush", "late")
    rows, _, pruned = scan(api, "late", f"day = {DAYS}")
    assert rows == [(0, DAYS * EACH), (0, DAYS * EACH + 50_001)] and pruned > DAYS * EACH + 49_000


def test_a_file_that_is_not_opened_counts_by_its_bounds_in_all_its_partitions(api):
    topic = Topic(api, "many", {"n": "long"}, *LAKE, "strom.lake.partition.by=truncate(600, n)", partitions=2)
    topic.write({"n": n, "partition": n % 2} for n in range(6000))
    strom(api.broker, "lake", "flush", "many")
    assert compare(api, "many", "n >= 600") == (5400, 600)


def test_the_markers_and_records_of_aborted_transactions_are_pruned_too(api):
    topic = by_days(api, "aborted")
    producer = Producer({"bootstrap.servers": api.broker.bootstrap, "transactional.id": "aborted"})
    producer.init_transactions()
    for end in producer.abort_transaction, producer.commit_transaction:
        producer.begin_transaction()
        producer.produce("aborted", topic.value({"day": 50}))
        producer.flush()
        end()
    until(lambda: topic.describe()["partitions"][0]["endOffset"] == DAYS * EACH + 4, "the last marker")
    strom(api.broker, "lake", "flush", "aborted")
    assert compare(api, "aborted", "day = 50") == (1, DAYS * EACH + 2)


@pytest.mark.parametrize("cause", ["erasure", "retention"])
def test_a_record_whose_row_the_lake_table_has_lost_is_found_unless_it_was_erased(api, cause):
    topic = by_days(api, cause)
    if cause == "erasure":
        strom(api.broker, "lake", "delete", cause, "--where", "day = 0")
    else:
        topic.configure({"strom.lake.retention.ms": str((2 * DAYS - 3) * DAY_MS)})
        until(lambda: strom(api.broker, "lake", "flush", cause) and status(api.broker, cause)["rows"] < DAYS * EACH, "retention", 60, pause=0.2)
    assert compare(api, cause, "day = 0") == (0 if cause == "erasure" else EACH, 0)


def test_a_widened_column_prunes_once_its_files_are_rewritten(api):
    topic = Topic(api, "widened", {"day": "long", "amount": "long"}, *LAKE)
    topic.write({"day": day, "amount": day, "timestamp": FIRST_MS + day * DAY_MS} for day in (0, 1) for _ in range(2100))
    strom(api.broker, "lake", "flush", "widened")
    topic.value = topic.encoder("value", record("Row", day="long", amount="double"))
    assert compare(api, "widened", "amount = 1") == (2100, 0)
    topic.write([{"day": 1, "amount": 1.0, "timestamp": FIRST_MS + DAY_MS}])
    strom(api.broker, "lake", "flush", "widened")
    assert compare(api, "widened", "amount = 1") == (2101, 2100)


def test_a_new_version_gives_protobuf_without_an_id_other_values(api):
    create(api, "proto", 1, *LAKE, "strom.lake.value=latest")
    schema = 'syntax = "proto3"; message Order {{ State state = 1; }} enum State {{ NONE = 0; NEW = 1; {} = 2; }}'
    register(api, "proto-value", schema.format("DONE"), "PROTOBUF")
    write(api, "proto", [{"value": bytes([8, 1 + day]), "timestamp": FIRST_MS + day * DAY_MS} for day in range(2) for _ in range(1200)])
    strom(api.broker, "lake", "flush", "proto")
    assert compare(api, "proto", "state = 'DONE'") == (1200, 1200)
    register(api, "proto-value", schema.format("PAID"), "PROTOBUF")
    assert compare(api, "proto", "state = 'PAID'") == (1200, 0)


def test_another_mode_gives_the_column_value_other_texts(api):
    create(api, "texts", 1, *LAKE)
    _, frame = register(api, "texts-value", '"string"')
    write(api, "texts", [frame + b"\x06tea"] * 2400)
    strom(api.broker, "lake", "flush", "texts")
    strom(api.broker, "config", "set", "--topic", "texts", "strom.lake.value=string")
    assert compare(api, "texts", "value < 'a'") == (2400, 0)


def test_a_store_that_hangs_only_keeps_a_read_from_pruning(tmp_path):
    with served(f"strom.lake.store=file://{tmp_path}") as api:
        by_days(api, "hanging")
        assert compare(api, "hanging", "day = 0") == (EACH, (DAYS - 1) * EACH)
        # Opening a pipe blocks until it has a writer.
        lists = list(tmp_path.rglob("snap-*.avro"))
        for path in lists:
            path.unlink()
            os.mkfifo(path)
        assert lists and compare(api, "hanging", "day = 6") == compare(api, "hanging", "day = 7") == (EACH, 0)


def test_plain_json_is_pruned_by_the_columns_that_its_files_have(api):
    create(api, "plain", 1, *LAKE)

    def write_days(days, **more):
        write(api, "plain", [{"value": json.dumps({"day": day} | more), "timestamp": FIRST_MS + day * DAY_MS} for day in days for _ in range(EACH)])
        strom(api.broker, "lake", "flush", "plain")

    write_days(range(DAYS))
    adopt_schema(api, "plain")
    assert compare(api, "plain", "day = 2")[0] == EACH
    write_days([DAYS], tip=2)
    # The namespace `live` waits until the older files have the new column.
    assert lake_of(api).sql("SELECT count(day) FROM lake.live.plain").fetchall() == [((DAYS + 1) * EACH,)]
    assert compare(api, "plain", "day = 0") == (EACH, DAYS * EACH)
    adopt_schema(api, "plain")
    assert compare(api, "plain", "tip = 2")[0] == EACH


def test_a_partitioned_upsert_table_prunes_and_finds_the_rows_that_have_moved(api):
    topic = Topic(api, "parted", {"id": "long", "day": "long"}, *LAKE, "cleanup.policy=compact", "strom.lake.partition.by=day", key=["id"])
    topic.write({"id": n, "day": n // EACH} for n in range(DAYS * EACH))
    strom(api.broker, "lake", "flush", "parted")
    topic.write([{"id": 3 * EACH, "day": 4}, {"id": 3 * EACH + 1, "day": 5}, {"id": 0, "day": 3}])
    strom(api.broker, "lake", "flush", "parted")
    rows, pruned = compare(api, "parted", "day = 3")
    assert rows == EACH - 1 and pruned >= 3 * EACH


def test_the_current_row_of_a_key_is_not_an_older_one_that_meets_the_filter(api):
    topic = Topic(api, "moved", {"id": "long", "day": "long"}, *LAKE, "cleanup.policy=compact", "strom.lake.maintenance=false", key=["id"])
    for days in range(3), [3], range(4, DAYS):
        topic.write({"id": day * EACH + n, "day": day} for day in days for n in range(EACH))
        strom(api.broker, "lake", "flush", "moved")
    topic.write([{"id": 3 * EACH, "day": 50}, {"id": 3 * EACH + 1, "day": 50}, {"id": 0, "day": 3}])
    assert compare(api, "moved", "day = 3") == (EACH - 1, 3 * EACH)
    # All changes, and the rows of an earlier time, include those that the upsert table has replaced.
    assert read(api, "moved", filter="day = 3", all_records=True).num_rows == EACH + 1
    topic.write({"id": n, "day": 60} for n in range(3 * EACH, 4 * EACH))
    strom(api.broker, "lake", "flush", "moved")
    assert len(topic.pages(filter="day = 3", snapshotOffset=DAYS * EACH, columns="id")) == EACH + 1
