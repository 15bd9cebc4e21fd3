"""TRUNCATE, DELETE and the replacement of rows in tables without a primary key."""

import base64
import json
import os
import signal
from concurrent.futures import ThreadPoolExecutor

import pytest
from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource
from lib.api import SERVED, Api
from lib.cluster import Cluster, until
from lib.commands import run, said, strom
from lib.lake import catalog
from lib.losses import cut_power
from lib.records import served, write
from lib.rows import Topic, read, tuples
from lib.strom import Broker
from lib.tables import consumed

FEW = ["transaction.state.log.num.partitions=2", "offsets.topic.num.partitions=1"]
ONE, TWO = "day = '2026-12-01'", "day = '2026-12-02'"


@pytest.fixture(scope="module")
def api():
    secured = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "allow.everyone.if.no.acl.found=true"
    with served(*FEW, *secured, "strom.api.masked.fields=cards:value.day") as api:
        yield api


def day(number, *values):
    return [(f"2026-12-0{number}", n) for n in values]


def load(api, topic, rows, *options, code=0):
    text = "day,n\n" + "".join(f"{day},{n}\n" for day, n in rows)
    return strom(api.broker, "table", "load", topic, "-", *options, text=text, code=code)


def rows(api, topic):
    return sorted((each["day"], each["n"]) for each in map(json.loads, strom(api.broker, "table", "read", topic, "--json").splitlines()))


def delete(api, topic, status=200, **body):
    return api.post(f"/topics/{topic}/deletions", body, status)


def imported(api, topic, new):
    """An open transaction with these rows."""
    transaction = api.post("/imports", {})["transaction"]
    changes = [{"insert": {"day": day, "n": n}} for day, n in new]
    return api.post(f"/topics/{topic}/rows", {"rows": changes, "transaction": transaction})["transaction"]


@pytest.mark.smoke
def test_a_day_is_loaded_again_and_other_rows_are_deleted(api):
    load(api, "sales", day(1, *range(50)) + day(2, *range(50)), "--partitions", "3")
    assert "would be loaded, in the place of 50 rows" in load(api, "sales", day(1, 100, 101), "--replace-where", ONE, "--dry-run")
    for _ in range(2):
        load(api, "sales", day(1, 100, 101), "--replace-where", ONE)
        assert rows(api, "sales") == day(1, 100, 101) + day(2, *range(50))
    assert strom(api.broker, "table", "delete", "sales", "--where", "n < 48", "--dry-run") == "sales: 48 rows would be deleted\n"
    assert strom(api.broker, "table", "delete", "sales", "--where", "n < 48") == "sales: 48 rows deleted\n"
    load(api, "sales", day(2, 0))
    assert rows(api, "sales") == day(1, 100, 101) + day(2, 0, 48, 49)
    assert sorted(tuples(read(api, "sales", "n"))) == [(0,), (48,), (49,), (100,), (101,)]
    assert len(consumed(api.broker, "sales")) == 105 and "of deleted rows" in strom(api.broker, "table", "describe", "sales")
    assert "strom.deleted" not in strom(api.broker, "topic", "describe", "sales")
    strom(api.broker, "table", "truncate", "sales")
    assert rows(api, "sales") == [] == consumed(api.broker, "sales") and api.get("/topics/sales/table")["estimatedRows"] == 0
    load(api, "sales", day(3, 1))
    assert rows(api, "sales") == day(3, 1)


def test_a_row_that_does_not_match_changes_nothing(api):
    load(api, "strays", day(1, 1) + day(2, 2))
    for options in (), ("--dry-run",):
        assert "line 3: the row does not meet" in load(api, "strays", day(1, 3) + day(2, 4), "--replace-where", ONE, *options, code=1)
    transaction = imported(api, "strays", day(1, 3) + day(2, 4))
    assert "does not meet" in delete(api, "strays", 422, filter=ONE, transaction=transaction)["message"]
    api.post("/imports/end", {"transaction": transaction, "commit": False})
    assert "aborted" in delete(api, "strays", 409, filter=ONE, transaction=transaction)["message"]
    assert "no column dya" in load(api, "strays", day(1, 3), "--replace-where", "dya = 1", code=1)
    for body in {}, {"filter": " "}, {"filter": ONE, "all": True}, {"all": False}, {"filter": "n ="}:
        delete(api, "strays", 400, **body)
    assert rows(api, "strays") == day(1, 1) + day(2, 2)


