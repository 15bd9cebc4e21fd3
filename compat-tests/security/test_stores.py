"""Key and trust stores, and other settings of security: they take effect whole, or are refused with their place and cause."""

import os
import shutil
import ssl
import time

from lib import jks
from lib.certificates import Certificates
from lib.cluster import Cluster, Node, free_ports, until
from lib.commands import run as strom
from lib.provider import openssl
from lib.strom import Broker
from security.keystores import read, shown, write
from security.plain import PLAIN


def test_brokers_and_commands_read_jks() -> None:
    certificates = Certificates()
    home, own, alice = certificates.home, certificates.broker(), certificates.client("alice")
    signed = ["-CA", certificates.authority, "-CAkey", f"{home}/ca.key", "-addext", "subjectAltName=DNS:localhost"]
    rsa = write(
        certificates,
        "rsa.pem",
        openssl("req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=rsa", "-keyout", "-", *signed),
    )
    expired = certificates.expired()
    end = ssl.cert_time_to_seconds(
        openssl("x509", "-noout", "-enddate", "-in", expired).decode().strip().partition("=")[2]
    )
    until(lambda: time.time() > end + 1.1, "the certificate expires")
    keys = jks.write(
        f"{home}/keys.jks", {"old": expired, "ca": certificates.authority, "new": own, "rsa": rsa}, "store", "key"
    )
    trust = jks.write(f"{home}/trust.jks", {"own": own, "ca": certificates.authority}, "trust")
    settings = [
        "listeners=SSL://localhost:0",
        "ssl.client.auth=required",
        f"ssl.keystore.location={keys}",
        "ssl.keystore.type=PKCS12",
    ]
    settings += [
        "ssl.keystore.password=store",
        "ssl.key.password=key",
        f"ssl.truststore.location={trust}",
        "ssl.truststore.password=trust",
    ]
    with Broker(settings) as broker:
        for ciphers, expected in ("aECDSA", own), ("aRSA", rsa):
            assert shown(broker.port, certificates, alice, ciphers) == openssl(
                "x509", "-in", expected, "-outform", "DER"
            ), ciphers
        assert shown(broker.port, certificates) is None
        assert broker.says("entry=old"), broker.last_words()
        pkcs12 = write(certificates, "alice.p12", openssl("pkcs12", "-export", "-in", alice, "-passout", "pass:secret"))
        for store in jks.write(f"{home}/alice.jks", {"alice": alice}, "secret"), pkcs12:
            lines = ["security.protocol=SSL", f"ssl.truststore.location={trust}", "ssl.keystore.type=JKS"]
            properties = write(
                certificates, "client", [*lines, f"ssl.keystore.location={store}", "ssl.keystore.password=secret"]
            )
            listed = strom("topic", "list", "-b", f"localhost:{broker.port}", "--command-config", properties)
            assert listed.returncode == 0, listed.stderr


def test_keys_with_old_ciphers_are_read_or_the_cipher_is_named() -> None:
    certificates = Certificates()
    own = certificates.broker()
    old = ["-in", own, "-passout", "pass:secret", "-provider", "legacy", "-provider", "default"]
    stores = [
        openssl("pkcs8", "-topk8", "-v1", "PBE-MD5-DES", *old) + openssl("x509", "-in", own),
        openssl("pkey", "-traditional", "-des", *old) + openssl("x509", "-in", own),
        openssl("pkcs12", "-export", "-keypbe", "PBE-MD5-DES", "-certpbe", "NONE", *old),
        openssl("pkcs12", "-export", "-certpbe", "PBE-SHA1-RC2-40", *old),
    ]
    for store in stores:
        settings = ["listeners=SSL://localhost:0", f"ssl.keystore.location={write(certificates, 'old', store)}"]
        with Broker([*settings, "ssl.key.password=secret"]) as broker:
            assert shown(broker.port, certificates)
        serve = ["serve", "--data-dir", f"{certificates.home}/data", *(f"--override={line}" for line in settings)]
        assert "is wrong" in strom(*serve, "--override=ssl.key.password=other").stderr
        # A directory without providers stands for a system that lacks the one for old ciphers.
        lacking = strom(*serve, "--override=ssl.key.password=secret", environment={"OPENSSL_MODULES": certificates.home}).stderr
        assert "a cipher that this system's OpenSSL lacks" in lacking, lacking


