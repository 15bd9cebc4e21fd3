"""How long applications wait when one of three brokers fails.

All clients share a trial. Each producer writes numbered records to a topic of its own, and all consumers read the topic of the
first producer. Afterwards the fault ends, and the logs are held against what was sent, acknowledged and read.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import contextlib
import itertools
import signal
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

from confluent_kafka.admin import AdminClient
from lib import jars
from lib.clients import PATIENCE, Reader, ends
from lib.cluster import until

from ... import feature_goals
from .. import Figures
from .brokers import IDS, Brokers, leader, running
from .clients import COMMITS, CONSUMERS, HERE, PRODUCERS, TRANSACTIONAL_ID, Kind, Place, Process

PARTITIONS: int = 12
# Seconds of healthy load before the fault, and the longest time for which a fault lasts.
WARM_UP, MAX_FAULT = 3, 90
# The part of each second for which a stuttering broker stands still.
STALL: float = 0.3


class Trial:
    def __init__(self, brokers: Brokers, producers: dict[Kind, Process], consumers: dict[Kind, Process], rate: int) -> None:
        self.brokers: Brokers = brokers
        self.producers: dict[Kind, Process] = producers
        self.consumers: dict[Kind, Process] = consumers
        self.clients: list[Process] = [*producers.values(), *consumers.values()]
        self.rate: int = rate
        #: When each record was sent.
        self.sent: list[float] = []

    def send(self) -> None:
        self.sent.append(time.monotonic())
        for producer in self.producers.values():
            producer.send(len(self.sent) - 1)

    def have_all_begun(self) -> bool:
        """Sends one more record, because kcat tells of a delivery only when it reads the next one."""
        self.send()
        return all(client.places for client in self.clients)

    def load(self, is_over: Callable[[float], bool], step: Callable[[float], None] = lambda _: None) -> None:
        """Sends records at the rate. Both functions get the seconds since this call."""
        begun, first = time.monotonic(), len(self.sent)
        while not is_over(elapsed := time.monotonic() - begun):
            step(elapsed)
            self.send()
            time.sleep(max(0, begun + (len(self.sent) - first) / self.rate - time.monotonic()))

    def has_caught_up(self) -> bool:
        """Whether no client is more than half a second's records behind, beside the two that kcat may not have told of."""
        return all(len(client.places) > len(self.sent) - 2 - self.rate / 2 for client in self.clients)

    def log(self, topic: str, address: str) -> dict[Place, int]:
        """The number of the record at each place."""
        partitions: list[tuple[str, int]] = [(topic, partition) for partition in range(PARTITIONS)]
        with AdminClient({"bootstrap.servers": address, "log_level": 0}) as admin, contextlib.closing(Reader(address, partitions)) as reader:
            assert reader.read_to(until(lambda: ends(admin, partitions), "the ends"), PATIENCE), f"{topic} could not be read"
            return {(partition, offset): int(value) for (_, partition), records in reader.records.items() for offset, value in records}


@contextlib.contextmanager
def fault(name: str, brokers: Brokers, links: Any, victims: list[int]) -> Iterator[Callable[[float], None]]:
    """Gives a function that keeps the fault going; it takes the seconds since its start."""
    node: Any = brokers.node(victims[0])
    if name == "kill":
        node.end(signal.SIGKILL)
        yield lambda _: None
    elif name == "cut":
        links.cut(*(both := list(itertools.permutations(victims))))
        yield lambda _: None
        links.restore(*both)
    else:
        yield lambda seconds: node.pause() if name == "freeze" or seconds % 1 < STALL else node.resume()
        node.resume()


def disorder(log: dict[Place, int], partitions: set[int]) -> tuple[int, int]:
    """How many records of these partitions are second copies, and how many stand behind a later one."""
    seen: set[int] = set()
    highest: dict[int, int] = {}
    doubled = reordered = 0
    for (partition, _), number in sorted(item for item in log.items() if item[0][0] in partitions):
        doubled += number in seen
        reordered += number not in seen and number < highest.get(partition, 0)
        seen.add(number)
        highest[partition] = max(number, highest.get(partition, 0))
    return doubled, reordered


