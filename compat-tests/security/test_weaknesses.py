"""Published weaknesses of Kafka and of systems like it that no other case covers."""
import contextlib
import gzip
import itertools
import os
import pathlib
import socket
import struct
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest
from conformance.lib import wire
from conformance.lib.broker import Closed, connect, eventually, expect
from lib.cluster import Cluster
from lib.commands import run
from lib.secured import Secured
from lib.strom import Broker, NotReady, binary
from security.plain import ALL, ALLOW, COMMON, DENY, NONE, NO_TOPIC_RIGHT, SETTINGS, TOPIC, WRITE, login, opened, rule

PUSH_TELEMETRY, INVALID_REQUEST = 72, 42
ALTERING = "AlterConfigs", "IncrementalAlterConfigs"


@pytest.fixture(scope="module")
def bomb():
    return gzip.compress(bytes(256 << 20), 9)


def test_telemetry_is_not_decompressed(bomb):
    """CVE-2026-111073."""
    with Broker() as broker, connect(to=broker.bootstrap) as connection:
        before = broker.memory()[1]
        assert PUSH_TELEMETRY not in connection.versions()
        header = struct.pack(">hhihx", PUSH_TELEMETRY, 0, 1, 0)
        with contextlib.suppress(Closed):
            connection.send_frame(header + bytes(21) + b"\1" + wire.uvarint(len(bomb) + 1) + bomb + b"\0")
        assert connection.is_closed(60) and broker.memory()[1] - before < 32


def test_nothing_is_decompressed_before_a_login(bomb):
    """SE3, CVE-2026-27571."""
    listener = Secured(binary())
    with Broker(listener.settings) as broker, opened(broker, listener.enter) as member:
        topic, before = member.create_topic(), broker.memory()[1]
        with opened(broker, listener.encrypt) as stranger:
            with contextlib.suppress(Closed):
                stranger.produce(topic, wire.batch([None], codec=1, records=bomb))
                raise AssertionError("it was answered")
        assert broker.memory()[1] - before < 8


def test_records_on_their_way_never_share_a_buffer():
    """CVE-2026-35554: each topic has its own records, though all are sent at once and some senders leave."""

    def send(number):
        with connect(to=broker.bootstrap) as connection:
            for turn in range(100):
                data = [{"Name": topic, "PartitionData": [{"Records": batches[topic][turn % 3]}]} for topic in topics]
                connection.send("Produce", 7, {"Acks": -1, "TimeoutMs": 1 + number * 5000, "TopicData": data})
            for _ in range(100 if number % 2 else 0):
                connection.receive(60)

    with Broker() as broker, connect(to=broker.bootstrap) as reader, ThreadPoolExecutor(4) as pool:
        topics = [reader.create_topic() for _ in range(3)]
        batches = {topic: [wire.batch([topic.encode() * size]) for size in (1, 10, 100)] for topic in topics}
        list(pool.map(send, range(4)))
        for topic in topics:
            found = reader.fetch(topic, partition_max_bytes=50 << 20)["batches"]
            assert len(found) >= 200
            assert not any(record.value.replace(topic.encode(), b"") for each in found for record in each.records)


def test_logins_cannot_be_changed_to_what_the_broker_cannot_use():
    """CVE-2025-27819. A broker that is not the controller checks its own settings too."""
    prefix = "listener.name.sasl_plaintext."
    wrong = {f"{prefix}plain.sasl.jaas.config": "com.sun.security.auth.module.JndiLoginModule required;",
             f"{prefix}sasl.enabled.mechanisms": "GSSAPI"}
    settings = ["listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0", *COMMON[2:]]
    with Cluster.joined(2, settings) as cluster:
        for node, (name, value), api in itertools.product(cluster.nodes, wrong.items(), ALTERING):
            change = {"Name": name, "Value": value} | ({"ConfigOperation": 0} if api != "AlterConfigs" else {})
            with connect(to=node.bootstrap) as admin:
                resource = {"ResourceType": 4, "ResourceName": str(node.node), "Configs": [change]}
                expect(admin.call(api, 1, {"Resources": [resource]})["Responses"][0]["ErrorCode"], INVALID_REQUEST)


