"""Answers that must not hide what is wrong."""

import re
import urllib.request

from confluent_kafka import Consumer, TopicPartition
from lib.api import SERVED, Api
from lib.cluster import until
from lib.commands import strom


def test_a_partition_in_which_a_member_has_never_committed_counts_in_the_lag(broker_with):
    api = Api(broker_with(SERVED))
    api.post("/topics", {"topic": "orders", "partitions": 2}, 201)
    api.post("/topics/orders/records", {"records": [{"value": "x", "partition": number % 2} for number in range(10)]})
    consumer = Consumer({"bootstrap.servers": api.broker.bootstrap, "group.id": "g", "enable.auto.commit": False, "auto.offset.reset": "earliest"})
    consumer.subscribe(["orders"])
    until(lambda: consumer.poll(1) is not None, "the member reads")
    consumer.commit(offsets=[TopicPartition("orders", 0, 5)], asynchronous=False)
    assert api.get("/groups")["groups"][0]["lag"] == api.get("/groups/g")["lag"] == 5
    consumer.close()
    assert api.get("/groups")["groups"][0]["lag"] == 0


def test_the_metrics_of_lag_cover_the_partitions_of_other_leaders(cluster_of):
    cluster = cluster_of(2, SERVED)
    first = cluster.nodes[0]
    strom(first, "topic", "create", "orders", "--replica-assignment", ",".join(str(node.node) for node in cluster.nodes))
    Api(first).post("/topics/orders/records", {"records": [{"value": "x", "partition": number} for number in (0, 1)]})
    strom(first, "group", "reset", "--create", "g", "--topic", "orders", "--to-earliest", "--execute")

    def lags():
        pages = [urllib.request.urlopen(f"http://{node.admin}/metrics", timeout=60).read().decode() for node in cluster.nodes]
        return sorted(re.findall(r'strom_group_lag_records.*partition="(\d)"} (\d+)', "".join(pages)))

    until(lambda: lags() == [("0", "1"), ("1", "1")], "both partitions have a lag")


def test_emptying_a_compacted_topic_says_why_not_and_what_to_do(broker_with):
    api = Api(broker_with(SERVED))
    strom(api.broker, "topic", "create", "prices", "-c", "cleanup.policy=compact")
    strom(api.broker, "produce", "prices", "-K", ":", text="tea:3\n")
    delete = ["topic", "delete-records", "prices", "--before", "end"]
    for said in (strom(api.broker, *delete, code=1),
                 *(api.post(f"/topics/prices/delete-records{end}", {"before": "end"}, 400)["message"] for end in ("", "/preview"))):
        assert "cleanup.policy=compact,delete" in said and "POLICY_VIOLATION" in said
    strom(api.broker, "config", "set", "--topic", "prices", "retention.ms=-1", "cleanup.policy=compact,delete")
    strom(api.broker, *delete)
    assert "the offset lies outside the log (OFFSET_OUT_OF_RANGE)" in strom(api.broker, *delete[:-1], "9", code=1)
