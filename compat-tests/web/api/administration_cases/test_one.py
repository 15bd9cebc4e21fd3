"""One broker without logins."""

import contextlib
import tempfile
import time

import pytest
from confluent_kafka import Consumer, Producer, TopicPartition
from lib import transactions
from lib.api import SERVED, Api, quoted
from lib.cluster import until
from lib.members import share_member, streams_member
from lib.strom import Broker

from .tools import column, command, create, fill, group_metrics, includes, reset, write_batch

HOUR_AGO = int(time.time() - 3600) * 1000


@pytest.fixture(scope="module")
def api():
    settings = ["transaction.partition.verification.enable=false", "group.initial.rebalance.delay.ms=0",
                "remote.log.manager.task.interval.ms=200"]
    with tempfile.TemporaryDirectory() as store, Broker([*SERVED, *settings, f"strom.tier=file://{store}"]) as broker:
        yield Api(broker)


def test_the_cluster_is_shown_as_the_commands_show_it(api):
    create(api, "first", partitions=2)
    fill(api, "first", 3)
    status = api.get("/cluster")
    assert includes(status, command(api, "cluster", "status")) and (status["topics"], status["partitions"]) == (1, 2)
    assert api.get("/cluster/features") == command(api, "cluster", "features")
    until(lambda: api.get("/cluster/quorum") == command(api, "cluster", "quorum"), "the same quorum")
    (directory,) = api.get("/brokers/1/directories")
    assert directory["partitions"] == command(api, "cluster", "log-dirs")[0]["partitions"]
    size = sum(column(directory["partitions"], "bytes"))
    assert includes(api.get("/brokers"), [{"broker": 1, "port": api.broker.port, "leaders": 2, "bytes": size}])
    for broker in "2", "x", "99999999999":
        api.get(f"/brokers/{broker}/directories", status=404)


def test_a_topic_is_created_described_grown_and_deleted(api):
    create(api, "a.b", dryRun=True)
    api.get("/topics/a.b", status=404)
    create(api, "a.b", configs={"retention.ms": "86400000"})
    api.post("/topics", {"topic": "a.b"}, status=409)
    api.post("/topics", {"topic": "a/b"}, status=400)
    api.post("/topics/a.b/partitions", {"partitions": 2})
    api.post("/topics/a.b/partitions", {"partitions": 1}, status=400)
    fill(api, "a.b", 5, start=HOUR_AGO)
    reset(api, "reader", "a.b")
    topic, (listed,) = api.get("/topics/a.b"), command(api, "topic", "list", "a.b", "--long")
    assert includes([topic], command(api, "topic", "describe", "a.b"))
    assert includes(topic, {"records": 5, "bytes": listed["bytes"], "groups": ["reader"]})
    assert column(topic["partitions"], "lastWriteMs") == [HOUR_AGO + 4000, None]
    api.delete("/topics/a.b")
    api.delete("/topics/a.b", status=404)


def test_topics_are_searched_sorted_and_paged(api):
    for name, count, size in ("Page-a", 2, 9000), ("Page-b", 9, 100), ("Page-c", 1, 1):
        create(api, name)
        fill(api, name, count, size=size)
    for query, order in [({}, "abc"), ({"sort": "records"}, "cab"), ({"sort": "bytes", "limit": 2}, "cb"),
                         ({"descending": True, "offset": 1}, "ba"), ({"offset": 2**31 - 1}, "")]:
        page = api.get("/topics", search="pAGE-", **query)
        assert page["total"] == 3 and "".join(row["topic"][-1] for row in page["topics"]) == order, (query, page)
        assert all(row["records"] and row["bytes"] and row["configs"]["cleanup.policy"] for row in page["topics"])
    reset(api, "pager", "Page-a")
    assert [api.get("/topics", search="__consumer", internal=flag)["total"] for flag in (False, True)] == [0, 1]
    api.get("/topics", sort="age", status=400)


