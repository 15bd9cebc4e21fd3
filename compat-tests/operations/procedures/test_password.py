"""The nodes' own password is changed as docs/how-to/security.md says, while a client writes."""

import signal
import threading

import pytest
from confluent_kafka import Producer
from lib.cluster import Cluster, Node, free_ports, until
from lib.commands import run, strom

KEY = "listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config"
ADMIN = {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "SCRAM-SHA-512", "sasl.username": "admin", "sasl.password": "admin-secret"}


def login(user, password):
    return f'{KEY}=org.apache.kafka.common.security.scram.ScramLoginModule required username="{user}" password="{password}";'


@pytest.mark.timeout(600)
def test_the_nodes_move_to_a_second_user(tmp_path):
    (tmp_path / "admin").write_text("".join(f"{key}={value}\n" for key, value in ADMIN.items()))
    ports = list(free_ports(3))
    shared = ["sasl.enabled.mechanisms=SCRAM-SHA-512", "strom.add.scram=SCRAM-SHA-512=[name=admin,password=admin-secret]",
              "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:admin;User:nodes;User:nodes-2",
              "controller.quorum.voters=" + ",".join(f"{number}@127.0.0.1:{port}" for number, port in enumerate(ports, 1))]
    nodes = [Node([*shared, f"node.id={number}", f"listeners=SASL_PLAINTEXT://127.0.0.1:{port}", login("nodes", "old-secret")])
             for number, port in enumerate(ports, 1)]
    with Cluster(nodes) as cluster:
        cluster.start()
        reach = ["--command-config", str(tmp_path / "admin")]

        def do(*words, at=cluster, **options):
            return strom(at, *words, *reach, **options)

        def await_health():
            until(lambda: run(cluster, "cluster", "status", "--check", *reach).returncode == 0, "health", seconds=90, pause=0.1)

        def restart(node):
            await_health()
            node.restart(signal.SIGTERM)

        await_health()
        do("topic", "create", "orders", "--replicas", "3", "-c", "min.insync.replicas=2")
        assert "would lock them out" in do("user", "add", "nodes", text="new-secret\n", code=1)
        outcomes, over = [], threading.Event()
        producer = Producer(ADMIN | {"bootstrap.servers": cluster.bootstrap, "enable.idempotence": True, "message.timeout.ms": 60_000, "log_level": 0})

        def write():
            while not over.wait(0.02):
                producer.produce("orders", b"x", on_delivery=lambda error, _: outcomes.append(error))
                producer.poll(0)

        writer = threading.Thread(target=write)
        writer.start()
        try:
            do("user", "add", "nodes", text="old-secret\n")
            do("user", "add", "nodes-2", text="new-secret\n")
            users = do("user", "list")
            for mode in [], ["--dry-run"]:
                assert "would lock them out" in do("user", "password", "nodes", *mode, text="new-secret\n", code=1)
                assert "sasl.jaas.config" in do("user", "delete", "nodes", *mode, code=1)
            assert "Nodes log in as nodes" in do("apply", "-", "--prune", "--yes", text="topics: []\nusers: [admin]", code=1)
            do("apply", "-", "--prune", "--yes", text="users: [nodes, nodes-2]", code=2)
            assert do("user", "list") == users and do("topic", "list") == "orders\n"
            assert "locked out" in do("config", "set", "--broker", "1", login("nodes", "new-secret"), code=1)
            for node in nodes:
                # Every node refuses while one still depends on the user, also a node that has moved.
                await_health()
                assert "sasl.jaas.config" in do("user", "delete", "nodes", at=nodes[0], code=1)
                node.settings[-1] = login("nodes-2", "new-secret")
                restart(node)
            await_health()
            do("user", "delete", "nodes")
            restart(nodes[1])
            await_health()
        finally:
            over.set()
            writer.join()
        assert producer.flush(60) == 0 and set(outcomes) == {None}
        assert len(do("consume", "orders").splitlines()) == len(outcomes)
