"""`strom export`, `strom diff` and `strom apply`."""
import json
import tempfile

import pytest
from lib.command_line import run, strom, told
from lib.declared import own, values
from lib.mirror import rights
from lib.mirror.steps import copy
from lib.records import create, served

AUTHORIZED = ["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS"]
FILE = """\
topics:
  - name: orders
    partitions: 1e1
    configs: &month {retention.ms: 30d, preallocate: no}
  - name: no
    configs: {<<: *month, retention.ms: 1_000, cleanup.policy: [compact, delete], min.cleanable.dirty.ratio: 0.50}
acls:
  - {principal: alice, operation: [read, Write], resource_type: topic, name: orders}
  - {principal: "User:*", permission: deny, operation: all, resource_type: group, name: é-, pattern_type: prefixed, host: 10.0.0.7}
quotas:
  - {user: alice, client-id: null, producer_byte_rate: 1MiB}
users: []
"""


def apply(broker, text, *words, code=0):
    return strom("apply", "-", *words, input=text.encode(), broker=broker, code=code)


def differences(broker, text, *words):
    done = run("diff", "-", "--json", *words, input=text.encode(), broker=broker)
    found = [(each["action"], each["type"], each["name"]) for each in json.loads(done.stdout)["differences"]]
    assert done.returncode == (2 if found else 0), done
    return found


def test_a_file_is_applied_once_and_removes_only_when_asked_twice(broker_with):
    broker = broker_with(AUTHORIZED)
    assert "would be applied" in apply(broker, FILE, "--dry-run") and len(differences(broker, FILE)) == 6
    strom("apply", "-", input=FILE.replace("\n", "\r\n").encode("utf-16"), broker=broker)
    assert own(broker, "no") == {"retention.ms": "1000", "preallocate": "false", "cleanup.policy": "compact,delete", "min.cleanable.dirty.ratio": "0.5"}
    exported = told("export", broker=broker)
    assert exported["topics"][1] == {"name": "orders", "partitions": 10, "replicas": 1, "configs": {"preallocate": False, "retention.ms": 2592000000}}
    assert exported["quotas"] == [{"user": "alice", "client-id": None, "producer_byte_rate": 1 << 20}]
    for text in FILE, json.dumps(exported), strom("export", broker=broker):
        assert differences(broker, text) == []

    strom("topic", "create", "extra", broker=broker)
    strom("config", "set", "--topic", "orders", "segment.ms=5000000", broker=broker)
    strom("acl", "add", "--allow", "bob", "--operation", "read", "--topic", "extra", broker=broker)
    strom("quota", "set", "--user", "bob", "consumer_byte_rate=5", broker=broker)
    strom("user", "add", "bob", "--password-file", "-", input=b"secret\n", broker=broker)
    drifted = strom("export", broker=broker)
    assert "secret" not in drifted and differences(broker, FILE, "--ignore-extra") == []
    assert [found[:2] for found in differences(broker, FILE)] == [("change", "topic"), *(("remove", each) for each in ("topic", "acl", "quota", "user"))]
    apply(broker, FILE)
    apply(broker, "{}", "--prune")
    assert "--yes" in apply(broker, FILE, "--prune", code=1) and "--yes" in apply(broker, FILE.replace("30d", "1d"), code=1)
    assert strom("export", broker=broker) == drifted
    apply(broker, FILE, "--prune", "--yes")
    assert told("export", broker=broker) == exported


def test_pruning_spares_what_the_cluster_depends_on():
    text = "topics: [{name: kept}, {name: table}]\nacls: []\nquotas: [{ip: '2001:DB8:0::1', connection_creation_rate: 5}]"
    with served(*AUTHORIZED) as api:
        create(api, "kept", 1, "strom.deletion.protection=true", "strom.merge=last")
        create(api, "old__new_1", 1)
        for path in "table", "replacement":
            stage = api.put(f"/topics/table/{path}", {"columns": [{"name": "id", "type": "long"}]}, 201)["topic"]
        for line in "node --operation cluster_action --cluster", "node --operation read --topic *", "bob --topic kept":
            strom("acl", "add", "--allow", *line.split(), broker=api.broker)
        apply(api.broker, text, "--prune", "--yes", code=2)
        assert [found[:2] for found in differences(api.broker, text)] == 2 * [("manual", "acl")]
        assert strom("topic", "list", broker=api.broker).split() == ["_schemas", "kept", "table", stage]
        assert own(api.broker, "kept")["strom.deletion.protection"] == "true" and stage not in strom("export", broker=api.broker)


