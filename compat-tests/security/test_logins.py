"""Logins by SASL with the clients that people use: each mechanism, the right password and a wrong one."""
import asyncio
import os
import shutil
import subprocess
import tempfile
import uuid

from lib.cluster import Cluster, Node, free_ports
from lib.commands import strom
from lib.strom import Broker
from security.scram import properties

MECHANISMS = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"]
PASSWORD = "s3cret, with = and \u00e4"
PLAIN_MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule"
SETTINGS = ["listeners=SASL_PLAINTEXT://127.0.0.1:0", f"sasl.enabled.mechanisms={','.join(MECHANISMS)}",
            f'listener.name.sasl_plaintext.plain.sasl.jaas.config={PLAIN_MODULE} required user_alice="{PASSWORD}";']


# ---------------------------------------------------------------- a record there and back, by each client
def kcat(bootstrap, mechanism, password, topic):
    login = [word for option in ("security.protocol=SASL_PLAINTEXT", f"sasl.mechanism={mechanism}", "sasl.username=alice",
                                 f"sasl.password={password}") for word in ("-X", option)]
    subprocess.run(["kcat", "-b", bootstrap, *login, "-P", "-t", topic], input=b"hello", check=True, timeout=15, capture_output=True)
    read = subprocess.run(["kcat", "-b", bootstrap, *login, "-C", "-t", topic, "-e", "-q"], check=True, timeout=15, capture_output=True)
    return read.stdout.strip()


