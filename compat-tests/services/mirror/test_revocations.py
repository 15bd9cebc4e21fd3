"""What is removed in the primary, and what the standby then does, says and advises."""

import json
import re
import shlex
import signal
import threading

import pytest
from lib.cluster import until
from lib.commands import run, strom
from lib.mirror.regions import distant_primary
from lib.mirror.steps import copy, edges, mirroring, setting, write
from lib.records import register, served

AUTHORIZER = ["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS"]
READING = "--allow", "contractor", "--operation", "read", "--topic", "t"


@pytest.fixture
def primary(broker_with):
    broker = broker_with(AUTHORIZER)
    write(broker.bootstrap, 1)
    return broker


@pytest.fixture
def standby(broker_with):
    return broker_with(AUTHORIZER)


def catch_up(source, target, *words, code=0):
    return run(target, "mirror", "--from", source.bootstrap, "--until-caught-up", *words, code=code).stderr


def fail_over(source, target, *words, code=0):
    if source.process.poll() is None:
        source.end(signal.SIGKILL)
    return strom(target, "mirror", "finish", "--force", "--from", source.bootstrap, *words, code=code)


def status_with(broker, text):
    return until(lambda: text in (said := run(broker, "cluster", "status").stdout) and said, text, pause=0.2)


def follow_advice(text, *verbs):
    """Runs the commands with these first words as they are printed."""
    commands = [shlex.split(each) for each in re.findall(r"`strom ([^`]+)`", text) if each.startswith(verbs)]
    assert commands, text
    for words in commands:
        strom(*words)


@pytest.mark.smoke
def test_copied_acls_and_quotas_go_with_their_originals(primary, standby):
    for verb in "add", "delete":
        strom(primary, "acl", verb, *READING, "--group", "g", "--deny", "spy")
        strom(primary, "quota", *(["set", "producer_byte_rate=9999"] if verb == "add" else ["delete", "producer_byte_rate"]), "--user", "contractor")
        strom(standby, "acl", "add", "--allow", "watcher", "--operation", "describe", "--cluster")
        strom(standby, "quota", "set", "--user", "watcher", "consumer_byte_rate=9999")
        copy(primary, standby)
        for noun in "acl", "quota":
            listed = strom(standby, noun, "list")
            assert "watcher" in listed and ("contractor" in listed) == (verb == "add"), listed
    assert "spy" not in strom(standby, "acl", "list")
    fail_over(primary, standby)


@pytest.mark.parametrize("cause", ["older copy", *(pytest.param(each, marks=pytest.mark.release) for each in ("operator", "open topic", "last"))])
def test_a_revoked_acl_that_stays_refuses_the_failover_until_the_advice_is_followed(primary, broker_with, cause):
    standby = broker_with([*AUTHORIZER, f"allow.everyone.if.no.acl.found={str(cause == 'last').lower()}"])
    acl = {"operator": ("--allow", "contractor", "--cluster"), "open topic": (*READING[:-1], "*")}.get(cause, READING)
    strom(primary, "acl", "add", *acl)
    if cause == "older copy":
        strom(standby, "acl", "add", *acl)
    if cause == "open topic":
        strom(standby, "topic", "create", "own")
    catch_up(primary, standby, "--accept-gaps")
    strom(primary, "acl", "delete", *acl)
    assert "has revoked ALLOW User:contractor" in catch_up(primary, standby, code=1)
    assert "contractor" in strom(standby, "acl", "list")
    assert "has revoked" in fail_over(primary, standby, "--dry-run", code=1)
    assert "has revoked" in fail_over(primary, standby, "--dry-run", "--accept-gaps")
    follow_advice(fail_over(primary, standby, code=1), "acl")
    assert "has revoked" not in fail_over(primary, standby)


