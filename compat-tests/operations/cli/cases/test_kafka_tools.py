"""The names and options of Kafka's own tools, and what people try first."""
import json
import subprocess
import tempfile
import time

from lib.command_line import lines, strom, told
from lib.strom import binary


def test_topics_are_handled_in_the_words_of_kafkas_tools(broker):
    server = ("--bootstrap-server", broker.bootstrap)
    strom("kafka-topics.sh", *server, "--create", "--topic", "words", "--replication-factor", "1", "--partitions", "3",
          "--config", "retention.ms=5000")
    assert "words" in lines(strom("topics", "ls", broker=broker))
    text = strom("topic", "--describe", "--topic", "words", *server)
    assert "partitions  3" in text and "retention.ms=5000" in text
    strom("kafka-configs.sh", *server, "--alter", "--entity-type", "topics", "--entity-name", "words", "--add-config",
          "segment.ms=7000,cleanup.policy=[compact,delete]", "--delete-config", "retention.ms")
    configs = told("topic", "describe", "words", broker=broker)[0]["configs"]
    assert configs == {"segment.ms": "7000", "cleanup.policy": "compact,delete"}, configs
    strom("configs", *server, "--alter", "--entity-type", "clients", "--entity-name", "w", "--add-config",
          "producer_byte_rate=1024")
    assert "producer_byte_rate" in strom("config", "--describe", "--client", "w", broker=broker)
    strom("quota", "delete", "--client", "w", broker=broker)
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        json.dump({"version": 1, "partitions": [{"topic": "words", "partition": 0, "replicas": [1]}]}, file)
        file.flush()
        strom("reassign-partitions", *server, "--reassignment-json-file", file.name, "--execute")
        strom("leader-election", *server, "--path-to-json-file", file.name, "--election-type", "preferred")
    assert "words" not in strom("topic", "--describe", "--under-replicated-partitions", *server)
    strom("topic", "--delete", "--topic", "words", *server)
    assert strom("version") == strom("--version")


def test_records_are_read_and_written_in_the_words_of_kafkas_tools(broker):
    strom("console-producer", "--topic", "said", "--property", "parse.key=true", "--property", "key.separator=:",
          "--request-required-acks", "all", "--compression-codec", "--sync", input=b"a:1\nb:2\nc:3\n", broker=broker)
    consume = ("console-consumer", "--topic", "said", "--from-beginning")
    text = strom(*consume, "--property", "print.key=true", "--property", "print.offset=true", "--max-messages", "2",
                 broker=broker)
    assert lines(text) == ["Offset:0\ta\t1", "Offset:1\tb\t2"], text
    assert "no separator" in strom("produce", "said", "--property", "parse.key=true", input=b"x\n", broker=broker, code=1)
    assert lines(strom("consume", "-t", "said", "-o", "-1", broker=broker)) == ["3"]
    assert lines(strom("consume", "said", "--from", "earliest", "-n", "1", broker=broker)) == ["1"]
    strom("produce", "numbers", input=b"\0\0\0\0\0\0\1\2\n", broker=broker)
    number = "org.apache.kafka.common.serialization.LongDeserializer"
    assert strom("consume", "numbers", "--value-deserializer", number, broker=broker) == "258\n"
    assert strom("get-offsets", "--topic", "said", "--time", "-2", "--json", broker=broker).startswith('[{"topic":"said"')
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        json.dump({"version": 1, "partitions": [{"topic": "said", "partition": 0, "offset": 2}]}, file)
        file.flush()
        strom("kafka-delete-records.sh", "--offset-json-file", file.name, broker=broker)
    assert lines(strom("consume", "said", broker=broker)) == ["3"]
    waiting = [binary(), "kafka-console-consumer.sh", "--bootstrap-server", broker.bootstrap, "--topic", "said", "--max-messages", "1"]
    with subprocess.Popen(waiting, stdout=subprocess.PIPE) as consumer:
        time.sleep(1)
        strom("produce", "said", input=b"new\n", broker=broker)
        assert consumer.communicate(timeout=20)[0] == b"new\n"


def test_groups_are_handled_in_the_words_of_kafkas_tools(broker):
    strom("produce", "grouped", input=b"1\n2\n3\n", broker=broker)
    reset = ("consumer-groups", "--reset-offsets", "--create", "--group", "spoken", "--topic", "grouped")
    text = strom(*reset, "--to-datetime", "2026-01-01T00:00:00.000", "--dry-run", broker=broker)
    assert "nothing was changed" in text
    strom(*reset, "--shift-by", "2", "--execute", broker=broker, code=1)
    strom(*reset, "--to-offset", "2", "--execute", broker=broker)
    for which in (("--group", "spoken"), ("--all-groups",)):
        assert "spoken" in strom("consumer-groups", "--describe", *which, broker=broker)
    assert "spoken" in strom("consumer-groups", "--list", "--state", broker=broker)
    strom("consumer-groups", "--delete-offsets", "--group", "spoken", "--topic", "grouped", broker=broker)
    strom("consumer-groups", "--delete", "--group", "spoken", broker=broker)
    assert "missing value" in strom("topic", "delete", "--topic", broker=broker, code=64)


def test_the_brokers_can_be_named_before_the_command(broker):
    server = ("--bootstrap-server", broker.bootstrap)
    assert "metadata.version" in strom("kafka-features.sh", *server, "describe")
    assert "LEADER" in strom("kafka-metadata-quorum.sh", *server, "describe", "--status").upper()
    strom("kafka-transactions.sh", *server, "list")
    assert isinstance(told("-b", broker.bootstrap, "topic", "list"), list)


def test_settings_of_kafkas_clients_are_checked(broker):
    for setting in ("acks=2", "compression.type=brotli", "batch.size=much"):
        assert setting in strom("produce", "checked", "--producer-property", setting, input=b"x\n", broker=broker, code=64)
    assert "isolation.level=best" in strom("consume", "checked", "-X", "isolation.level=best", broker=broker, code=64)
    perf = ("kafka-producer-perf-test.sh", "--topic", "checked", "--num-records", "100", "--record-size", "10")
    strom(*perf, "--throughput", "-1", "--producer-props", f"bootstrap.servers={broker.bootstrap}", "acks=1")
    assert len(lines(strom("consume", "checked", broker=broker))) == 100


def test_entities_are_shown_without_their_names(broker):
    strom("topic", "create", "tuned", "-c", "retention.ms=7000", broker=broker)
    strom("topic", "create", "untouched", broker=broker)
    describe = ("kafka-configs.sh", "--bootstrap-server", broker.bootstrap, "--describe", "--entity-type")
    text = strom(*describe, "topics")
    assert "tuned" in text and "retention.ms=7000" in text and "untouched" not in text, text
    assert "needs --entity-name" in strom(*describe, "brokers", code=64)
    strom("config", "set", "--broker-logger", "1", "groups=debug", broker=broker)
    assert {c["key"]: c["value"] for c in told("config", "describe", "--broker-logger", "1", broker=broker)}["groups"] == "DEBUG"
    strom("config", "delete", "--broker-logger", "1", "groups", broker=broker)
    assert "does not exist" in strom("topic", "alter", "nowhere", "-p", "9", "--if-exists", broker=broker)