def unusable_files(certificates: Certificates) -> list[tuple[str, str]]:
    """Paths that are neither a key store nor a trust store with the password `secret`, each with the cause."""
    own = certificates.broker()
    java = read(jks.write(f"{certificates.home}/whole.jks", {"own": own}, "secret"))
    pkcs12 = openssl("pkcs12", "-export", "-in", own, "-passout", "pass:secret")
    contents = [
        (b"", "is empty"),
        (b"hello", "is not PEM, PKCS#12 or JKS"),
        (java[:-30], "ends too early"),
        (java[:-1] + bytes([java[-1] ^ 1]), "is wrong, or the file is damaged"),
        (pkcs12[:-30], "cut short"),
        (openssl("pkcs12", "-export", "-in", own, "-passout", "pass:other"), "is wrong, or the file is damaged"),
        (read(own) + read(certificates.authority)[:-100], "damaged certificate"),
    ]
    files = [
        (write(certificates, f"unusable-{number}", content), cause) for number, (content, cause) in enumerate(contents)
    ]
    return [*files, (f"{certificates.home}/missing", "cannot read")]


def test_every_unusable_store_is_refused_with_its_place_and_cause() -> None:
    certificates = Certificates()
    files = unusable_files(certificates)
    own = certificates.broker()
    settings = certificates.listener(own, "ssl.keystore.password=secret", "ssl.truststore.password=secret")
    with Broker(settings) as broker:
        address = ["-b", f"localhost:{broker.port}", "--command-config"]
        reach, before = [*address, certificates.properties()], shown(broker.port, certificates)
        for key in "ssl.keystore.location", "ssl.truststore.location":
            for path, cause in files:
                config = write(certificates, "server", [*settings, f"{key}={path}"])
                client = write(certificates, "client", ["security.protocol=SSL", *settings[1:], f"{key}={path}"])
                change = f"listener.name.ssl.{key}={path}"
                for done, place in [
                    (
                        strom("serve", "--config", config, "--data-dir", f"{certificates.home}/data"),
                        f"server:{len(settings) + 1}",
                    ),
                    (strom("config", "set", "--broker", str(broker.node), change, *reach), key),
                    (strom("topic", "list", *address, client), key),
                ]:
                    assert done.returncode == 1 and all(part in done.stderr for part in (place, path, cause)), (
                        key,
                        cause,
                        done,
                    )
        for change in "listener.name.SSL.ssl.client.auth=required", "listener.name.tls.ssl.client.auth=required":
            done = strom("config", "set", "--broker", str(broker.node), change, *reach)
            assert done.returncode == 1 and "would have no effect" in done.stderr, done
        assert "listener.name.ssl" not in strom("config", "describe", "--broker", str(broker.node), *reach).stdout
        assert before and shown(broker.port, certificates) == before


def test_a_setting_for_a_listener_counts_in_any_spelling_and_beside_flags() -> None:
    certificates = Certificates()
    lines = [
        "listeners=OUT_SIDE://:1",
        "listener.security.protocol.map=OUT_SIDE:SSL",
        *certificates.listener(certificates.broker())[1:],
    ]
    config = write(certificates, "server", [*lines, "listener.name.OUT.SIDE.ssl.client.auth=required"])
    with Node([], ["--config", config, "--host", "127.0.0.1"]) as broker:
        assert shown(broker.port, certificates) is None
        assert shown(broker.port, certificates, certificates.client("alice"))
    done = strom(
        "serve",
        "--config",
        config,
        "--data-dir",
        f"{certificates.home}/data",
        environment={"KAFKA_LISTENER_NAME_OUTSIDE_SSL_CLIENT_AUTH": "required"},
    )
    assert (
        done.returncode == 1
        and "KAFKA_LISTENER_NAME_OUTSIDE_SSL_CLIENT_AUTH" in done.stderr
        and "only OUT_SIDE" in done.stderr
    ), done
    with Node(
        [],
        [
            "--config",
            write(certificates, "server", certificates.listener(certificates.broker())),
            "--host",
            "127.0.0.1",
        ],
    ) as broker:
        assert shown(broker.port, certificates)


