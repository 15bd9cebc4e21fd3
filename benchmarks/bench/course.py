"""The course of a run: the ceilings, the start, the cases, the ceilings again. After each step its figures are on the disk."""
import os, shlex, subprocess, time

from . import ceilings, memory, results, rounds, tools
from .timetable import Timetable

# Another broker may need seconds for each start.
OTHER_STARTS = 5


class Course:
    """Fills a result with what it does not have yet."""

    def __init__(self, options, pace, known, result):
        self.options, self.pace, self.known, self.result = options, pace, known, result
        self.begun = time.monotonic() - result["took_seconds"]

    def run(self, cases, asked):
        """`asked` tells whether the ceilings, or the start, are to be measured."""
        to_come = [case for case in cases if not self.has(case)]
        hours = self.options.hours and max(self.options.hours - self.result["took_seconds"] / 3600, 0.01)
        timetable = Timetable(to_come, self.pace, self.known.names, hours)
        tools.say(timetable)
        holds = asked("ceilings") or any(case.twin and case.brokers == 1 and "--rate" not in case.words for case in cases)
        self.backed = memory.keep_backed(self.pace.bytes * 3 // 2)
        # Before the ceilings: where freed blocks are discarded, a sync soon after their files are deleted waits for that.
        if asked("start") and self.known.stroms and "start" not in self.result:
            self.step("start", self.start)
        if holds:
            self.step("ceilings", self.look)
        for workload in dict.fromkeys(case.workload for case in to_come):
            self.step(workload, lambda: self.lanes([case for case in to_come if case.workload == workload], timetable))
        if holds and to_come and self.pace.name != "check":
            self.step("ceilings", self.look)

    def has(self, case):
        """Whether nothing of it is to be measured again."""
        found = self.result["cases"].get(case.key)
        return found is not None and not found["failures"]

    def step(self, name, work):
        """What goes wrong is told in the result, and the others go on: whatever it is, hours of other figures are not to go with it."""
        try:
            work()
        except Exception as problem:
            tools.say(f"  failed: {problem!r}")
            self.result["failures"].append(f"{name}: {problem!r}")
        self.result["took_seconds"] = time.monotonic() - self.begun
        results.store(self.options.json, self.result)

    def look(self):
        tools.say("ceilings")
        looks = self.result["ceiling_looks"]
        looks.append(ceilings.look(self.known.place, self.pace.ceiling_bytes))
        self.result["ceilings"] = ceilings.best(looks)

    def start(self):
        """The starts of all builds stand side by side. The goals are of the one named strom, or else of the last."""
        starts = self.result["starts"] = {}
        os.sync()
        for name, path in self.known.stroms.items():
            tools.say(f"{self.pace.starts} starts: {name}")
            starts[name] = tools.figures("start-probe", "--runs", self.pace.starts, "--in", self.known.place, "--",
                                         path, "serve", "--data-dir", "{data}", "--port", "0")
        for text in self.options.start or []:
            name, _, rest = text.partition("=")
            address, _, command = rest.partition("/")
            tools.say(f"{OTHER_STARTS} starts: {name}")
            starts[name] = tools.figures("start-probe", "--runs", OTHER_STARTS, "--address", address, "--in", self.known.place, "--",
                                         *shlex.split(command))
        judged = "strom" if "strom" in self.known.stroms else list(self.known.stroms)[-1]
        self.result["start"], path = starts[judged], self.known.stroms[judged]
        self.result["binary_mib"], self.result["stripped_mib"] = (size / 2**20 for size in (os.path.getsize(path), stripped_size(path)))

    def lanes(self, cases, timetable) -> None:
        pinned = self.options.pinned
        with self.known.kept:
            found = rounds.run_lanes(cases, self.pace, self.known, timetable, pinned)
        for case in cases:
            self.result["cases"][case.key] = {"key": case.key, "id": case.id, "title": case.title, "lane": case.lane,
                                              "pinned": case.pinned or pinned, **found[case.key]}
            self.result["left_out"] = [name for name in self.result["left_out"] if name != case.name]


def stripped_size(path):
    copy = os.path.join(tools.SCRATCH, "stripped")
    if subprocess.run(["strip", "-o", copy, path], stderr=subprocess.DEVNULL).returncode:
        return os.path.getsize(path)
    size = os.path.getsize(copy)
    os.unlink(copy)
    return size
