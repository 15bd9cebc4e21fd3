"""How old a standby's checkpoint and offsets get, while all groups of a distant primary commit every second."""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import itertools
import statistics
import time
from typing import Any

from confluent_kafka import ConsumerGroupTopicPartitions, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from lib.api import Api
from lib.cluster import until
from lib.commands import strom
from lib.mirror.regions import distant_primary, lags
from lib.mirror.steps import mirroring

from . import Figures


def measure(run: Any, given: Any) -> Figures:
    topics: list[str] = [f"topic-{number}" for number in range(given.topics)]
    groups: dict[str, str] = {f"group-{number}": topics[number % len(topics)] for number in range(given.groups)}
    api: Api = Api(run.broker)
    standby: AdminClient = AdminClient({"bootstrap.servers": run.broker.bootstrap, "log_level": 0})
    with distant_primary(given.round_trip_ms) as (primary, link):
        admin: AdminClient = AdminClient({"bootstrap.servers": primary.bootstrap, "log_level": 0})
        producer: Producer = Producer({"bootstrap.servers": primary.bootstrap, "log_level": 0})
        for created in admin.create_topics([NewTopic(topic, given.partitions) for topic in topics]).values():
            created.result(120)
        for number in range(given.queues):
            strom(primary, "group", "reset", f"queue-{number}", "--share", "-t", topics[number % len(topics)], "--to-earliest", "--execute")
        committed: list[float] = []

        def advance() -> None:
            """Writes a record to every partition, and lets every group commit it."""
            for topic, partition in itertools.product(topics, range(given.partitions)):
                producer.produce(topic, b"x" * 100, partition=partition)
            producer.flush(60)
            committed.append(time.monotonic())
            requests = [
                ConsumerGroupTopicPartitions(group, [TopicPartition(topic, index, len(committed)) for index in range(given.partitions)])
                for group, topic in groups.items()
            ]
            for answers in [admin.alter_consumer_group_offsets([request]) for request in requests]:
                next(iter(answers.values())).result(120)

        def offset_age() -> float:
            """Since when the standby has lacked a commit of the last group."""
            answers = standby.list_consumer_group_offsets([ConsumerGroupTopicPartitions(max(groups))])
            offset: int = min(each.offset for each in answers[max(groups)].result(60).topic_partitions)
            return time.monotonic() - committed[offset] if offset < len(committed) else 0

        advance()
        samples: list[tuple[float, float]] = []
        with mirroring(link.bootstrap, run.broker.bootstrap):
            begun: float = time.monotonic()
            until(lambda: len(found := lags(api)) == len(topics) and max(found.values()) < float("inf"), "a checkpoint", 600, 0.2)
            yield "seconds until the first checkpoint", time.monotonic() - begun
            # That one includes the creation of the copies.
            first: float = time.monotonic() - max(lags(api).values())
            until(lambda: time.monotonic() - max(lags(api).values()) > first + 2, "the next checkpoint", 600, 0.2)
            end: float = time.monotonic() + given.seconds
            while time.monotonic() < end:
                if time.monotonic() - committed[-1] >= 1:
                    advance()
                samples.append((max(lags(api).values()), offset_age()))
                time.sleep(0.1)
    for name, ages in zip(("the checkpoint in whole seconds", "a group's offsets in seconds"), zip(*samples)):
        yield f"age of {name}, median", statistics.median(ages)
        yield f"age of {name}, largest", max(ages)
