"""Logins by OAUTHBEARER, with the tokens of an identity provider on loopback."""

import asyncio
import functools
import os
import subprocess
import tempfile
import time
import uuid

from lib import commands
from lib.cluster import Cluster, Node, free_ports, until
from lib.provider import CLIENT, Key, Provider, settings
from lib.strom import Broker, NotReady
from security.oauth import BASE, UNSECURED, endpoint

MECHANISM = "sasl.enabled.mechanisms=OAUTHBEARER"
LISTENER = "listeners=SASL_PLAINTEXT://127.0.0.1:0"


def strom(bootstrap, properties, *words, text=""):
    with tempfile.NamedTemporaryFile("w", suffix=".properties") as file:
        file.write("".join(f"{key}={value}\n" for key, value in properties.items()))
        file.flush()
        return commands.run(*words, "--timeout", "10", "--command-config", file.name, to=bootstrap, text=text)


# ---------------------------------------------------------------- a record there and back, by each client
def confluent(bootstrap, topic, login):
    import confluent_kafka

    failures = []
    login = {"bootstrap.servers": bootstrap, **login, "error_cb": failures.append}
    producer = confluent_kafka.Producer(login)
    producer.produce(topic, b"hello")
    if producer.flush(15):
        raise PermissionError(failures)
    consumer = confluent_kafka.Consumer({**login, "group.id": topic, "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])
    try:
        return consumer.poll(20).value()
    finally:
        consumer.close()


def kafka_python(bootstrap, topic, provider):
    import kafka
    from kafka.net.sasl.oauth import AbstractTokenProvider

    class Tokens(AbstractTokenProvider):
        def token(self):
            return provider.token()

    login = {"bootstrap_servers": bootstrap, "security_protocol": "SASL_PLAINTEXT", "sasl_mechanism": "OAUTHBEARER", "sasl_oauth_token_provider": Tokens()}
    producer = kafka.KafkaProducer(**login, max_block_ms=10000)
    producer.send(topic, b"hello").get(10)
    producer.close()
    consumer = kafka.KafkaConsumer(topic, **login, auto_offset_reset="earliest", consumer_timeout_ms=10000)
    try:
        return next(consumer).value
    finally:
        consumer.close()


def aiokafka(bootstrap, topic, provider):
    import aiokafka as client
    from aiokafka.abc import AbstractTokenProvider

    class Tokens(AbstractTokenProvider):
        async def token(self):
            return await asyncio.get_running_loop().run_in_executor(None, provider.token)

    async def run():
        login = {"bootstrap_servers": bootstrap, "security_protocol": "SASL_PLAINTEXT", "sasl_mechanism": "OAUTHBEARER", "sasl_oauth_token_provider": Tokens()}
        async with client.AIOKafkaProducer(**login) as producer:
            await producer.send_and_wait(topic, b"hello")
        async with client.AIOKafkaConsumer(topic, **login, auto_offset_reset="earliest") as consumer:
            return (await asyncio.wait_for(consumer.getone(), 15)).value

    return asyncio.run(run())


def test_clients_log_in_with_tokens_of_a_provider():
    with Provider() as provider, Broker([LISTENER, MECHANISM, *settings(provider)]) as broker:
        own = {**BASE, "oauth_cb": lambda _: (provider.token("alice"), time.time() + 3600)}
        clients = {
            "confluent-kafka with a token endpoint": functools.partial(confluent, login=endpoint(provider)),
            "confluent-kafka with its own tokens": functools.partial(confluent, login=own),
            "kafka-python": functools.partial(kafka_python, provider=provider),
            "aiokafka": functools.partial(aiokafka, provider=provider),
        }
        for name, client in clients.items():
            assert client(broker.bootstrap, f"t-{uuid.uuid4().hex[:8]}") == b"hello", name
        assert "/token" in provider.requests


def test_kcat_logs_in_with_unsecured_tokens():
    login = {**BASE, "enable.sasl.oauthbearer.unsecure.jwt": "true", "sasl.oauthbearer.config": "principal=alice"}
    options = [word for key, value in login.items() for word in ("-X", f"{key}={value}")]
    with Broker([LISTENER, MECHANISM, UNSECURED]) as broker:
        kcat = ["kcat", "-b", broker.bootstrap, *options]
        subprocess.run([*kcat, "-P", "-t", "t"], input=b"hello", check=True, timeout=20, capture_output=True)
        read = subprocess.run([*kcat, "-C", "-t", "t", "-e", "-q"], check=True, timeout=20, capture_output=True)
        assert read.stdout.strip() == b"hello"
        assert broker.says("every user")
        done = strom(broker.bootstrap, login, "topic", "list")
        assert done.returncode == 0 and "t" in done.stdout, done.stderr


def test_commands_get_their_tokens_from_a_provider_or_a_file():
    with Provider() as provider, Broker([LISTENER, MECHANISM, *settings(provider)]) as broker:
        kafka = {
            **BASE,
            "sasl.oauthbearer.token.endpoint.url": f"{provider.url}/token",
            "sasl.oauthbearer.client.credentials.client.id": CLIENT[0],
            "sasl.oauthbearer.client.credentials.client.secret": CLIENT[1],
        }
        path = f"{provider.home}/token"
        file = {**BASE, "sasl.oauthbearer.token.endpoint.url": f"file://{path}"}
        with open(path, "w", encoding="ascii") as out:
            out.write(provider.token("alice"))
        for properties in (endpoint(provider), kafka, file):
            done = strom(broker.bootstrap, properties, "topic", "list")
            assert done.returncode == 0, done.stderr
        done = strom(broker.bootstrap, endpoint(provider, "wrong"), "topic", "list")
        assert done.returncode == 1 and "401" in done.stderr and "wrong" not in done.stderr, done.stderr
        with open(path, "w", encoding="ascii") as out:
            out.write(provider.token("alice", aud="another"))
        done = strom(broker.bootstrap, file, "topic", "list")
        assert done.returncode == 1 and "invalid_token" in done.stderr, done.stderr
        assert broker.says("for another audience")


def test_new_keys_and_a_token_that_ends_interrupt_nobody():
    """The producer gets a new token every few seconds, and the provider a new key meanwhile."""
    import confluent_kafka

    with Provider() as provider, Broker([LISTENER, MECHANISM, *settings(provider)]) as broker:
        provider.lifetime = 5
        failures, delivered = [], []
        producer = confluent_kafka.Producer({"bootstrap.servers": broker.bootstrap, **endpoint(provider), "error_cb": failures.append})
        provider.keys.append(Key(provider.home, "second", "P-256"))
        provider.token = functools.partial(provider.token, algorithm="ES256")
        end = time.time() + 12
        while time.time() < end:
            producer.produce("t", b"x", on_delivery=lambda error, _: delivered.append(error))
            producer.poll(0.1)
        assert producer.flush(10) == 0 and delivered and not any(delivered), (failures, set(map(str, delivered)))
        assert provider.requests.count("/token") > 2 and provider.requests.count("/keys") == 2, provider.requests


def test_brokers_log_in_to_each_other_with_tokens():
    with Provider() as provider:
        own = [
            f"sasl.oauthbearer.token.endpoint.url={provider.url}/token",
            f"sasl.oauthbearer.client.credentials.client.id={CLIENT[0]}",
            f"sasl.oauthbearer.client.credentials.client.secret={CLIENT[1]}",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            f"super.users=User:{CLIENT[0]}",
        ]
        ports = list(free_ports(2))
        nodes = [Node([f"listeners=SASL_PLAINTEXT://127.0.0.1:{port}", MECHANISM, *settings(provider), *own]) for port in ports]
        with Cluster([nodes[0].start()]) as cluster:
            nodes[1].arguments = ["--join", cluster.bootstrap]
            cluster.nodes.append(nodes[1].start())
            done = strom(cluster.bootstrap, endpoint(provider), "topic", "create", "t", "--replicas", "2")
            assert done.returncode == 0, done.stderr
            until(lambda: "1,2" in strom(cluster.bootstrap, endpoint(provider), "topic", "describe", "t").stdout.replace("2,1", "1,2"), "both are in sync")


def test_settings_that_would_accept_every_token_stop_the_start():
    """SE9, CVE-2026-110985."""
    with Provider() as provider:
        given = settings(provider)
        for missing in given[:2]:
            try:
                with Broker([LISTENER, MECHANISM, *(line for line in given if line != missing)]):
                    raise AssertionError(f"it starts without {missing}")
            except NotReady as problem:
                assert missing.partition("=")[0] in str(problem), problem
        keys = f"{provider.home}/keys.json"
        try:
            with Broker([LISTENER, MECHANISM, *settings(provider, f"file://{keys}")]):
                raise AssertionError("it starts without keys")
        except NotReady as problem:
            assert os.path.basename(keys) in str(problem), problem
