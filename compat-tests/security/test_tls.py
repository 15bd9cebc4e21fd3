"""TLS: every client connects, both sides name the cause of a failure, and large answers take little memory."""
import asyncio
import contextlib
import os
import pathlib
import re
import shutil
import socket
import ssl
import subprocess
import time
import urllib.request

import aiokafka
import aiokafka.helpers
import confluent_kafka
import kafka

import pytest
from lib.certificates import Certificates
from lib.cluster import Cluster
from lib.commands import run as strom
from lib.programs import passes
from lib.strom import Broker, NotReady
from lib.timing import at_most

VALUE = b"over TLS"


def with_kcat(address, certificates, own):
    files = ["-X", f"ssl.ca.location={certificates.authority}"]
    if own:
        files += ["-X", f"ssl.certificate.location={own}", "-X", f"ssl.key.location={own}"]
    words = ["kcat", "-b", address, "-X", "security.protocol=ssl", *files, "-t", "kcat"]
    subprocess.run([*words, "-P"], input=VALUE, check=True, timeout=30)
    return subprocess.run([*words, "-C", "-e", "-q"], check=True, timeout=30, capture_output=True).stdout.strip()


def with_confluent_kafka(address, certificates, own):
    settings = {"bootstrap.servers": address, "security.protocol": "SSL", "ssl.ca.location": certificates.authority}
    if own:
        settings |= {"ssl.certificate.location": own, "ssl.key.location": own}
    producer = confluent_kafka.Producer(settings)
    producer.produce("confluent", VALUE)
    assert producer.flush(30) == 0
    consumer = confluent_kafka.Consumer(settings | {"group.id": "confluent", "auto.offset.reset": "earliest"})
    consumer.subscribe(["confluent"])
    message = consumer.poll(30)
    consumer.close()
    return message.value()


def with_kafka_python(address, certificates, own):
    settings = {"bootstrap_servers": address, "security_protocol": "SSL", "ssl_cafile": certificates.authority,
                "ssl_certfile": own, "ssl_keyfile": own}
    producer = kafka.KafkaProducer(**settings)
    producer.send("python", VALUE).get(30)
    producer.close()
    consumer = kafka.KafkaConsumer("python", auto_offset_reset="earliest", consumer_timeout_ms=30000, **settings)
    value = next(consumer).value
    consumer.close()
    return value


def with_aiokafka(address, certificates, own):
    settings = {"bootstrap_servers": address, "security_protocol": "SSL",
                "ssl_context": aiokafka.helpers.create_ssl_context(cafile=certificates.authority, certfile=own, keyfile=own)}

    async def run():
        async with aiokafka.AIOKafkaProducer(**settings) as producer:
            await producer.send_and_wait("aio", VALUE)
        async with aiokafka.AIOKafkaConsumer("aio", auto_offset_reset="earliest", **settings) as consumer:
            return (await asyncio.wait_for(consumer.getone(), 30)).value

    return asyncio.run(run())


CLIENTS = [with_kcat, with_confluent_kafka, with_kafka_python, with_aiokafka]


def test_every_client_connects():
    certificates = Certificates()
    with Broker(certificates.listener(certificates.broker())) as broker:
        for client in CLIENTS:
            assert client(f"localhost:{broker.port}", certificates, None) == VALUE, client.__name__


def test_every_client_connects_with_a_certificate():
    certificates = Certificates()
    own, alice = certificates.broker(), certificates.client("alice")
    with Broker(certificates.listener(own, "ssl.client.auth=required")) as broker:
        for client in CLIENTS:
            assert client(f"localhost:{broker.port}", certificates, alice) == VALUE, client.__name__
        anonymous = strom("topic", "list", "-b", f"localhost:{broker.port}", "--timeout", "5", "--command-config", certificates.properties())
        assert anonymous.returncode == 1 and "demands a certificate" in anonymous.stderr, anonymous.stderr
        assert broker.says("the client sent no certificate"), broker.last_words()


def test_both_sides_name_the_cause_of_a_failure():
    certificates, others = Certificates(), Certificates()
    own, _ = certificates.broker(), others.broker()
    expired, elsewhere = certificates.expired(), f"{certificates.home}/elsewhere.pem"
    shutil.copy(certificates.broker("broker.example.org"), elsewhere)
    own = certificates.broker()
    time.sleep(1.1)
    for case, certificate, authority, client_says, broker_says in [
        ("expired", expired, None, "the certificate of the broker has expired", "has expired"),
        ("wrong name", elsewhere, None, "the certificate of the broker is for another host", "does not accept the certificate"),
        ("unknown authority", own, others.authority, "signed by an unknown authority", "does not know the authority"),
    ]:
        with Broker(certificates.listener(certificate)) as broker:
            address = f"localhost:{broker.port}"
            properties = certificates.properties(authority=authority)
            listed = strom("topic", "list", "-b", address, "--timeout", "5", "--command-config", properties)
            assert listed.returncode == 1 and client_says in listed.stderr, (case, listed.stderr)
            assert broker.says(broker_says), (case, broker.last_words())
            found = strom("doctor", address, "--command-config", properties)
            assert found.returncode == 1 and client_says in found.stdout, (case, found)


