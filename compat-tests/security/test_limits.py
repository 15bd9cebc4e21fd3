"""Limits of a SASL_SSL listener, one request at a time. `memory/run --secure` and `fuzz/run --secure` test them under load."""
import contextlib
import struct
import time

from conformance.lib import wire
from conformance.lib.broker import Closed, eventually, expect
from lib.secured import Secured
from lib.strom import Broker, binary
from security.plain import ALL, NONE, NO_CLUSTER_RIGHT, NO_TOPIC_RIGHT, SETTINGS, TOPIC, login, opened, rule

NO_TRANSACTION_RIGHT = 53


def test_a_login_has_a_deadline():
    """SE4, CVE-2026-58210."""
    listener, deadline = Secured(binary()), "strom.sasl.login.timeout.ms=4000"
    with Broker([*listener.settings, deadline]) as broker, Broker([*SETTINGS, deadline]) as plain, \
            opened(broker, listener.enter) as member, opened(plain) as without_tls, opened(broker, listener.encrypt) as silent, \
            opened(broker, listener.encrypt) as halfway, opened(plain) as talking:
        halfway.call("SaslHandshake", 1, {"Mechanism": "PLAIN"})
        with contextlib.suppress(Closed):
            for _ in range(300):
                talking.call("ApiVersions", 0)
                time.sleep(0.2)
            raise AssertionError("requests prolong the deadline")
        assert all(each.is_closed(60) for each in (without_tls, silent, halfway))
        assert member.call("Metadata", 1, {"Topics": []})["Brokers"]
        assert broker.says("did not log in within 4000 ms", 60)


def test_lengths_and_counts_are_checked_before_and_after_a_login():
    """SE1, SE2, CVE-2022-34917, CVE-2026-111108, CVE-2026-111115."""
    listener, many = Secured(binary()), wire.uvarint(1 << 30)
    with Broker([*listener.settings, "strom.sasl.login.timeout.ms=600000"]) as broker:
        before = broker.memory()[1]
        for stage, size in (listener.encrypt, -1), (listener.encrypt, (512 << 10) + 1), (listener.enter, -1), (listener.enter, (100 << 20) + 1):
            with opened(broker, stage) as connection:
                connection.send_frame(bytes(20), size)
                assert connection.is_closed(60), size
        for stage, api, version, body in [
            (listener.encrypt, "ApiVersions", 3, many), (listener.encrypt, "ApiVersions", 3, b"\2a\2b" + many),
            (listener.enter, "Metadata", 9, many), (listener.enter, "ListGroups", 3, many),
        ]:
            with opened(broker, stage) as connection:
                connection.send(api, version, raw=body)
                assert connection.is_closed(60), (api, body)
        assert broker.memory()[1] - before < 32


def test_a_snappy_chunk_cannot_announce_more_than_it_has():
    """SE3, CVE-2023-34455."""
    listener = Secured(binary())
    with Broker(listener.settings) as broker, opened(broker, listener.enter) as connection:
        topic, before = connection.create_topic(configs={"compression.type": "gzip"}), broker.memory()[1]
        for length in (0x7FFFFFFF, -1):
            records = b"\x82SNAPPY\0" + struct.pack(">iii", 1, 1, length) + bytes(8)
            assert connection.produce(topic, wire.batch([None], codec=2, records=records))["ErrorCode"] != NONE
        expect(connection.produce(topic, [b"x"])["ErrorCode"], NONE)
        assert broker.memory()[1] - before < 32


def test_rights_on_a_topic_are_none_of_a_replica_or_a_transaction():
    """SE8, CVE-2018-1288, CVE-2018-17196."""
    with Broker(SETTINGS) as broker, login(broker.bootstrap, "admin") as admin, login(broker.bootstrap, "alice") as alice:
        rule(admin, TOPIC, admin.create_topic(name="t"), ALL)
        eventually(lambda: expect(alice.produce("t", [b"x"])["ErrorCode"], NONE), 60)
        answer = alice.call("Fetch", 11, {"ReplicaId": 2, "Topics": [{"Topic": "t", "Partitions": [{"PartitionMaxBytes": 1000}]}]})
        expect(answer["ErrorCode"] or answer["Responses"][0]["Partitions"][0]["ErrorCode"], (NO_TOPIC_RIGHT, NO_CLUSTER_RIGHT))
        batch = wire.batch([b"x"], producer_id=1, epoch=0, sequence=0, transactional=True)
        for name in ("other", None):
            expect(alice.produce("t", batch, transactional_id=name)["ErrorCode"], NO_TRANSACTION_RIGHT)


def test_a_snapshot_of_no_topic_does_not_stop_the_controller():
    """CVE-2026-83525."""
    with Broker(SETTINGS) as broker, login(broker.bootstrap, "admin") as node, login(broker.bootstrap, "admin") as admin:
        node.call("FetchSnapshot", 0, {"Topics": []})
        admin.create_topic()
