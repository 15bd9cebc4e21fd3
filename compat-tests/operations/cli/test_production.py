"""`strom doctor --production`: each finding has a command that mends it."""

import json
import os
import shlex
import subprocess

from lib.cluster import until
from lib.commands import run, strom
from lib.strom import binary


def findings(broker):
    return [each for each in json.loads(run(broker, "doctor", "--production", "--json").stdout) if each["verdict"] in ("warning", "failed")]


def test_the_commands_of_the_findings_mend_them(cluster_of, tmp_path):
    cluster = cluster_of(3, ["unclean.leader.election.enable=true"])
    broker = cluster.nodes[0]
    strom(broker, "topic", "create", "thin", "--replicas", "1", "-c", "min.insync.replicas=1")
    strom(broker, "topic", "create", "prices", "-c", "cleanup.policy=compact")
    strom(broker, "config", "set", "--broker", str(broker.node), "unclean.leader.election.enable=true")
    until(lambda: not any(each["check"] == "health" or "voter" in each["finding"] for each in findings(broker)), "three voters")
    before = findings(broker)
    said = " ".join(each["finding"] for each in before)
    for words in "min.insync.replicas is 1", "topic thin has", "1 topic with fewer", "prices has no strom.keys", "unclean", "authorizer", "quota":
        assert words in said, said
    (tmp_path / "strom").symlink_to(os.path.abspath(binary()))
    for each in before:
        if not each["restart"]:
            subprocess.run(["bash", "-ec", each["command"]], env={"PATH": f"{tmp_path}:/usr/bin"}, check=True)
    until(lambda: findings(broker) == [each for each in before if each["restart"]], "only what needs a restart is left")
    shown = run(broker, "doctor", "--production", code=1).stdout
    assert "ok       topics:" in shown and "This needs a restart" in shown, shown


def test_an_acl_that_opens_the_cluster_and_settings_that_cannot_be_read_are_found(broker_with):
    broker = broker_with(["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "allow.everyone.if.no.acl.found=true"])
    strom(broker, "topic", "create", "hidden")
    strom(broker, "acl", "add", "--allow", "*", "--cluster", "--operation", "all")
    strom(broker, "acl", "add", "--allow", "*", "--topic", "hidden", "--operation", "describe")
    found = {each["finding"]: each["command"] for each in findings(broker)}
    assert any("were not checked" in finding for finding in found), found
    (command,) = [command for finding, command in found.items() if "every user may alter" in finding]
    for step in command.replace("${ADMIN:?}", "ANONYMOUS").split(" && "):
        subprocess.run([binary(), *shlex.split(step)[1:], "--yes"], check=True)
    assert not any("every user may alter" in each["finding"] for each in findings(broker))
    assert "User:ANONYMOUS" in strom(broker, "acl", "list", "--cluster")