def test_a_changed_demand_for_certificates_holds_after_a_restart_without_its_trust_store() -> None:
    certificates = Certificates()
    own, alice = certificates.broker(), certificates.client("alice")
    trust = write(certificates, "trust.pem", read(certificates.authority))
    with Broker(certificates.listener(own)) as broker:
        changes = ["listener.name.ssl.ssl.client.auth=required", f"listener.name.ssl.ssl.truststore.location={trust}"]
        done = strom(
            "config",
            "set",
            "--broker",
            str(broker.node),
            *changes,
            "-b",
            f"localhost:{broker.port}",
            "--command-config",
            certificates.properties(),
        )
        assert done.returncode == 0, done
        os.remove(trust)
        broker.restart()
        assert broker.says(f"cannot read {trust}"), broker.last_words()
        assert shown(broker.port, certificates) is None
        shutil.copy(certificates.authority, trust)
        until(lambda: shown(broker.port, certificates, alice), "the listener reads the trust store")
        assert shown(broker.port, certificates) is None


def test_brokers_use_new_stores_and_passwords_for_their_own_connections() -> None:
    old, new = Certificates(), Certificates()
    first, second = old.broker("127.0.0.1"), new.broker("127.0.0.1")
    both = write(old, "both.pem", read(old.authority) + read(new.authority))
    inside = "listener.name.inside."

    def login(password: str) -> str:
        return (
            f'{inside}plain.sasl.jaas.config={PLAIN} username="broker" password="{password}" user_broker="{password}";'
        )

    (port,) = free_ports(1)
    shared = [
        f"controller.quorum.voters=1@127.0.0.1:{port}",
        "controller.listener.names=CONTROLLER",
        "inter.broker.listener.name=INSIDE",
        "listener.security.protocol.map=ADMIN:PLAINTEXT,INSIDE:SASL_SSL,CONTROLLER:PLAINTEXT",
        "sasl.enabled.mechanisms=PLAIN",
        f"{inside}ssl.client.auth=required",
        login("first"),
        *old.listener(first)[1:],
    ]
    listeners = "listeners=ADMIN://127.0.0.1:0,INSIDE://127.0.0.1:0"
    nodes = [
        Node([*shared, "node.id=1", f"{listeners},CONTROLLER://127.0.0.1:{port}"]),
        Node([*shared, "node.id=2", "process.roles=broker", listeners]),
    ]
    with Cluster(nodes) as cluster:
        cluster.start()
        reach = ["-b", cluster.bootstrap]
        key = f"{inside}ssl.keystore.location={second}"
        early = strom("config", "set", "--broker", "2", key, *reach)
        assert early.returncode == 1 and "could no longer connect" in early.stderr, early
        for change in (
            f"{inside}ssl.truststore.location={both}",
            key,
            f"{inside}ssl.truststore.location={new.authority}",
            login("second"),
        ):
            for node in "1", "2":
                done = strom("config", "set", "--broker", node, change, *reach)
                assert done.returncode == 0, done
        assert (
            strom(
                "topic",
                "create",
                "orders",
                "--replication-factor",
                "2",
                "--partitions",
                "2",
                "--config",
                "min.insync.replicas=2",
                *reach,
            ).returncode
            == 0
        )
        for partition in "0", "1":
            done = strom("produce", "orders", "--partition", partition, *reach, text="one\n")
            assert done.returncode == 0, (done, [node.last_words() for node in nodes])
