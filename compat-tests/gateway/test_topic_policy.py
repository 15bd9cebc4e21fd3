"""The rules for new topics hold for every client, and spare the brokers' own topics."""

import pytest
from confluent_kafka import KafkaError, KafkaException, Producer
from confluent_kafka.admin import AdminClient, NewTopic
from lib.commands import said, strom

RULES = [r"strom.topic.name.pattern=[a-z]+\.[a-z]+", "strom.topic.max.partitions=4", "strom.topic.max.retention.ms=30d"]


def test_clients_get_policy_violation_and_the_brokers_make_their_own_topics(api):
    broker = api.broker
    strom(broker, "config", "set", "--broker", "all", *RULES)
    admin = AdminClient({"bootstrap.servers": broker.bootstrap})
    for topic in NewTopic("Orders", 1), NewTopic("shop.wide", 5), NewTopic("shop.kept", 1, config={"retention.ms": "-1"}):
        with pytest.raises(KafkaException) as refusal:
            admin.create_topics([topic])[topic.topic].result(60)
        assert refusal.value.args[0].code() == KafkaError.POLICY_VIOLATION
    # Kafka's broker does not wait for the controller either, so it never tells why a topic was not created automatically.
    assert Producer({"bootstrap.servers": broker.bootstrap}).list_topics("typo", 60).topics["typo"].error.code() == KafkaError.UNKNOWN_TOPIC_OR_PART
    strom(broker, "table", "load", "shop.orders", "-", "--registry", api.url, "--config", "retention.ms=86400000", text="id\n1\n")
    strom(broker, "group", "reset", "billing", "--create", "--topic", "shop.orders", "--to-earliest", "--execute")
    topics = set(strom(broker, "topic", "list", "--internal").split())
    assert topics - {"__transaction_state"} == {"__consumer_offsets", "_schemas", "shop.orders"}


def test_a_table_that_is_older_than_a_rule_keeps_its_rows_when_its_replacement_is_refused(api):
    load = (api.broker, "table", "load", "orders", "-", "--registry", api.url)
    strom(*load, text="id\n1\n")
    strom(api.broker, "config", "set", "--broker", "all", RULES[0])
    assert "must match" in said(*load, "--replace", text="id\n2\n", succeeds=False)
    assert strom(api.broker, "table", "read", "orders", "--csv", "--registry", api.url) == "id\n1\n"


def test_only_the_name_of_a_real_replacement_is_judged_by_its_table(api):
    strom(api.broker, "config", "set", "--broker", "all", *RULES[:2])
    for name in "shop.a__new_Anything", "shop.a__new_X__new_1", "__new_shop.a", "_schemas__new_1":
        assert "must match" in strom(api.broker, "topic", "create", name, "--config", "strom.table.replacement=x", code=1)
    load = (api.broker, "table", "load", "shop.orders", "-", "--registry", api.url)
    strom(*load, text="id\n1\n")
    strom(*load, "--replace", text="id\n2\n")
    assert strom(api.broker, "table", "read", "shop.orders", "--csv", "--registry", api.url) == "id\n2\n"


def test_rules_that_cannot_work_are_refused(broker):
    def refusal(*words):
        return strom(broker, "config", "set", "--broker", *words, code=1)

    assert "setting of all brokers" in refusal("1", RULES[1])
    strom(broker, "config", "set", "--broker", "all", RULES[1])
    assert "strom.topic.min.partitions is 5" in refusal("all", "strom.topic.min.partitions=5")
    assert "RE2" in refusal("all", "strom.topic.name.pattern=(")
    strom(broker, "config", "set", "--broker", "all", "strom.topic.min.partitions=5", "strom.topic.max.partitions=5")


def test_a_changed_pattern_holds_at_once(broker):
    for allowed, refused in ("a", "b"), ("b", "c"):
        strom(broker, "config", "set", "--broker", "all", f"strom.topic.name.pattern={allowed}")
        strom(broker, "topic", "create", allowed)
        assert "must match" in strom(broker, "topic", "create", refused, code=1)
