"""How far a table has been read."""

from __future__ import annotations

import json
from typing import Dict, Mapping, NamedTuple, Optional


class Position(NamedTuple):
    """For each partition that had rows, the offset behind its last one, and that row's leader epoch.

    A consumer can go on at `offsets`. The epochs tell rows apart whose offsets repeat after an unclean election.
    `sequence` is the number of the snapshot that was read, and `committer` tells it from that of a restored backup.
    """

    table_id: str
    offsets: Mapping[int, int]
    epochs: Mapping[int, int]
    sequence: int = 0
    committer: str = ""

    def to_properties(self) -> Dict[str, str]:
        """The position as text, to be stored together with the rows."""
        return {
            "strom.table.id": self.table_id,
            "strom.offsets": json.dumps(dict(self.offsets), separators=(",", ":")),
            "strom.epochs": json.dumps(dict(self.epochs), separators=(",", ":")),
            "strom.snapshot": f"{self.sequence}:{self.committer}",
        }

    @staticmethod
    def from_properties(properties: Mapping[str, str]) -> Optional[Position]:
        """The reverse; None if the properties have no position."""
        if "strom.table.id" not in properties:
            return None
        offsets, epochs = (
            {int(partition): int(number) for partition, number in json.loads(properties[name]).items()}
            for name in ("strom.offsets", "strom.epochs")
        )
        sequence, _, committer = properties.get("strom.snapshot", "0").partition(":")
        return Position(properties["strom.table.id"], offsets, epochs, int(sequence), committer)
