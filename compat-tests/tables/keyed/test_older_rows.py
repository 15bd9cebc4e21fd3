"""The rows that retention has deleted from the log, and that the lake table still has."""

import pytest
from confluent_kafka import KafkaException, TopicPartition
from confluent_kafka.admin import AdminClient
from lib.cluster import until
from lib.commands import run
from lib.keyed import rows, trim
from lib.records import request, served
from lib.rows import Topic, tuples
from strom import ApiError

FIELDS = {"id": "long", "n": "long"}
UPSERT = ("strom.lake=iceberg", "strom.lake.mode=upsert", "strom.lake.commit.interval.ms=3600000")


def trimmed(api, name, *settings):
    """The keys 0 to 9 have the value 0, and only the table has them."""
    topic = Topic(api, name, FIELDS, *UPSERT, *settings, key=["id"])
    topic.write({"id": n, "n": 0} for n in range(10))
    trim(api, name)
    return topic


def test_a_snapshot_has_the_rows_of_its_offset_although_the_table_has_gone_on(api):
    topic = trimmed(api, "versions")
    topic.write([{"id": 1, "n": 1}, {"id": 2, "deleted": True}])
    for later in [], [{"id": 3, "n": 3}, {"id": 4, "deleted": True}]:
        topic.write(later)
        found = [row[1:] for row in topic.pages(snapshotOffset=12, columns="__change,id,n") if row[0] == "+I"]
        assert found == [(n, 0) for n in (0, *range(3, 10))] + [(1, 1)]
        run(api.broker, "lake", "flush", "versions", code=0)
    run(api.broker, "topic", "delete-records", "versions", "--before", "end", code=0)
    assert "as they were at offset 12" in topic.page(410, snapshotOffset=12, **{"from": 0})


def test_only_a_reader_of_records_who_begins_there_gets_the_tables_rows(api):
    topic = trimmed(api, "streamed")
    with request(api, "/api/v1/topics/streamed/partitions/0/rows", **{"from": 0}) as answer:
        version = answer.headers["Strom-Log-Version"]
    assert tuples(topic.page(logVersion=version, columns="id", **{"from": 8})[0]) == [(8,), (9,)]
    assert "no longer has offset 8" in topic.page(410, **{"from": 8})
    topic.write([{"id": 1, "deleted": True}])
    trim(api, "streamed")
    assert "no longer has offset 10" in topic.page(410, logVersion=version, **{"from": 10})


def test_a_look_up_finds_them_by_their_key_and_refuses_to_search_a_field(api):
    topic = trimmed(api, "sought", "strom.index=key,value.n")
    topic.write([{"id": 1, "n": 1}, {"id": 2, "deleted": True}])
    for _ in "the changes are in the log", "they are in the table":
        assert topic.look_up(["__key_decoded.id"], [[n] for n in (0, 1, 2, 0, 77)], columns="__lookup,id,n") == [(0, 0, 0), (1, 1, 1), (3, 0, 0)]
        trim(api, "sought")
    assert "only its lake table" in topic.look_up(["n"], [[0]], 409)


def test_deleting_records_flushes_an_append_table_first(api):
    topic = Topic(api, "freed", FIELDS, *UPSERT[::2])
    for ids in range(3), range(3, 5):
        topic.write({"id": n, "n": n} for n in ids)
        run(api.broker, "topic", "delete-records", "freed", "--before", "end", code=0)
    topic.write([{"id": 5, "n": 5}])
    api.post("/topics/freed/delete-records", {"before": "end"})
    assert rows(api, "freed", "id") == ([(n,) for n in range(6)], "")


def test_kafkas_clients_delete_no_records_that_a_created_table_would_lose(api):
    def delete():
        return [each.result(60).low_watermark for each in admin.delete_records([TopicPartition("loaded", 0, 2)]).values()]

    admin = AdminClient({"bootstrap.servers": api.broker.bootstrap})
    lake = [word for setting in UPSERT[::2] for word in ("--config", setting)]
    run(api.broker, "table", "load", "loaded", "-", "--partitions", "1", *lake, text="id\n1\n2\n", code=0)
    with pytest.raises(KafkaException, match="POLICY_VIOLATION"):
        delete()
    run(api.broker, "lake", "flush", "loaded", code=0)
    assert until(delete, "the deletion") == [2]
    assert rows(api, "loaded", "id") == ([(1,), (2,)], "")


def with_gap(api, name, settings):
    """The lake table has the ids 0 to 2, and the log 6 and 7. Returns the topic, and a reader's version from before the loss."""
    topic = Topic(api, name, FIELDS, *settings, key=["id"])
    topic.write({"id": n, "n": n} for n in range(3))
    run(api.broker, "lake", "flush", name, code=0)
    topic.write({"id": n, "n": n} for n in range(3, 8))
    version = api.get(f"/topics/{name}/partitions/0/rows", format="json", to=1)["logVersion"]
    run(api.broker, "topic", "delete-records", name, "--before", "6", "--skip-lake-flush", code=0)
    return topic, version


def test_a_gap_in_an_append_table_hides_no_row_and_stops_those_who_began_before_it(api):
    topic, version = with_gap(api, "appended", UPSERT[::2])
    for _ in "the table ends before the gap", "it has passed it":
        assert rows(api, "appended", "id") == ([(n,) for n in (0, 1, 2, 6, 7)], "")
        topic.page(410, logVersion=version, **{"from": 3})
        run(api.broker, "lake", "flush", "appended", code=0)


def test_the_rows_of_an_upsert_table_with_a_gap_are_read_once_they_are_accepted(api):
    topic, _ = with_gap(api, "upserted", (*UPSERT, "strom.index=key"))
    for command in "flush", "settle":
        with pytest.raises(ApiError, match="strom lake settle upserted"):
            rows(api, "upserted", "id")
        assert "out of date" in topic.look_up(["__key_decoded.id"], [[1]], 409)
        run(api.broker, "lake", command, "upserted", code=0)
    assert rows(api, "upserted", "id") == ([(n,) for n in (0, 1, 2, 6, 7)], "")


def test_a_masked_topic_fails_where_it_would_lack_rows():
    with served("strom.api.masked.fields=masked:value.n") as api:
        topic = trimmed(api, "masked", "strom.index=key")
        topic.write([{"id": 1, "n": 1}])
        with pytest.raises(ApiError, match="masked.fields"):
            rows(api, "masked", "id")
        assert topic.look_up(["__key_decoded.id"], [[1], [77]], columns="id") == [(1,)]
        assert "masked.fields" in topic.look_up(["__key_decoded.id"], [[2]], 403, columns="id")


def test_the_keys_of_the_table_count_against_the_quota():
    with served() as api:
        topic = Topic(api, "counted", FIELDS, *UPSERT, "cleanup.policy=compact,delete", key=["id"])
        topic.write({"id": n, "n": 0} for n in range(3000))
        trim(api, "counted")
        for client in "strom-api", "census":
            api.patch("/quotas", {"entity": {"client-id": client}, "quotas": {"consumer_byte_rate": 100}})
        # The page has one row, but the broker has read all keys for it.
        topic.page(snapshotOffset=3000, to=1, **{"from": 0})
        assert "quota" in topic.page(429, snapshotOffset=3000, to=1, **{"from": 0})
        count = ("topic", "repair-keys", "counted", "--dry-run", "--registry", api.url, "-X", "client.id=census", "--timeout", "1s")
        run(api.broker, *count, code=0)
        assert "quota" in run(api.broker, *count, code=1).stderr
