"""Brokers with logins and ACLs, and the commands of their users."""

import re
from contextlib import contextmanager
from pathlib import Path

from lib import commands
from lib.strom import ROOT, Broker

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
    return commands.run(broker, *words, *access, text=text)


def admin(broker, *words, text=None):
    done = run(broker, *words, text=text)
    assert done.returncode == 0, done
    return done.stdout


@contextmanager
def protected_source():
    with Broker(PROTECTED) as source:
        admin(source, "produce", "orders", text="1\n2\n")
        admin(source, "group", "reset", "--create", "billing", "--topic", "orders", "--to-earliest", "--execute")
        admin(source, "acl", "add", "--allow", "alice", "--operation", "read", "--topic", "orders")
        admin(source, "quota", "set", "--user", "alice", "producer_byte_rate=100000")
        yield source


def mirror(source, target, *words, user):
    return run(target, "mirror", *words, "--from", source.bootstrap, "--from-config", login(source, user), user=user)


def rights_of_the_manual():
    """Yields the cluster, the resource and the operation of each right in the table of docs/reference/mirror.md."""
    page = Path(ROOT, "docs/reference/mirror.md").read_text()
    for resource, old, new in re.findall(r"^\| (topics|groups|cluster) \| ([A-Z_, ]+) \| ([A-Z_, ]+) \|$", page, re.MULTILINE):
        for side, operations in (("old", old), ("new", new)):
            yield from ((side, resource, operation) for operation in operations.split(", "))
