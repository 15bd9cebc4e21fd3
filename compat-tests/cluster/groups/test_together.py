"""Ten classic consumers that start together share a topic at once, on a new broker too: they need no second rebalance."""
import statistics
import threading
import time

import pytest
from confluent_kafka import Consumer
from confluent_kafka.admin import AdminClient, NewTopic
from lib.strom import Broker
from lib.timing import at_most

pytestmark = pytest.mark.smoke


def seconds_to_share(broker, count, partitions):
    """Until each consumer has its share, and every partition an owner."""
    owned, lock, end = {}, threading.Lock(), threading.Event()

    def consume(number):
        consumer = Consumer({"bootstrap.servers": broker.bootstrap, "group.id": "readers"})
        def changed(partitions):
            with lock:
                owned[number] = len(partitions)
        consumer.subscribe(["shared"], on_assign=lambda _, given: changed(given), on_revoke=lambda *_: changed([]))
        while not end.is_set():
            consumer.poll(0.02)
        consumer.close()

    threads = [threading.Thread(target=consume, args=(number,)) for number in range(count)]
    begun = time.monotonic()
    for thread in threads:
        thread.start()
    while time.monotonic() < begun + 30:
        with lock:
            if len(owned) == count and all(owned.values()) and sum(owned.values()) == partitions:
                break
        time.sleep(0.005)
    took = time.monotonic() - begun
    end.set()
    for thread in threads:
        thread.join()
    return took


def test_consumers_that_start_together_share_at_once():
    count, times = 10, []
    for _ in range(5):
        with Broker() as broker:
            admin = AdminClient({"bootstrap.servers": broker.bootstrap})
            admin.create_topics([NewTopic("shared", 2 * count, 1)])["shared"].result()
            times.append(seconds_to_share(broker, count, 2 * count))
    print(f"{count} consumers share a topic after {', '.join(f'{t:.2f}' for t in times)} s")
    assert max(times) < 30, "they never shared it"
    # Without a gathering of those who start together it takes a heartbeat interval, 3 s.
    assert statistics.median(times) < at_most(2), "they took a second rebalance"