def test_a_transaction_with_rows_only_for_another_table_deletes_nothing(api):
    for name in "left", "right":
        load(api, name, day(1, 1))
    transaction = imported(api, "right", day(1, 2))
    assert "none for left" in delete(api, "left", 409, filter=ONE, transaction=transaction)["message"]
    api.post("/imports/end", {"transaction": transaction, "commit": False})
    assert rows(api, "left") == day(1, 1)


def test_a_repeated_call_deletes_no_new_row_and_the_later_replacement_wins(api):
    load(api, "twice", day(1, 1) + day(2, 2), "--partitions", "1")
    first, second, other = (imported(api, "twice", new) for new in (day(1, 3), day(1, 4), day(2, 5)))
    answer = delete(api, "twice", filter=ONE, transaction=second)
    assert (answer["deleted"], answer["written"]) == (1, 1)
    assert rows(api, "twice") == day(1, 4) + day(2, 2)
    delete(api, "twice", filter=TWO, transaction=other)
    delete(api, "twice", filter=ONE, transaction=first)
    assert delete(api, "twice", filter=ONE, transaction=second)["deleted"] is None
    assert rows(api, "twice") == day(1, 3) + day(2, 5)


def test_the_rows_of_an_open_transaction_stay(api):
    topic = Topic(api, "open", {"n": "long"})
    for call, body in ("deletions", {"filter": "n >= 0"}), ("truncate", {}):
        topic.write([{"n": 1}])
        producer = Producer({"bootstrap.servers": api.broker.bootstrap, "transactional.id": "open", "log_level": 0})
        producer.init_transactions(60)
        producer.begin_transaction()
        producer.produce("open", topic.value({"n": 2}))
        producer.flush(60)
        topic.write([{"n": 3}])
        api.post(f"/topics/open/{call}", body)
        assert tuples(read(api, "open", "n")) == []
        producer.commit_transaction(60)
        assert tuples(read(api, "open", "n")) == [(2,)]


def test_a_bounded_read_fails_and_a_stream_goes_on(api):
    topic = Topic(api, "spanned", {"n": "long"})
    topic.write({"n": n} for n in range(4))
    revision = topic.describe()["deletions"]["revision"]
    assert delete(api, "spanned", filter="n > 10")["revision"] == revision
    delete(api, "spanned", filter="n = 2")
    assert "during the read" in topic.page(410, revision=revision)
    assert topic.pages(1, columns="n", revision=topic.describe()["deletions"]["revision"]) == [(1,), (3,)]
    api.post("/topics/spanned/truncate", {})
    topic.write([{"n": 4}])
    assert topic.pages(1, columns="n") == [(4,)]


def test_lookups_and_statistics_lack_deleted_rows(api):
    topic = Topic(api, "indexed", {"id": "long", "n": "long"}, "strom.index=key,value.n", key=["id"])
    topic.write({"id": id, "n": id % 2} for id in range(4))
    delete(api, "indexed", filter="id >= 1")
    assert topic.look_up(["__key_decoded.id"], [[0], [1]], columns="id") == [(0,)] == topic.look_up(["n"], [[0], [1]], columns="id")
    assert {each["distinct"] for each in topic.describe(statistics=True)["statistics"]} == {1}


def test_a_bad_record_fails_a_deletion_or_stays(api):
    topic = Topic(api, "bad", {"n": "long"})
    topic.write([{"n": 1}])
    write(api, "bad", [topic.value({"n": 1 << 40})[:-1]])
    topic.write([{"n": 1}])
    assert "--skip-bad-records" in strom(api.broker, "table", "delete", "bad", "--where", "n = 1", code=1)
    strom(api.broker, "table", "delete", "bad", "--where", "n = 1", "--skip-bad-records")
    assert topic.pages(columns="__offset") == [(1,)]


