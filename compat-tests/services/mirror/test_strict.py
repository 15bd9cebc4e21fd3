"""`strom mirror --strict`, and the protections that it looks at."""

import json

import pytest
from lib.mirror.rights import PROTECTED, admin, mirror, protected_source
from lib.strom import Broker

pytestmark = pytest.mark.smoke


def test_stops_before_an_open_cluster():
    """With --strict no record is copied to a cluster without an authorizer, and no topic is opened there."""
    with protected_source() as source, Broker() as target:
        done = mirror(source, target, "--until-caught-up", "--strict", user="admin")
        assert done.returncode == 1 and "no authorizer" in done.stderr, done
        assert not admin(target, "consume", "orders")
        assert mirror(source, target, "--until-caught-up", user="admin").returncode == 0
        assert mirror(source, target, "finish", "--strict", user="admin").returncode == 1
        assert "strom.mirror=true" in admin(target, "topic", "describe", "orders")


def test_names_a_right_that_was_taken_back():
    """An ACL that was deleted in the old cluster during the copy is named at the end."""
    with protected_source() as source, Broker(PROTECTED) as target:
        assert mirror(source, target, "--until-caught-up", "--strict", user="admin").returncode == 0
        revoke = ("acl", "delete", "--allow", "alice", "--operation", "read", "--topic", "orders")
        admin(source, *revoke)
        done = mirror(source, target, "finish", "--strict", user="admin")
        assert done.returncode == 1 and "ALLOW User:alice" in done.stderr, done
        admin(target, *revoke)
        assert not json.loads(mirror(source, target, "finish", "--strict", "--json", user="admin").stdout)["missingProtections"]
