"""What clients did and saw in a round of faults, for the checker. It can be saved and checked again."""

import json
from dataclasses import asdict, dataclass, field
from typing import Any, NamedTuple


class Record(NamedTuple):
    """A record, as its value names it: "writer:number:transaction".

    A writer gives each number once and in rising order. Transaction 0 stands for none.
    """

    writer: str
    number: int
    transaction: int

    @classmethod
    def parse(cls, value: bytes) -> "Record":
        writer, number, transaction = value.decode().split(":")
        return cls(writer, int(number), int(transaction))

    @property
    def value(self) -> bytes:
        return f"{self.writer}:{self.number}:{self.transaction}".encode()


class Sent(NamedTuple):
    """A record that was sent to a partition. `acknowledged` and `offset` are -1 without an acknowledgment."""

    record: Record
    partition: int
    acknowledged: float = -1
    offset: int = -1


class End(NamedTuple):
    """The end of a partition that a broker named, and when it was asked."""

    partition: int
    asked: float
    offset: int


@dataclass
class View:
    """What one reader got of each partition, in its order: {partition: [(offset, record)]}."""

    name: str
    committed: bool
    read: dict[int, list[tuple[int, Record]]] = field(default_factory=dict)


@dataclass
class History:
    """Times are seconds of the monotonic clock."""

    sent: list[Sent] = field(default_factory=list)
    # Whether the transaction of a writer was "committed" or "aborted"; others may have either fate.
    fates: dict[tuple[str, int], str] = field(default_factory=dict)
    # Those who read while the faults went on.
    views: list[View] = field(default_factory=list)
    # What is there in the end, with and without records of aborted transactions.
    everything: View = field(default_factory=lambda: View("the last reader of everything", False))
    committed: View = field(default_factory=lambda: View("the last reader of committed records", True))
    ends: list[End] = field(default_factory=list)
    # When an old leader may not have known that there is another one.
    doubts: list[tuple[float, float]] = field(default_factory=list)

    def save(self, path: str) -> None:
        facts = asdict(self) | {"fates": [[*transaction, fate] for transaction, fate in self.fates.items()]}
        with open(path, "w", encoding="utf-8") as file:
            json.dump(facts, file)

    @classmethod
    def load(cls, path: str) -> "History":
        with open(path, encoding="utf-8") as file:
            facts = json.load(file)
        return cls(
            sent=[Sent(Record(*record), *rest) for record, *rest in facts["sent"]],
            fates={(writer, number): fate for writer, number, fate in facts["fates"]},
            views=[view(each) for each in facts["views"]],
            everything=view(facts["everything"]),
            committed=view(facts["committed"]),
            ends=[End(*each) for each in facts["ends"]],
            doubts=[(begin, end) for begin, end in facts["doubts"]],
        )


def view(facts: dict[str, Any]) -> View:
    read = {
        int(partition): [(offset, Record(*record)) for offset, record in records]
        for partition, records in facts["read"].items()
    }
    return View(facts["name"], facts["committed"], read)
