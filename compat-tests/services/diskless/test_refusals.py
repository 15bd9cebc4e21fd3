"""Settings that cannot work are refused with the reason."""

import shutil
import socket
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

import pytest
from lib import commands
from lib.certificates import Certificates
from lib.cluster import free_ports, until
from lib.diskless import WITHOUT_VOLUMES, Nodes, cluster_id, refuses


def test_topic_settings():
    with Nodes() as cluster:
        cluster.add().start()
        cluster.add().start()
        cluster.create()
        cluster.strom("topic create classic")
        assert "exactly one replica" in cluster.strom("topic reassign t --replicas 2", code=1)
        create = "topic create other -c diskless.enable=true"
        for line, words in {
            "config set --topic t diskless.enable=false": "cannot be changed",
            "config delete --topic t diskless.enable": "cannot be changed",
            "config set --topic classic diskless.enable=true": "cannot be changed",
            "config set --topic classic strom.diskless.rack=a": "needs diskless.enable=true",
            "config set --topic t remote.storage.enable=false": "a diskless topic cannot have",
            "config set --topic t remote.log.copy.disable=true": "a diskless topic cannot have",
            f"{create} -c remote.storage.enable=false": "a diskless topic cannot have",
            f"{create} -c remote.log.copy.disable=true": "a diskless topic cannot have",
            "topic reassign t:0 --to 1,2": "exactly one replica",
        }.items():
            assert words in (said := cluster.strom(line, code=1)), (line, said)


def test_node_settings():
    with Nodes() as cluster:
        node = cluster.add()
        usual = node.settings
        for name, words in {"strom.tier=": "needs an object store", "node.id=": "node.id",
                            "controller.quorum.voters=": "exactly one voter"}.items():
            node.settings = [line for line in usual if not line.startswith(name)]
            refuses(node, words, *WITHOUT_VOLUMES)
        node.settings = usual
        with cluster_id(None):
            refuses(node, "needs CLUSTER_ID", *WITHOUT_VOLUMES)
        two = f"controller.quorum.voters=1@{node.bootstrap},2@127.0.0.1:{next(free_ports(1))}"
        refuses(node, "exactly one voter", *WITHOUT_VOLUMES, two)
        for name in ("diskless.append.commit.interval.ms", "diskless.append.buffer.max.bytes"):
            refuses(node, name, f"{name}=0")
        node.settings = [line for line in usual if not line.startswith("strom.tier=")]
        refuses(node, "needs an object store", "log.diskless.enable=true")
        node.start()
        assert "strom.tier" in cluster.strom("topic create t -c diskless.enable=true", code=1)
        node.end()
        refuses(node, "Only a new cluster", *usual, *WITHOUT_VOLUMES)


def test_second_voter():
    with Nodes(*WITHOUT_VOLUMES) as cluster:
        cluster.add().start()
        cluster.add().start()
        assert "controller.quorum.voters" in (said := cluster.strom("cluster add-voter 2", code=1)), said


def test_empty_store():
    """A voter with metadata, strom.require.data or a marker refuses an empty store. Its directory may be empty."""
    with Nodes(*WITHOUT_VOLUMES) as cluster:
        voter, empty = cluster.add().start(), f"strom.tier=file://{cluster.bucket}/empty"
        cluster.create()
        voter.end()
        refuses(voter, "has metadata that the object store lacks", empty)
        voter.start()
        cluster.wipe()
        refuses(voter, "the object store has no metadata", empty, "strom.require.data=true")
        voter.settings.append(f"strom.data.marker={voter.home}/marker")
        voter.start()
        cluster.wipe()
        refuses(voter, "the object store has no metadata", empty)
        voter.start()
        cluster.check()


def test_empty_store_beside_a_broker():
    """A voter that founds a new cluster by mistake serves no client while a broker of the old one calls."""
    with Nodes(*WITHOUT_VOLUMES) as cluster:
        voter, _ = cluster.add().start(), cluster.add().start()
        cluster.create()
        cluster.wipe(voter)
        voter.settings.append(f"strom.tier=file://{cluster.bucket}/empty")
        voter.start()
        until(lambda: "serves no clients" in Path(voter.home, "log").read_text(), "the doubt")
        assert "the voter's strom.tier" in Path(voter.home, "log").read_text()
        cluster.wipe(voter)
        voter.settings.pop()
        voter.start()
        cluster.check()


def test_two_installations():
    """A voter whose metadata another directory has controlled meanwhile says so."""
    with Nodes(*WITHOUT_VOLUMES) as cluster:
        voter = cluster.add().start()
        cluster.create()
        voter.restart()
        cluster.await_health()
        voter.end()
        shutil.move(voter.data, f"{voter.home}/first")
        voter.start()
        cluster.await_health()
        cluster.wipe()
        shutil.move(f"{voter.home}/first", voter.data)
        voter.start()
        cluster.await_problem("a controller with another data directory")


@pytest.mark.parametrize("protocol", ["PLAINTEXT", "SSL"])
def test_only_a_broker_wakes_the_controller(protocol, tmp_path):
    certificates = Certificates(tmp_path)
    tls = [f"ssl.keystore.location={certificates.broker('127.0.0.1')}", f"ssl.truststore.location={certificates.authority}",
           f"listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:{protocol}"]
    with Nodes(*WITHOUT_VOLUMES, "controller.listener.names=CONTROLLER", *tls) as cluster, ThreadPoolExecutor() as pool:
        voter = cluster.add("process.roles=controller", f"listeners=CONTROLLER://127.0.0.1:{cluster.voter_port}")
        broker = cluster.add("process.roles=broker")
        cluster.start()
        cluster.create()
        cluster.wipe()
        claims, started = set(cluster.bucket.glob("strom-metadata/*/claims/*")), pool.submit(voter.start)
        for words in b"", b"GET / HTTP/1.0\r\n\r\n":
            with until(lambda: socket.create_connection(("127.0.0.1", cluster.voter_port), 60), "the port", 60) as caller:
                caller.sendall(words)
                with suppress(ConnectionResetError):
                    while caller.recv(100):
                        pass
        assert commands.run(voter, "topic", "list", "--timeout", "1").returncode
        assert set(cluster.bucket.glob("strom-metadata/*/claims/*")) == claims
        broker.start()
        started.result()
        cluster.check()


def test_forgotten_archive():
    """A voter does not start without the setting, because the next start with it would undo all changes."""
    with Nodes(*WITHOUT_VOLUMES) as cluster:
        voter = cluster.add().start()
        cluster.create()
        for stop in (voter.end, cluster.wipe):
            stop()
            refuses(voter, "keeps its metadata in the object store", "strom.metadata.in.tier=false")
            voter.start()
        cluster.check()


def test_moved_voter():
    with Nodes(*WITHOUT_VOLUMES) as cluster:
        voter = cluster.add().start()
        cluster.create()
        cluster.wipe()
        former, voter.port = voter.bootstrap, next(free_ports(1))
        voter.settings.append(f"controller.quorum.voters=1@{voter.bootstrap}")
        refuses(voter, f"has its controller at {former}")
        voter.settings.append(f"strom.metadata.former.address={former}")
        voter.start()
        cluster.check()
