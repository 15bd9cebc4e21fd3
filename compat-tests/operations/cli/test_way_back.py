"""What `strom migrate check --back` finds, and what `strom export --for-kafka` gives Apache Kafka."""

import json

import pytest
from lib.api import SERVED
from lib.commands import run, strom

AUTHORIZER = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"
pytestmark = pytest.mark.smoke


def findings(broker, code=0):
    report = json.loads(run(broker, "migrate", "check", "--back", "--json", code=code).stdout)
    found = {}
    for each in report["findings"]:
        if each["verdict"] != "note":
            found.setdefault(f"{each['verdict']} {each['check']}", set()).update(each["subjects"])
    return found


def test_a_cluster_that_uses_only_kafkas_features_loses_nothing(broker):
    strom(broker, "topic", "create", "orders", "--config", "cleanup.policy=compact")
    assert findings(broker) == {}
    assert "strom export --for-kafka" in strom(broker, "migrate", "check", "--back", "--strict")


def test_topics_that_mirrormaker_would_skip_or_rename_block_the_copy(broker):
    lost = {"__private", ".hidden", "heartbeats", "device-heartbeats"}
    for topic in *lost, "_private", "heartbeats-v2", "audit.replica":
        strom(broker, "topic", "create", topic)
    strom(broker, "group", "reset", "--create", "billing", "--topic", "_private", "--to-earliest", "--execute")
    assert findings(broker, code=1) == {"blocker names": lost}


def test_the_check_names_what_is_lost_and_the_export_keeps_the_rest(broker_with, tmp_path):
    broker = broker_with([*SERVED, AUTHORIZER, "super.users=User:ANONYMOUS", "log.retention.hours=720",
                          f"strom.tier=file://{tmp_path}/bucket"])
    (tmp_path / "rows.csv").write_text("id,name\n1,tea\n")
    strom(broker, "table", "load", "items", str(tmp_path / "rows.csv"), "--primary-key", "id")
    strom(broker, "table", "load", "sales", str(tmp_path / "rows.csv"))
    for topic, setting in [("cold", "remote.storage.enable=true"), ("cheap", "diskless.enable=true"), ("last", "strom.merge=last"),
                           ("kept", "strom.deletion.protection=true"), ("timed", "message.timestamp.type=LogAppendTime")]:
        strom(broker, "topic", "create", topic, "--config", setting)
    strom(broker, "table", "delete", "sales", "--where", "id = 1")
    strom(broker, "user", "add", "alice", text="secret\n")
    strom(broker, "group", "reset", "--create", "billing", "--topic", "cold", "--to-earliest", "--execute")
    strom(broker, "produce", "jobs", text="1\n")
    strom(broker, "consume", "jobs", "--share", "workers", "--from", "beginning", "--count", "1")
    lost = {"warning tables": {"items", "sales", "last"}, "warning storage": {"cold", "cheap"}, "warning settings": {"kept"},
            "warning timestamps": {"timed"}, "warning groups": {"workers"}, "warning users": {"alice"}, "warning schemas": set(),
            "warning http": set(), "warning deletions": {"sales"}}
    assert findings(broker) == lost
    run(broker, "migrate", "check", "--back", "--strict", code=1)
    strom(broker, "acl", "add", "--deny", "Group:interns", "--operation", "read", "--topic", "sales")
    assert findings(broker, code=1) == lost | {"blocker acls": {"Group:interns"}}

    topics = {topic["name"]: topic for topic in json.loads(strom(broker, "export", "--for-kafka", "--json"))["topics"]}
    assert set(topics) == {"_schemas", "items", "sales", "cold", "cheap", "last", "kept", "timed", "jobs"}
    assert all(set(topic) == {"name", "partitions", "replicas", "configs"} for topic in topics.values())
    for name in "cold", "cheap", "kept":
        assert topics[name]["configs"] == {"retention.ms": 720 * 3_600_000}
    for name in "items", "last", "_schemas":
        assert topics[name]["configs"]["cleanup.policy"] == "compact"
    assert topics["sales"]["configs"]["retention.ms"] == -1
    assert not [name for topic in topics.values() for name in topic["configs"] if name.startswith("strom.")]