def test_a_misspelt_setting_does_not_turn_encryption_off():
    """SE9, CVE-2023-30450."""
    listener = Secured(binary())
    for line in ("ssl.client.auth=requierd", "ssl.enabled.protocols=TLS1.3", "listener.security.protocol.map=SASL_SSL:SLL"):
        try:
            with Broker([*listener.settings, line]):
                raise AssertionError(f"it started with {line}")
        except NotReady as error:
            assert line.split("=")[0] in str(error), error
    with Broker() as broker:
        path = pathlib.Path(broker.home, "client.properties")
        path.write_text("security.protocol=SLL\n")
        done = run("topic", "list", "-b", broker.bootstrap, "--command-config", path)
        assert done.returncode == 64 and "security.protocol" in done.stderr, done


def test_a_command_takes_no_memory_for_what_a_server_announces():
    """CVE-2026-10142."""
    for size in (-1, (1 << 30) - 1, (1 << 31) - 1):
        with socket.create_server(("127.0.0.1", 0)) as server:
            words = [binary(), "topic", "list", "-b", f"127.0.0.1:{server.getsockname()[1]}", "--timeout", "1s"]
            command = subprocess.Popen(words, stderr=subprocess.DEVNULL)
            with server.accept()[0] as connection:
                connection.sendall(struct.pack(">i", size) + bytes(100))
                peak = 0
                while command.poll() is None:
                    peak = max(peak, reserved(command.pid))
            assert command.returncode == 1 and peak < 256 << 20, (size, command.returncode, peak)


def reserved(pid):
    """The bytes of memory that a process has asked for, used or not."""
    return int(pathlib.Path(f"/proc/{pid}/statm").read_text().split()[5]) * os.sysconf("SC_PAGESIZE")


def test_a_mirror_over_tls_keeps_every_acl():
    """CVE-2024-27309: the ACL that denies is among several of one resource."""
    listener = Secured(binary())
    both = ["listeners=SASL_PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0", f"ssl.keystore.location={listener.own}",
            COMMON[-1].replace("sasl_plaintext", "sasl_ssl"), *COMMON]
    with Broker(both) as source, Broker(SETTINGS) as target, login(source.bootstrap, "admin") as admin:
        admin.produce(admin.create_topic(name="t"), [b"secret"])
        rule(admin, TOPIC, "t", ALL, ALLOW)
        rule(admin, TOPIC, "t", WRITE, DENY)
        user = "sasl.mechanism=PLAIN\nsasl.username=admin\nsasl.password=admin-secret\n"
        theirs, ours = pathlib.Path(source.home, "client.properties"), pathlib.Path(target.home, "client.properties")
        theirs.write_text(f"security.protocol=SASL_SSL\nssl.truststore.location={listener.authority}\n{user}")
        ours.write_text(f"security.protocol=SASL_PLAINTEXT\n{user}")
        assert source.says("broker: serving")
        encrypted = source.last_words().split("kafka=")[-1].split()[0].strip('"').split(",")[1]
        options = ["--from", encrypted, "--from-config", theirs, "-b", target.bootstrap, "--command-config", ours]
        for words in (["--until-caught-up"], ["finish"]):
            assert words == ["finish"] or "reached with TLS" in run("mirror", *words, *options).stderr
            done = run("mirror", *words, *options, "--accept-gaps")
            assert done.returncode == 0, done
        with login(target.bootstrap, "alice") as alice:
            eventually(lambda: expect(alice.fetch("t")["ErrorCode"], NONE))
            assert [record.value for record in alice.fetch("t")["batches"][0].records] == [b"secret"]
            expect(alice.produce("t", [b"x"])["ErrorCode"], NO_TOPIC_RIGHT)