def test_records_are_deleted_only_if_each_partition_has_the_offset(api):
    create(api, "cut", partitions=2)
    fill(api, "cut", 9, start=HOUR_AGO)
    api.post("/topics/cut/delete-records", {"before": "offset", "value": 8}, status=400)
    api.post("/topics/cut/delete-records", {"before": "end", "partitions": [0, 2]}, status=404)
    for body, first in [({"before": "offset", "value": 2, "partitions": [0]}, [2]),
                        ({"before": "time", "value": HOUR_AGO + 4500}, [5, 0]), ({"before": "end"}, [9, 0])]:
        assert column(api.post("/topics/cut/delete-records", body), "first") == first


def test_the_default_of_a_setting_is_its_value_after_a_reset(api):
    create(api, "set")
    path = "/topics/set/configs"
    assert includes(api.get(path), command(api, "config", "describe", "--topic", "set"))
    api.patch("/brokers/all/configs", {"configs": {"message.max.bytes": "2000000"}})
    before = {row["key"]: row["value"] for row in api.get(path) if row["value"]}
    assert before["max.message.bytes"] == "2000000"
    api.patch(path, {"configs": before | {"retention.ms": "5"}})
    rows = {row["key"]: row for row in api.get(path)}
    assert includes(rows["retention.ms"], {"value": "5", "source": "topic", "type": "long"})
    assert not (wrong := {key: rows[key]["default"] for key in before if rows[key]["default"] != before[key]}), wrong
    api.patch(path, {"configs": dict.fromkeys(before)})
    assert api.get("/topics/set")["configs"] == {}
    assert "retention.ms" in api.patch(path, {"configs": {"retension.ms": None}}, status=400)["advice"]
    api.patch(path, {"configs": {"retention.ms": "long"}}, status=400)
    api.patch("/brokers/1/configs", {"configs": {"message.max.bytes": "3000000"}})
    wanted = {"key": "message.max.bytes", "value": "3000000", "default": "2000000"}
    assert any(includes(row, wanted) for row in api.get("/brokers/1/configs"))


def test_a_reset_does_what_its_preview_shows(api):
    create(api, "lag")
    fill(api, "lag", 10, start=HOUR_AGO)
    api.post("/groups/late/reset", {"to": "latest"}, status=404)
    reset(api, "late", "lag")
    for to, value, offset in [("latest", None, 10), ("shift", -3, 7), ("shift", 2**63 - 1, 10), ("shift", -2**63, 0),
                              ("time", HOUR_AGO + 1500, 2), ("offset", 4, 4)]:
        body = {"to": to} | ({"value": value} if value else {})
        preview = api.post("/groups/late/reset/preview", body)
        assert column(preview.pop("losses"), "cause") == ["offsets"]
        assert api.post("/groups/late/reset", body) == preview | {"executed": True}
        assert column(command(api, "group", "offsets", "late"), "committed") == [offset]
    group = api.get("/groups/late")
    assert group["lag"] == 6 and 3596 <= group["lagSeconds"] <= time.time() - HOUR_AGO / 1000 - 4
    assert includes(api.get("/groups", topic="lag")["groups"], [{"group": "late", "lag": 6, "members": 0}])
    create(api, "kept")
    reset(api, "late", "kept")
    api.post("/groups/late/delete-offsets", {"topics": [{"topic": "lag"}]})
    assert column(command(api, "group", "offsets", "late"), "topic") == ["kept"]


def test_a_group_with_members_is_previewed_but_not_changed(api):
    create(api, "busy")
    for kind in "classic", "consumer":
        reset(api, kind, "busy")
        settings = {"bootstrap.servers": api.broker.bootstrap, "group.id": kind, "group.protocol": kind}
        with contextlib.closing(Consumer(settings)) as consumer:
            consumer.subscribe(["busy"])
            until(lambda: consumer.poll(0.1) or consumer.assignment(), "an assignment")
            until(lambda: [api.get(f"/groups/{kind}")] == command(api, "group", "describe", kind), "the same group")
            assert includes(api.get("/groups", topic="busy")["groups"], [{"type": kind, "members": 1}])
            assert api.post(f"/groups/{kind}/reset/preview", {"to": "latest"})["hasMembers"]
            api.post(f"/groups/{kind}/reset", {"to": "latest"}, status=409)
            api.delete(f"/groups/{kind}", status=409)
        until(lambda: api.delete(f"/groups/{kind}"), "the member has left")


