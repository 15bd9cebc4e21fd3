"""Secrets that a broker's and a command's settings take from files and environment variables."""

from pathlib import Path

import pytest
from conformance.lib.broker import connect
from conformance.lib.cluster import configure
from lib.commands import run, strom
from lib.strom import NotReady
from security.scram import own_login

CLASSES = "org.apache.kafka.common.config.provider."
PROVIDERS = ["config.providers=dir,env", f"config.providers.dir.class={CLASSES}DirectoryConfigProvider",
             f"config.providers.env.class={CLASSES}EnvVarConfigProvider"]


@pytest.mark.smoke
def test_a_broker_a_command_and_a_profile_take_their_passwords_from_providers(broker_with, tmp_path):
    (tmp_path / "root").write_text("tea-leaves\n")
    broker = broker_with([*PROVIDERS, *own_login("sasl_plaintext"), "listeners=SASL_PLAINTEXT://127.0.0.1:0", "sasl.enabled.mechanisms=SCRAM-SHA-256",
                          f"strom.add.scram=SCRAM-SHA-256=[name=root,password=${{dir:{tmp_path}:root}}]"])
    login = ["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=SCRAM-SHA-256", "sasl.username=root", "sasl.password=${env:PASSWORD}"]
    (file := tmp_path / "client.properties").write_text("\n".join(PROVIDERS + login))
    home = {"HOME": str(tmp_path), "XDG_CONFIG_HOME": str(tmp_path)}
    known = home | {"PASSWORD": "tea-leaves"}
    strom(broker, "topic", "create", "orders", "--command-config", file, environment=known)
    refused = run(broker, "topic", "list", "--command-config", file, environment=home)
    assert refused.returncode and "line 7: sasl.password refers to ${env:PASSWORD}, but that variable is not set" in refused.stderr

    strom(broker, "profile", "create", "shop", "--command-config", file, environment=known)
    assert "orders" in strom("topic", "list", "--profile", "shop", environment=known)
    (stored,) = tmp_path.glob("strom/**/shop*")
    assert "${env:PASSWORD}" in stored.read_text() and "tea-leaves" not in stored.read_text()


def test_a_missing_secret_stops_the_start(broker_with, tmp_path):
    with pytest.raises(NotReady, match=f"{tmp_path}/none cannot be read"):
        broker_with([*PROVIDERS, f"delegation.token.secret.key=${{dir:{tmp_path}:none}}"])


def test_a_misspelt_provider_stops_the_start(broker_with):
    with pytest.raises(NotReady, match="strom.admin.users has a reference .* which lists dir, env"):
        broker_with([*PROVIDERS, "strom.admin.users=prometheus:${ENV:HOME}"])


def test_a_value_from_the_network_is_never_resolved(broker_with, tmp_path):
    (tmp_path / "secret").write_text("12345")
    broker, reference = broker_with(PROVIDERS), f"${{dir:{tmp_path}:secret}}"
    assert "as its text" in run(broker, "config", "set", "--broker", "all", f"metric.reporters={reference}", code=1).stderr
    with connect(to=broker.bootstrap) as connection:
        for setting in *PROVIDERS, f"plugin.secret={reference}":
            configure(connection, *setting.split("=", 1))
    assert "12345" not in run(broker, "config", "set", "--broker", "all", f"message.max.bytes={reference}", code=1).stderr
    broker.restart()
    broker.end()
    stored = b"".join(path.read_bytes() for path in Path(broker.data, "__cluster_metadata-0").glob("*.log"))
    assert reference.encode() in stored and b"12345" not in stored
