"""Runs the program's commands against a test's brokers."""

from __future__ import annotations

import json
import os
import re
import subprocess
from typing import Any, Dict, List, Sequence


class BrokerError(Exception):
    """A broker did not start, or cannot do what the test asks. The message has the reason, or the end of its log."""


class TimedOut(BrokerError):
    """A command has waited in vain."""

    def __init__(self, sentence: str, advice: str) -> None:
        super().__init__(f"{sentence}. {advice}")
        self.sentence: str = sentence.replace("--timeout has", "The timeout has", 1)
        self.advice: str = advice


def environment() -> Dict[str, str]:
    """This process's variables without those that a broker takes for settings."""
    return {name: value for name, value in os.environ.items() if not re.match("KAFKA_|STROM_|CLUSTER_ID$", name)}


class Commands:
    """The commands that connect to `bootstrap`. `login` has the lines of a client's properties."""

    def __init__(self, binary: str, bootstrap: str, login: Sequence[str]) -> None:
        self._binary: str = binary
        self._options: List[str] = [f"--bootstrap={bootstrap}", *(word for line in login for word in ("-X", line))]

    def run(self, words: Sequence[str], *arguments: str, text: str = "") -> List[Any]:
        """The lines of JSON that a command prints. `words` are its name and options, and `text` is its input."""
        command: List[str] = [self._binary, *words, "--json", *self._options, "--", *arguments]
        done = subprocess.run(command, input=text, env=environment(), capture_output=True, encoding="utf-8", check=False)
        if done.returncode:
            raise _error_in(done.stderr)
        # `splitlines` would also split at characters within a record.
        return [json.loads(line) for line in done.stdout.split("\n") if line]


def _error_in(complaint: str) -> BrokerError:
    """A command's error. Its last line is JSON, unless the command line itself was wrong."""
    try:
        failure: Dict[str, str] = json.loads(complaint.strip().rpartition("\n")[2])
    except ValueError:
        return BrokerError(complaint.strip())
    if failure["error"].startswith("--timeout has passed"):
        return TimedOut(failure["error"], failure.get("advice") or "")
    return BrokerError(". ".join(filter(None, (failure["error"], failure.get("advice")))))
