"""The Kafka clients of the model. `send` takes pairs of a key and a value, and returns the error of each, or None."""

import atexit
import functools
import shutil
import subprocess
import tempfile
from pathlib import Path

from confluent_kafka import Producer
from lib import jars
from lib.records import base64_of


class Librdkafka:
    """librdkafka in its default settings."""

    hash, partitioner, settings = "crc32", "consistent_random", {}

    def send(self, broker, topic, records):
        errors = {}
        producer = Producer({"bootstrap.servers": broker.bootstrap, "log_level": 0} | self.settings)
        for number, (key, value) in enumerate(records):
            producer.produce(topic, value, key, on_delivery=lambda error, _, number=number: errors.update({number: error and error.name()}))
        assert producer.flush(120) == 0
        return [errors[number] for number in range(len(records))]

    def is_refusal(self, error):
        """The second is for the other records of a refused batch."""
        return error in ("INVALID_RECORD", "_INVALID_DIFFERENT_RECORD")


class LikeJava(Librdkafka):
    """It has the hash of Java's producer, and needs no JVM."""

    hash, partitioner, settings = "murmur2", "murmur2_random", {"partitioner": "murmur2_random"}


class Java:
    """Java's producer in its default settings. One JVM serves all tests of a process."""

    hash, partitioner = LikeJava.hash, LikeJava.partitioner

    @functools.cached_property
    def process(self):
        jars.install()
        atexit.register(shutil.rmtree, classes := Path(tempfile.mkdtemp(prefix="strom-producer-")))
        jars.compile_java([Path(__file__).parent / "producer/LineProducer.java"], classes)
        command = [*jars.JAVA, "-Dlog4j2.level=OFF", "-cp", f"{classes}:{jars.LIBRARIES}", "LineProducer"]
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        atexit.register(process.communicate)
        return process

    def send(self, broker, topic, records):
        words = [":".join(base64_of(part) for part in record if part is not None) for record in records]
        print(broker.bootstrap, topic, *words, file=self.process.stdin, flush=True)
        outcomes = self.process.stdout.readline().split()
        assert len(outcomes) == len(records), outcomes
        return [None if each == "-" else each for each in outcomes]

    def is_refusal(self, error):
        """The other records of a refused batch get a plain KafkaException."""
        return error in ("InvalidRecordException", "KafkaException")


JAVA = Java()
#: By its name, the client that owns a table, and one with the other hash.
OWNERS = {
    "librdkafka": (Librdkafka(), LikeJava()),
    "like_java": (LikeJava(), Librdkafka()),
    "java": (JAVA, Librdkafka()),
    "librdkafka_beside_java": (Librdkafka(), JAVA),
}
