"""ACLs whose host is a network. The clients come from several addresses of the loopback interface."""

import contextlib
import http.client
import json
import socket

import pytest
from lib.mirror.directories import node_at_level_0
from lib.api import SERVED, Api
from lib.cluster import until
from lib.commands import run, said, strom
from lib.strom import Broker

OPEN = [*SERVED, "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "allow.everyone.if.no.acl.found=true"]


def add(broker, permission, host, topic="t", user="*"):
    """Returns the warnings."""
    return run(broker, "acl", "add", f"--{permission}", user, f"--{permission}-host", host, "--topic", topic, code=0).stderr


def is_admitted(broker, source, topic="t", host="127.0.0.1"):
    """The API asks the Kafka listener with its caller's address."""
    port = int(broker.admin.rpartition(":")[2])
    with contextlib.closing(http.client.HTTPConnection(host, port, timeout=60, source_address=(source, 0))) as connection:
        connection.request("GET", f"/api/v1/topics/{topic}/configs")
        return {200: True, 403: False}[connection.getresponse().status]


def named(broker):
    """The alerts about ACLs: first the problems, which are those of a DENY, and then the suggestions."""
    status = json.loads(strom(broker, "cluster", "status", "--json"))
    return [each["problem"] for each in status["problems"] + status["suggestions"] if each["kind"] in ("unusedSetting", "ineffectiveAcl")]


def test_rules_apply_to_the_addresses_of_their_networks(broker_with):
    broker = broker_with(OPEN)
    strom(broker, "topic", "create", "t")
    for permission, host in ("allow", "127.0.0.0/16"), ("deny", "127.0.1.0/24"), ("allow", "::ffff:127.2.0.0/112"), ("deny", "::/0"):
        assert not add(broker, permission, host)
    sources = "127.0.0.1", "127.0.1.1", "127.1.0.1", "127.2.0.1"
    assert [is_admitted(broker, source) for source in sources] == [True, False, False, True]
    rights = Api(broker).get("/acls/rights", principal="ann")["rights"]
    assert {row["host"]: bool(row["operations"]) for row in rights} == {
        "*": False, "127.0.0.0/16": True, "127.0.1.0/24": False, "::ffff:127.2.0.0/112": True}


def test_a_client_of_version_6_is_in_no_network_of_version_4():
    try:
        socket.create_server(("::1", 0), family=socket.AF_INET6).close()
    except OSError:
        pytest.skip("needs IPv6")
    with Broker([*OPEN[1:], "strom.admin.listener=HTTP://[::1]:0"]) as broker:
        for topic, host in ("six", "::/64"), ("four", "0.0.0.0/0"):
            strom(broker, "topic", "create", topic)
            add(broker, "allow", host, topic)
        assert [is_admitted(broker, "::1", topic, "::1") for topic in ("six", "four")] == [True, False]


def test_an_earlier_allow_grants_only_when_it_is_added_again():
    with node_at_level_0(OPEN) as old, Broker(OPEN) as copy:
        for topic in "t", "denied":
            strom(old, "topic", "create", topic)
        assert "grants nothing" in add(old, "allow", "127.0.0.0/8")
        add(old, "allow", "*", "denied")
        assert "at brokers that know no networks" in add(old, "deny", "127.0.1.0/24", "denied")
        assert not is_admitted(old, "127.0.0.1") and not is_admitted(old, "127.0.1.1", "denied")
        until(lambda: len(named(old)) == 2, "both warnings")
        strom(old, "cluster", "upgrade")
        until(lambda: len(named(old)) == 1 and "127.0.0.0/8" in named(old)[0], "the warning of the ALLOW")
        assert not is_admitted(old, "127.0.0.1") and "grants nothing" in said(old, "acl", "list")

        add(old, "allow", "127.0.5.0/24")
        strom(copy, "mirror", "--from", old.bootstrap, "--until-caught-up", "denied")
        assert {acl["host"]: "warning" in acl for acl in Api(copy).get("/acls", name="t")} == {"127.0.0.0/8": True, "127.0.5.0/24": False}

        assert not add(old, "allow", "127.0.0.0/8")
        old.restart()
        assert is_admitted(old, "127.0.0.1") and len(Api(old).get("/acls", name="t")) == 2
        until(lambda: not named(old), "the end of the warning")


def test_a_rule_that_matches_nobody_gets_a_warning(broker_with):
    broker = broker_with([*OPEN, "super.users=User:ANONYMOUS"])
    for host, user in ("example.org", "*"), ("10.0.0.0/33", "*"), ("0.0.0.0", "*"), ("*", "Team:staff"):
        assert "matches nobody" in add(broker, "allow", host, user=user)
    until(lambda: len(named(broker)) == 4, "the warnings")
    strom(broker, "cluster", "status", "--check")
    denial = "--add", "--deny-principal", "User:*", "--deny-host", "example.org", "--topic", "t"
    assert "matches nobody" in run(broker, "kafka-acls", *denial, code=0).stderr
    until(lambda: len(named(broker)) == 5, "the alert of the DENY")
    assert run(broker, "cluster", "status", "--check").returncode == 1
    assert broker.says("from example.org")
    api = Api(broker)
    many = [{"resource_type": "TOPIC", "name": "t", "principal": "ann", "operation": "READ", "host": f"host{n}"} for n in range(20)]
    assert all("warning" in acl for acl in api.post("/acls", {"acls": many}, 201))
    until(lambda: named(broker)[-1].startswith("25 ACLs"), "the count")
    api.post("/acls/delete", {"acls": api.get("/acls")})
    until(lambda: not named(broker), "the end of the warnings")


def test_acls_without_an_authorizer_fail_the_check():
    with Broker(OPEN) as broker:
        add(broker, "deny", "*")
        broker.settings = []
        broker.restart()
        until(lambda: named(broker), "the alert")
        assert "every client of this node may do everything" in run(broker, "cluster", "status", "--check", code=1).stdout
