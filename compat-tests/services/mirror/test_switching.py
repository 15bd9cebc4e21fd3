"""`strom mirror switch`: what it refuses, how it is cancelled, and what a closed cluster does."""

import json
import shlex
import signal
from contextlib import closing

import pytest
from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from lib.cluster import until
from lib.commands import run, strom
from lib.keyed import send
from lib.members import share_member
from lib.mirror.rights import PROTECTED, admin, mirror, protected_source
from lib.mirror.steps import catch_up, copy, edges, mirroring, write
from lib.mirror.switching import has_members, interrupted, killed_after, switch
from lib.prepared import begin
from lib.records import create, register, served
from lib.strom import Broker


@pytest.fixture
def standby(api, target):
    """The standby of `api.broker`, with one record in the topic t."""
    write(api.broker.bootstrap, 1)
    copy(api.broker, target)
    return target


def refusal_of_record(broker):
    errors = []
    producer = Producer({"bootstrap.servers": broker.bootstrap, "message.timeout.ms": 1500, "log_level": 0})
    producer.produce("t", "probe", partition=0, on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    return errors[0] and errors[0].code()


def refusal_of_commit(broker, offset=1):
    with closing(Consumer({"bootstrap.servers": broker.bootstrap, "group.id": "left", "log_level": 0})) as consumer:
        try:
            consumer.commit(offsets=[TopicPartition("t", 0, offset)], asynchronous=False)
        except KafkaException as failure:
            return failure.args[0].code()
    return None


def test_a_closed_cluster_refuses_every_writer_until_it_is_cancelled(api, standby, tmp_path):
    primary = api.broker
    register(api, "t-value", '"string"')
    strom(primary, "group", "reset", "--create", "left", "--topic", "t", "--to-earliest", "--execute")
    killed_after("close", primary, standby)
    assert refusal_of_record(primary) == KafkaError._MSG_TIMED_OUT
    for words in (["topic", "create", "new"], ["topic", "delete", "t"], ["topic", "alter", "t", "-p", "2"],
                  ["config", "set", "--topic", "t", "retention.ms=1"], ["produce", "t", "--timeout", "1"]):
        assert "closed for a switch" in strom(primary, *words, text="x\n", code=1), words
    for words in (["group", "reset", "left", "--topic", "t", "--to-latest", "--execute"], ["group", "delete", "left"],
                  ["topic", "delete-records", "t", "--before", "end"]):
        strom(primary, *words, "--timeout", "1", code=1)
    (tmp_path / "new.avsc").write_text('"int"')
    assert "closed for a switch" in strom(primary, "schema", "add", "new", str(tmp_path / "new.avsc"), "--registry", api.url, "--timeout", "1", code=1)
    until(lambda: "closedCluster" in run(primary, "cluster", "status", "--json").stdout, "the alert")
    primary.restart(signal.SIGKILL)
    assert refusal_of_record(primary) and edges(primary.bootstrap) == (0, 1)
    assert switch(primary, standby, "--cancel", "--dry-run")["state"] == "would be cancelled" and refusal_of_record(primary)
    assert switch(primary, standby, "--cancel")["state"] == "cancelled"
    assert (refusal_of_record(primary), refusal_of_record(standby)) == (None, KafkaError.POLICY_VIOLATION)
    until(lambda: run(primary, "cluster", "status", "--check").returncode == 0, "the end of the alert")


def test_clients_that_are_left_behind_get_final_errors(api, standby):
    primary = api.broker
    assert switch(primary, standby, "--dry-run") == {"state": "planned", "topics": ["t"], "pausedMs": 0}
    with mirroring(primary.bootstrap, standby.bootstrap) as old:
        assert switch(primary, standby)["topics"] == ["t"]
        assert old.wait(30) == 1 and "other direction" in old.stderr.read()
    assert refusal_of_record(primary) == refusal_of_commit(primary) == KafkaError.POLICY_VIOLATION
    assert "has taken over" in strom(primary, "topic", "create", "new", code=1)
    # Flink and Spark commit in this way.
    api.post("/groups/job/offsets", {"offsets": [{"topic": "t", "partition": 0, "offset": 1}]}, status=409)
    assert switch(primary, standby)["state"] == "unchanged"
    assert "cannot be cancelled" in switch(primary, standby, "--cancel", code=1)
    switch(standby, primary)
    assert refusal_of_record(primary) is refusal_of_commit(primary) is None


@pytest.mark.parametrize("protocol", ["classic", "consumer"])
def test_a_consumer_that_is_left_behind_loses_its_partitions(api, standby, protocol):
    assert refusal_of_commit(api.broker) is None
    codes = []
    settings = {"bootstrap.servers": api.broker.bootstrap, "group.id": "left", "group.protocol": protocol, "log_level": 0}

    def poll():
        if (record := consumer.poll(0.1)) and record.error():
            codes.append(record.error().code())

    with closing(Consumer(settings)) as consumer:
        consumer.subscribe(["t"])
        until(lambda: poll() or consumer.assignment(), "the assignment")
        switch(api.broker, standby)
        until(lambda: poll() or codes, "an error", 30)
        assert codes[0] in (KafkaError.POLICY_VIOLATION, KafkaError._FATAL)
        # A member would keep the mirror from committing the group's offsets.
        assert not has_members(api.broker, "left")
        write(standby.bootstrap, 1)
        catch_up(standby.bootstrap, api.broker.bootstrap)
        assert not (record := consumer.poll(1)) or record.error()


def test_a_copy_that_lacks_the_first_records_refuses_the_switch(api, standby):
    strom(standby, "config", "set", "--yes", "--topic", "t", "retention.ms=1")
    standby.settings.append("log.retention.check.interval.ms=100")
    standby.restart()
    until(lambda: edges(standby.bootstrap) == (1, 1), "the retention", 60)
    assert "has deleted records" in switch(api.broker, standby, "--accept-gaps", code=1)
    strom(api.broker, "config", "set", "--yes", "--topic", "t", "retention.ms=1")
    switch(api.broker, standby)


def test_an_open_transaction_is_named_and_goes_on(api, standby):
    producer, _ = begin(api, "slow", "t")
    told = switch(api.broker, standby, "--drain-timeout", "1", code=1)
    assert "the transaction of slow" in told and "takes writes again" in told, told
    producer.commit_transaction(30)
    switch(api.broker, standby)
    assert strom(standby, "consume", "t", "--isolation-level", "read_committed").split() == ["value", "slow"]


def test_a_switch_and_its_cancelling_exclude_each_other(api, standby):
    primary = api.broker
    code, said = interrupted("switch", primary, standby, "drain", lambda _: switch(primary, standby, "--cancel"), "--drain-timeout", "1")
    assert code == 1 and (refusal_of_record(primary), refusal_of_record(standby)) == (None, KafkaError.POLICY_VIOLATION), said
    code, said = interrupted("switch", primary, standby, "close", lambda running: running.send_signal(signal.SIGINT))
    assert code == 130 and refusal_of_record(primary) is None, said
    strom(primary, "produce", "u", text="u\n")
    killed_after("open", primary, standby)
    assert "cannot be cancelled" in switch(primary, standby, "--cancel", code=1)
    strom(standby, "produce", "t", text="new\n")
    assert switch(primary, standby)["topics"] == ["t", "u"]
    copy(standby, primary)
    assert strom(primary, "consume", "t").endswith("probe\nnew\n")


def test_a_primary_opens_without_its_standby_only_by_force(api, standby):
    killed_after("close", api.broker, standby)
    standby.end(signal.SIGKILL)
    switch(api.broker, standby, "--cancel", "--timeout", "1", code=1)
    assert refusal_of_record(api.broker)
    switch(api.broker, standby, "--cancel", "--force")
    assert refusal_of_record(api.broker) is None


def test_a_failover_during_a_switch_keeps_the_primary_closed(api, standby):
    killed_after("close", api.broker, standby)
    strom(standby, "mirror", "finish", "--force", "--from", api.broker.bootstrap)
    assert "is open in the standby" in switch(api.broker, standby, "--cancel", code=1)
    switch(api.broker, standby, code=1)
    assert refusal_of_record(api.broker)
    assert "t: kept as a copy" in strom(api.broker, "mirror", "reuse", "--from", standby.bootstrap)


def test_what_would_lose_something_is_refused(api, standby):
    primary = api.broker
    assert "is itself a copy" in switch(standby, primary, code=1)
    for broker, offset in (primary, 0), (standby, 1):
        assert refusal_of_commit(broker, offset) is None
    assert "would skip records" in switch(primary, standby, "--accept-gaps", code=1)
    strom(standby, "group", "delete", "left")
    for broker in primary, standby:
        strom(broker, "topic", "create", "own")
    for more in [], ["--dry-run"]:
        assert "own" in switch(primary, standby, *more, code=1)
    assert switch(primary, standby, "--exclude", "own")["topics"] == ["t"]
    strom(primary, "produce", "own", text="still here\n")
    assert "without topic own" in switch(primary, standby, code=1)


def test_no_copy_stays_closed_in_the_new_primary(api, standby):
    primary = api.broker
    for topic in "other", "deleted":
        strom(primary, "produce", topic, text="old\n")
    copy(primary, standby)
    assert "topic deleted is left out" in switch(primary, standby, "t", "other", code=1)
    strom(primary, "topic", "delete", "deleted")
    assert "strom topic delete deleted" in switch(primary, standby, code=1)
    killed_after("close", primary, standby, "--exclude", "deleted")
    assert "strom topic delete deleted" in switch(primary, standby, code=1)
    strom(standby, "topic", "delete", "deleted")
    assert switch(primary, standby)["topics"] == ["other", "t"]


def test_a_switch_names_the_users_that_the_standby_lacks(api, standby):
    for broker, user in (api.broker, "alice"), (api.broker, "bob"), (standby, "bob"):
        strom(broker, "user", "add", user, "--password-file", "-", text="a long password\n")
    assert ": alice\n" in run(standby, "mirror", "switch", "--from", api.broker.bootstrap, "--dry-run", code=0).stderr


def test_a_forced_cancelling_does_not_claim_that_copies_take_writes(api, standby):
    killed_after("follow", api.broker, standby)
    standby.end(signal.SIGKILL)
    assert "finish --force" in switch(api.broker, standby, "--cancel", "--force", code=1)
    strom(api.broker, "mirror", "finish", "--force", "--from", standby.bootstrap)
    assert refusal_of_record(api.broker) is None


def test_tables_schemas_and_queues_go_there_and_back(api):
    create(api, "sums", 1, "strom.merge=aggregate:sum(n)")
    send(api, "sums", ("k", {"n": 1}))
    first, _ = register(api, "first", '"int"')
    strom(api.broker, "produce", "jobs", text="job\n" * 4)
    strom(api.broker, "group", "reset", "workers", "--share", "-t", "jobs", "--to-earliest", "--execute")
    with share_member(api.broker, "workers", "jobs", "a"):
        pass
    with served() as other:
        copy(api.broker, other.broker)
        switch(api.broker, other.broker)
        assert send(other, "sums", ("k", {"n": 2}))[-1] == {"n": 3}
        assert register(other, "second", '"long"')[0] == first + 1
        assert "has taken over" in strom(api.broker, "consume", "jobs", "--share", "workers", code=1)
        with share_member(other.broker, "workers", "jobs", "a"):
            pass
        switch(other.broker, api.broker)
    assert send(api, "sums", ("k", {"n": 4})) == [{"n": 1}, {"n": 3}, {"n": 7}]
    assert register(api, "third", '"string"')[0] == first + 2
    assert [json.loads(line)["offset"] for line in strom(api.broker, "consume", "jobs", "--share", "workers", "--json").splitlines()] == [2, 3]


@pytest.mark.long
@pytest.mark.parametrize("setting", ["diskless.enable=true", "remote.storage.enable=true", "strom.lake=iceberg"])
def test_a_topic_keeps_its_storage_as_a_copy(target, tmp_path, setting):
    with served(f"strom.tier=file://{tmp_path}") as api:
        create(api, "t", 1, setting)
        write(api.broker.bootstrap, 2)
        copy(api.broker, target)
        switch(api.broker, target)
        write(target.bootstrap, 1)
        switch(target, api.broker)
        write(api.broker.bootstrap, 1)
        api.broker.restart(signal.SIGKILL)
        assert strom(api.broker, "consume", "t") == "value\n" * 4 and setting in strom(api.broker, "topic", "describe", "t")


@pytest.mark.long
def test_a_rescaled_topic_goes_there_and_back(api, target):
    def put(broker, value):
        strom(broker, "produce", "k", "--records", text="".join(json.dumps({"key": f"k{n}", "value": value}) + "\n" for n in range(8)))

    create(api, "k", 1, "cleanup.policy=compact", "strom.keys.partitioner=murmur2")
    put(api.broker, "first")
    strom(api.broker, "topic", "rescale", "k", "--partitions", "2")
    copy(api.broker, target)
    switch(api.broker, target)
    put(target, "second")
    switch(target, api.broker)
    put(api.broker, "third")
    assert sorted(strom(api.broker, "consume", "k").split()) == ["first"] * 8 + ["second"] * 8 + ["third"] * 8


def test_the_old_primary_loses_what_the_new_one_revokes():
    with protected_source() as source, Broker(PROTECTED) as target:
        assert mirror(source, target, "--until-caught-up", user="admin").returncode == 0
        assert "CLUSTER_ACTION" in mirror(source, target, "switch", user="mover").stderr
        admin(source, "topic", "create", "own")
        assert (done := mirror(source, target, "switch", "--exclude", "own", user="admin")).returncode == 0, done
        admin(target, "topic", "create", "own")
        admin(target, "acl", "delete", "--allow", "alice", "--operation", "read", "--topic", "orders")
        assert mirror(source, target, "--until-caught-up", user="admin").returncode == 1
        strom(*shlex.split(done.stdout.partition("direction: strom")[2]), "--until-caught-up", "--strict")
        assert "alice" not in admin(source, "acl", "list") + admin(target, "acl", "list")
