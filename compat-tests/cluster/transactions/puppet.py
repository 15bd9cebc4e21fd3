"""A transactional producer of confluent-kafka that obeys the lines of its input: see `Puppet` in puppets.py.

It also runs with confluent-kafka 1.4.0, and so with Python 3.8.
"""

import sys
import time
from typing import Callable

from confluent_kafka import KafkaException, Producer

SECONDS: float = 40.0


def insist(call: Callable[[float], None]) -> None:
    """Calls again while the client says that this helps. The one in lib.clients needs a newer confluent-kafka."""
    deadline: float = time.monotonic() + SECONDS
    while True:
        try:
            return call(SECONDS)
        except KafkaException as problem:
            if not problem.args[0].retriable() or time.monotonic() > deadline:
                raise
        time.sleep(0.05)


def obey(producer: Producer, topic: str, verb: str, *values: str) -> None:
    if verb == "send":
        for value in values:
            producer.produce(topic, value, partition=0)
    elif verb == "flush":
        assert producer.flush(SECONDS) == 0, "records are left"
    elif verb == "begin":
        producer.begin_transaction()
    else:
        insist({"commit": producer.commit_transaction, "abort": producer.abort_transaction}[verb])


def main(bootstrap: str, topic: str) -> None:
    producer: Producer = Producer({
        "bootstrap.servers": bootstrap, "transactional.id": topic, "linger.ms": 20, "retry.backoff.ms": 20,
        "reconnect.backoff.ms": 20, "reconnect.backoff.max.ms": 100})
    producer.list_topics(topic, SECONDS)
    insist(producer.init_transactions)
    for line in sys.stdin:
        try:
            obey(producer, topic, *line.split())
            print("done", flush=True)
        except KafkaException as problem:
            print("abortable" if problem.args[0].txn_requires_abort() else "failed", problem, flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
