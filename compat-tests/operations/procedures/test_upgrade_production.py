"""Upgrades a cluster of the last release that follows the checklist for production, while a client writes."""

import base64
import itertools
import os
import ssl
import subprocess
import threading
import urllib.request

import pytest
from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition
from lib.cluster import Cluster, Node, free_ports, until
from lib.commands import run, strom

from .test_upgrade import level_before

pytestmark = pytest.mark.upgrade
PARTITIONS = 6
CHECKLIST = [
    "min.insync.replicas=2", "default.replication.factor=3", "auto.create.topics.enable=false",
    "inter.broker.listener.name=CLIENT", "controller.listener.names=CONTROLLER",
    "listener.security.protocol.map=CLIENT:SASL_SSL,CONTROLLER:SASL_SSL",
    "sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512", "sasl.mechanism.controller.protocol=SCRAM-SHA-512",
    *(f"listener.name.{name}.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule "
      'required username="node" password="node-secret";' for name in ("client", "controller")),
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:node;User:admin",
    "strom.add.scram=" + ";".join(f"SCRAM-SHA-512=[name={user},password={user}-secret]" for user in ("node", "admin", "shop")),
    "strom.admin.listener=HTTPS://127.0.0.1:0", "strom.admin.users=prometheus:metrics-secret",
]


class Production(Cluster):
    """Three nodes of the release in three racks, with TLS, logins and ACLs."""

    def __init__(self, folder):
        release = os.environ["STROM_BEFORE"]
        subprocess.run([release, "cert", "create", "--dir", folder], check=True, capture_output=True)
        self.authority, self.properties = f"{folder}/ca.pem", folder / "admin.properties"
        self.properties.write_text("".join(f"{name}={value}\n" for name, value in self.login("admin").items()))
        controllers = dict(enumerate(free_ports(3), 1))
        shared = [*CHECKLIST, f"ssl.keystore.location={folder}/broker.pem", f"ssl.truststore.location={self.authority}",
                  "controller.quorum.voters=" + ",".join(f"{number}@127.0.0.1:{port}" for number, port in controllers.items())]
        super().__init__([
            Node([*shared, f"node.id={number}", f"broker.rack={number}", f"listeners=CLIENT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controllers[number]}"])
            for number, port in enumerate(free_ports(3), 1)])
        for node in self.nodes:
            node.program = release
        self.start()

    def login(self, user):
        return {"security.protocol": "SASL_SSL", "ssl.ca.location": self.authority, "sasl.mechanism": "SCRAM-SHA-512",
                "sasl.username": user, "sasl.password": f"{user}-secret"}

    def client(self, kind, **settings):
        return kind({"bootstrap.servers": self.bootstrap, "log_level": 0, **self.login("shop"), **settings})

    def do(self, line):
        return strom(self, *line.split(), "--command-config", self.properties)

    def await_health(self):
        until(lambda: run(self, "cluster", "status", "--check", "--command-config", self.properties).returncode == 0, "health", 120, 0.3)

    def metrics(self, node):
        request = urllib.request.Request(f"https://{node.admin}/metrics")
        request.add_header("Authorization", "Basic " + base64.b64encode(b"prometheus:metrics-secret").decode())
        with urllib.request.urlopen(request, timeout=30, context=ssl.create_default_context(cafile=self.authority)) as answer:
            return answer.read().decode()


def test_a_cluster_with_the_settings_for_production_upgrades_node_by_node(tmp_path):
    with Production(tmp_path) as cluster:
        cluster.await_health()
        cluster.do(f"topic create orders --partitions {PARTITIONS} --config cleanup.policy=compact "
                   "--config strom.keys.partitioner=murmur2 --config strom.deletion.protection=true")
        cluster.do("acl add --allow shop --producer --consumer --topic orders --group billing")
        producer = cluster.client(Producer, **{"enable.idempotence": True, "partitioner": "murmur2_random"})
        results, ended = [], threading.Event()

        def write():
            for number in itertools.takewhile(lambda _: not ended.is_set(), itertools.count()):
                producer.produce("orders", "order", str(number), on_delivery=lambda error, _: results.append(error))
                producer.poll(0)
                ended.wait(0.005)

        def await_writes():
            cluster.await_health()
            goal = len(results) + 200
            until(lambda: len(results) > goal, "more acknowledgements", 120, 0.1)

        (writer := threading.Thread(target=write)).start()
        try:
            for node in cluster.nodes:
                await_writes()
                node.program = None
                node.settings.append("strom.require.data=true")
                node.restart()
                assert "orders" in cluster.metrics(node)
            await_writes()
            assert f"strom.cluster.version  {level_before()}     6" in cluster.do("cluster upgrade")
            await_writes()
        finally:
            ended.set()
            writer.join()
        assert producer.flush(120) == 0 and not any(results)
        consumer, keys = cluster.client(Consumer, **{"group.id": "billing"}), []
        consumer.assign([TopicPartition("orders", index, OFFSET_BEGINNING) for index in range(PARTITIONS)])
        until(lambda: keys.extend(int(each.key()) for each in consumer.consume(10_000, 0.5)) or len(keys) >= len(results), "all records", 120)
        consumer.close()
        assert sorted(keys) == list(range(len(results)))
