"""Losses that the lengths of the copies do not show, and harmless differences that look like them."""

import json
import shutil
import subprocess
from pathlib import Path

import pytest
from confluent_kafka import Producer, TopicPartition
from confluent_kafka.admin import AdminClient
from lib.cluster import until
from lib.commands import run, strom
from lib.members import streams_member
from lib.mirror.rights import PROTECTED, admin, mirror, protected_source
from lib.mirror.steps import copy, edges, finish, write
from lib.prepared import begin, prepare
from lib.strom import Broker, binary


def finish_anyway(source, target, *words):
    return json.loads(strom(target, "mirror", "finish", "--from", source.bootstrap, "--json", "--accept-gaps", *words))


def interrupt_finish(target):
    """Takes only the first step of the command."""
    strom(target, "config", "delete", "--topic", "t", "strom.mirror")


def back_up(broker):
    """Returns a function that restores the broker's present data."""
    broker.end()
    backup = shutil.copytree(broker.data, f"{broker.home}/backup")
    broker.start()

    def restore():
        broker.end()
        shutil.rmtree(broker.data)
        shutil.move(backup, broker.data)
        strom("storage", "restored", "--data-dir", broker.data)
        broker.start()

    return restore


@pytest.mark.parametrize("is_diskless", [False, True])
def test_both_commands_notice_replaced_records(source, broker_with, tmp_path, is_diskless):
    target = broker_with([f"strom.tier=file://{tmp_path}", "log.diskless.enable=true"] * is_diskless)
    write(source.bootstrap, 1)
    copy(source, target)
    restore = back_up(source)
    write(source.bootstrap, 1)
    copy(source, target)
    restore()
    write(source.bootstrap, 1)
    target.restart()
    assert "ends with other records" in finish(source, target, code=1)
    write(source.bootstrap, 1)
    assert "has replaced records" in copy(source, target, "--timeout", "5", code=1)
    assert edges(target.bootstrap) == (0, 2)
    finish(source, target, "--force")


def test_a_running_mirror_follows_a_restart_but_no_restore(source, target, tmp_path):
    write(source.bootstrap, 1)
    notices = tmp_path / "notices"
    command = [binary(), "mirror", "--from", source.bootstrap, "-b", target.bootstrap]
    with notices.open("w") as file, subprocess.Popen(command, stdout=file, stderr=file) as running:
        try:
            until(lambda: edges(target.bootstrap) == (0, 1), "the copy", pause=0.2)
            restore = back_up(source)
            write(source.bootstrap, 1)
            until(lambda: edges(target.bootstrap) == (0, 2), "the record after the restart", pause=0.2)
            restore()
            write(source.bootstrap, 3)
            until(lambda: "has replaced records" in notices.read_text(), "the notice")
            assert edges(target.bootstrap) == (0, 2)
        finally:
            running.kill()


def test_compaction_and_retention_replace_no_records(broker_with, target):
    source = broker_with(["log.cleaner.backoff.ms=100"])
    strom(source, "topic", "create", "t")
    producer = Producer({"bootstrap.servers": source.bootstrap, "linger.ms": 10_000})
    producer.list_topics("t", 30)
    for key in "key", "kept":
        producer.produce("t", f"first-{key}", key=key)
    producer.flush()
    copy(source, target)
    strom(source, "config", "set", "--yes", "--topic", "t", "cleanup.policy=compact,delete", "segment.ms=100", "min.cleanable.dirty.ratio=0")

    def is_compacted():
        write(source.bootstrap, 1)
        return "first-key" not in strom(source, "consume", "t")

    until(is_compacted, "compaction", pause=0.2)
    copy(source, target)
    admin_client = AdminClient({"bootstrap.servers": source.bootstrap})
    for count in 0, 2:
        write(source.bootstrap, count)
        for future in admin_client.delete_records([TopicPartition("t", 0, -1)]).values():
            future.result(60)
        write(source.bootstrap, 1)
        copy(source, target)
    finish(source, target)


