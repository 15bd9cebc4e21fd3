"""Which brokers of a cluster vote on its metadata."""

from __future__ import annotations

import base64
import json
import subprocess
from pathlib import Path
from typing import Generic, List, Protocol, TypeVar

# One broker votes until there are so many.
VOTERS = 3


class Member(Protocol):
    @property
    def _is_running(self) -> bool: ...

    @property
    def _may_vote(self) -> bool: ...


M = TypeVar("M", bound=Member)


class Quorum(Generic[M]):
    """The brokers that have joined each other, the first one first."""

    def __init__(self, first: M) -> None:
        self.members: List[M] = [first]
        self.voters: List[M] = [first]

    @property
    def has_majority(self) -> bool:
        """Whether enough voters run for a broker to become ready."""
        return 2 * sum(voter._is_running and voter in self.members for voter in self.voters) > len(self.voters)

    @property
    def next_voters(self) -> List[M]:
        """The brokers that are about to be the voters; empty if these stay as they are."""
        candidates = [member for member in self.members if member._is_running and member._may_vote]
        grows = len(self.voters) < VOTERS <= len(candidates) and candidates[0] is self.voters[0]
        return candidates[:VOTERS] if grows else []

    def leave(self, member: M) -> None:
        """Notes that a broker has lost its data. If it has voted, it still counts for the size of a majority."""
        self.members.remove(member)


def knows_all_voters(binary: str, data: Path) -> bool:
    """Whether the metadata log in a data directory names three voters.

    It reads the files, because the listeners may need a login.
    """
    command = [binary, "log", "dump", str(data / "__cluster_metadata-0"), "--json"]
    # The broker may be writing the last batch, so the exit code says nothing.
    lines = subprocess.run(command, capture_output=True, check=False).stdout.splitlines()
    values = [json.loads(line)["value"] for line in lines if b'"control":"kraftVoters"' in line]
    records = [value.encode() if isinstance(value, str) else base64.b64decode(value["base64"]) for value in values]
    # Two bytes of version, and then the number of voters plus one (KIP-853).
    return any(record[2] > VOTERS for record in records)
