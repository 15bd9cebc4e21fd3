"""A subscription by pattern follows the ACLs of each member."""

import contextlib

from confluent_kafka import Consumer
from lib.cluster import until
from lib.strom import Broker
from security.plain import ALL, DENY, SETTINGS, TOPIC, login, rule

GROUP = 3
QUICK = ["group.consumer.min.heartbeat.interval.ms=100", "group.consumer.heartbeat.interval.ms=100"]


def member(broker, user):
    consumer = Consumer({"bootstrap.servers": broker.bootstrap, "security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "PLAIN", "sasl.username": user,
                         "sasl.password": f"{user}-secret", "group.id": "billing", "group.protocol": "consumer", "log_level": 0})
    consumer.subscribe(["^orders-.*"])
    return contextlib.closing(consumer)


def have(*wanted):
    """Waits until each consumer has the partitions of these topics."""
    def topics_of(consumer):
        consumer.poll(0.05)
        return sorted(each.topic for each in consumer.assignment())

    until(lambda: [topics_of(consumer) for consumer, _ in wanted] == [topics for _, topics in wanted], f"{wanted}", 30)


def test_a_member_gets_and_loses_topics_with_its_own_acls():
    with Broker([*SETTINGS, *QUICK]) as broker, login(broker.bootstrap, "admin") as admin:
        for name in "orders-eu", "orders-us":
            admin.create_topic(name=name)
        rule(admin, GROUP, "billing", ALL)
        rule(admin, TOPIC, "orders-eu", ALL)
        with member(broker, "alice") as alice:
            have((alice, ["orders-eu"]))
            rule(admin, TOPIC, "orders-us", ALL)
            have((alice, ["orders-eu", "orders-us"]))
            rule(admin, TOPIC, "orders-eu", ALL, DENY)
            have((alice, ["orders-us"]))
        with member(broker, "admin") as other:
            have((other, ["orders-eu", "orders-us"]))
            with member(broker, "alice") as alice:
                have((other, ["orders-eu"]), (alice, ["orders-us"]))