def test_a_client_without_TLS_learns_what_is_wrong():
    certificates = Certificates()
    with Broker(certificates.listener(certificates.broker())) as broker:
        found = strom("topic", "list", "-b", f"localhost:{broker.port}", "--timeout", "5")
        assert "the broker uses TLS" in found.stderr, found.stderr
        assert broker.says("the client does not use TLS"), broker.last_words()
    with Broker() as broker:
        found = strom("topic", "list", "-b", broker.bootstrap, "--timeout", "5", "--command-config", certificates.properties())
        assert "TLS" in found.stderr, found.stderr


def test_wrong_settings_stop_the_start():
    """SE9."""
    certificates = Certificates()
    own = certificates.broker()
    for lines, key in [
        (["listeners=SSL://localhost:0"], "ssl.keystore.location"),
        (certificates.listener(f"{certificates.home}/none.pem"), "ssl.keystore.location"),
        (certificates.listener(certificates.authority), "ssl.keystore.location"),
        (certificates.listener(own, "ssl.truststore.location=/dev/null"), "ssl.truststore.location"),
        (certificates.listener(own, "ssl.cipher.suites=NONE"), "ssl.cipher.suites"),
        (certificates.listener(own, "ssl.principal.mapping.rules=RULE:("), "ssl.principal.mapping.rules"),
    ]:
        try:
            with Broker(lines):
                raise AssertionError(f"it started with {lines}")
        except NotReady as error:
            assert key in str(error), (key, error)


def test_new_certificates_are_used_without_a_restart():
    """SE13."""
    certificates = Certificates()
    own = certificates.broker()

    def serial(port):
        context = ssl.create_default_context(cafile=certificates.authority)
        with socket.create_connection(("localhost", port), 10) as plain, context.wrap_socket(plain, server_hostname="localhost") as tls:
            return tls.getpeercert()["serialNumber"]

    with Broker(certificates.listener(own)) as broker:
        before = serial(broker.port)
        certificates.broker()
        time.sleep(1.1)
        assert serial(broker.port) != before
        assert broker.says("read new certificates")


def test_large_answers_take_little_memory():
    """SE6."""
    certificates = Certificates()
    with Broker(certificates.listener(certificates.broker())) as broker:
        address = f"localhost:{broker.port}"
        words = ["-b", address, "-X", "security.protocol=ssl", "-X", f"ssl.ca.location={certificates.authority}", "-t", "large"]
        value = os.urandom(500_000).hex().encode() + b"\n"
        subprocess.run(["kcat", "-P", "-X", "message.max.bytes=2000000", *words], input=value * 200, check=True, timeout=120)
        before = broker.memory()[1]
        readers = [subprocess.Popen(["kcat", "-C", "-e", "-q", *words], stdout=subprocess.PIPE) for _ in range(4)]
        for reader in readers:
            size = 0
            while piece := reader.stdout.read(1 << 20):
                size += len(piece)
            assert reader.wait(120) == 0 and size == 200 * len(value), size
        grown = broker.memory()[1] - before
        assert grown < 16, f"{grown:.1f} MiB for 800 MB of answers"


def stall(broker, hello, count):
    """Clients that have sent their first message and got the answer; so few come at once that the kernel drops none."""
    sockets = []
    while len(sockets) < count:
        more = [socket.create_connection(("127.0.0.1", broker.port), 10) for _ in range(20)]
        for each in more:
            each.sendall(hello)
        for each in more:
            assert each.recv(16), "the broker answers the client's first message"
        sockets += more
    return sockets


def heap_kib(broker):
    """Resident memory without the pages of code, which come and go whatever the clients do."""
    return int(re.search(r"RssAnon:\s+(\d+)", pathlib.Path(f"/proc/{broker.pid}/status").read_text())[1])


@pytest.mark.alone
def test_stalled_handshakes_hold_little_memory():
    """SE4. The broker ends a handshake after 10 s and uses its memory again, so a measure that took as long says nothing."""
    certificates = Certificates()
    settings, hello = certificates.listener(certificates.broker()), client_hello(certificates)
    for _ in range(5):
        with Broker(settings) as broker:
            begun = time.monotonic()
            sockets = stall(broker, hello, 60)
            few = heap_kib(broker)
            sockets += stall(broker, hello, 200)
            grown = (heap_kib(broker) - few) / 200
            if time.monotonic() - begun < 9.5:
                assert grown <= 26, f"{grown:.1f} KiB for each"
                return wait_for_the_end(sockets)
            for each in sockets:
                each.close()
    raise AssertionError("260 handshakes took 10 s, five times")


def wait_for_the_end(sockets):
    begun = time.time()
    sockets[-1].settimeout(at_most(20))
    while sockets[-1].recv(65536):
        pass
    assert time.time() - begun < at_most(15)
    for each in sockets:
        each.close()