def waits(name: str, client: Process, log: dict[Place, int], sent: list[float], led: set[int], first: int, has_p90: bool) -> Figures:
    """The waits of the records from the number `first` on."""
    times: dict[int, tuple[int, float]] = {log[place]: (place[0], at) for place, at in reversed(client.places)}
    for is_led, figure in (True, feature_goals.WAIT_LED), (False, feature_goals.WAIT_OTHERS):
        found: list[float] = sorted(
            at - sent[number] for number, (partition, at) in times.items() if number >= first and (partition in led) == is_led)
        yield figure.format(name, "p90" if has_p90 else "longest"), found[len(found) * 9 // 10 if has_p90 else -1]


def judge(trial: Trial, victims: list[int], first: int, has_p90: bool) -> Figures:
    """Without idempotence, a producer may repeat or reorder what it had sent to the victims, and nothing else."""
    led: set[int] = {partition for partition in range(PARTITIONS) if leader(partition) in victims}
    address: str = trial.brokers.plain[min(set(IDS).difference(victims))]
    logs: list[dict[Place, int]] = [trial.log(topic_of(index), address) for index in range(len(trial.producers))]
    for (kind, producer), log in zip(trial.producers.items(), logs):
        name: str = f"{kind.name}, producer"
        acknowledged: set[int | None] = {log.get(place) for place, _ in producer.places}
        assert acknowledged == set(range(len(trial.sent))), f"{name}: records have failed or are lost: {producer.lines[-3:]}"
        strict: set[int] = set(range(PARTITIONS)) - (set() if kind.is_idempotent else led)
        assert (found := disorder(log, strict)) == (0, 0), f"{name}: records doubled and reordered: {found}"
        yield from waits(name, producer, log, trial.sent, led, first, has_p90)
        if not kind.is_idempotent:
            yield from zip((f"{name}: records {what} where it led" for what in ("doubled", "reordered")), disorder(log, led))
    for kind, consumer in trial.consumers.items():
        until(lambda consumer=consumer: len(consumer.places) >= len(logs[0]), f"all records in {kind.name}", PATIENCE)
        read: list[Place] = sorted((place for place, _ in consumer.places), key=lambda place: place[0])
        assert read == sorted(logs[0]), f"{kind.name} has not read each record once, and in order"
        yield from waits(f"{kind.name}, consumer", consumer, logs[0], trial.sent, led, first, has_p90)


def topic_of(producer: int) -> str:
    return f"pauses-{producer}"


def measure(run: Any, given: Any) -> Figures:
    jars.install()
    with running(run, given) as (brokers, authority, links), contextlib.ExitStack() as stack:
        def start(command: list[str]) -> Process:
            return stack.enter_context(contextlib.closing(Process(command)))

        kinds: list[Kind] = PRODUCERS[given.producers]
        brokers.create("crowd", PARTITIONS, 3)
        if given.partitions:
            brokers.create("idle", given.partitions, 3)
        for index, kind in enumerate(kinds):
            brokers.create(topic_of(index), PARTITIONS, kind.replicas)
        producers: dict[Kind, Process] = {
            kind: start(kind.command("-P", topic_of(index), brokers.bootstrap, authority)) for index, kind in enumerate(kinds)}
        consumers: dict[Kind, Process] = {kind: start(kind.command("-C", topic_of(0), brokers.bootstrap, authority)) for kind in CONSUMERS}
        trial: Trial = Trial(brokers, producers, consumers, given.rate)
        until(trial.have_all_begun, "the first records", 3 * PATIENCE, 0.2, ())
        crowd: Process | None = None
        if given.clients:
            crowd = start([sys.executable, f"{HERE}/crowd.py", "crowd", str(given.clients), *brokers.bootstrap.split(",")])
            until(lambda: crowd.lines, "the crowd", 3 * PATIENCE)
        trial.load(lambda seconds: seconds > WARM_UP and trial.has_caught_up() or seconds > PATIENCE)
        assert trial.has_caught_up(), f"not all of {len(trial.sent)} records: {[(len(each.places), each.lines[-1:]) for each in trial.clients]}"

        others: list[int] = sorted(set(IDS) - {controller := brokers.controller})
        if any(kind.habit == COMMITS for kind in kinds):
            # The coordinator comes last, because a transaction that loses it waits for the client's own timeout.
            others.sort(key=brokers.coordinator(TRANSACTIONAL_ID).__eq__)
        victims: list[int] = [controller] if given.victim == "controller" else others if given.fault == "cut" else others[:1]
        first, begun = len(trial.sent), time.monotonic()
        with fault(given.fault, brokers, links, victims) as step:
            trial.load(lambda seconds: seconds > given.seconds and trial.has_caught_up() or seconds > MAX_FAULT, step)
            refusals: list[tuple[str, float]] = crowd.lines[1:] if crowd else []
        for producer in producers.values():
            producer.finish(2 * PATIENCE)
        yield from judge(trial, victims, first, has_p90=given.fault == "stutter")
        if refusals:
            yield "the crowd: refusals", len(refusals)
            yield "the crowd: consumers that were refused", len({number for number, _ in refusals})
            yield "the crowd: seconds until the last has new metadata", refusals[-1][1] - begun
