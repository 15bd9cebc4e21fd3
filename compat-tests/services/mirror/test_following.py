"""Settings and groups in the new cluster follow the old one, and a topic that cannot follow stops nothing else."""

import json

from lib.cluster import until
from lib.commands import run, strom
from lib.mirror.rights import PROTECTED, RESOURCES, admin, mirror, protected_source, rights_of_the_manual
from lib.mirror.steps import copy, edges, fill, finish, mirroring, setting, write
from lib.strom import Broker


def commit(broker, offset, topic="t"):
    strom(broker, "group", "reset", "--create", "g", "-t", topic, "--to-offset", str(offset), "--execute")


def lag(broker):
    """That of the group g; None if it does not exist."""
    if "g" not in strom(broker, "group", "list").split():
        return None
    return json.loads(strom(broker, "group", "describe", "g", "--json"))[0]["lag"]


def test_inherited_settings_are_copied_unless_the_new_cluster_is_stricter(broker_with):
    source = broker_with(["message.max.bytes=5000000", "log.message.timestamp.type=LogAppendTime", "min.insync.replicas=2",
                          "strom.durability=async", "log.index.interval.bytes=999"])
    target = broker_with([])
    strom(source, "topic", "create", "t")
    assert "fewer replicas" in run(target, "mirror", "--from", source.bootstrap, "--until-caught-up", "--strict", code=0).stderr
    wanted = {"max.message.bytes": "5000000", "message.timestamp.type": "LogAppendTime", "min.insync.replicas": "2",
              "strom.durability": "sync", "index.interval.bytes": "4096"}
    assert {name: setting(target.bootstrap, name) for name in wanted} == wanted
    strom(source, "config", "set", "--topic", "t", "compression.type=lz4")
    assert "differs from its original in compression.type" in finish(source, target, code=1)


def test_a_group_that_has_moved_on_is_not_set_back(source, target):
    write(source.bootstrap, 5)
    commit(source, 1)
    copy(source, target)
    commit(target, 4)
    commit(source, 2)
    assert "further on" in run(target, "mirror", "--from", source.bootstrap, "--until-caught-up", "--strict", code=0).stderr
    assert lag(target) == 1
    finish(source, target)


def test_a_share_group_that_has_moved_on_is_not_set_back(source, target):
    write(source.bootstrap, 3)
    strom(source, "group", "reset", "g", "--share", "-t", "t", "--to-earliest", "--execute")
    copy(source, target)
    strom(target, "group", "reset", "g", "--share", "-t", "t", "--to-offset", "2", "--execute")
    copy(source, target)
    assert lag(target) == 1


def test_a_running_mirror_follows_a_reset_of_a_group_that_has_not_moved(source, target):
    write(source.bootstrap, 5)
    commit(source, 4)
    with mirroring(source.bootstrap, target.bootstrap):
        until(lambda: lag(target) == 1, "the offset", pause=0.2)
        commit(source, 0)
        until(lambda: lag(target) == 5, "the reset", pause=0.2)


def test_an_offset_waits_for_the_records_that_were_written_before_it(source, target):
    strom(source, "produce", "input", text="1\n")
    strom(source, "topic", "create", "t")
    fill(source.bootstrap, 8000)
    commit(source, 1, "input")
    with mirroring(source.bootstrap, target.bootstrap, "--rate", "1MB") as running:
        until(lambda: lag(target) == 0, "the offset", pause=0.1)
        assert edges(target.bootstrap) == (0, 8000), running.stdout.readline()


def test_a_topic_that_is_refused_stops_nothing_else():
    with protected_source() as source, Broker(PROTECTED) as target:
        for side, resource, operation in rights_of_the_manual():
            admin(source if side == "old" else target, "acl", "add", "--allow", "mover", "--operation", operation, *RESOURCES[resource])
        admin(source, "produce", "a-secret", text="1\n")
        admin(source, "acl", "add", "--deny", "mover", "--operation", "describe_configs", "--topic", "a-secret")
        done = mirror(source, target, "--until-caught-up", user="mover")
        assert done.returncode == 1 and "not all topics are copied: a-secret" in done.stderr, done
        assert admin(target, "consume", "orders") == "1\n2\n"
        assert "billing" in admin(target, "group", "list") and "alice" in admin(target, "acl", "list")