def test_a_share_group_lags_by_the_records_that_are_not_acknowledged(api):
    create(api, "jobs", partitions=2)
    fill(api, "jobs", 6, start=HOUR_AGO)
    command(api, "group", "reset", "workers", "--share", "-t", "jobs", "--to-earliest", "--execute")
    with share_member(api.broker, "workers", "jobs", "-aaax") as member:
        first = api.get("/groups/workers")["partitions"][0]
        assert includes(first, {"committed": 0, "lag": 2, "members": [member]}) and first["lagSeconds"] >= 3600, first
        assert includes(api.get("/groups", topic="jobs")["groups"], [{"type": "share", "lag": 2, "members": 1}])
        api.post("/groups/workers/reset", {"to": "latest"}, status=409)
        api.post("/groups/workers/delete-offsets", {}, status=409)
    api.post("/groups/workers/reset", {"to": "shift", "value": 1})
    assert api.get("/groups/workers")["lag"] == 5
    api.post("/groups/workers/delete-offsets", {"topics": [{"topic": "jobs", "partitions": [0]}]}, status=400)
    api.post("/groups/workers/delete-offsets", {"topics": [{"topic": "jobs"}]})
    assert api.get("/groups/workers")["partitions"] == []
    api.delete("/groups/workers")


def test_a_streams_group_shows_its_tasks(api):
    create(api, "words")
    fill(api, "words", 3)
    reset(api, "counting", "words")
    with streams_member(api.broker, "counting", "words"):
        wanted = {"process": "first", "activeTasks": ["0_0"], "standbyTasks": [], "assignment": [{"topic": "words"}]}
        assert includes(api.get("/groups/counting")["members"], [wanted])
        assert includes(api.get("/groups", topic="words")["groups"], [{"type": "streams", "lag": 3, "members": 1}])
        api.delete("/groups/counting", status=409)
    api.delete("/groups/counting")


def test_any_name_works(api):
    create(api, "names")
    for name in "a/reset", "a b+c%2F?#", "grüße/日本", "..", "-":
        part, query = ("-", {"name": name}) if name == ".." else (quoted(name), {})
        api.post(f"/groups/{part}/reset", {"to": "latest", "topics": [{"topic": "names"}]}, **query)
        assert name in column(command(api, "group", "list"), "group")
        assert api.delete(f"/groups/{part}", **query) == {"group": name}
        api.get(f"/groups/{part}", status=404, **query)
        user = api.post("/users", {"name": name, "password": "p"}, status=201)
        assert api.get("/users") == command(api, "user", "list") == [user]
        assert api.delete(f"/users/{part}", **query) == user
    api.delete("/groups/one", name="other", status=400)


def test_a_mistake_in_a_body_names_its_member(api):
    topic = {"topic": "t"}
    for path, body, words in [
        ("/topics", topic | {"partition": 1}, "partition is not known"), ("/topics", {}, "topic is missing"),
        ("/topics", [], "the body must"), ("/topics", b'{"topic":"a","topic":"b"}', "topic is given twice"),
        *(("/topics", topic | {"partitions": count}, "partitions must") for count in ("1", 0, 1.5, 2**31, 2**70, None)),
        ("/topics", {"topic": "é" * 20000}, "topic has more"), ("/topics", topic | {"configs": {"a": 1}}, "configs.a"),
        ("/topics", topic | {"configs": {"k" * 40000: ""}}, "too long a name"),
        ("/groups/g/reset", {"to": "time", "value": -2}, "value must"),
        ("/groups/g/reset", {"to": "latest", "value": 2}, "value is not known"),
        ("/groups/g/delete-offsets", None, "body is missing"),
        ("/groups/g/delete-offsets", {"topics": []}, "topics must"),
        ("/moves/cancel", {"topics": [topic, topic]}, "topics has a topic twice"),
        ("/cluster/elections", {"topics": [topic | {"partitions": [0, -1]}]}, "topics[0].partitions[1] must"),
        ("/users", {"name": "u", "password": "p", "iterations": 2**40}, "iterations must"),
    ]:
        assert words in api.post(path, body, status=400)["message"], words


