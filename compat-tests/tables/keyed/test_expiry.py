"""Rows of a merged table that expire by `strom.merge.expiry.ms`."""

import json
import re
import shutil
import signal
import time
from pathlib import Path

import pyarrow
import pytest
import strom as package
from confluent_kafka import Producer
from lib.api import SERVED, Api
from lib.cluster import until
from lib.commands import run, said, strom
from lib.keyed import rows, send
from lib.mirror.steps import copy, finish
from lib.programs import passes
from lib.records import create, request, served, stored, write
from lib.rows import EAGER, Topic, lake_of, tuples
from lib.strom import Broker
from lib.tables import consumed

from tables.engines.shells import brokers

NAME = "strom.merge.expiry.ms"
SUMS = "strom.merge=aggregate:sum(n)"
DAY = 86_400_000


def now():
    return int(time.time() * 1000)


def keys(api, table):
    return [key.decode() for key, in rows(api, table, "__key")[0]]


def expire(api, table, milliseconds):
    api.patch(f"/topics/{table}/configs", {"configs": {NAME: milliseconds and str(milliseconds)}})


def deleted_at(api, table, key):
    """Waits for the first tombstone of a key, and returns when the broker has written it."""
    def times():
        return [each.timestamp()[1] for each in consumed(api.broker, table) if each.key() == key.encode() and each.value() is None]

    return until(times, f"the expiry of {key}", 60, 0.1)[0]


def pass_expiry(api, milliseconds=1000):
    """Waits until a row that is newer than all others has expired in another table."""
    create(api, name := f"clock{now()}", 1, "strom.merge=last", f"{NAME}={milliseconds}")
    send(api, name, ("k", {}))
    deleted_at(api, name, "k")


def test_every_reader_follows_an_expiry(api):
    table = Topic(api, "sessions", {"id": "long", "n": "long"}, "strom.merge=last", "strom.changes=true", "strom.lake=iceberg", key=["id"])

    def in_lake():
        until(lambda: run(api.broker, "lake", "flush", "sessions").returncode == 0, "a flush")
        return tuples(pyarrow.table(lake_of(api).sql("SELECT id FROM lake.strom.sessions")))

    write(api, "sessions__in", [{"key": table.key({"id": 1}), "value": table.value({"id": 1, "n": n})} for n in (4, 5)])
    assert rows(api, "sessions", "id", "n")[0] == [(1, 5)] and in_lake() == [(1,)]
    expire(api, "sessions", 1000)
    until(lambda: not rows(api, "sessions", "id")[0], "the expiry")
    assert table.look_up(["__key_decoded.id"], [[1]], columns="id") == [] and in_lake() == []
    assert table.pages(changes="true", columns="__change,n")[-1] == ("-D", 5)
    assert [(value, headers) for *_, value, headers in stored(api, "sessions")[2:]] == [(None, [("strom.expired", b"true")])]
    assert "It keeps its rows for 1 second after their last change." in strom(api.broker, "table", "describe", "sessions")
    with request(api, "/metrics") as answer:
        assert re.search(r"^strom_merge_expired_rows_total [1-9]", answer.read().decode(), re.M)


@pytest.mark.smoke
def test_only_the_brokers_clock_counts(api):
    create(api, "times", 1, "strom.merge=last", f"{NAME}=1500")
    pass_expiry(api, 1500)
    began = now()
    given = {"old": 1000, "ahead": began + 3_000_000}
    write(api, "times__in", [{"key": key, "value": "v", "timestamp": stamp, "headers": [("own", "1"), ("strom.changed", str(stamp))]}
                             for key, stamp in given.items()])
    assert min(deleted_at(api, "times", key) for key in given) >= began + 1500
    for (_, stamp, _, _, (own, (name, changed))), wanted in zip(stored(api, "times"), given.values()):
        assert (stamp, own, name) == (wanted, ("own", b"1"), "strom.changed") and began <= int(changed) <= now()


def test_the_rows_from_before_the_setting_count_from_then_and_stay_without_it(api):
    create(api, "later", 1, "strom.merge=partial")
    write(api, "later__in", [{"key": key, "value": "{}", "timestamp": 1000, "headers": [("strom.changed", stamp)]}
                             for key, stamp in [("future", str(now() + DAY)), ("old", "5")]])
    began = now()
    expire(api, "later", 1500)
    assert deleted_at(api, "later", "old") >= began + 1500
    send(api, "later", ("kept", {"a": 1}))
    expire(api, "later", None)
    pass_expiry(api, 2000)
    assert keys(api, "later") == ["future", "kept"]


