"""Open and prepared transactions."""

from confluent_kafka import Producer

from .records import create


def begin(api, name, topic, timeout_ms=60000):
    """Returns a producer that has written its id in a transaction, and the body of the calls about that."""
    producer = Producer({"bootstrap.servers": api.broker.bootstrap, "transactional.id": name, "transaction.timeout.ms": timeout_ms, "log_level": 0})
    producer.init_transactions(60)
    producer.begin_transaction()
    described = api.get(f"/transactions/{name}")
    producer.produce(topic, name)
    producer.flush()
    return producer, {each: described[each] for each in ("producer", "producerEpoch")}


def prepare(api, name):
    """The same for a prepared transaction in a new topic with its name."""
    create(api, name)
    producer, body = begin(api, name, name)
    api.post(f"/transactions/{name}/prepare", body)
    return producer, body
