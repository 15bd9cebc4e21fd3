"""Types the commands of a page of the manual into one shell, and compares what they print with the page."""

import difflib
import os
import re
import signal
import subprocess
import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from multiprocessing.connection import wait
from pathlib import Path

from .strom import binary

READY, DONE = "strom ready", "the command has ended"
PATIENCE = 90


@dataclass
class Command:
    """A line of the page that begins with `$ `, with the lines that continue it, and the output below them."""

    line: str
    output: list[str] = field(default_factory=list)

    @property
    def is_unfinished(self) -> bool:
        """Whether it ends with a backslash, or within a here-document."""
        return self.line.endswith("\\") or ("<<'END'" in self.line and not self.line.endswith("\nEND"))


class Shell:
    """A bash in a folder, whose `bin` has the program under test. Its process group has all that it starts.

    `addresses` has, for each host or port of the page, the one that the commands get in its place.
    """

    def __init__(self, folder: Path, addresses: Mapping[str, str]):
        self.folder, self.addresses = folder, addresses
        (folder / "bin").mkdir()
        (folder / "bin/strom").symlink_to(os.path.abspath(binary()))
        clean = {name: value for name, value in os.environ.items() if not re.match("KAFKA_|STROM_|CLUSTER_ID|PG", name)}
        self.process = subprocess.Popen(
            ["bash"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, bufsize=0, cwd=folder,
            env=clean | {"PATH": f"{folder}/bin:{os.environ['PATH']}", "STROM_PROFILE": "", "XDG_CONFIG_HOME": f"{folder}/.config"},
            start_new_session=True)

    def localized(self, text: str) -> str:
        """A text of the page with the addresses of this run."""
        return replaced(text, self.addresses)

    def run(self, command: Command) -> list[str]:
        """What a command prints, with as many ready lines of nodes in the background as the page has."""
        assert self.process.stdin and self.process.stdout
        self.process.stdin.write(f"{{ {self.localized(command.line)}\n}} < /dev/null\necho {DONE}\n".encode())
        awaited, deadline = sum(line.startswith(READY) for line in command.output), time.monotonic() + PATIENCE
        text = ""
        while DONE not in text or text.count(READY) < awaited or not text.endswith("\n"):
            if not wait([self.process.stdout], max(0, deadline - time.monotonic())):
                raise AssertionError(f"$ {command.line}\nhas not finished after {PATIENCE} s; it printed:\n{text}")
            piece = self.process.stdout.read(1 << 16)
            assert piece, f"$ {command.line}\nhas ended the shell:\n{text}"
            text += piece.decode()
        shown = {actual: written for written, actual in self.addresses.items()}
        text = replaced(text.replace(f"{DONE}\n", ""), shown).replace(str(self.folder), "/tmp/try")
        notices = re.compile("^strom: waiting for |; trying again$")
        return [line for line in text.splitlines() if not notices.search(line)]

    def close(self) -> None:
        with suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.communicate()

    def print_logs(self) -> None:
        """Prints the end of each `*.log` that the commands have written."""
        for log in sorted(self.folder.glob("*.log")):
            print(f"\n-- {log.name}", *log.read_text().splitlines()[-25:], sep="\n")


def replaced(text: str, replacements: Mapping[str, str]) -> str:
    """Replaces in one pass, because the number of one port can be a part of another."""
    return re.sub("|".join(map(re.escape, replacements)), lambda found: replacements[found[0]], text)


def parse(page: str) -> list[str | Command]:
    """The page as its commands and its other lines."""
    parts: list[str | Command] = []
    is_console = False
    for line in page.splitlines():
        if line.startswith("```"):
            is_console = line == "```console"
            parts.append(line)
        elif is_console and isinstance(parts[-1], Command) and parts[-1].is_unfinished:
            parts[-1].line += f"\n{line}"
        elif is_console and line.startswith("$ "):
            parts.append(Command(line[2:]))
        elif is_console and isinstance(parts[-1], Command):
            parts[-1].output.append(line)
        else:
            parts.append(line)
    return parts


class Page:
    """`varying` has patterns of what differs from run to run, each with its replacement.

    A command that matches `repeated` is typed again while its output differs, as by a reader who is faster than the servers.
    That ends after `patience` seconds.
    """

    def __init__(self, path: Path, varying: Sequence[tuple[str, str]], repeated: str, patience: float = PATIENCE):
        self.path, self.varying, self.repeated, self.patience = path, varying, re.compile(repeated), patience
        self.parts = parse(path.read_text())

    @property
    def command_count(self) -> int:
        return sum(isinstance(part, Command) for part in self.parts)

    @property
    def opening(self) -> list[Command]:
        """The commands of the first section that has any."""
        commands: list[Command] = []
        for part in self.parts:
            if isinstance(part, Command):
                commands.append(part)
            elif commands and part.startswith("## "):
                break
        return commands

    def run(self, shell: Shell, rewrites: bool = False) -> None:
        """Raises AssertionError at the first output that differs, or with `rewrites` puts the output into the page."""
        try:
            for part in self.parts:
                if isinstance(part, Command):
                    (self.rewrite if rewrites else self.check)(shell, part)
                elif part.startswith("## "):
                    print(part[3:], flush=True)
        finally:
            if rewrites:
                self.save()

    def save(self) -> None:
        blocks = [[part] if isinstance(part, str) else [f"$ {part.line}", *part.output] for part in self.parts]
        self.path.write_text("".join(f"{line}\n" for block in blocks for line in block))

    def essence(self, lines: list[str]) -> list[str]:
        """Nodes that start together are ready in any order."""
        for pattern, replacement in self.varying:
            lines = [re.sub(pattern, replacement, line) for line in lines]
        return sorted(lines) if all(line.startswith(READY) for line in lines) else lines

    def check(self, shell: Shell, command: Command) -> None:
        deadline = time.monotonic() + (self.patience if self.repeated.search(command.line) else 0)
        while self.essence(actual := shell.run(command)) != self.essence(command.output):
            if time.monotonic() > deadline:
                changes = difflib.unified_diff(command.output, actual, "the page", "the command", lineterm="", n=20)
                raise AssertionError("\n".join([f"$ {command.line}", *changes]))
            time.sleep(0.3)

    def rewrite(self, shell: Shell, command: Command) -> None:
        """Keeps output that is still right, so that ids do not change without a reason."""
        if self.repeated.search(command.line):
            time.sleep(5)
        if self.essence(actual := shell.run(command)) != self.essence(command.output):
            command.output = actual