@pytest.mark.parametrize("engine", ["last", "aggregate:sum(n)"])
def test_a_change_that_precedes_the_tombstone_keeps_its_row(api, engine):
    """An open transaction holds the change back until the tombstone for the old row follows it."""
    create(api, name := engine.split(":")[0], 1, f"strom.merge={engine}")
    send(api, name, ("busy", {"n": 1}), ("idle", {"n": 1}))
    producer = Producer({"bootstrap.servers": api.broker.bootstrap, "transactional.id": name, "log_level": 0})
    producer.init_transactions(60)
    producer.begin_transaction()
    producer.produce(f"{name}__in", key="busy", value='{"n":2}')
    producer.flush(60)
    expire(api, name, 1000)
    until(lambda: api.get(f"/topics/{name}__in")["records"] == 5, "both tombstones")
    expire(api, name, None)
    producer.commit_transaction(60)
    assert rows(api, name, "__key", "__value")[0] == [(b"busy", b'{"n":2}' if engine == "last" else b'{"n":3}')]


def test_a_sum_begins_again_and_a_version_is_remembered(api):
    for name, engine in ("again", SUMS), ("versions", "strom.merge=versioned:n"):
        create(api, name, 1, engine, f"{NAME}=1000")
        send(api, name, ("k", {"n": 5}))
    for name, wanted in ("again", [{"n": 5}, None, {"n": 4}]), ("versions", [{"n": 5}, None]):
        deleted_at(api, name, "k")
        assert send(api, name, ("k", {"n": 4}))[:3] == wanted


def test_many_rows_in_several_partitions_expire_once_each(api):
    create(api, "many", 3, "strom.merge=last", "max.message.bytes=20000", "compression.type=lz4")
    write(api, "many__in", [{"key": str(n % 2000), "value": "v"} for n in range(3000)], partitioner="murmur2_random", batch_size=5000)
    expire(api, "many", 1000)
    until(lambda: not keys(api, "many"), "the expiry", 120, 0.2)
    assert sorted(int(each.key()) for each in consumed(api.broker, "many__in") if each.value() is None) == list(range(2000))


def test_what_is_not_sound_is_refused_with_the_reason(api):
    create(api, "expiring", 2, "strom.merge=last", f"{NAME}={DAY}")
    for words, command in [
        ("strom.merge=last", f"create new --config cleanup.policy=compact --config {NAME}=1000"),
        ("created with strom.merge", f"alter expiring__in --config {NAME}=1000"), ("at least 1000", f"alter expiring --config {NAME}=0"),
        ("strom.deletes=allow", "alter expiring --config strom.deletes=ignore"), ("strom.deletes=allow", "alter expiring --config strom.deletes=refuse"),
        ("keep their number", "rescale expiring --partitions 4"),
    ]:
        assert words in said(api.broker, "topic", *command.split(), succeeds=False), command


def test_a_shorter_expiry_is_a_loss_for_apply_and_the_preview(api, tmp_path):
    create(api, "declared", 1, "strom.merge=last", f"{NAME}={DAY}")
    send(api, "declared", ("k", {}))
    exported = strom(api.broker, "export")
    assert "expiry.start" not in exported
    (file := tmp_path / "cluster.yaml").write_text(exported.replace(str(DAY), "5000"))
    assert "deletes the rows of declared that do not change for 5000 ms" in said(api.broker, "apply", str(file), succeeds=False)
    previews = [api.post("/topics/declared/configs/preview", {"configs": {NAME: value}}) for value in ("5000", str(2 * DAY), "-1")]
    text = "deletes the rows of declared that do not change for 5000 ms (up to 1 of 1 row)"
    assert previews == [[{"topic": "declared", "cause": "expiry", "records": 1, "total": 1, "text": text}], [], []]


def test_a_replaced_table_keeps_its_expiry(api):
    url = f"http://{api.broker.admin}"
    package.write(url, "replaced", [{"id": 1}], primary_key="id", configs={"strom.merge": "last", NAME: str(DAY)})
    package.write(url, "replaced", [{"id": 2, "more": 1}], replace=True)
    assert rows(api, "replaced", "id")[0] == [(2,)] and api.get("/topics/replaced/table")["retention"]["ms"] == DAY


