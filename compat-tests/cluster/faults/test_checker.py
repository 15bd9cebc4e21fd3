"""Tests the checker: one anomaly of each kind is put into a sound history, and the checker must name it."""

from collections.abc import Callable
from copy import deepcopy

import pytest
from lib.faults.checker import CHECKS, check
from lib.faults.history import End, History, Record, Sent, View

PLAIN = [Record("plain", number, 0) for number in range(4)]
COMMITTED = [Record("transactional", number, 1) for number in (1, 2)]
ABORTED = [Record("transactional", number, 2) for number in (3, 4)]
OPEN = [Record("transactional", number, 3) for number in (5, 6)]
# Offsets 4, 7 and 12 have the markers of the transactions.
LOG = dict(zip(
    (0, 1, 2, 3, 5, 6, 8, 9, 10, 11),
    (PLAIN[0], COMMITTED[0], PLAIN[1], COMMITTED[1], *ABORTED, PLAIN[2], OPEN[0], PLAIN[3], OPEN[1])))


def sound() -> History:
    """A history of one partition; the fate of the last transaction is unknown."""
    history = History(fates={("transactional", 1): "committed", ("transactional", 2): "aborted"})
    history.sent = [Sent(record, 0, offset + 0.5, offset) for offset, record in LOG.items()]
    history.ends = [End(0, offset + 0.6, offset + 1) for offset in LOG]
    history.everything.read[0] = list(LOG.items())
    history.committed.read[0] = [place for place in LOG.items() if place[1] not in ABORTED]
    history.views = [
        View("an eager reader", False, {0: history.everything.read[0][2:]}),
        View("a careful reader", True, {0: history.committed.read[0][:5]}),
    ]
    return history


def lose(history: History, record: Record) -> None:
    for view in (history.everything, history.committed, *history.views):
        view.read[0] = [place for place in view.read[0] if place[1] != record]


def lose_plain(history: History) -> None:
    lose(history, PLAIN[1])


def lose_committed(history: History) -> None:
    lose(history, COMMITTED[1])


def hide(history: History) -> None:
    """An acknowledged record counts as one of an aborted transaction."""
    history.committed.read[0].remove((2, PLAIN[1]))
    history.views[1].read[0].remove((2, PLAIN[1]))


def repeat(history: History) -> None:
    for view in (history.everything, history.committed):
        view.read[0].append((13, PLAIN[3]))


def reorder(history: History) -> None:
    swapped = {PLAIN[3]: 8, PLAIN[2]: 10}
    log = LOG | {offset: record for record, offset in swapped.items()}
    for view in (history.everything, history.committed, *history.views):
        view.read[0] = [(offset, log[offset]) for offset, _ in view.read[0]]
    history.sent = [Sent(record, 0, offset + 0.5, offset) for offset, record in log.items()]


def show_aborted(history: History) -> None:
    history.views[1].read[0].insert(4, (5, ABORTED[0]))


def tear(history: History) -> None:
    lose(history, OPEN[0])


def name_old_end(history: History) -> None:
    history.ends.append(End(0, 20, 9))


def change(history: History) -> None:
    history.views[0].read[0][0] = (2, PLAIN[0])


def cut(history: History) -> None:
    history.views[0].read[0].append((13, PLAIN[3]))


def go_back(history: History) -> None:
    history.views[1].read[0].append((2, PLAIN[1]))


def skip(history: History) -> None:
    history.views[1].read[0].remove((2, PLAIN[1]))


def invent(history: History) -> None:
    for view in (history.everything, history.committed):
        view.read[0].append((13, Record("nobody", 1, 0)))


PLANTED: list[tuple[Callable[[History], None], set[str]]] = [
    (lose_plain, {"lost-write"}),
    (lose_committed, {"lost-write"}),
    (hide, {"lost-write"}),
    (repeat, {"duplicate"}),
    (reorder, {"nonmonotonic-send"}),
    (show_aborted, {"aborted-read"}),
    (tear, {"torn-transaction"}),
    (name_old_end, {"stale-read"}),
    (change, {"inconsistent-offsets"}),
    (cut, {"vanished-read"}),
    (go_back, {"nonmonotonic-poll"}),
    (skip, {"poll-skip"}),
    (invent, {"phantom"}),
]


def test_a_sound_history_has_no_anomaly() -> None:
    assert not check(sound())


@pytest.mark.parametrize(("plant", "expected"), PLANTED, ids=[plant.__name__ for plant, _ in PLANTED])
def test_a_planted_anomaly_is_named(plant, expected) -> None:
    history = deepcopy(sound())
    plant(history)
    found = check(history)
    assert {name for name, _ in found} == expected, found


def test_each_anomaly_is_planted() -> None:
    missing = {name for name, _ in CHECKS} - {name for _, names in PLANTED for name in names}
    assert not missing, f"no history has {missing}"
