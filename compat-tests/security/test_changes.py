"""A protection that is changed, expires or is withdrawn while the broker runs takes effect, or is reported."""

import contextlib
import json
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path

from lib.certificates import Certificates
from lib.cluster import Cluster, Node, free_ports, until
from lib.commands import run as strom
from lib.provider import Provider, openssl, settings
from security.keystores import read, shown, write
from security.oauth import logs_in
from security.plain import AUTHORIZER, PLAIN
from security.scram import SCRAM, at, is_closed_by, logged_in, own_login

PREFIX = "listener.name.sasl_plaintext."


@contextlib.contextmanager
def administered(protocol: str, *lines: str) -> Iterator[tuple[Node, list[str]]]:
    """A broker whose first listener has the protocol, and the options for its second one, which is open."""
    (port,) = free_ports(1)
    with Node([f"listeners={protocol}://127.0.0.1:0,PLAINTEXT://127.0.0.1:{port}", *lines]) as broker:
        yield broker, ["-b", f"127.0.0.1:{port}"]


def succeeds(*words: str) -> str:
    done = strom(*words)
    assert done.returncode == 0, done
    return done.stdout


def log(node: Node) -> str:
    return Path(node.home, "log").read_text(encoding="utf-8")


def has_alert(reach: list[str], kind: str) -> bool:
    problems = json.loads(strom("cluster", "status", "--json", *reach).stdout)["problems"]
    return any(problem.get("kind") == kind for problem in problems)


def admits(broker: Node, user: str) -> bool:
    with at(broker.port) as connection:
        if connection.call("SaslHandshake", 1, {"Mechanism": "PLAIN"})["ErrorCode"]:
            return False
        return not connection.call("SaslAuthenticate", 2, {"AuthBytes": f"\0{user}\0secret".encode()})["ErrorCode"]


def test_changed_logins_hold_and_can_be_taken_back() -> None:
    alice = f'{PREFIX}plain.sasl.jaas.config={PLAIN} user_alice="secret"'
    mechanisms = "sasl.enabled.mechanisms"
    lines = [f"{mechanisms}=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512", f'{alice} user_bob="secret";']
    with administered("SASL_PLAINTEXT", *lines, "connection.failed.authentication.delay.ms=1") as (broker, reach):
        own = ["--broker", "1", *reach]
        succeeds("config", "set", f"{PREFIX}{mechanisms}=SCRAM-SHA-256,SCRAM-SHA-512", *own)
        assert not admits(broker, "bob")
        described = succeeds("config", "describe", *own)
        assert PREFIX + mechanisms in described and "user_bob" not in described, described
        succeeds("config", "delete", PREFIX + mechanisms, *own)
        assert admits(broker, "bob")

        succeeds("config", "set", f"{PREFIX}{mechanisms}=PLAIN", f"{alice};", *own)
        broker.settings.append("sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512")
        broker.restart()
        assert admits(broker, "alice") and not admits(broker, "bob")
        until(lambda: has_alert(reach, "unusedSetting"), "the status names the contradiction")

        for change in "ssl.client.auht=required", "Listener.name.ssl.ssl.client.auth=required":
            done = strom("config", "set", "--broker", "all", change, *reach)
            assert done.returncode == 1 and "would have no effect" in done.stderr, done
        succeeds("kafka-configs", "--alter", "--broker-defaults", "--add-config", "my.plugin=1", *reach)


def test_the_status_tells_of_a_provider_without_keys() -> None:
    with Provider() as provider:
        token, keys = provider.token(), provider.keys
        lines = ["sasl.enabled.mechanisms=OAUTHBEARER", "sasl.oauthbearer.jwks.endpoint.refresh.ms=100"]
        lines += ["sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms=100", *settings(provider)]
        with administered("SASL_PLAINTEXT", *lines) as (broker, reach):
            until(lambda: logs_in(broker, token), "the broker has the keys")
            provider.keys = []
            until(lambda: not logs_in(broker, token), "the withdrawn key counts no more")
            until(lambda: has_alert(reach, "refusedClients"), "the status tells of it")
            provider.keys = keys
            until(lambda: logs_in(broker, token), "the broker has the keys again")


def test_the_status_tells_of_an_expired_certificate() -> None:
    certificates = Certificates()
    own = certificates.broker()
    store = write(certificates, "store", read(certificates.expired()))
    with administered("SSL", f"ssl.keystore.location={store}") as (broker, reach):
        until(lambda: has_alert(reach, "refusedClients"), "the status tells of the certificate")
        # The new store also has a certificate that is not of its key's chain.
        other = Certificates().client("other")
        write(certificates, "store", openssl("pkcs12", "-export", "-in", own, "-certfile", other, "-passout", "pass:"))
        until(lambda: not has_alert(reach, "refusedClients"), "the broker reads the new store by itself")
        assert shown(broker.port, certificates)
        command = ["openssl", "s_client", "-showcerts", "-connect", broker.bootstrap]
        sent = subprocess.run(command, input=b"", capture_output=True, timeout=60, check=False).stdout
        assert b"BEGIN CERTIFICATE" in sent and b"other" not in sent, sent


def test_rights_are_not_lost_without_a_word() -> None:
    with Node([AUTHORIZER, "super.users=User:ANONYMOUS"]) as broker:
        succeeds("acl", "add", "--allow", "alice", "--producer", "--topic", "orders", "-b", broker.bootstrap)
        broker.settings = []
        assert broker.restart().says("the cluster has ACLs", 30), broker.last_words()
        broker.end(signal.SIGKILL)
        Path(broker.data, "meta.properties").unlink()
        done = strom(*broker.command()[1:])
        assert done.returncode == 1 and "meta.properties is missing" in done.stderr, done


def test_a_flag_does_not_hand_the_controller_to_clients() -> None:
    lines = [*SCRAM, "listeners=SASL_PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0"]
    config = write(Certificates(), "server", [*lines, "controller.listener.names=CONTROLLER"])
    with Node([], ["--config", config]) as broker, logged_in(broker.port, "alice") as alice:
        assert is_closed_by(lambda: alice.call("Vote", 0))
        assert "no other node can join" in log(broker)


def test_controllers_ask_brokers_in_the_protocol_of_their_listener() -> None:
    certificates = Certificates()
    stores = certificates.listener(certificates.broker("127.0.0.1"))[1:]
    (port,) = free_ports(1)
    shared = [
        f"controller.quorum.voters=1@127.0.0.1:{port}",
        "controller.listener.names=CONTROLLER",
        "inter.broker.listener.name=INSIDE",
        "listener.security.protocol.map=INSIDE:SASL_SSL,CONTROLLER:PLAINTEXT",
        *own_login("inside"),
        *stores,
    ]
    controller = Node([*shared, "node.id=1", "process.roles=controller", f"listeners=CONTROLLER://127.0.0.1:{port}"])
    broker = Node([*shared, "node.id=2", "process.roles=broker", "listeners=INSIDE://127.0.0.1:0"])
    with Cluster([controller, broker]) as cluster:
        cluster.start()
        broker.settings[-1] = f"listeners=INSIDE://{broker.bootstrap}"
        broker.restart(signal.SIGKILL).end()
        assert "handshake" not in log(broker), log(broker)