def test_a_last_batch_in_the_tier_is_compared(source, broker_with, tmp_path):
    target = broker_with([f"strom.tier=file://{tmp_path}", "remote.log.manager.task.interval.ms=100",
                          "log.retention.check.interval.ms=100", "log.initial.task.delay.ms=0"])
    strom(source, "topic", "create", "t")
    restore = back_up(source)
    write(source.bootstrap, 1)
    copy(source, target)
    segment, = Path(target.data).glob("t-0/*.log")
    strom(target, "config", "set", "--topic", "t", "remote.storage.enable=true", "local.retention.ms=1")
    until(lambda: not segment.exists(), "the deletion of the local segment")
    copy(source, target)
    restore()
    write(source.bootstrap, 1)
    target.restart()
    assert "ends with other records" in finish(source, target, code=1)
    assert "has replaced records" in copy(source, target, "--timeout", "5", code=1)


def test_without_the_right_to_read_the_last_records_are_a_gap():
    with protected_source() as source, Broker(PROTECTED) as target:
        admin(source, "acl", "add", "--allow", "mover", "--operation", "describe", "--topic", "orders")
        admin(target, "acl", "add", "--allow", "mover", "--operation", "all", "--topic", "orders")
        admin(target, "acl", "add", "--allow", "mover", "--operation", "all", "--cluster")
        assert mirror(source, target, "--until-caught-up", user="admin").returncode == 0
        done = mirror(source, target, "finish", "orders", user="mover")
        assert done.returncode == 1 and "needs READ on the topics" in done.stderr, done
        done = mirror(source, target, "finish", "orders", "--accept-gaps", user="mover")
        assert done.returncode == 0 and "needs READ on the topics" in done.stdout, done


def test_offsets_that_members_keep_out_are_a_gap_unless_the_group_is_ahead(source, target):
    def commit(offset):
        strom(source, "group", "reset", "--create", "g", "-t", "t", "--to-offset", str(offset), "--execute")

    write(source.bootstrap, 3)
    strom(target, "topic", "create", "moved")
    commit(2)
    with streams_member(target, "g", "moved"):
        for command in copy, finish:
            assert "offsets of group g are not copied" in command(source, target, code=1)
    copy(source, target)
    with streams_member(target, "g", "moved"):
        commit(1)
        copy(source, target)
    commit(3)
    gap, = finish_anyway(source, target)["missingOffsets"]
    assert "t:0" in gap, gap


def test_only_force_aborts_a_prepared_transaction(api, target):
    source = api.broker
    _, body = prepare(api, "t")
    prepare(api, "forced")
    begin(api, "plain", "t")
    copy(source, target)
    assert "of t is prepared" in run(target, "mirror", "finish", "t", "--from", source.bootstrap, code=1).stderr
    api.post("/transactions/t/commit", body)
    until(lambda: api.get("/transactions/t")["state"] == "CompleteCommit", "the marker")
    copy(source, target)
    assert "1 open transaction aborted" in finish(source, target, "t")
    assert strom(target, "consume", "t", "--isolation-level", "read_committed") == "t\n"
    assert "1 open transaction aborted" in finish(source, target, "forced", "--force")


def test_a_repeated_finish_names_late_records_however_long_the_copy_is(source, target):
    write(source.bootstrap, 1)
    copy(source, target)
    interrupt_finish(target)
    write(source.bootstrap, 1)
    for _ in range(2):
        assert "t:0 has records that cannot be copied" in finish(source, target, code=1)
        write(target.bootstrap, 1)
    assert len(finish_anyway(source, target)["missingRecords"]) == 1


@pytest.mark.parametrize(("ending", "code"), [("abort_transaction", 0), ("commit_transaction", 1)])
def test_a_repeated_finish_minds_a_late_commit_but_no_late_abort(api, target, ending, code):
    source = api.broker
    producer, _ = begin(api, "late", "t")
    copy(source, target)
    interrupt_finish(target)
    getattr(producer, ending)(60)
    until(lambda: edges(source.bootstrap) == edges(target.bootstrap) == (0, 2), "the markers", pause=0.2)
    assert ("cannot be copied" in finish(source, target, code=code)) == bool(code)


class LimitedBroker(Broker):
    def command(self):
        return ["prlimit", "--nofile=256", *super().command()]


def test_more_partitions_than_descriptors_are_copied_without_an_error(source, enter):
    target = enter(LimitedBroker())
    strom(source, "topic", "create", "t", "-p", "600")
    producer = Producer({"bootstrap.servers": source.bootstrap})
    for partition in range(600):
        producer.produce("t", "value", partition=partition)
    assert producer.flush(60) == 0
    assert "cannot copy" not in run(target, "mirror", "--from", source.bootstrap, "--until-caught-up", code=0).stderr
    finish(source, target)
