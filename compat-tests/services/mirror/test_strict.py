"""The protections that `strom mirror` compares, and what it does about a gap."""

import json

import pytest
from lib.cluster import until
from lib.mirror.rights import PROTECTED, admin, login, mirror, protected_source, run
from lib.mirror.steps import mirroring
from lib.strom import Broker

pytestmark = pytest.mark.smoke


def test_stops_before_an_open_cluster():
    """Nothing is copied to a cluster without an authorizer, and no topic is opened there, unless that is accepted."""
    with protected_source() as source, Broker() as target:
        done = mirror(source, target, user="admin")
        assert done.returncode == 1 and "no authorizer" in done.stderr and "--accept-gaps" in done.stderr, done
        assert not admin(target, "topic", "list")
        assert mirror(source, target, "--until-caught-up", "--accept-gaps", user="admin").returncode == 0
        assert mirror(source, target, "--strict", user="admin").returncode == 1
        for words in [], ["--force", "--strict"]:
            assert mirror(source, target, "finish", *words, user="admin").returncode == 1
        assert "true" in admin(target, "config", "describe", "--topic", "orders", "strom.mirror")


def test_copies_that_exist_go_on_and_raise_an_alert():
    with protected_source() as source, Broker() as target:
        assert mirror(source, target, "--until-caught-up", "--accept-gaps", user="admin").returncode == 0
        for topic in "orders", "salaries":
            admin(source, "produce", topic, text="3\n")
        with mirroring(source.bootstrap, target.bootstrap, "--from-config", login(source, "admin")):
            until(lambda: admin(target, "consume", "orders") == "1\n2\n3\n", "the new record")
            until(lambda: "no authorizer" in run(target, "cluster", "status").stdout, "the alert", pause=0.2)
            assert run(target, "cluster", "status", "--check").returncode == 1
        assert admin(target, "topic", "list") == "orders\n"


def test_stops_before_a_cluster_that_lets_more_users_read():
    with protected_source() as source, Broker(PROTECTED) as target:
        admin(source, "produce", "news", text="1\n")
        admin(target, "acl", "add", "--allow", "*", "--operation", "read", "--topic", "ord", "--pattern", "prefixed")
        done = mirror(source, target, "--until-caught-up", user="admin")
        assert done.returncode == 1 and "ALLOW User:*" in done.stderr and "topic orders is not copied" in done.stderr, done
        assert admin(target, "topic", "list") == "news\n"


def test_names_a_right_that_was_taken_back():
    """An ACL that was deleted in the old cluster during the copy is named at the end."""
    with protected_source() as source, Broker(PROTECTED) as target:
        assert mirror(source, target, "--until-caught-up", "--strict", user="admin").returncode == 0
        revoke = ("acl", "delete", "--allow", "alice", "--operation", "read", "--topic", "orders")
        admin(source, *revoke)
        done = mirror(source, target, "finish", user="admin")
        assert done.returncode == 1 and "ALLOW User:alice" in done.stderr, done
        admin(target, *revoke)
        assert not json.loads(mirror(source, target, "finish", "--strict", "--json", user="admin").stdout)["missingProtections"]