def confluent(bootstrap, mechanism, password, topic):
    import confluent_kafka
    failures = []
    login = {"bootstrap.servers": bootstrap, "security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": mechanism, "sasl.username": "alice",
             "sasl.password": password, "error_cb": failures.append}
    producer = confluent_kafka.Producer(login)
    producer.produce(topic, b"hello")
    if producer.flush(5):
        raise PermissionError(failures)
    consumer = confluent_kafka.Consumer({**login, "group.id": topic, "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])
    try:
        return consumer.poll(15).value()
    finally:
        consumer.close()


def kafka_python(bootstrap, mechanism, password, topic):
    import kafka
    login = {"bootstrap_servers": bootstrap, "security_protocol": "SASL_PLAINTEXT", "sasl_mechanism": mechanism,
             "sasl_plain_username": "alice", "sasl_plain_password": password}
    producer = kafka.KafkaProducer(**login, max_block_ms=5000)
    producer.send(topic, b"hello").get(10)
    producer.close()
    consumer = kafka.KafkaConsumer(topic, **login, auto_offset_reset="earliest", consumer_timeout_ms=10000)
    try:
        return next(consumer).value
    finally:
        consumer.close()


def aiokafka(bootstrap, mechanism, password, topic):
    import aiokafka as client
    login = {"bootstrap_servers": bootstrap, "security_protocol": "SASL_PLAINTEXT", "sasl_mechanism": mechanism,
             "sasl_plain_username": "alice", "sasl_plain_password": password}

    async def run():
        async with client.AIOKafkaProducer(**login) as producer:
            await producer.send_and_wait(topic, b"hello")
        async with client.AIOKafkaConsumer(topic, **login, auto_offset_reset="earliest") as consumer:
            return (await asyncio.wait_for(consumer.getone(), 15)).value
    return asyncio.run(run())


def check(client, bootstrap, mechanism):
    topic = f"t-{uuid.uuid4().hex[:8]}"
    assert client(bootstrap, mechanism, PASSWORD, topic) == b"hello", client.__name__
    if client is not kcat:
        return  # The others try again for a minute.
    try:
        client(bootstrap, mechanism, "wrong", topic)
    except Exception:
        return
    raise AssertionError(f"{client.__name__} came in with a wrong password by {mechanism}")


# ---------------------------------------------------------------- the commands
def commands(broker, home):
    alice = properties(home, "SCRAM-SHA-512", "alice", PASSWORD)
    to = ["-b", broker.bootstrap, "--command-config"]
    assert strom("user", "add", "bob", *to, alice, text="one\n") == "bob: added\n"
    assert strom("user", "list", *to, alice).split() == ["USER", "MECHANISMS", "alice", "SCRAM-SHA-256,SCRAM-SHA-512", "bob", "SCRAM-SHA-256,SCRAM-SHA-512"]
    assert "strom user password bob" in strom("user", "add", "bob", *to, alice, text="one\n", code=1)
    for mechanism in MECHANISMS[1:]:
        strom("topic", "list", *to, properties(home, mechanism, "bob", "one"))
    strom("user", "password", "bob", *to, alice, text="two\n")
    told = strom("topic", "list", *to, properties(home, "SCRAM-SHA-256", "bob", "one"), code=1)
    assert "cannot log in" in told, told
    strom("topic", "list", *to, properties(home, "SCRAM-SHA-256", "bob", "two"))
    strom("user", "delete", "bob", *to, alice)
    strom("topic", "list", *to, properties(home, "SCRAM-SHA-256", "bob", "two"), code=1)
    strom("topic", "list", "-b", broker.bootstrap, "--timeout", "2", code=1)


def test_clients_and_commands_log_in():
    home = tempfile.mkdtemp(prefix="strom-sasl-")
    clients = [confluent, kafka_python, aiokafka, kcat]
    broker = Broker(SETTINGS)
    try:
        strom("user", "add", "alice", "--data-dir", broker.data, text=f"{PASSWORD}\n")
        with broker:
            for mechanism in MECHANISMS:
                for client in clients:
                    check(client, broker.bootstrap, mechanism)
            commands(broker, home)
            assert PASSWORD not in broker.last_words() and "wrong" not in broker.last_words()
    finally:
        shutil.rmtree(home, ignore_errors=True)


def test_the_first_user_exists_at_the_first_start():
    """SE11. By a setting, by the option of Kafka's tool, and on the nodes of a cluster that start together."""
    user = f"SCRAM-SHA-512=[name=admin,password={PASSWORD.split(',')[0]}]"
    home = tempfile.mkdtemp(prefix="strom-scram-")
    admin = properties(home, "SCRAM-SHA-512", "admin", PASSWORD.split(",")[0])
    login = ["sasl.enabled.mechanisms=SCRAM-SHA-512", "listeners=SASL_PLAINTEXT://127.0.0.1:0"]
    try:
        with Broker([*login, f"strom.add.scram={user}"]) as broker:
            strom("user", "list", "-b", broker.bootstrap, "--command-config", admin)
        broker = Broker(login)
        strom("kafka-storage", "format", "-t", "AAAAAAAAQACAAAAAAAAAAQ", "--data-dir", broker.data, "--add-scram", user)
        with broker:
            assert broker.cluster == "AAAAAAAAQACAAAAAAAAAAQ" and os.listdir(broker.data).count("first-start.properties") == 0
            strom("user", "list", "-b", broker.bootstrap, "--command-config", admin)
            assert "already formatted" in strom("kafka-storage.sh", "format", "-t", "x", "--data-dir", broker.data, code=1)
        own = 'org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="s3cret";'
        jaas = f"listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config={own}"
        ports = list(free_ports(2))
        voters = ",".join(f"{number}@127.0.0.1:{port}" for number, port in enumerate(ports, 1))
        shared = [login[0], jaas, f"strom.add.scram={user}", f"controller.quorum.voters={voters}"]
        nodes = [Node([*shared, f"node.id={number}", f"listeners=SASL_PLAINTEXT://127.0.0.1:{port}"]) for number, port in enumerate(ports, 1)]
        with Cluster(nodes) as cluster:
            cluster.start()
            assert "admin" in strom("user", "list", "-b", cluster.bootstrap, "--command-config", admin)
    finally:
        shutil.rmtree(home, ignore_errors=True)
