"""A cluster with one voter and an object store, and what the cases do with it."""

import json
import os
import shutil
import signal
import subprocess
import tempfile
from collections import Counter
from contextlib import contextmanager
from pathlib import Path
from unittest.mock import patch

import pytest

from lib import commands
from lib.cluster import Cluster, Node, free_ports, relay_settings, until
from lib.strom import NotReady

CLUSTER_ID = "4L6g3nShT-eMCtK--X86sw"
SETTINGS = ["strom.loops=1", "broker.session.timeout.ms=3000", "broker.heartbeat.interval.ms=500",
            "offsets.topic.num.partitions=3", "transaction.state.log.num.partitions=3", "remote.log.manager.task.interval.ms=500",
            "share.coordinator.state.topic.num.partitions=3", "group.initial.rebalance.delay.ms=0"]
# With ZONES=1, as under compat-tests/services/zones, the brokers are in three zones, and the records of t are relayed.
HAS_ZONES = os.environ.get("ZONES") == "1"
WITHOUT_VOLUMES = ["log.diskless.enable=true", "strom.metadata.in.tier=true"]


@contextmanager
def cluster_id(other):
    """Gives the nodes that start in the block another CLUSTER_ID, or none."""
    with patch.dict(os.environ, CLUSTER_ID=other or ""):
        if not other:
            del os.environ["CLUSTER_ID"]
        yield


def through(link, server):
    """The settings of a node that reaches an S3 server through a link."""
    return [*server.settings(), f"strom.tier.endpoint=http://127.0.0.1:{link.port}"]


def refuses(node, words, *settings):
    """Checks that a node does not start with these further settings, and says why."""
    usual, node.settings = node.settings, [*node.settings, *settings]
    Path(node.home, "log").write_text("")
    try:
        node.start()
    except NotReady as problem:
        assert words in str(problem) and node.process.returncode, problem
    else:
        raise AssertionError(f"a node starts with {settings}")
    node.settings = usual


@contextmanager
def small_disk(path, mebibytes=60):
    os.makedirs(path, exist_ok=True)
    if subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={mebibytes}m", "strom-test", path], check=False).returncode:
        pytest.skip("needs root, to give the node a small disk")
    try:
        yield
    finally:
        subprocess.run(["umount", "--lazy", path], check=True)


class Nodes(Cluster):
    """Node 1 is the voter. The store is the folder `bucket`, unless the settings name another one."""

    def __init__(self, *settings, identity=CLUSTER_ID):
        super().__init__([])
        self.environment = cluster_id(identity)
        self.bucket, self.voter_port = Path(tempfile.mkdtemp(prefix="strom-bucket-")), next(free_ports(1))
        self.settings = [*SETTINGS, f"strom.tier=file://{self.bucket}", "diskless.append.commit.interval.ms=20",
                         f"controller.quorum.voters=1@127.0.0.1:{self.voter_port}", *settings]
        self.written = []

    def add(self, *settings):
        """Returns the next node, which is not started yet."""
        zone = relay_settings("abc"[len(self.nodes) % 3]) if HAS_ZONES else []
        own = [*self.settings, f"node.id={len(self.nodes) + 1}", *zone, *settings]
        self.nodes.append(Node(own, port=0 if self.nodes else self.voter_port))
        return self.nodes[-1]

    @property
    def bootstrap(self):
        return ",".join(node.bootstrap for node in self.nodes if "process.roles=controller" not in node.settings)

    def wipe(self, *nodes):
        """Kills these nodes or all at once, and deletes their directories."""
        for node in nodes or self.nodes:
            node.end_only(signal.SIGKILL)
        for node in nodes or self.nodes:
            node.end(signal.SIGKILL)
            shutil.rmtree(node.data, ignore_errors=True)

    def strom(self, line, **options):
        if not HAS_ZONES:
            return commands.strom(self, *line.split(), **options)
        with tempfile.NamedTemporaryFile("w") as file:
            print(f"client.id=app,diskless_az={'abc'[len(self.written) // 30 % 3]}", file=file, flush=True)
            return commands.strom(self, *line.split(), "--command-config", file.name, **options)

    def json(self, line):
        return json.loads(self.strom(f"{line} --json"))

    def create(self, options="", partitions=6):
        """Creates the diskless topic t, and writes to it."""
        self.strom(f"topic create t -p {partitions} -c diskless.enable=true {options}")
        self.write()

    def write(self):
        """Writes 30 records to t. Each has its number as key and value."""
        numbers = range(len(self.written), len(self.written) + 30)
        self.strom("produce t -K : --timeout 55", text="".join(f"{number}:{number}\n" for number in numbers))
        self.written += numbers

    def check(self):
        """Checks that t takes records, and has each one once."""
        self.write()
        found = sorted(map(int, self.strom("consume t").split()))
        assert found == self.written, found

    def check_after_wipe(self):
        self.wipe()
        self.start()
        self.check()

    def leaders(self):
        """How many partitions of t each broker leads."""
        return Counter(each["leader"] for each in self.json("topic describe t")[0]["partitions"])

    def await_leaders(self, shares):
        until(lambda: self.leaders() == shares, f"the leaders {shares}", 40, pause=0.2)
        self.check()

    def await_problem(self, words):
        until(lambda: words in str(self.json("cluster status")["problems"]), f"the problem {words!r}", 40, pause=0.5)

    def await_health(self):
        until(lambda: self.strom("cluster status --check"), "no problem", pause=0.2)

    def __enter__(self):
        self.environment.__enter__()
        return self

    def __exit__(self, failure, *_):
        self.environment.__exit__(None, None, None)
        self.nodes = [node for node in self.nodes if node.pid]
        for number, node in enumerate(self.nodes if failure else [], 1):
            print(f"The log of node {number} ends with:\n{node.last_words()}")
        super().__exit__()
        shutil.rmtree(self.bucket)