def shake_hands_in_pieces(port, certificates, own, size):
    """A handshake of TLS 1.2 whose first message has this size, and comes in two records with a pause between them."""
    context = ssl.create_default_context(cafile=certificates.authority)
    context.load_cert_chain(own)
    context.maximum_version = ssl.TLSVersion.TLSv1_2

    def begin(padding):
        context.set_alpn_protocols(["x" * 99] * (padding // 100) + ["y" * (1 + padding % 100)])
        incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        session = context.wrap_bio(incoming, outgoing, server_hostname="localhost")
        with contextlib.suppress(ssl.SSLWantReadError):
            session.do_handshake()
        return session, incoming, outgoing, outgoing.read()[5:]

    session, incoming, outgoing, hello = begin(1000 + size - len(begin(1000)[3]))
    with socket.create_connection(("localhost", port), 10) as plain:
        for piece in (hello[:100], hello[100:]):
            plain.sendall(b"\x16\3\1" + len(piece).to_bytes(2, "big") + piece)
            time.sleep(0.2)
        while answer := plain.recv(65536):
            incoming.write(answer)
            with contextlib.suppress(ssl.SSLWantReadError):
                return session.do_handshake()
            plain.sendall(outgoing.read())
    raise AssertionError("the broker closed the connection")


def test_a_first_message_can_come_in_pieces():
    """OpenSSL keeps 3070 bytes in a block of 4096, the size of the buffers whose pages the broker gives back."""
    certificates = Certificates()
    with Broker(certificates.listener(certificates.broker(), "ssl.client.auth=required")) as broker:
        for size in (3000, 3070):
            shake_hands_in_pieces(broker.port, certificates, certificates.client("alice"), size)


def test_a_first_message_that_announces_too_much_is_refused():
    """SE1."""
    certificates = Certificates()
    with Broker(certificates.listener(certificates.broker())) as broker, socket.create_connection(("localhost", broker.port), 10) as plain:
        plain.sendall(b"\x16\3\1\0\4\1" + (128 << 10).to_bytes(3, "big"))
        assert broker.says("the ClientHello is too large"), broker.last_words()


def test_brokers_encrypt_the_connections_between_them():
    certificates = Certificates()
    settings = certificates.listener(certificates.broker(), "ssl.client.auth=required")
    properties = certificates.properties(certificates.client("alice"))
    with Cluster.joined(3, settings) as cluster:
        assert strom("topic", "create", "t", "-p", "6", "-b", cluster.bootstrap, "--command-config", properties).returncode == 0
        sent = strom("produce", "t", "-b", cluster.bootstrap, "--command-config", properties, text="1\n2\n3\n")
        assert sent.returncode == 0, sent.stderr
        quorum = strom("cluster", "quorum", "-b", cluster.bootstrap, "--command-config", properties)
        assert quorum.returncode == 0, quorum.stderr


def test_metrics_are_served_over_TLS():
    certificates = Certificates()
    own = certificates.broker()
    with Broker(["strom.admin.listener=HTTPS://localhost:0", f"ssl.keystore.location={own}"]) as broker:
        context = ssl.create_default_context(cafile=certificates.authority)
        with urllib.request.urlopen(f"https://{broker.admin}/metrics", timeout=10, context=context) as answer:
            assert b"strom_info" in answer.read()


def test_a_certificate_is_replaced_only_on_request():
    certificates = Certificates()
    files = [pathlib.Path(certificates.broker()), pathlib.Path(certificates.authority)]
    before = [file.read_bytes() for file in files]
    create = ["cert", "create", "--dir", certificates.home]
    for words in (["other-host"], ["--client", "broker"], ["--client", "ca", "--force"]):
        refused = strom(*create, *words)
        assert refused.returncode != 0 and "--name" in refused.stderr, refused
    assert "other.pem" in strom(*create, "other-host", "--name", "other").stdout
    assert [file.read_bytes() for file in files] == before
    assert strom(*create, "--force").returncode == 0 and files[0].read_bytes() != before[0]


def test_old_versions_are_refused_and_a_readable_key_is_reported():
    """SE13."""
    certificates = Certificates()
    own = certificates.broker()
    os.chmod(own, 0o644)
    with Broker(certificates.listener(own)) as broker:
        assert broker.says("can read the private key", 60)
        words = ["openssl", "s_client", "-connect", broker.bootstrap, "-tls1_1", "-cipher", "DEFAULT:@SECLEVEL=0"]
        old = subprocess.run(words, input="", capture_output=True, text=True, timeout=60, check=False)
        assert "alert protocol version" in old.stderr, old.stderr


def client_hello(certificates):
    """The first message of a client, which then says nothing more."""
    incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
    session = ssl.create_default_context(cafile=certificates.authority).wrap_bio(incoming, outgoing, server_hostname="localhost")
    try:
        session.do_handshake()
    except ssl.SSLWantReadError:
        pass
    return outgoing.read()


@pytest.mark.long
@pytest.mark.timeout(7200)
def test_the_kernel_encrypts():
    passes("compat-tests/security/kernel")