@pytest.mark.release
def test_a_mirror_copies_expiries_and_makes_its_own_only_when_it_is_finished():
    with served() as source, served() as target:
        for name in "moved", "lifted":
            create(source, name, 1, SUMS, f"{NAME}={DAY}")
            send(source, name, ("first", {"n": 1}))
        copy(source.broker, target.broker)
        expire(source, "lifted", None)
        expire(source, "moved", 1000)
        copy(source.broker, target.broker)
        deleted_at(source, "moved", "first")
        expire(source, "moved", DAY)
        send(source, "moved", ("second", {"n": 1}))
        copy(source.broker, target.broker)
        expire(target, "moved", 1000)
        pass_expiry(target)
        assert keys(target, "moved") == ["second"] and target.get("/topics/lifted/table")["retention"]["ms"] is None
        copy(source.broker, target.broker)
        began = now()
        finish(source.broker, target.broker)
        expire(target, "moved", 1500)
        assert deleted_at(target, "moved", "second") >= began + 1500


@pytest.mark.release
def test_a_restored_table_waits_for_the_lost_changes(tmp_path):
    with Broker(SERVED) as broker:
        create(api := Api(broker), "sums", 1, SUMS, f"{NAME}={DAY}")
        send(api, "sums", ("k", {"n": 1}))
        broker.end()
        strom("storage", "restored", "--data-dir", broker.data)
        api = Api(broker.start())
        expire(api, "sums", 1500)
        pass_expiry(api, 1500)
        began = now()
        until(lambda: "1 partition resumed" in run(broker, "topic", "resume", "sums").stdout, "the resumption")
        assert deleted_at(api, "sums", "k") >= began + 1500


def test_a_clock_that_jumps_ahead_deletes_nothing(tmp_path):
    passes("cc", "-shared", "-fPIC", f"-DSECONDS={400 * 86400}", "-o", library := tmp_path / "ahead.so", Path(__file__).with_name("ahead.c"))
    with Broker(SERVED) as broker:
        create(api := Api(broker), "kept", 1, "strom.merge=first", f"{NAME}={DAY}")
        send(api, "kept", ("k", {}))
        broker.end()
        command = broker.command
        broker.command = lambda: ["env", f"LD_PRELOAD={library}", *command()]
        api = Api(broker.start())
        # The first needs the index, as the scan does, and a step of the scan precedes the merging of the second.
        for key in "new", "newer":
            send(api, "kept", (key, {}))
        assert keys(api, "kept") == ["k", "new", "newer"]
        assert int(dict(stored(api, "kept")[-1][4])["strom.changed"]) > now() + 399 * DAY


def test_a_diskless_table_expires_its_rows_after_a_kill_and_a_lost_index(tmp_path):
    with served(*EAGER, f"strom.tier=file://{tmp_path}") as api:
        create(api, "cold", 1, "strom.merge=last", "diskless.enable=true", f"{NAME}=2000")
        began = now()
        write(api, "cold__in", [{"key": "k", "value": "v"}])
        api.broker.end(signal.SIGKILL)
        shutil.rmtree(f"{api.broker.data}/key-index", ignore_errors=True)
        assert deleted_at(Api(api.broker.start()), "cold", "k") >= began + 2000


@pytest.mark.long
def test_no_row_expires_early_while_leaders_are_killed():
    with brokers(3) as cluster:
        create(api := Api(cluster.nodes[0]), "sums", 3, SUMS, f"{NAME}=1000")
        for node in cluster.nodes * 2:
            write(api, "sums__in", [{"key": str(n % 200), "value": '{"n":1}', "timestamp": 1000} for n in range(400)],
                  partitioner="murmur2_random", enable_idempotence=True)
            node.end(signal.SIGKILL)
            node.start()
        until(lambda: not keys(api, "sums"), "the expiry", 120, 0.2)
        last, total = {}, 0
        for each in consumed(api.broker, "sums"):
            if each.value() is not None:
                last[each.key()] = int(dict(each.headers())["strom.changed"]), json.loads(each.value())["n"]
                continue
            changed, count = last.pop(each.key())
            assert each.timestamp()[1] >= changed + 1000
            total += count
        assert (last, total) == ({}, 2400)