def test_nothing_is_changed_if_anything_would_be_refused(broker_with):
    broker = broker_with(AUTHORIZED)
    strom("topic", "create", "kept", "-c", "strom.deletion.protection=true", broker=broker)
    before = strom("export", broker=broker)
    wrong = FILE.replace("1_000", "soon").replace("name: orders}", "name: orders*}").replace("1MiB", "-5")
    said = apply(broker, wrong, "--prune", "--yes", code=1)
    assert all(words in said for words in ("line 5: topic no", "line 8: no topic can", "line 11: quotas", "topic kept")), said
    assert strom("export", broker=broker) == before


@pytest.mark.parametrize("text, words", [
    ("topics:\n- name: a\n  partitons: 3", "line 3: a topic has no member partitons"),
    ("topics:\n- name: a\n  name: b", "line 3: name is given twice"),
    ("topics:\n- name: a\n- name: a", "line 3: topic a is given twice"),
    ('{"topics": [\n{"name": "a",\n"partitions": 1.5}]}', "line 3: partitions must be"),
    ('{"users": [],\n"users": []}', "line 2: users is given twice"),
    ('{"users": [\n"a",]}', "line 2, column"),
    ("topics:\n- name: a\n  partitions: 010", "line 3: 010 is an octal"),
    ("topics:\n\t- name: a", "line 2: this is not valid YAML"),
    ("users: []\nacls:\n", "line 2: acls must be a list"),
    ("quotas:\n- user:\n  producer_byte_rate: 1", "line 2: user has no value"),
    ("users: []\n---\nusers: []", "line 3: a second document"),
    ("users: [!env NAME]", "line 1: the tag"),
    ("# nothing\n", "is empty"),
])
def test_a_mistake_in_the_file_is_named_with_its_line(text, words):
    assert words in strom("apply", "-", "--bootstrap", "127.0.0.1:0", input=text.encode(), code=1)


def test_an_export_of_every_kind_of_topic_changes_nothing_and_makes_no_false_table(broker_with):
    kinds = {"plain": [], "merged": ["strom.merge=last"], "diskless": ["diskless.enable=true"], "tiered": ["remote.storage.enable=true"],
             "rescaled": ["cleanup.policy=compact", "strom.keys.partitioner=murmur2"]}
    with tempfile.TemporaryDirectory() as home, served(f"strom.tier=file://{home}/a") as api, served() as source:
        create(source, "copy", 1)
        copy(source.broker, api.broker, "copy")
        for name, settings in kinds.items():
            create(api, name, 1, *settings)
        api.put("/topics/table/table", {"columns": [{"name": "id", "type": "long"}], "key": ["id"]}, 201)
        strom("topic", "rescale", "rescaled", "--partitions", "2", broker=api.broker)
        strom("group", "reset", "g", "--create", "--topic", "plain", "--to-latest", "--execute", broker=api.broker)
        names = strom("topic", "list", "--internal", broker=api.broker).split()
        assert {"__consumer_offsets", "_schemas", "merged__in"} < set(names)
        before, text = [values(api.broker, name) for name in names], strom("export", broker=api.broker)
        assert apply(api.broker, text, "--prune") == "the cluster has all that the file says\n"
        assert [values(api.broker, name) for name in names] == before

        empty = broker_with([f"strom.tier=file://{home}/b"])
        apply(empty, text, code=2)
        assert differences(empty, text) == [("manual", "topic", "copy"), ("manual", "topic", "table")]
        assert all(values(empty, name) == values(api.broker, name) for name in kinds)


def test_a_missing_permission_is_named(broker_with):
    broker = broker_with(rights.PROTECTED)
    rights.admin(broker, "topic", "create", "t")
    rights.admin(broker, "acl", "add", "--allow", "mover", "--operation", "describe", "--topic", "t")
    for line, lack in [("export", "DESCRIBE_CONFIGS on the topic"), ("acl list", "DESCRIBE on the cluster"),
                       ("topic alter t -p 2 --dry-run", "ALTER on the topic"), ("topic delete t --dry-run", "DELETE on the topic"),
                       ("topic create u", "CREATE on the topic"), ("group delete g", "on the group"), ("produce t", "WRITE on the topic")]:
        done = rights.run(broker, *line.split(), user="mover", text="x\n")
        assert done.returncode == 1 and lack in done.stderr, done
    rights.admin(broker, "acl", "add", "--allow", "mover", "--operation", "describe-configs", "--topic", "t")
    exported = rights.run(broker, "export", "--only", "topics", user="mover")
    assert exported.returncode == 1 and "name: t" in exported.stdout and "may not describe" in exported.stderr, exported
    assert [rights.run(broker, "diff", "-", *words, user="mover", text=exported.stdout).returncode for words in ([], ["--ignore-extra"])] == [1, 0]
