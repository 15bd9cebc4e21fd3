"""Surviving brokers lead real clients away from a frozen one."""

import subprocess
import tempfile
from contextlib import ExitStack, closing

from confluent_kafka import Producer
from conformance.lib.broker import connect
from lib.clients import Reader
from lib.cluster import until

from .partitions import metrics
from .words import controller

# No client's own timeout ends within the test.
PATIENT = {"socket.timeout.ms": 300000, "request.timeout.ms": 900000, "message.timeout.ms": 900000}
IDEMPOTENT = {"enable.idempotence": "true"}
TOPICS = "plain", "idempotent", "old"


def test_clients_leave_a_frozen_broker(three_voters) -> None:
    """The newest librdkafka and kcat's old one write to and read from its partitions while it is still frozen."""
    cluster = three_voters(["strom.admin.listener=HTTP://127.0.0.1:0"])
    frozen = cluster.others(controller(cluster.nodes).node)[0]
    ids = [frozen.node, *(node.node for node in cluster.others(frozen.node))]
    with connect(to=frozen.bootstrap) as connection:
        places = [{"PartitionIndex": index, "BrokerIds": ids[index:] + ids[:index]} for index in range(3)]
        wishes = [{"Name": name, "NumPartitions": -1, "ReplicationFactor": -1, "Assignments": places} for name in TOPICS]
        connection.call("CreateTopics", 4, {"timeoutMs": 30000, "Topics": wishes}, timeout=35)
    for node in cluster.nodes:
        with connect(to=node.bootstrap) as connection:
            until(lambda connection=connection: all(
                topic["Partitions"] for topic in connection.call("Metadata", 4, {
                    "Topics": [{"Name": name} for name in TOPICS], "AllowAutoTopicCreation": False})["Topics"]), "the topics")

    with ExitStack() as stack:
        def kcat(settings, *words, **streams):
            options = [f"-X{name}={value}" for name, value in settings.items()]
            process = stack.enter_context(subprocess.Popen(["kcat", "-E", "-b", cluster.bootstrap, *options, *words], **streams))
            stack.callback(process.kill)
            return process

        settings = {"bootstrap.servers": cluster.bootstrap, "log_level": 0, **PATIENT}
        producers = {"plain": Producer(settings), "idempotent": Producer(settings | IDEMPOTENT)}
        old_producer = kcat(PATIENT | IDEMPOTENT, "-P", "-t", "old", "-K:", stdin=subprocess.PIPE, bufsize=0)
        printed = stack.enter_context(tempfile.NamedTemporaryFile("r"))
        kcat({"socket.timeout.ms": 300000}, "-C", "-qu", "-t", "plain", stdout=printed)
        # Its own timeout is a minute, which no wait of this test reaches.
        reader = stack.enter_context(closing(Reader(cluster.bootstrap, [(name, index) for name in TOPICS for index in range(3)])))
        sent = []

        def numbers(name, index):
            return [int(value) for _, value in reader.records[name, index]]

        def have_all_arrived(count):
            """Writes one more record to each topic: only a client that uses a survivor can be nudged."""
            sent.append(number := len(sent))
            for name, producer in producers.items():
                producer.produce(name, str(number), partition=number % 3)
            # kcat reads its input in pieces of 1 KiB.
            old_producer.stdin.write(f"{number}:{number}".ljust(1023).encode() + b"\n")
            reader.read(0.02)
            with open(printed.name) as lines:
                read = [set(map(int, lines)), *({each for index in range(3) for each in numbers(name, index)} for name in TOPICS)]
            return all(each >= set(range(count)) for each in read)

        until(lambda: have_all_arrived(30), "the first records", ignored=())
        frozen.pause()
        count = len(sent) + 30
        until(lambda: have_all_arrived(count), "the records behind the freeze", 45, ignored=())

    for name, index in reader.records:
        # Without idempotence, what the frozen broker had not answered may be there twice.
        if (name, index) != ("plain", 0):
            assert numbers(name, index) == sorted(set(numbers(name, index))), (name, index)
    given = {line for node in cluster.others(frozen.node) for line in metrics(node) if not line.endswith(" 0")}
    for kind in "hint", "refusal":
        assert any(line.startswith(f'strom_client_nudges_total{{kind="{kind}"}}') for line in given), kind
