"""The log says who tried to log in, and who changed which ACL, user, quota or offsets."""

from pathlib import Path

from confluent_kafka import Consumer, TopicPartition
from lib.cluster import Node
from lib.commands import strom
from security.plain import AUTHORIZER
from security.scram import SCRAM, attempt, properties


def test_the_log_names_what_was_tried_and_changed() -> None:
    with Node([*SCRAM, "listeners=SASL_PLAINTEXT://127.0.0.1:0", AUTHORIZER, "super.users=User:alice"]) as broker:
        def do(line, user="alice", **options):
            return strom(broker, *line.split(), "--command-config", properties(broker.home, "SCRAM-SHA-256", user, f"{user}-secret"), **options)

        def lines(*words):
            return [line for line in Path(broker.home, "log").read_text().splitlines() if all(word in line for word in words)]

        for name in "mallory", "eve\x1b[2J\nINFO":
            attempt(broker, name)
        do("user add bob", text="bob-secret\n")
        assert "DESCRIBE on the cluster" in do("clients", "bob", code=1)
        do("acl add --allow bob --cluster --operation describe")
        assert "bob" in do("clients --sample 100ms --user bob", "bob")
        do("acl delete --allow bob --cluster --operation describe")
        do("quota set --user bob producer_byte_rate=5000")
        do("user delete bob")
        do("topic create orders")
        do("produce orders", text="x\n" * 9)
        consumer = Consumer({"bootstrap.servers": broker.bootstrap, "group.id": "billing", "security.protocol": "SASL_PLAINTEXT",
                             "sasl.mechanism": "SCRAM-SHA-256", "sasl.username": "alice", "sasl.password": "alice-secret"})
        for offset in 1, 2, 3:
            consumer.commit(offsets=[TopicPartition("orders", 0, offset)], asynchronous=False)
        consumer.close()
        do("group reset billing --all-topics --to-latest --execute")
        assert broker.says("orders:0=9")
        assert lines("could not log in", "user=mallory") and lines("could not log in", r'user="eve\u001b[2J\nINFO"')
        acl = "ALLOW User:bob from * DESCRIBE on CLUSTER"
        for words in [("password set", "User:bob"), ("password deleted", "User:bob"), ("ACL added", acl), ("ACL deleted", acl),
                      ("quota", "user=bob producer_byte_rate=5000")]:
            assert lines("principal=User:alice", *words), words
        # A consumer without a membership gets one line for all its commits.
        assert [line.rpartition("offsets=")[2].split()[0] for line in lines("principal=User:alice", "group=billing")] == ["orders:0=1", "orders:0=9"]
