"""Runs other suites with a zone in every client's id."""

import os
import runpy
import subprocess
import sys

import pytest
from lib.cluster import free_range, relay_settings
from lib.diskless import Nodes
from lib.programs import passes
from lib.strom import ROOT

from services.diskless.test_compatible import DIFFERENCES

pytestmark = [pytest.mark.long, pytest.mark.timeout(3600)]

ON_STROM = runpy.run_path(f"{ROOT}/compat-tests/conformance/on-strom")
# The cases that cannot apply to a relay's port, by parts of their names.
RELAYED = [
    # They take the id of the broker from Metadata, where it is a stand-in's.
    "a broker describes itself under its id",
    "the value of a password is never told",
    "a topic key follows the topic, then this broker",
    "a broker key that needs a restart",
    "a bad value for a broker key",
    "BROKER_LOGGER",
    "the coordinator of a group leads partition",
    "an entry tells leader, epoch, replicas",
    "DescribeCluster lists the brokers as Metadata does",
    "__transaction_state is internal",
    "the coordinator of a transactional id leads",
    # A stand-in lists no groups or transactions.
    "ListGroups",
    "ListTransactions filters",
    "and keeps its offsets",
    "a consumer joins a group of classic consumers",
    "a classic consumer joins a group of KIP-848",
    "when the last consumer leaves a mixed group",
    "groups with members are listed",
    "a group made by commits alone is listed",
    "tasks follow the source topics",
    # They expect the client id without a zone.
    "epoch 0 joins: the answer has",
    "a new member of v4+ is first given",
    "a member of v0 to v3 joins at once",
    "a stable group is described with",
    "a stable classic group is a record",
    "the first stream thread gets epoch 2",
    # With two brokers, default.replication.factor is not the one replica of a diskless topic.
    "an auto-created topic has num.partitions",
    "-1 partitions and -1 replicas",
    # A relayed fetch gets at most 16 MiB.
    "a response carries no more than fetch.max.bytes",
]


def test_conformance():
    """Broker 1 has all partitions, and the cases reach it only through broker 2."""
    ports = free_range(3)
    settings = ["log.diskless.enable=true", "diskless.append.commit.interval.ms=1", "remote.log.manager.task.interval.ms=200",
                "offsets.topic.num.partitions=50", "transaction.state.log.num.partitions=50", "share.coordinator.state.topic.num.partitions=50",
                *ON_STROM["ROOM"], *ON_STROM["OFTEN"], *ON_STROM["SHARES"]]
    with Nodes(*settings) as cluster:
        cluster.add("broker.rack=a")
        cluster.add(*relay_settings("b", ports), "cordoned.log.dirs=*")
        cluster.start()
        # Brokers relay nothing before the first diskless topic.
        cluster.create()
        without = [word for name in DIFFERENCES["conformance"] + ON_STROM["SEPARATE"] + RELAYED for word in ("--without", name)]
        surroundings = {"BOOTSTRAP": f"127.0.0.1:{ports[1]}", "CLIENT_ID": "conformance,diskless_az=b", "STROM_LOG_DISKLESS_ENABLE": "true"}
        # The cases that need a restart or a further listener are skipped.
        done = subprocess.run([sys.executable, f"{ROOT}/compat-tests/conformance/run", "--accept-changes", *without], env=os.environ | surroundings,
                              stdout=subprocess.PIPE, text=True, check=False)
        print(done.stdout)
        assert done.returncode == 0 and int(done.stdout.splitlines()[-1].split()[0]) > 500


def test_diskless():
    passes(sys.executable, "-m", "pytest", *(f"compat-tests/services/diskless/test_{name}.py" for name in ("moves", "refusals", "stores", "wipes")),
           "-m", "not long", ZONES="1")
