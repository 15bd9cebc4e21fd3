"""A bounded read has every write that was acknowledged before it began, also behind an open transaction."""

import json
from concurrent.futures import ThreadPoolExecutor

import pytest
import strom
import strom.lake
from confluent_kafka import Producer
from lib.api import Api
from lib.cluster import Cluster, until
from lib.commands import run
from lib.records import SERVED, write
from lib.rows import CHANGES, Topic, read, tuples
from lib.tables import open_transaction

FIELDS = {"id": "long", "n": "long", "text": "string"}


def row(id, n=0, text=""):
    return {"id": id, "n": n, "text": text}


def arguments(topic, *rows):
    return [{"key": topic.key(each), "value": topic.value(each), "partition": 0} for each in rows]


def begin(topic, name, *rows):
    producer = Producer({"bootstrap.servers": topic.api.broker.bootstrap, "transactional.id": f"{topic.name}-{name}", "log_level": 0})
    producer.init_transactions(60)
    producer.begin_transaction()
    for each in arguments(topic, *rows):
        producer.produce(topic.name, **each)
    producer.flush(60)
    return producer


def found(topic, *columns, **options):
    return sorted(tuples(read(topic.api, topic.name, *columns or ("id", "n"), **options)))


@pytest.mark.parametrize("settings", [pytest.param(CHANGES[:1], marks=pytest.mark.smoke), CHANGES], ids=["indexed", "changes"])
def test_scans_and_lookups_pass_over_open_transactions(api, settings):
    topic = Topic(api, f"behind_{len(settings)}", FIELDS, *settings, "strom.index=key,value.n", key=["id"])
    topic.write([row(1), row(2)])
    stuck = begin(topic, "stuck", row(2, 9), row(9, 9))
    topic.write([{"id": 1, "deleted": True}, row(3, 7, "x" * 5000)])
    begin(topic, "aborted", row(4, 7)).abort_transaction(60)
    late = begin(topic, "late", row(5, 7))

    def check(rows):
        assert found(topic) == found(topic, filter="__key_decoded.id in (1, 2, 3, 4, 5, 9)") == rows
        printed = run(api.broker, "table", "read", topic.name, "--json", "--registry", api.url, code=0).stdout
        assert sorted((each["id"], each["n"]) for each in map(json.loads, printed.splitlines())) == rows
        assert topic.look_up(["__key_decoded.id"], [[id] for id in range(10)], columns="id,n") == rows
        assert topic.look_up(["n"], [[7]], columns="id,n") == [each for each in rows if each[1] == 7]
        listed = run(api.broker, "get", topic.name, "--by", "value.n=7", "--json", code=0).stdout
        assert len(listed.splitlines()) == sum(n == 7 for _, n in rows)

    check([(2, 0), (3, 7)])
    topic.write([row(6, 1), {"id": 6, "deleted": True}])
    check([(2, 0), (3, 7)])
    late.commit_transaction(60)
    check([(2, 0), (3, 7), (5, 7)])
    stuck.commit_transaction(60)
    check([(2, 9), (3, 7), (5, 7), (9, 9)])


def test_all_pages_of_a_read_leave_out_a_transaction_that_is_committed_meanwhile(api):
    topic = Topic(api, "moment", FIELDS)
    producer = begin(topic, "load", row(1))
    topic.write([row(2)])
    (partition,) = topic.describe()["partitions"]
    producer.commit_transaction(60)
    assert found(topic) == [(1, 0), (2, 0)]
    query = {"from": 0, "columns": "id", "logVersion": partition["logVersion"]}
    assert tuples(topic.page(to=partition["endOffset"], **query)[0]) == [(2,)]
    assert tuples(topic.page(**query)[0]) == [(1,), (2,)]


def test_a_reader_who_goes_by_offsets_waits_only_for_acknowledged_writes(api):
    topic = Topic(api, "ranged", FIELDS, "strom.lake=iceberg")
    topic.write([row(1)])
    with open_transaction(api, "ranged", arguments(topic, row(2))):
        assert found(topic, start=0, timeout=1) == [(1, 0)] and strom.lake.read(api.url, "ranged").num_rows == 1
        topic.write([row(3)])
        described = topic.describe()
        ends = [topic.describe(**query)["partitions"][0]["endOffset"] for query in ({}, {"ends": "stable"}, {"topicId": described["topicId"]})]
        assert ends == [3, 1, 1]
        assert "open since offset 1" in topic.page(503, to=3, **{"from": 0})
        assert "open transaction" in run(api.broker, "topic", "delete-records", "ranged", "--before", "end", code=1).stderr
        batches = strom.lake.follow(api.url, "ranged")
        assert next(batches).rows["id"].to_pylist() == [1]
        pool = ThreadPoolExecutor()
        live = pool.submit(strom.lake.read, api.url, "ranged", columns=["id"])
        assert "open since" in topic.page(503, to=3, **{"from": 0})
    assert sorted(tuples(live.result())) == [(1,), (3,)] and found(topic, start=0) == [(1, 0), (3, 0)]


def test_a_merged_table_has_the_acknowledged_changes_of_its_input_or_fails():
    with Cluster.joined(2, [*SERVED, "transaction.state.log.num.partitions=2"]) as cluster:
        api = Api(cluster.nodes[0])
        topic = until(lambda: Topic(api, "merged", FIELDS, "strom.merge=last", key=["id"], partitions=2), "the table")
        # The table's leaders must ask other brokers about its input.
        leaders = [each["leader"] for each in topic.describe()["partitions"]]
        for partition, leader in enumerate(reversed(leaders)):
            run(api.broker, "topic", "reassign", f"merged__in:{partition}", "--to", str(leader), code=0)
        for n in range(20):
            write(api, "merged__in", arguments(topic, row(1, n)))
            assert topic.look_up(["__key_decoded.id"], [[1]], columns="n") == [(n,)] if n % 2 else found(topic) == [(1, n)]
        with open_transaction(api, "merged__in", arguments(topic, row(1, 20))):
            assert found(topic) == [(1, 19)]
            write(api, "merged__in", arguments(topic, row(1, 21)))
            with pytest.raises(strom.ApiError, match="strom.merge.stale.reads"):
                found(topic, timeout=3)
            assert "lacks acknowledged changes" in topic.look_up(["__key_decoded.id"], [[1]], 503)
            topic.configure({"strom.merge.stale.reads": "true"})
            assert found(topic) == [(1, 19)]
