"""`strom mirror` between clusters with logins and ACLs."""

import json
import re
import subprocess
from contextlib import contextmanager
from pathlib import Path

from lib.strom import ROOT, Broker, binary

USERS = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="secret" user_mover="secret";'
PROTECTED = [
    "listeners=SASL_PLAINTEXT://127.0.0.1:0", "sasl.enabled.mechanisms=PLAIN", "super.users=User:admin",
    f"listener.name.sasl_plaintext.plain.sasl.jaas.config={USERS}",
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
]
RESOURCES = {"topics": ["--topic", "*"], "groups": ["--group", "*"], "cluster": ["--cluster"]}


def login(broker, user):
    path = Path(broker.home, f"{user}.properties")
    path.write_text(f"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username={user}\nsasl.password=secret\n")
    return str(path)


def run(broker, *words, user="admin", text=None):
    access = ["--command-config", login(broker, user)] if broker.settings else []
    command = [binary(), *words, "-b", broker.bootstrap, *access]
    return subprocess.run(command, input=text, capture_output=True, text=True, timeout=60, check=False)


def admin(broker, *words, text=None):
    done = run(broker, *words, text=text)
    assert done.returncode == 0, done
    return done.stdout


@contextmanager
def protected_source():
    with Broker(PROTECTED) as source:
        admin(source, "produce", "orders", text="1\n2\n")
        admin(source, "group", "reset", "billing", "--topic", "orders", "--to-earliest", "--execute")
        admin(source, "acl", "add", "--allow", "alice", "--operation", "read", "--topic", "orders")
        admin(source, "quota", "set", "--user", "alice", "producer_byte_rate=100000")
        yield source


def mirror(source, target, *words, user):
    return run(target, "mirror", *words, "--from", source.bootstrap, "--from-config", login(source, user), user=user)


def rights_of_the_manual():
    """Yields the cluster, the resource and the operation of each right in the table of docs/how-to/migration.md."""
    page = Path(ROOT, "docs/how-to/migration.md").read_text()
    for resource, old, new in re.findall(r"^\| (topics|groups|cluster) \| ([A-Z_, ]+) \| ([A-Z_, ]+) \|$", page, re.MULTILINE):
        for side, operations in (("old", old), ("new", new)):
            yield from ((side, resource, operation) for operation in operations.split(", "))


def into_an_open_cluster():
    """Both commands say that the new cluster has no authorizer and no login."""
    with protected_source() as source, Broker() as target:
        said = mirror(source, target, "--until-caught-up", user="admin")
        assert "ACLs are not copied" in said.stderr and "with a login" in said.stderr, said
        gaps = json.loads(mirror(source, target, "finish", "--json", user="admin").stdout)["missingProtections"]
        assert len(gaps) == 2 and "no authorizer" in gaps[0], gaps


def with_the_rights_of_the_manual():
    """The mirror names the rights that it lacks, and those of the manual are enough."""
    with protected_source() as source, Broker(PROTECTED) as target:
        clusters, missing = {"old": source, "new": target}, list(rights_of_the_manual())
        assert len(missing) > 10, missing
        while True:
            done = mirror(source, target, "--until-caught-up", "orders", "--timeout", "10", user="mover")
            if done.returncode == 0 and "needs" not in done.stderr:
                break
            named = re.findall(r"the (old|new) cluster: the user needs (\w+) on (?:the )?(topic|group|cluster)", done.stderr)
            named += [("new", "CLUSTER_ACTION", "cluster")] * ("CLUSTER_ACTION" in done.stderr)
            named += [("new", "READ", "topic")] * ("on its topics" in done.stderr)
            # DESCRIBE on a topic comes with READ.
            granted = [
                (side, resource, operation) for side, resource, operation in missing
                if any((side, resource[:5]) == (cluster, kind[:5]) and operation in (right, "READ" * (right == "DESCRIBE"))
                       for cluster, right, kind in named)
            ]
            assert granted, f"no right of the manual is named: {done.stderr}"
            for side, resource, operation in granted:
                missing.remove((side, resource, operation))
                admin(clusters[side], "acl", "add", "--allow", "mover", "--operation", operation, *RESOURCES[resource])
        for side, resource, operation in missing:
            admin(clusters[side], "acl", "add", "--allow", "mover", "--operation", operation, *RESOURCES[resource])
        admin(source, "topic", "alter", "orders", "-p", "2")
        for words in (["--until-caught-up"], ["finish"]):
            done = mirror(source, target, *words, user="mover")
            assert done.returncode == 0 and "not copied" not in done.stdout + done.stderr, done
        assert admin(target, "consume", "orders") == "1\n2\n"
        assert "alice" in admin(target, "acl", "list") and "alice" in admin(target, "quota", "list")
        assert "billing" in admin(target, "group", "list")


CASES = [into_an_open_cluster, with_the_rights_of_the_manual]