def test_the_oldest_timestamp_does_not_stop_the_broker(api):
    create(api, "old", configs={"retention.ms": "-1"})
    write_batch(api, "old", -2**63 + 10**13)
    reset(api, "historian", "old")
    assert api.get("/groups/historian")["lag"] == command(api, "group", "describe", "historian")[0]["lag"] == 1


def test_open_and_hanging_transactions_are_aborted(api):
    transactions.leave(api.broker.bootstrap, "money")
    assert api.get("/transactions", state="Ongoing")["transactions"] == command(api, "txn", "list") != []
    assert [api.get("/transactions/money")] == command(api, "txn", "describe", "money")
    create(api, "hung")
    write_batch(api, "hung", HOUR_AGO, producer=777)
    hanging = {"topic": "hung", "partition": 0, "openSince": 0}
    assert includes(api.get("/hanging-transactions", maxTimeoutMs=0)["transactions"], [hanging])
    assert api.get("/hanging-transactions", maxTimeoutMs=86400000)["transactions"] == []
    assert column(api.post("/hanging-transactions/abort/preview", hanging), "cause") == ["transaction"]
    api.post("/hanging-transactions/abort", hanging)
    api.post("/hanging-transactions/abort/preview", hanging, status=404)
    api.post("/hanging-transactions/abort", hanging, status=404)
    assert [api.post("/transactions/money/abort")["aborted"] for _ in range(2)] == ["money", None]
    assert api.post("/transactions/money/abort/preview") == []
    assert api.get("/transactions", state="Ongoing")["transactions"] == []
    api.get("/transactions/nobody", status=404)


def test_quotas_are_set_and_deleted(api):
    quotas = {"entity": {"user": None, "client-id": "a/b"}, "quotas": {"request_percentage": 12.5}}
    api.patch("/quotas", quotas)
    assert api.get("/quotas") == command(api, "quota", "list") == [quotas]
    for value in -1, 1e300, "5":
        api.patch("/quotas", quotas | {"quotas": {"producer_byte_rate": value}}, status=400)
    api.patch("/quotas", quotas | {"quotas": {"request_percentage": None}})
    assert api.get("/quotas") == []


def test_the_tier_shows_what_is_copied(api):
    create(api, "cold", configs={"remote.storage.enable": "true", "segment.bytes": "1048576"})
    fill(api, "cold", 3, size=700000)
    until(lambda: column(api.get("/tier", topic="cold")["partitions"], "pendingOffset") == [2], "two segments", 90)
    assert api.get("/tier")["partitions"] == command(api, "tier", "status")
    api.get("/tier", topic="none", status=404)


def test_a_table_is_flushed_and_dropped(api):
    create(api, "rows", configs={"strom.lake": "iceberg"})
    fill(api, "rows", 4)
    api.post("/tables/rows/flush")
    assert api.get("/tables/rows")["rows"] == 4 and api.get("/tables") == command(api, "lake", "status", "--quick")
    api.delete("/tables/rows", status=409)
    fill(api, "rows", 2)
    assert "stays;" in api.delete("/topics/rows")["warning"] and api.get("/tables/rows")["rows"] == 6
    api.delete("/tables/rows")
    api.get("/tables/rows", status=404)
    api.post("/tables/rows/flush", status=404)


def test_read_only_mode_allows_only_previews_and_plans(broker_with):
    broker = broker_with([*SERVED, "strom.api.read.only=true"])
    api = Api(broker)
    fill(api, "t", 2)
    preview = api.post("/groups/g/reset/preview", {"to": "latest", "topics": [{"topic": "t"}]})
    assert column(preview["partitions"], "to") == [2] and api.get("/groups")["groups"] == []
    assert api.post("/moves/plan", {"goal": "rebalance"}) == []
    # A look-up only reads.
    assert "no index" in api.post("/topics/t/keys", {"keys": ["k"]}, status=409)["message"]
    for path, item in api.description["paths"].items():
        if path.startswith("/api/v1/") and not path.endswith(("preview", "plan", "login", "logout", "/keys", "/lookups", "/places", "/barrier", "/search", "{partition}/rows")):
            for method in item.keys() & {"post", "put", "patch", "delete"}:
                api.call(method.upper(), path.removeprefix("/api/v1"), {}, status=403)


