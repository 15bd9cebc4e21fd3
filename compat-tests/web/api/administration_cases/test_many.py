"""10,000 topics and 1,000 groups."""

import time

import pytest
from confluent_kafka import ConsumerGroupTopicPartitions, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from lib.api import SERVED, Api
from lib.strom import Broker
from lib.timing import at_most

from .tools import column, fill

pytestmark = pytest.mark.release


@pytest.fixture(scope="module")
def api():
    with Broker(SERVED) as broker:
        client = AdminClient({"bootstrap.servers": broker.bootstrap})
        for first in range(0, 10000, 1000):
            for done in client.create_topics([NewTopic(f"t{n:04}", 1) for n in range(first, first + 1000)]).values():
                done.result()
        for n in range(1000):
            offsets = ConsumerGroupTopicPartitions(f"g{n:03}", [TopicPartition(f"t{n:03}9", 0, 0)])
            client.alter_consumer_group_offsets([offsets])[offsets.group_id].result()
        del client
        fill(Api(broker), "t9999", 3)
        yield Api(broker)


def timed(api, path, **query):
    begun = time.monotonic()
    status, answer = api.send("GET", path, **query)
    seconds = time.monotonic() - begun
    print(f"{path} {query}: {seconds * 1000:.0f} ms")
    assert status == 200 and seconds < at_most(1), (status, seconds)
    return answer


def test_long_lists_are_complete_within_a_second(api):
    assert timed(api, "/topics", limit=100)["total"] == 10000
    for order in "records", "bytes":
        assert timed(api, "/topics", sort=order, offset=9900)["topics"][-1]["records"] == 3
    assert column(timed(api, "/topics")["topics"], "records") == [0] * 9999 + [3]
    assert column(timed(api, "/groups")["groups"], "lag") == [0] * 999 + [3]
    assert timed(api, "/topics/t9999")["groups"] == ["g999"]
    assert timed(api, "/cluster")["topics"] == 10000
