"""SASL_SSL: a record there and back, by each client with each mechanism."""
import asyncio
import subprocess

import aiokafka
import aiokafka.abc
import confluent_kafka
import kafka
from kafka.net.sasl.oauth import AbstractTokenProvider

from lib.commands import strom
from lib.provider import Provider, settings
from lib.secured import Secured
from lib.strom import Broker, binary
from security.oauth import UNSECURED, endpoint

MECHANISMS = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"]
VALUE = b"hello"


class Login:
    """The settings of the clients for one mechanism."""

    def __init__(self, broker, listener, provider, mechanism):
        own = endpoint(provider) if mechanism == "OAUTHBEARER" else {"sasl.username": "alice", "sasl.password": "alice-secret"}
        self.librdkafka = own | {"bootstrap.servers": broker.bootstrap, "security.protocol": "SASL_SSL", "sasl.mechanism": mechanism,
                                 "ssl.ca.location": listener.authority}
        self.python = {"bootstrap_servers": broker.bootstrap, "security_protocol": "SASL_SSL", "sasl_mechanism": mechanism,
                       "ssl_context": listener.context, "sasl_plain_username": "alice", "sasl_plain_password": "alice-secret"}
        self.token = provider.token()


def with_kcat(login, topic):
    words = ["kcat", "-t", topic, *(f"-X{key}={value}" for key, value in login.librdkafka.items())]
    subprocess.run([*words, "-P"], input=VALUE, check=True, timeout=60)
    return subprocess.run([*words, "-C", "-c1", "-q", "-m60"], check=True, timeout=60, stdout=subprocess.PIPE).stdout.strip()


def with_confluent_kafka(login, topic):
    producer = confluent_kafka.Producer(login.librdkafka)
    producer.produce(topic, VALUE)
    assert producer.flush(60) == 0
    consumer = confluent_kafka.Consumer(login.librdkafka | {"group.id": topic, "enable.auto.commit": False})
    consumer.assign([confluent_kafka.TopicPartition(topic, 0, 0)])
    try:
        return consumer.poll(60).value()
    finally:
        consumer.close()


def with_kafka_python(login, topic):
    class Tokens(AbstractTokenProvider):
        def token(self):
            return login.token

    options = login.python | {"sasl_oauth_token_provider": Tokens()}
    producer = kafka.KafkaProducer(**options)
    producer.send(topic, VALUE).get(60)
    producer.close()
    consumer = kafka.KafkaConsumer(topic, **options, auto_offset_reset="earliest", consumer_timeout_ms=60000)
    try:
        return next(consumer).value
    finally:
        consumer.close()


def with_aiokafka(login, topic):
    class Tokens(aiokafka.abc.AbstractTokenProvider):
        async def token(self):
            return login.token

    async def run():
        options = login.python | {"sasl_oauth_token_provider": Tokens()}
        async with aiokafka.AIOKafkaProducer(**options) as producer:
            await producer.send_and_wait(topic, VALUE)
        async with aiokafka.AIOKafkaConsumer(topic, **options, auto_offset_reset="earliest") as consumer:
            return (await asyncio.wait_for(consumer.getone(), 60)).value

    return asyncio.run(run())


def test_every_client_logs_in_by_every_mechanism():
    listener = Secured(binary())
    with Provider() as provider:
        broker = Broker([*listener.settings, f"sasl.enabled.mechanisms={','.join(MECHANISMS)}", *settings(provider)])
        strom("user", "add", "alice", "--data-dir", broker.data, text="alice-secret\n")
        with broker:
            for mechanism in MECHANISMS:
                login = Login(broker, listener, provider, mechanism)
                for client in [with_confluent_kafka, with_kafka_python, with_aiokafka] + ([] if mechanism == "OAUTHBEARER" else [with_kcat]):
                    topic = f"{client.__name__}-{mechanism}"
                    assert client(login, topic) == VALUE, topic
        # Debian's kcat cannot ask a provider. It makes its own tokens, without a signature.
        with Broker([*listener.settings, "sasl.enabled.mechanisms=OAUTHBEARER", UNSECURED]) as broker:
            login = Login(broker, listener, provider, "PLAIN")
            login.librdkafka |= {"sasl.mechanism": "OAUTHBEARER", "enable.sasl.oauthbearer.unsecure.jwt": "true",
                                 "sasl.oauthbearer.config": "principal=alice"}
            assert with_kcat(login, "t") == VALUE