@pytest.mark.release
def test_the_status_names_a_revoked_acl_that_stays(primary, standby):
    for broker in primary, standby:
        strom(broker, "acl", "add", *READING)
    copy(primary, standby)
    strom(primary, "acl", "delete", *READING)
    with mirroring(primary.bootstrap, standby.bootstrap):
        follow_advice(status_with(standby, "has revoked"), "acl")
        until(lambda: run(standby, "cluster", "status", "--check").returncode == 0, "the end of the alert", pause=0.2)


def test_a_failover_that_reaches_the_primary_sees_a_later_revocation(primary, standby):
    strom(primary, "acl", "add", *READING)
    copy(primary, standby)
    strom(primary, "acl", "delete", *READING)
    words = standby, "mirror", "finish", "--force", "--from", primary.bootstrap
    follow_advice(strom(*words, code=1), "acl")
    strom(*words)


def test_a_mirror_that_was_not_stopped_brings_nothing_back_after_a_failover(primary, standby):
    strom(primary, "acl", "add", *READING)
    strom(primary, "produce", "secrets", text="x\n")
    copy(primary, standby)
    with mirroring(primary.bootstrap, standby.bootstrap) as forgotten:
        forgotten.stdout.readline()
        fail_over(primary, standby)
        strom(standby, "acl", "delete", *READING)
        strom(standby, "topic", "delete", "secrets")
        primary.start()
        said = catch_up(primary, standby, code=1)
        assert "contractor" not in strom(standby, "acl", "list") and strom(standby, "topic", "list") == "t\n"
        assert "mirror has ended" in said and forgotten.wait(60) == 1
    # So a drill ends.
    strom(standby, "topic", "delete", "t")
    for _ in range(2):
        copy(primary, standby)


@pytest.mark.parametrize(("api", "options"), [
    pytest.param(29, ["--force"], id="DescribeAcls"),
    pytest.param(16, ["--force"], id="ListGroups", marks=pytest.mark.release),
    pytest.param(48, [], id="DescribeClientQuotas-without-force"),
])
def test_a_mirror_that_waits_for_the_primary_during_a_finish_brings_nothing_back(standby, api, options):
    waits, finished = threading.Event(), threading.Event()

    def hold(data):
        if data[4:6] == api.to_bytes(2):
            waits.set()
            finished.wait(120)

    with distant_primary(0, *AUTHORIZER) as (primary, link):
        write(primary.bootstrap, 1)
        strom(primary, "acl", "add", *READING)
        strom(primary, "quota", "set", "producer_byte_rate=9999", "--user", "contractor")
        with mirroring(link.bootstrap, standby.bootstrap) as forgotten:
            until(lambda: json.loads(forgotten.stdout.readline())["checkpointAgeMs"] is not None, "a checkpoint")
            link.before_passing = hold
            assert waits.wait(60)
            strom(standby, "mirror", "finish", "--from", primary.bootstrap, *options)
            strom(standby, "acl", "delete", *READING)
            strom(standby, "quota", "delete", "producer_byte_rate", "--user", "contractor")
            strom(primary, "topic", "create", "late")
            finished.set()
            assert "mirror has ended" in forgotten.communicate(timeout=60)[1]
    assert "contractor" not in strom(standby, "acl", "list") + strom(standby, "quota", "list")
    assert strom(standby, "topic", "list") == "t\n"


