"""Validation in the broker, with confluent-kafka's serializers and producer."""

import json
import signal
import tempfile
import urllib.request
from pathlib import Path

from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition
from confluent_kafka.schema_registry import (
    SchemaRegistryClient,
    header_schema_id_serializer,
    record_subject_name_strategy,
    topic_record_subject_name_strategy,
    topic_subject_name_strategy,
)
from confluent_kafka.serialization import MessageField, SerializationContext
from lib.cluster import until
from lib.commands import strom
from lib.strom import Broker

from .rest import SERVED, address, done, schema
from .serializers import avro, json_schema, protobuf

VALUES, PAYLOADS = "confluent.value.schema.validation=true", "strom.payload.validation=true"
STRATEGIES = {
    "TopicNameStrategy": topic_subject_name_strategy,
    "RecordNameStrategy": record_subject_name_strategy,
    "TopicRecordNameStrategy": topic_record_subject_name_strategy,
}
SMALL = f"strom.memory.bytes={64 << 20}"
REFUSED = KafkaError.INVALID_RECORD


def create(broker, topic, *settings, partitions=1):
    options = [word for setting in settings for word in ("--config", setting)]
    strom("topic", "create", topic, "--partitions", str(partitions), *options, "-b", broker.bootstrap)


def producer_of(broker, **settings):
    named = {name.replace("_", "."): value for name, value in settings.items()}
    return Producer({"bootstrap.servers": broker.bootstrap, "log_level": 0, "linger.ms": 0, **named})


def sent(producer, topic, value=None, **record):
    """The code of the error; 0 if the record is stored."""
    codes = []
    producer.produce(topic, value, on_delivery=lambda error, _: codes.append(error.code() if error else 0), **record)
    assert producer.flush(60) == 0
    return codes[0]


def framed(number, payload=b"x"):
    return b"\0" + number.to_bytes(4, "big") + payload


def stored(broker, topic, count):
    """The first values of a topic that are committed."""
    consumer = Consumer({"bootstrap.servers": broker.bootstrap, "group.id": topic, "auto.offset.reset": "earliest"})
    consumer.assign([TopicPartition(topic, 0)])
    values = [record.value() for record in consumer.consume(count, 30)]
    consumer.close()
    return values


def serialized(broker, make, topic, field, in_header, strategy="TopicNameStrategy"):
    """Bytes and headers of a serializer that registers at this broker."""
    client = SchemaRegistryClient({"url": f"http://{address(broker)}"})
    settings = {"subject.name.strategy": STRATEGIES[strategy]}
    if in_header:
        settings["schema.id.serializer"] = header_schema_id_serializer
    serialize, _, value = make(client, client, settings)
    context = SerializationContext(topic, field, [])
    return serialize(value, context), context.headers


def test_formats(broker_with):
    """Each format passes by each strategy, as a key and as a value, and a cut payload passes only unless it is checked."""
    broker = broker_with(SERVED)
    done(broker, "PUT", "/config", {"compatibility": "NONE"})
    other = framed(done(broker, "POST", "/subjects/other/versions", schema("Other"))["id"])
    producers = [producer_of(broker, compression_type=codec) for codec in ("none", "lz4", "zstd")]
    for number, strategy in enumerate(STRATEGIES):
        for checks in (False, True):
            part, topic = "key" if number == 1 else "value", f"{strategy}-{checks}"
            create(broker, topic, f"confluent.{part}.schema.validation=true", f"strom.payload.validation={checks}",
                   f"confluent.{part}.subject.name.strategy=io.confluent.kafka.serializers.subject.{strategy}")
            for make, producer in zip((avro, json_schema, protobuf), producers, strict=True):
                for in_header in (False, True):
                    data, headers = serialized(broker, make, topic, MessageField(part), in_header, strategy)
                    # Long enough to be compressed.
                    headers.append(("filler", bytes(500)))
                    codes = [sent(producer, topic, headers=headers, **{part: each}) for each in (data, data, data[:-1])]
                    assert codes == [0, 0, REFUSED if checks else 0], (topic, make.__name__, in_header, codes)
            codes = [sent(producers[0], topic, **{part: each}) for each in (None, b"", b"text", other, framed(999))]
            assert codes == [0, *[REFUSED] * 4], (topic, codes)
    with urllib.request.urlopen(f"http://{address(broker)}/metrics", timeout=30) as page:
        assert "strom_registry_refused_batches_total 42\n" in page.read().decode()
    assert broker.says("refusing records that fail schema validation")


