"""Brokers with a console, and Kafka clients that put and check data without it."""
import contextlib
import json
import tempfile
import urllib.request

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Producer, TopicPartition

from lib.api import SERVED, Api
from lib.cluster import Cluster, until
from lib.commands import strom

COMMON = [*SERVED, "group.initial.rebalance.delay.ms=0", "remote.log.manager.task.interval.ms=1000",
          "offsets.topic.num.partitions=3", "transaction.state.log.num.partitions=3", "share.coordinator.state.topic.num.partitions=3"]
LOGINS = [
    "listeners=SASL_PLAINTEXT://127.0.0.1:0", "sasl.enabled.mechanisms=SCRAM-SHA-512", "super.users=User:admin",
    "sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512", "strom.add.scram=SCRAM-SHA-512=[name=admin,password=admin-secret]",
    "listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule"
    ' required username="admin" password="admin-secret";',
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
]
ADMIN = {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "SCRAM-SHA-512", "sasl.username": "admin",
         "sasl.password": "admin-secret"}


class Site(contextlib.ExitStack):
    """One open broker, or several with a login."""

    def __init__(self, count=1, settings=()):
        super().__init__()
        self.user = "admin" if count > 1 else None
        tier = f"strom.tier=file://{self.enter_context(tempfile.TemporaryDirectory())}"
        settings = [*COMMON, tier, *(LOGINS if self.user else []), *settings]
        self.cluster = self.enter_context(Cluster.joined(1, settings))
        for _ in range(count - 1):
            self.cluster.join(settings)
        self.url = f"http://{self.cluster.nodes[0].admin}"
        self.api = Api(self.cluster.nodes[0], self.user and "admin:admin-secret")
        self.client = {"bootstrap.servers": self.cluster.bootstrap, "log_level": 0} | (ADMIN if self.user else {})
        self.producer = Producer(self.client | {"message.max.bytes": 100_000_000, "enable.idempotence": True})
        self.callback(self.producer.close)
        until(lambda: sum(n["state"] == "up" and n["voter"] for n in self.call("GET", "cluster")["nodes"]) == count,
              "all nodes vote", 120)

    def call(self, method, route, body=None):
        status, answer = self.api.send(method, f"/{route}", body)
        assert status < 300, (method, route, answer)
        return answer

    def registry(self, path, body=None):
        headers = self.api.headers | {"Content-Type": "application/json"}
        request = urllib.request.Request(self.url + path, body and json.dumps(body).encode(), headers)
        with urllib.request.urlopen(request, timeout=120) as answer:
            return json.load(answer)

    def create(self, topic, records=(), partitions=1, configs=None, replicas=None):
        shape = {"partitions": partitions, "replicas": replicas or len(self.cluster.nodes)}
        self.call("POST", "topics", {"topic": topic, "configs": configs or {}} | shape)
        self.produce(topic, records)

    def produce(self, topic, records):
        """Each record is a value, or the arguments of the client's `produce`."""
        errors = []
        for record in records:
            arguments = record if isinstance(record, dict) else {"value": record}
            self.producer.produce(topic, **arguments, on_delivery=lambda error, _: errors.append(error))
        assert self.producer.flush(120) == 0 and not any(errors), errors

    def register(self, subject, schema, kind="AVRO"):
        """Returns the bytes with which the schema's records begin."""
        body = {"schema": schema if isinstance(schema, str) else json.dumps(schema), "schemaType": kind}
        return b"\0" + self.registry(f"/subjects/{subject}/versions", body)["id"].to_bytes(4, "big")

    def consumer(self, group, more=None):
        return contextlib.closing(Consumer(self.client | {"group.id": group, "enable.auto.commit": False} | (more or {})))

    def queue(self, group, topic):
        """Creates a share group at the beginning of a topic."""
        login = [word for pair in ADMIN.items() if self.user for word in ("--command-property", "=".join(pair))]
        strom(self.cluster, "group", "reset", group, "--share", "-t", topic, "--to-earliest", "--execute", *login, seconds=120)

    def prepare(self, name):
        """Prepares the open transaction of an id."""
        known = self.call("GET", f"transactions/{name}")
        self.call("POST", f"transactions/{name}/prepare", {each: known[each] for each in ("producer", "producerEpoch")})

    def commit(self, group, topic, offsets):
        with self.consumer(group) as consumer:
            places = [TopicPartition(topic, *place) for place in enumerate(offsets)]
            until(lambda: not any(p.error for p in consumer.commit(offsets=places, asynchronous=False)), "a commit", 120)

    def committed(self, group, topic):
        with self.consumer(group) as consumer:
            return consumer.committed([TopicPartition(topic, 0)], 60)[0].offset

    def read(self, topic, partition=0):
        """The key, value, headers and time of each record."""
        with self.consumer("reader", {"enable.partition.eof": True, "fetch.wait.max.ms": 10}) as consumer:
            consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING)])
            found = []
            while not (record := consumer.poll(60)).error():
                found.append((record.key(), record.value(), record.headers(), record.timestamp()[1]))
            assert record.error().code() == KafkaError._PARTITION_EOF, record.error()
            return found
