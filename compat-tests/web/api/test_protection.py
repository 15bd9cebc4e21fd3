"""Topics that are protected against deletion."""

import pytest
from confluent_kafka import KafkaException
from confluent_kafka.admin import AdminClient
from lib.api import SERVED, Api
from lib.commands import strom

SETTING = "strom.deletion.protection"


@pytest.mark.smoke
def test_a_protected_topic_is_deleted_by_no_route_until_the_setting_is_removed(broker_with):
    broker = broker_with(SERVED)
    api, admin = Api(broker), AdminClient({"bootstrap.servers": broker.bootstrap})
    strom(broker, "topic", "create", "orders", "-c", f"{SETTING}=TRUE")
    strom(broker, "topic", "create", "scratch")
    results = admin.delete_topics(["orders", "scratch"])
    results["scratch"].result(60)
    with pytest.raises(KafkaException, match="POLICY_VIOLATION"):
        results["orders"].result(60)
    assert "protected against deletion" in strom(broker, "topic", "delete", "--matching", "ord.*", code=1)
    assert "protected against deletion" in api.call("DELETE", "/topics/orders", status=400)["message"]
    assert api.get("/topics/orders/table")["protected"]
    strom(broker, "config", "delete", "--topic", "orders", SETTING)
    strom(broker, "topic", "delete", "orders")


def test_the_protection_is_no_setting_of_brokers(broker):
    assert "on each topic" in strom(broker, "config", "set", "--broker", "all", f"{SETTING}=true", code=1)