def test_producers(broker_with):
    """Records keep their order while new schemas are looked up, for producers of all kinds."""
    kinds = {"idempotent": {"enable_idempotence": True}, "transactional": {"transactional_id": "x"}, "silent": {"acks": 0}}
    broker = broker_with(SERVED)
    done(broker, "PUT", "/config", {"compatibility": "NONE"})
    for topic, settings in kinds.items():
        create(broker, topic, VALUES)
        producer, values = producer_of(broker, batch_num_messages=2, **settings), []
        if topic == "transactional":
            producer.init_transactions(30)
            producer.begin_transaction()
        for version in range(10):
            text = json.dumps({"type": "fixed", "name": topic, "size": version + 1})
            number = done(broker, "POST", f"/subjects/{topic}-value/versions", {"schema": text})["id"]
            values += [framed(number, bytes([count])) for count in range(20)]
        # Each new schema comes between records of one that has passed.
        values = [each for value in values for each in (value, values[0])]
        for value in values:
            producer.produce(topic, value)
        assert producer.flush(60) == 0
        if topic == "transactional":
            producer.commit_transaction(30)
        assert stored(broker, topic, len(values)) == values, topic
        if topic == "transactional":
            producer.begin_transaction()
            assert sent(producer, topic, b"text") == REFUSED
            producer.abort_transaction(30)
        if topic == "idempotent":
            assert [sent(producer, topic, each) for each in (b"text", values[0])] == [REFUSED, 0]


def test_deletion(broker_with):
    """A subject of any context passes until it is deleted."""
    broker = broker_with(SERVED)
    create(broker, "t", VALUES)
    producer = producer_of(broker)
    assert sent(producer, "t", framed(1)) == REFUSED
    for subject in ("t-value", ":.test:t-value"):
        value = framed(done(broker, "POST", f"/subjects/{subject}/versions", {"schema": '"int"'})["id"])
        assert sent(producer, "t", value) == 0
        done(broker, "DELETE", f"/subjects/{subject}")
        until(lambda value=value: sent(producer, "t", value) == REFUSED, "a refusal")


def test_costly_payloads(broker_with):
    """Topics whose payloads take long to check delay no others, also if they are as many as the threads."""
    nulls = {"schema": json.dumps({"type": "array", "items": "null"})}
    topics = [f"slow{each}" for each in range(4)]
    broker = broker_with([*SERVED, SMALL])
    for topic in (*topics, "quick", "ids"):
        create(broker, topic, VALUES, f"strom.payload.validation={topic != 'ids'}")
        number = done(broker, "POST", f"/subjects/{topic}-value/versions", nulls)["id"]
    quick, ended = producer_of(broker, retries=0), []
    # A million nulls are more than a payload may become, and half as many are not.
    many, too_many = framed(number, b"\xc0\x84\x3d\0"), framed(number, b"\x80\x89\x7a\0")
    assert [sent(quick, "quick", each) for each in (too_many, framed(number, b"\0"))] == [REFUSED, 0]
    slow = [producer_of(broker, linger_ms=500, retries=0) for _ in topics]
    for producer, topic in zip(slow, topics, strict=True):
        producer.list_topics(topic, 30)
        for _ in range(10_000):
            producer.produce(topic, many, on_delivery=lambda *_: ended.append(True))
    until(lambda: busy_threads(broker).count("strom-validate") >= 4, "the checks")
    assert [sent(quick, topic, framed(number, b"\0")) for topic in ("ids", "quick")] == [0, 0]
    for producer in slow:
        producer.poll(0)
    assert not ended
    for producer in slow:
        producer.purge()


