"""Checks a history. The anomalies have the names that Jepsen gave them, where it has one.

lost-write            a record was acknowledged, or its transaction committed, and is not there in the end
duplicate             a record is there twice
nonmonotonic-send     records of one writer are in another order than it sent them
aborted-read          a reader of committed records got one of an aborted transaction
torn-transaction      a part of a transaction is there
stale-read            a broker named an end before a record that had been acknowledged
inconsistent-offsets  an offset has, or was acknowledged for, different records
vanished-read         a reader got a record that is not there in the end
nonmonotonic-poll     a reader got an offset again, or went back
poll-skip             a reader left out a record
phantom               a reader got a record that nobody had sent
"""

from collections import defaultdict, deque
from collections.abc import Callable, Iterator

from .history import History, Record, View

Anomaly = tuple[str, str]


def check(history: History) -> list[Anomaly]:
    """Returns each anomaly with what is known of it."""
    return [(name, text) for name, find in CHECKS for text in find(history)]


def places(view: View) -> dict[Record, list[tuple[int, int]]]:
    """Where each record is: [(partition, offset)]."""
    found = defaultdict(list)
    for partition, records in view.read.items():
        for offset, record in records:
            found[record].append((partition, offset))
    return found


# What is there in the end


def lost(history: History) -> Iterator[str]:
    everything, committed = places(history.everything), places(history.committed)
    for sent in history.sent:
        record = sent.record
        fate = history.fates.get((record.writer, record.transaction))
        is_due = fate == "committed" if record.transaction else sent.acknowledged >= 0
        if is_due and record not in committed:
            whether = "only readers of everything get it" if record in everything else "nobody gets it"
            yield f"{record} in partition {sent.partition}, acknowledged at offset {sent.offset}: {whether}"


def duplicates(history: History) -> Iterator[str]:
    for record, found in places(history.everything).items():
        if len(found) > 1:
            yield f"{record} is at {found}"


def reordered(history: History) -> Iterator[str]:
    for partition, records in history.everything.read.items():
        last: dict[str, Record] = {}
        for offset, record in records:
            before = last.get(record.writer, record)
            if record.number < before.number:
                yield f"{record} is behind {before}, at offset {offset} of partition {partition}"
            last[record.writer] = record


def torn(history: History) -> Iterator[str]:
    found, parts = places(history.committed), defaultdict(list)
    for sent in history.sent:
        if sent.record.transaction:
            parts[sent.record.writer, sent.record.transaction].append(sent.record)
    for transaction, records in parts.items():
        missing = [record for record in records if record not in found]
        # A committed transaction without some of its records is a lost write.
        if 0 < len(missing) < len(records) and transaction not in history.fates:
            yield f"{transaction}: {len(missing)} of {len(records)} records are missing, such as {missing[0]}"


# What readers got


def aborted(history: History) -> Iterator[str]:
    for view in [*history.views, history.committed]:
        for record, found in places(view).items() if view.committed else ():
            if history.fates.get((record.writer, record.transaction)) == "aborted":
                yield f"{view.name} got {record} at {found}"


def phantoms(history: History) -> Iterator[str]:
    known = {sent.record for sent in history.sent}
    for view in [*history.views, history.everything, history.committed]:
        for record, found in places(view).items():
            if record not in known:
                yield f"{view.name} got {record} at {found}"


def backwards(history: History) -> Iterator[str]:
    for view in [*history.views, history.everything, history.committed]:
        for partition, records in view.read.items():
            for (before, _), (offset, record) in zip(records, records[1:]):
                if offset <= before:
                    yield f"{view.name} got {record} at {offset} of partition {partition} after {before}"


def inconsistent(history: History) -> Iterator[str]:
    final = {partition: dict(records) for partition, records in history.everything.read.items()}
    for view in [*history.views, history.committed]:
        for partition, records in view.read.items():
            for offset, record in records:
                other = final.get(partition, {}).get(offset, record)
                if other != record:
                    yield f"offset {offset} of partition {partition} was {record} for {view.name}, and is {other}"
    for sent in history.sent:
        other = final.get(sent.partition, {}).get(sent.offset, sent.record)
        if other != sent.record:
            yield f"offset {sent.offset} of partition {sent.partition} was acknowledged for {sent.record}, and is {other}"


def vanished(history: History) -> Iterator[str]:
    for view in history.views:
        for partition, records in view.read.items():
            there = {offset for offset, _ in history.everything.read.get(partition, ())}
            for offset, record in records:
                if offset not in there:
                    yield f"{view.name} got {record} at {offset} of partition {partition}"


def skipped(history: History) -> Iterator[str]:
    for view in history.views:
        final = history.committed if view.committed else history.everything
        for partition, records in view.read.items():
            got = {offset for offset, _ in records}
            first, last = min(got, default=0), max(got, default=0)
            for offset, record in final.read.get(partition, ()):
                if first < offset < last and offset not in got:
                    yield f"{view.name} did not get {record} at {offset} of partition {partition}"


def stale(history: History) -> Iterator[str]:
    """While an old leader may still believe that it leads, it answers with what it knows, as in Kafka."""
    sent = deque(sorted((each for each in history.sent if each.offset >= 0), key=lambda each: each.acknowledged))
    promised: dict[int, int] = defaultdict(int)
    for end in sorted(history.ends, key=lambda end: end.asked):
        while sent and sent[0].acknowledged < end.asked:
            first = sent.popleft()
            promised[first.partition] = max(promised[first.partition], first.offset + 1)
        in_doubt = any(begin <= end.asked <= over for begin, over in history.doubts)
        if end.offset < promised[end.partition] and not in_doubt:
            yield f"partition {end.partition} ended at {end.offset}, after {promised[end.partition] - 1} was acknowledged"


CHECKS: list[tuple[str, Callable[[History], Iterator[str]]]] = [
    ("lost-write", lost),
    ("duplicate", duplicates),
    ("nonmonotonic-send", reordered),
    ("aborted-read", aborted),
    ("torn-transaction", torn),
    ("stale-read", stale),
    ("inconsistent-offsets", inconsistent),
    ("vanished-read", vanished),
    ("nonmonotonic-poll", backwards),
    ("poll-skip", skipped),
    ("phantom", phantoms),
]
