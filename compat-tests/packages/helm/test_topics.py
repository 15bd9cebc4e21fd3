"""The topics and ACLs of the values."""

import json
import re
import shlex

import pytest
from lib.helm.samples import ODD

from packages.helm.load import PARTITIONS, TOPIC, Load, login

pytestmark = [pytest.mark.long, pytest.mark.root, pytest.mark.timeout(900)]
ORDERS = {"name": TOPIC, "partitions": PARTITIONS, "config": {"retention.ms": "7d", "retention.bytes": 10_000_000_000}}
CACHE = {"name": "a.cache", "config": {"cleanup.policy": ["compact", "delete"], "segment.ms": None}}


def described(release):
    """The number of partitions, the numbers of their replicas, and the settings of each topic."""
    return {
        each["topic"]: (len(each["partitions"]), {len(part["replicas"]) for part in each["partitions"]}, each["configs"])
        for each in json.loads(release.strom("topic", "describe", "--json")) if not each["internal"]
    }


def test_topics_and_acls_are_made_again_and_again_and_never_removed(release):
    release.secret("passwords", {"strom-nodes": "pears", "alice": "apples"})
    acls = [
        {"allow": "alice", "producer": True, "consumer": True, "topic": "ord", "group": "che", "pattern": "prefixed"},
        {"deny": ["bob", ODD], "denyHost": "192.0.2.1", "operation": ["write"], "transactionalId": "-a", "cluster": False},
    ]
    release.apply(auth={"enabled": True, "secretName": "passwords", "users": ["alice"]}, topics=[ORDERS, CACHE], acls=acls)
    release.settle()

    def state():
        return described(release), json.loads(release.strom("acl", "list", "--json"))

    first = topics, entries = state()
    assert topics == {
        TOPIC: (PARTITIONS, {3}, {"retention.ms": "604800000", "retention.bytes": "10000000000"}),
        "a.cache": (1, {3}, {"cleanup.policy": "compact,delete"}),
    }, topics
    assert {each["principal"] for each in entries} == {"User:alice", "User:bob", f"User:{ODD}"}, entries
    with Load(release, {"security.protocol": "SASL_PLAINTEXT"} | login("alice", "apples")):
        release.apply()
        release.apply(topics=[], acls=[])
        assert state() == first


def test_topics_grow_and_changes_that_delete_are_refused(release):
    release.roll_out(topics=[ORDERS | {"partitions": 2, "replicas": 1}, CACHE])
    longer = {"retention.ms": "2w", "retention.bytes": -1}
    release.apply(topics=[ORDERS | {"replicas": 2, "config": longer}, CACHE | {"config": {"cleanup.policy": "compact"}}])
    grown = {
        TOPIC: (PARTITIONS, {2}, {"retention.ms": "1209600000", "retention.bytes": "-1"}),
        "a.cache": (1, {3}, {"cleanup.policy": "compact"}),
    }
    release.wait(lambda: described(release) == grown, "the topics have grown")
    release.helm("rollback")

    log = release.refuse("cannot get fewer", topics=[ORDERS | {"partitions": 1}, CACHE | {"replicas": 1}])
    assert "a.cache has 3 replicas" in log, log
    smaller = ORDERS | {"config": {"retention.bytes": 10**12}}
    log = release.refuse("beyond 1000000000000 bytes", topics=[smaller, CACHE, {"name": "b", "config": {"a": 1}}, {"name": "c"}])
    assert "records of a.cache older than" in log and "Unknown topic config name: a" in log, log
    assert described(release) == grown | {"c": (1, {3}, {})}

    shorter = [ORDERS | {"config": {"retention.ms": "13d"}}]
    advice = release.refuse("older than 1123200000 ms", topics=shorter)
    release.strom(*shlex.split(re.search(r"/chart/strom (config set [\w .=-]+)", advice)[1]))
    release.apply(topics=shorter)