def test_large_payloads(broker_with):
    """Large payloads of several topics stay below the ceiling together, and none is skipped when its batch changes threads."""
    arrays = {"schemaType": "JSON", "schema": '{"type": "array"}'}
    topics = [f"t{each}" for each in range(4)]
    broker = broker_with([*SERVED, SMALL])
    for topic in topics:
        create(broker, topic, VALUES, PAYLOADS)
        number = done(broker, "POST", f"/subjects/{topic}-value/versions", arrays)["id"]
    producers = [producer_of(broker, compression_type="zstd", linger_ms=500, message_max_bytes=8 << 20) for _ in topics]
    small, good, too_large = (framed(number, b"[" + b"[0]," * count + b"0]") for count in (1, 250_000, 1_000_000))
    batches = [([small, good], 0), ([too_large], REFUSED), ([small, good[:-1]], REFUSED), ([good, small[:-1]], REFUSED)]
    before, _ = broker.memory()
    for values, wanted in batches:
        codes = []
        for producer, topic in zip(producers, topics, strict=True):
            producer.list_topics(topic, 30)
            for value in values:
                producer.produce(topic, value, on_delivery=lambda error, _, codes=codes: codes.append(error.code() if error else 0))
        assert [producer.flush(60) for producer in producers] == [0] * 4
        assert codes.count(wanted) >= 4 and (wanted or not any(codes)), (len(values[0]), codes)
    assert broker.memory()[1] - before < 64, (before, broker.memory())


def test_broker_settings(broker_with):
    """Confluent's settings in the broker's own file do not seem to work."""
    broker = broker_with(["confluent.schema.registry.url=http://127.0.0.1:1", VALUES])
    assert broker.says("no other registry is asked") and broker.says("nothing is validated until it is set on a topic")


def busy_threads(broker):
    """The names of those that have used a fifth of a second."""
    stats = [path.read_text() for path in Path(f"/proc/{broker.pid}/task").glob("*/stat")]
    return [stat.split("(")[1].split(")")[0] for stat in stats if int(stat.rpartition(")")[2].split()[11]) >= 20]


def test_three_brokers(cluster_of):
    """A schema passes at once on brokers without a listener for HTTP; without the registry only what they know does."""
    cluster = cluster_of(1, SERVED)
    first = cluster.nodes[0]
    # A topic that the registry has not created stays on the first broker.
    create(first, "_schemas", "cleanup.policy=compact")
    done(first, "PUT", "/config", {"compatibility": "NONE"})
    second, _ = cluster.join(), cluster.join()
    until(lambda: strom("cluster", "quorum", "--json", "-b", cluster.bootstrap).count('"voter"') == 3, "voters")
    create(first, "t", VALUES, PAYLOADS, partitions=3)
    producer = producer_of(cluster, retries=0)
    for partition in range(3):
        until(lambda partition=partition: sent(producer, "t", partition=partition) == 0, "a leader")
    for make in (avro, json_schema, protobuf):
        for in_header in (False, True):
            data, headers = serialized(first, make, "t", MessageField.VALUE, in_header)
            codes = [sent(producer, "t", data, headers=headers, partition=each) for each in range(3)]
            assert codes == [0] * 3, (make.__name__, in_header, codes)
    partitions = producer.list_topics("t", 30).topics["t"].partitions
    there = next(each.id for each in partitions.values() if each.leader == second.node)
    assert sent(producer, "t", framed(999), partition=there) == REFUSED
    first.end(signal.SIGKILL)
    assert sent(producer, "t", data, headers=headers, partition=there) == 0
    assert sent(producer, "t", framed(999), partition=there) == KafkaError.NOT_ENOUGH_REPLICAS
    assert second.says("records cannot be validated")


def test_restore():
    """A restored cluster goes on validating, and keeps older versions out."""
    with tempfile.TemporaryDirectory(prefix="strom-test-") as folder:
        settings = [*SERVED, f"strom.tier=file://{folder}", "strom.tier.catalog.interval.ms=1000"]
        command = ["cluster", "restore", "--from", f"file://{folder}"]
        with Broker(settings) as old:
            create(old, "orders", VALUES)
            number = done(old, "POST", "/subjects/orders-value/versions", schema("Order"))["id"]
            until(lambda: any(b"Order" in page.read_bytes() for page in Path(folder).glob("*/*/schemas/[0-9]*")), "the page")
            until(lambda: "_schemas" in strom(*command, "--dry-run"), "the catalog")
        new = Broker(settings)
        strom(*command, "--data-dir", new.data)
        with new:
            assert [sent(producer_of(new), "orders", each) for each in (b"text", framed(number))] == [REFUSED, 0]
            features = json.loads(strom("cluster", "features", "--json", "-b", new.bootstrap))
            assert [each["level"] for each in features if each["feature"] == "strom.validation.version"] == [1]
