"""`strom apply` of many topics and ACLs, beside batched calls of librdkafka that create the same in a broker of their own."""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import time
from pathlib import Path
from typing import Any

from confluent_kafka.admin import (
    AclBinding,
    AclOperation,
    AclPermissionType,
    AdminClient,
    NewTopic,
    ResourcePatternType,
    ResourceType,
)
from lib.commands import strom
from lib.strom import Broker

from . import Figures

SETTINGS: list[str] = ["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS"]
CONFIGS: dict[str, str] = {"retention.ms": "2592000000", "max.message.bytes": "2000000"}
#: Both put so many entries into a request.
BATCH: int = 1000


def by_librdkafka(broker: Any, topics: list[str], acls: list[tuple[str, str]]) -> float:
    begun: float = time.perf_counter()
    admin: Any = AdminClient({"bootstrap.servers": broker.bootstrap})
    new: list[Any] = [NewTopic(name, 1, 1, config=CONFIGS) for name in topics]
    bindings: list[Any] = [
        AclBinding(ResourceType.TOPIC, topic, ResourcePatternType.LITERAL, user, "*", AclOperation.READ, AclPermissionType.ALLOW)
        for user, topic in acls]
    for call, entries in (admin.create_topics, new), (admin.create_acls, bindings):
        for first in range(0, len(entries), BATCH):
            for future in call(entries[first:first + BATCH], request_timeout=120).values():
                future.result()
    return time.perf_counter() - begun


def timed(broker: Any, *words: str) -> float:
    begun: float = time.perf_counter()
    strom(broker, *words, seconds=600)
    return time.perf_counter() - begun


def measure(run: Any, given: Any) -> Figures:
    topics: list[str] = [f"topic-{number}" for number in range(given.topics)]
    acls: list[tuple[str, str]] = [(f"User:user-{number}", topics[number % len(topics)]) for number in range(given.acls)]
    file: Path = Path(run.place, "cluster.yaml")
    with Broker(SETTINGS) as peer:
        theirs: float = by_librdkafka(peer, topics, acls)
        file.write_text(strom(peer, "export", seconds=600))
    with Broker(SETTINGS) as broker:
        ours: float = timed(broker, "apply", str(file))
        yield "seconds to create them: librdkafka", theirs
        yield "seconds to create them: strom apply", ours
        yield "strom apply / librdkafka", ours / theirs
        yield "seconds for an unchanged apply", timed(broker, "apply", str(file))
        yield "seconds for an unchanged apply --prune", timed(broker, "apply", "--prune", str(file))
        yield "seconds for a diff that finds nothing", timed(broker, "diff", str(file))
