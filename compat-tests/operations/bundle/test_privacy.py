"""Who may read a node's log, and what never gets into the archive. Every secret here has the word `planted`."""

import pathlib
from collections.abc import Iterator
from typing import NamedTuple

import pytest
from lib import provider
from lib.certificates import Certificates
from lib.cluster import Node, free_ports, until
from lib.strom import Broker

from operations.bundle.archive import PARTS, collect, strom

pytestmark = pytest.mark.smoke
PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required"


class World(NamedTuple):
    broker: Broker
    #: The lines of the broker's private key.
    key: list[str]

    def login(self, user: str, password: str = "", mechanism: str = "PLAIN") -> tuple[str, ...]:
        path = pathlib.Path(self.broker.home, "login")
        lines = ["security.protocol=SASL_PLAINTEXT", f"sasl.mechanism={mechanism}", f"sasl.username={user}"]
        path.write_text("\n".join([*lines, f"sasl.password={password or f'planted-{user}'}"]))
        return "--command-config", str(path)

    def admin(self, *words: str, text: str = "", code: int = 0) -> bytes:
        return strom(*words, "-b", self.broker.bootstrap, *self.login("admin"), text=text, code=code).stdout


@pytest.fixture(scope="module")
def world() -> Iterator[World]:
    own = Certificates().broker()
    key = provider.openssl("pkcs8", "-topk8", "-in", own, "-passout", "pass:planted-key").decode()
    chain = provider.openssl("x509", "-in", own).decode()
    nobody = f"127.0.0.1:{next(free_ports(1))}"
    settings = [
        "strom.log.level=debug",
        "listeners=SASL_PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0",
        "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256",
        "listener.name.sasl_plaintext.plain.sasl.jaas.config="
        f'{PLAIN} user_admin="planted-admin" user_guest="planted-guest";',
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users=User:admin",
        "ssl.keystore.type=PEM",
        f"ssl.keystore.key={key}",
        f"ssl.keystore.certificate.chain={chain}",
        "listener.name.ssl.ssl.key.password=planted-key",
        "delegation.token.secret.key=planted-delegation",
        f"strom.otlp.endpoint=http://{nobody}/planted-path?key=planted-query",
        "strom.otlp.headers=authorization=Bearer%20planted-token",
        "strom.otlp.resource.attributes=licence=planted-attribute",
        "strom.tier=s3://bucket/prefix",
        f"strom.tier.endpoint=http://{nobody}",
        "strom.tier.access.key=planted-access",
        "strom.tier.secret.key=planted-secret",
        "strom.tier.session.token=planted-session",
        f"metric.reporters=https://user:planted/password@{nobody}",
        "some.plugin.password=planted-unknown",
    ]
    with Broker(settings) as broker:
        yield World(broker, key.splitlines()[1:-1])


def test_no_secret_and_no_record_is_in_the_archive(world: World) -> None:
    world.admin("user", "add", "carol", text="planted-scram\n")
    world.admin("kafka-configs", "--alter", "--broker", "1", "--add-config", "other.plugin.token=planted-dynamic")
    world.admin("topic", "create", "orders", "-c", "cleanup.policy=compact")
    world.admin("produce", "orders", "-K", ":", "-H", "h=planted-header", text="planted-record-key:planted-value\n")
    world.admin("produce", "orders", text="planted-value-without-a-key\n", code=1)
    assert world.admin("consume", "orders") == b"planted-value\n"
    for mechanism in "PLAIN", "SCRAM-SHA-256":
        strom("topic", "list", "-b", world.broker.bootstrap, *world.login("carol", "planted-typo", mechanism), code=1)
    until(lambda: "cannot push metrics" in pathlib.Path(world.broker.home, "log").read_text(), "a failed push")
    bundle = collect(world.broker.bootstrap, *world.login("admin"))
    assert bundle.parts(1) == PARTS and not bundle.missing, bundle.missing
    for name, text in bundle.files.items():
        leaks = [line for line in text.splitlines() if any(word in line for word in ["planted", *world.key])]
        assert not leaks, (name, leaks)
    settings = bundle.files["node-1/settings.txt"].splitlines()
    assert {"ssl.keystore.key=[hidden]", "other.plugin.token=[hidden]", "ssl.truststore.password="} <= set(settings)
    assert {"strom.tier=s3://bucket/prefix", "listeners=SASL_PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0"} <= set(settings)
    assert "other.plugin.token=[hidden]" in bundle.files["node-1/log.txt"]


def test_a_password_on_a_line_of_its_own_is_not_in_the_archive(world: World) -> None:
    path = pathlib.Path(world.broker.home, "wrapped.properties")
    path.write_text("some.plugin.password=\nplanted-wrapped\n")
    with Node([], ["--config", str(path)]) as node:
        files = collect(node.bootstrap).files
    assert "wrapped.properties:2: [hidden] is not a setting" in files["node-1/log.txt"]
    assert not [name for name, text in files.items() if "planted" in text]


def test_the_broker_gives_its_log_only_to_a_user_who_may_read_its_settings(world: World) -> None:
    def allow(operation: str) -> None:
        world.admin("acl", "add", "--allow-principal", "User:guest", "--operation", operation, "--cluster")

    nothing = collect(world.broker.bootstrap, *world.login("guest"))
    assert list(nothing.files) == ["summary.txt"], list(nothing.files)
    allow("Describe")
    status = collect(world.broker.bootstrap, *world.login("guest"))
    assert "status.txt" in status.files and not status.parts(1)
    assert "the log and the metrics of node 1: the user needs DESCRIBE_CONFIGS on the cluster" in status.missing
    allow("DescribeConfigs")
    assert collect(world.broker.bootstrap, *world.login("guest")).parts(1) == PARTS
