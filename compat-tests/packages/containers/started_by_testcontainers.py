"""Writes and reads a record with a broker that Testcontainers started: started_by_testcontainers.py IMAGE"""

import sys
import time

from docker.types import Ulimit
from kafka import KafkaConsumer, KafkaProducer
from testcontainers.community.kafka import KafkaContainer

LIMITS = [Ulimit(name="nofile", soft=1024, hard=4096), Ulimit(name="nproc", soft=4096, hard=4096)]

for title, kraft in (("with ZooKeeper", False), ("with KRaft", True)):
    container = KafkaContainer(sys.argv[1], ulimits=LIMITS)
    if kraft:
        container.with_kraft()
    begun = time.monotonic()
    with container:
        took = time.monotonic() - begun
        address = container.get_bootstrap_server()
        with KafkaProducer(bootstrap_servers=address) as producer:
            producer.send("orders", b"apples").get(timeout=10)
        with KafkaConsumer(
            "orders", bootstrap_servers=address, auto_offset_reset="earliest", consumer_timeout_ms=10000
        ) as consumer:
            assert next(consumer).value == b"apples"
    print(f"ok  {title}, started in {took:.1f} s")