def test_a_preview_counts_what_settings_would_delete(api: Api) -> None:
    def losses(path: str, key: str, value: str | None) -> list[tuple[str, str, int]]:
        rows = api.post(f"/{path}/configs/preview", {"configs": {key: value}})
        return [(row["topic"], row["cause"], row["records"]) for row in rows if row["topic"].startswith("aging")]

    create(api, "aging", configs={"strom.lake": "iceberg"})
    create(api, "aging-kept", configs={"retention.ms": "1800000"})
    api.patch("/topics/aging-kept/configs", {"configs": {"cleanup.policy": ""}})
    for topic in "aging", "aging-kept":
        fill(api, topic, 6, size=1000, start=HOUR_AGO)
        fill(api, topic, 4, size=1000)
    assert losses("topics/aging", "retention.ms", "86400000") == []
    assert "would delete nothing" in api.post("/topics/aging-kept/configs/preview", {"configs": {"retention.ms": "1"}}, status=400)["message"]
    assert losses("topics/aging", "retention.ms", "1800000") == [("aging", "time", 6)]
    assert losses("topics/aging", "retention.bytes", "3500") == [("aging", "size", 7)]
    assert losses("topics/aging-kept", "cleanup.policy", None) == [("aging-kept", "time", 6)]
    assert losses("topics/aging-kept", "cleanup.policy", "compact") == [("aging-kept", "compaction", 10)]
    for broker in "1", "all":
        assert losses(f"brokers/{broker}", "log.retention.ms", "1800000") == [("aging", "time", 6)]
    api.post("/topics/aging/configs/preview", {"configs": {"retention.ms": "long"}}, status=400)
    assert column(api.post("/topics/aging/delete-records/preview", {"before": "offset", "value": 3}), "records") == [3]
    api.post("/tables/aging/flush")
    until(lambda: losses("topics/aging", "strom.lake.retention.ms", "1800000") == [("aging", "table", 6)], "the rows")
    topic = api.get("/topics/aging")
    assert (topic["records"], topic["configs"], api.get("/tables/aging")["rows"]) == (10, {"strom.lake": "iceberg"}, 10)


def test_the_api_the_commands_and_the_metrics_tell_the_same_progress(api: Api) -> None:
    create(api, "marked", partitions=5)
    client = {"bootstrap.servers": api.broker.bootstrap}
    producer = Producer(client | {"transactional.id": "marking"})
    producer.init_transactions(120)
    for _ in range(3):
        producer.begin_transaction()
        for n in range(10):
            producer.produce("marked", "x", partition=n % 5)
        producer.commit_transaction(120)
    until(lambda: api.get("/topics/marked")["records"] == 45, "the markers")
    with contextlib.closing(Consumer(client | {"group.id": "mixed"})) as consumer:
        offsets = [TopicPartition("marked", *place) for place in enumerate([8, 1, 0, 20])]
        until(lambda: not any(p.error for p in consumer.commit(offsets=offsets, asynchronous=False)), "a commit")
    api.post("/topics/marked/delete-records", {"before": "offset", "value": 2, "partitions": [2]})
    unread, total = [0, 5, 4, 0, 6], {"lag": 16, "unread": 15, "unreadExact": True, "deletedUnread": 2, "beyondEnd": 11}
    for group in api.get("/groups/mixed"), *command(api, "group", "describe", "mixed"):
        rows = group["partitions"] + group["otherPartitions"]
        assert column(rows, "progress") == ["caught up", "behind", "deleted unread", "beyond the end", "never committed"]
        assert column(rows, "unread") == unread and column(rows, "lag") == [1, 8, 7, 0, None], rows
        assert includes(group, total), group
    assert includes(api.get("/groups", topic="marked")["groups"], [total | {"progress": "deleted unread"}])
    assert column(command(api, "group", "offsets", "mixed"), "unread") == unread[:4]
    wanted = {("unread_records", n): count for n, count in enumerate(unread)} | {
        ("lag_records", 0): 1, ("unread_seconds", 0): 0, ("deleted_unread_records", 2): 2, ("beyond_end_records", 3): 11,
        ("uncommitted_records", 4): 6}
    assert includes(found := group_metrics(api, "mixed"), wanted), found