def test_what_is_not_sound_is_refused(api):
    for name, options in {"keyed": ("--primary-key", "n"), "kept": ("--config", "strom.deletes=refuse"), "cards": (), "own": (),
                          "safe": ("--config", "strom.deletion.protection=true"), "summed": ("--primary-key", "n", "--config", "strom.merge=last")}.items():
        load(api, name, day(1, 1), *options)
    for name, words in {"keyed": "primary key", "summed": "primary key", "summed__in": "merged table", "kept": "strom.deletes"}.items():
        assert words in delete(api, name, 409, all=True)["message"] and words in api.post(f"/topics/{name}/truncate", {}, 409)["message"]
        assert not api.get(f"/topics/{name}/table")["deletions"]["allowed"]
    assert "strom table load keyed FILE --replace" in load(api, "keyed", day(1, 2), "--replace-where", ONE, code=1)
    assert "protection" in strom(api.broker, "table", "truncate", "safe", code=1)
    assert "masked" in delete(api, "cards", 403, filter=ONE)["message"] and delete(api, "cards", filter="n = 1")["deleted"] == 1
    assert "cannot get a primary key" in strom(api.broker, "config", "set", "--topic", "cards", "cleanup.policy=compact", code=1)
    strom(api.broker, "config", "set", "--topic", "cards", "strom.deleted.0=AAAA", code=1)
    strom(api.broker, "acl", "add", "--allow-principal", "User:ANONYMOUS", "--operation", "read", "--operation", "write", "--topic", "own")
    delete(api, "own", 403, filter=ONE)
    assert rows(api, "own") == day(1, 1) == rows(api, "safe")


@pytest.mark.release
def test_scattered_rows_are_deleted_up_to_a_limit(api):
    Topic(api, "mixed", {"odd": "boolean", "n": "long"}).write({"odd": n % 2 == 1, "n": n} for n in range(200_000))

    def deleted(filter):
        while (answer := api.send("POST", "/topics/mixed/deletions", {"filter": filter}))[0] == 503:
            assert "being searched" in answer[1]["error"]["message"]
        return answer[1].get("deleted") or answer[1]["error"]["message"]

    assert "too many places" in deleted("odd = true")
    assert deleted("odd = true and n < 180000") == 90_000 and len(read(api, "mixed", "n")) == 110_000
    assert deleted("n < 199998") == 109_998 and tuples(read(api, "mixed", "n")) == [(199_998,), (199_999,)]


@pytest.mark.release
def test_a_search_that_a_quota_slows_down_outlasts_the_timeout():
    """No pause is much longer than the quota's windows together."""
    with served(*FEW, "quota.window.num=4") as api:
        Topic(api, "t", {"n": "long", "text": "string"}).write({"n": n, "text": os.urandom(5000).hex()} for n in range(700))
        strom(api.broker, "quota", "set", "--default-user", "consumer_byte_rate=250000")
        assert strom(api.broker, "table", "delete", "t", "--where", "n = 1", "--timeout", "10s", seconds=120) == "t: 1 row deleted\n"


def test_records_that_get_the_offsets_of_deleted_ones_are_rows():
    with served("strom.durability=async") as api:
        topic = Topic(api, "t", {"id": "long", "n": "long"}, "strom.index=key", key=["id"])
        for id in range(3):
            topic.write([{"id": id, "n": 0}])
        delete(api, "t", filter="n = 0")
        cut_power(api.broker, "t", kept_batches=1)
        topic.write({"id": id, "n": 1} for id in (1, 2))
        assert topic.pages(columns="id,__offset") == [(1, 1), (2, 2)]
        assert topic.look_up(["__key_decoded.id"], [[0], [1]], columns="id") == [(1,)]


def leave_pending(api, transaction):
    """Stores what a broker leaves that is killed before its commit: the offsets 0 to 2 wait for the transaction at offset 4."""
    name, producer = transaction.split(".")[:2]
    one_run = [1, 0, 1, 0, 1]
    stored = bytes([1, 0, 0, 0, 0, int(producer), *one_run, 4, 1, *one_run, 0, 2]) + name.encode()
    values = {"strom.report.deleted": api.get("/topics/t/table")["topicId"], "strom.deleted.0": base64.b64encode(stored).decode()}
    entries = [ConfigEntry(key, value, incremental_operation=AlterConfigOpType.SET) for key, value in values.items()]
    admin = AdminClient({"bootstrap.servers": api.broker.bootstrap})
    for done in admin.incremental_alter_configs([ConfigResource("topic", "t", incremental_configs=entries)]).values():
        done.result(60)


