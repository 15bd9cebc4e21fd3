"""How far a table has been read."""

from __future__ import annotations

import json
from typing import Dict, Iterable, Mapping, NamedTuple, Optional, Tuple

# More than a table remembers of a partition, so an older epoch gets no new rows.
MOST_EPOCHS = 100


class Counts(NamedTuple):
    """Of all rows that a table ever had, how many were read or gone; and its counts of expired rows and of lost offsets."""

    passed: int
    expired: int
    lost: int


class Position(NamedTuple):
    """For each partition that had rows, the offset behind its last one, and that row's leader epoch.

    A consumer can go on at `offsets`. The epochs tell rows apart whose offsets repeat after an unclean election.
    `sequence` is the number of the snapshot that was read, and `committer` tells it from that of a restored backup.
    `left` has, by partition, the offsets at which other epochs were left: a later election can bring more of their rows.
    `counts` show later whether rows were missed; without them, `follow` goes on with the rows that are left.
    """

    table_id: str
    offsets: Mapping[int, int]
    epochs: Mapping[int, int]
    sequence: int = 0
    committer: str = ""
    left: Mapping[int, Mapping[int, int]] = {}
    counts: Optional[Counts] = None

    def first_unread(self, partition: int, epoch: int) -> Optional[int]:
        """The offset from which rows of an epoch are new; None if the epoch is older than all that are remembered."""
        ends = self._ends(partition)
        return ends.get(epoch, 0) if epoch >= min(ends) else None

    def behind(self, places: Iterable[Tuple[int, int, int]]) -> Position:
        """The position after rows were read up to each partition, epoch and offset."""
        offsets, epochs, left = dict(self.offsets), dict(self.epochs), dict(self.left)
        position = self._replace(offsets=offsets, epochs=epochs, left=left)
        for partition, epoch, offset in places:
            others = sorted(end for end in position._ends(partition).items() if end[0] != epoch)
            offsets[partition], epochs[partition] = offset + 1, epoch
            if others:
                left[partition] = dict(others[-MOST_EPOCHS:])
        return position

    def _ends(self, partition: int) -> Dict[int, int]:
        return {**self.left.get(partition, {}), self.epochs.get(partition, 0): self.offsets.get(partition, 0)}

    def to_properties(self) -> Dict[str, str]:
        """The position as text, to be stored together with the rows."""
        return {
            "strom.table.id": self.table_id,
            "strom.offsets": json.dumps(dict(self.offsets), separators=(",", ":")),
            "strom.epochs": json.dumps(dict(self.epochs), separators=(",", ":")),
            "strom.epochs.left": json.dumps(dict(self.left), separators=(",", ":")),
            "strom.snapshot": f"{self.sequence}:{self.committer}",
            "strom.counts": json.dumps(self.counts, separators=(",", ":")),
        }

    @staticmethod
    def from_properties(properties: Mapping[str, str]) -> Optional[Position]:
        """The reverse; None if the properties have no position."""
        if "strom.table.id" not in properties:
            return None
        offsets, epochs = (_numbers(json.loads(properties[name])) for name in ("strom.offsets", "strom.epochs"))
        left = {int(partition): _numbers(ends) for partition, ends in json.loads(properties.get("strom.epochs.left", "{}")).items()}
        sequence, _, committer = properties.get("strom.snapshot", "0").partition(":")
        counts = json.loads(properties.get("strom.counts", "null"))
        return Position(properties["strom.table.id"], offsets, epochs, int(sequence), committer, left, Counts(*counts) if counts else None)


def _numbers(texts: Mapping[str, int]) -> Dict[int, int]:
    return {int(key): int(number) for key, number in texts.items()}