@pytest.mark.parametrize("is_reset", [True, False], ids=["deletion", "creation"])
def test_a_mirror_that_asks_about_a_reset_during_a_finish_writes_no_topic(standby, is_reset):
    waits, finished = threading.Event(), threading.Event()

    def hold(data):
        if data[4:6] == (32).to_bytes(2) and b"message.timestamp.type" in data:
            waits.set()
            finished.wait(120)

    def create_changelog(text):
        strom(primary, "topic", "create", "app-n-changelog", "-c", "message.timestamp.type=CreateTime")
        strom(primary, "produce", "app-n-changelog", text=text)

    with distant_primary(0, *AUTHORIZER) as (primary, link):
        write(primary.bootstrap, 1)
        create_changelog("old\n")
        if is_reset:
            strom(primary, "group", "reset", "--create", "app", "-t", "t", "--to-earliest", "--execute")
        copy(primary, standby)
        strom(primary, "topic", "delete", "app-n-changelog")
        create_changelog("new\n")
        strom(primary, "topic", "create", "late")
        link.before_passing = hold
        with mirroring(link.bootstrap, standby.bootstrap, "--until-caught-up") as forgotten:
            assert waits.wait(60)
            strom(standby, "mirror", "finish", "--from", primary.bootstrap, "--force", "t", "app-n-changelog")
            finished.set()
            told = forgotten.communicate(timeout=60)[1]
    assert strom(standby, "topic", "list").split() == ["app-n-changelog", "t"]
    assert strom(standby, "consume", "app-n-changelog") == "old\n" and "no copy any more" in told


def test_the_copy_of_a_deleted_topic_stays_closed_unless_it_is_named(source, target):
    for topic in "t", "dropped", "kept", "wanted":
        strom(source, "produce", topic, text="x\n")
    strom(source, "config", "set", "--topic", "dropped", "strom.deletion.protection=true")
    copy(source, target)
    strom(source, "config", "delete", "--topic", "dropped", "strom.deletion.protection")
    for topic, advice in ("dropped", ("config", "topic")), ("wanted", ("mirror",)), ("kept", ()):
        strom(source, "topic", "delete", topic)
        copy(source, target)
        said = until(lambda: re.findall(r"original of topic (\w+)", said := strom(target, "cluster", "status", "--check")) == [topic] and said, topic, pause=0.2)
        if advice:
            follow_advice(said, *advice)
    assert strom(target, "topic", "list").split() == ["kept", "t", "wanted"]
    report = json.loads(fail_over(source, target, "--json"))
    assert (report["topics"], report["closedTopics"]) == (["t"], ["kept"])
    assert [setting(target.bootstrap, "strom.mirror"), run(target, "produce", "kept", text="y\n").returncode] == ["false", 1]
    fail_over(source, target, "kept")
    assert strom(target, "consume", "kept") == "x\n"


@pytest.mark.release
def test_the_status_names_topics_that_are_not_copied_until_the_advice_is_followed(source, target):
    for topic in "t", "steady":
        strom(source, "produce", topic, text="old\n")
    copy(source, target)
    strom(source, "topic", "delete", "t")
    write(source.bootstrap, 2)
    for broker in source, target:
        strom(broker, "topic", "create", "both")
    catch_up(source, target, code=1)
    said = status_with(target, "--exclude both")
    assert "topic t was created again" in said and run(target, "cluster", "status", "--check").returncode == 1
    report = json.loads(strom(target, "mirror", "finish", "--force", "--dry-run", "--json", "--from", source.bootstrap))
    assert report["closedTopics"] == ["t"] and "topic both exists" in report["missingRecords"][1], report
    follow_advice(said, "topic delete")
    copy(source, target, "--exclude", "both")
    until(lambda: run(target, "cluster", "status", "--check").returncode == 0, "the end of the alerts", pause=0.2)
    assert edges(target.bootstrap) == (0, 2)


@pytest.mark.parametrize("topics", [(), pytest.param(("t", "free"), marks=pytest.mark.release)])
def test_schema_validation_holds_after_a_failover(target, topics):
    with served() as api:
        register(api, "t-value", '"long"')
        for topic in "t", "free":
            strom(api.broker, "topic", "create", topic, "--config", "confluent.value.schema.validation=true")
        copy(api.broker, target, *topics)
        strom(api.broker, "config", "delete", "--topic", "free", "confluent.value.schema.validation")
        copy(api.broker, target, *topics)
        assert ("refuses records until you register" in fail_over(api.broker, target)) == bool(topics)
    assert [run(target, "produce", topic, text="text\n").returncode for topic in ("t", "free")] == [1, 0]