@pytest.mark.parametrize("end", ["commit", "abort", "repeat"])
def test_a_replacement_whose_broker_is_killed_ends_as_its_transaction_does(end):
    with served(*FEW) as api:
        load(api, "t", old := day(1, 1, 2) + day(2, 3), "--partitions", "1")
        leave_pending(api, transaction := imported(api, "t", day(1, 4)))
        api.broker.restart(signal.SIGKILL)
        assert rows(api, "t") == old and "strom txn abort" in delete(api, "t", 503, filter=TWO)["advice"]
        if end == "repeat":
            delete(api, "t", filter=ONE, transaction=transaction)
        else:
            api.post("/imports/end", {"transaction": transaction, "commit": end == "commit"})
        # A read before the end of the replacement waits and fails, and never has both.
        early = run(api.broker, "table", "read", "t", "--columns", "n")
        assert "during the read" in early.stderr or early.stdout.split()[1:] == (["1", "2", "3"] if end == "abort" else ["3", "4"])
        until(lambda: api.send("POST", "/topics/t/deletions", {"filter": TWO, "dryRun": True})[0] == 200, "the end of the replacement")
        assert rows(api, "t") == (old if end == "abort" else day(1, 4) + day(2, 3))


@pytest.mark.parametrize("commits", [True, False])
def test_a_flush_has_all_rows_right_after_the_end_of_such_a_replacement(commits):
    with served(*FEW) as api:
        load(api, "t", old := day(1, 1, 2) + day(2, 3), "--partitions", "1", "--config", "strom.lake=iceberg")
        table = catalog(api.broker).load_table("live.t")
        leave_pending(api, transaction := imported(api, "t", day(1, 4)))
        load(api, "t", day(3, 5))
        api.post("/imports/end", {"transaction": transaction, "commit": commits})
        found = sorted((str(day), n) for day, n in tuples(table.refresh().scan(selected_fields=("day", "n")).to_arrow()))
        assert found == (day(1, 4) + day(2, 3) if commits else old) + day(3, 5)


@pytest.mark.release
def test_readers_at_any_broker_get_one_whole_day():
    with Cluster.joined(3, [*SERVED, *FEW]) as cluster, ThreadPoolExecutor() as pool:
        apis = [Api(node) for node in cluster.nodes]
        load(apis[0], "t", day(1, *range(30)), "--partitions", "6")

        def replace():
            for turn in range(1, 9):
                new = day(1, *range(100 * turn, 100 * turn + 30))
                delete(apis[turn % 3], "t", filter=ONE, transaction=imported(apis[turn % 3], "t", new))
                assert rows(apis[(turn + 1) % 3], "t") == new

        writer, count = pool.submit(replace), 0
        while not writer.done() or count < 3:
            done = run(cluster, "table", "read", "t", "--columns", "n", "--registry", apis[count % 3].url)
            if done.returncode:
                assert "during the read" in done.stderr, done
                continue
            found, count = sorted(map(int, done.stdout.split()[1:])), count + 1
            assert found == list(range(found[0] // 100 * 100, found[0] // 100 * 100 + 30))
        writer.result()


def test_a_diskless_table_keeps_its_deletions_through_a_restore(tmp_path):
    store = f"file://{tmp_path}/bucket"
    with served(*FEW, f"strom.tier={store}") as api:
        load(api, "t", day(1, 1) + day(2, 2), "--config", "diskless.enable=true")
        load(api, "t", day(1, 3), "--replace-where", ONE)
        # The catalog's interval is a minute, so only the deletion has it written.
        until(lambda: "\nt " in said("cluster", "restore", "--from", store, "--dry-run"), "the catalog", 30, 0.2)
        api.broker.end(signal.SIGKILL)
        strom("cluster", "restore", "--from", store, "--data-dir", f"{tmp_path}/data")
    with Broker([*SERVED, *FEW, f"strom.tier={store}"], keep=str(tmp_path)) as broker:
        load(Api(broker), "t", day(1, 4))
        assert rows(Api(broker), "t") == day(1, 3, 4) + day(2, 2)
