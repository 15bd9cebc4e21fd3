"""The runner, with stand-in commands."""

import os
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

from runner.parts import NEAREST, SLOW_FILES, SUITES, TESTS, Kind, Part, nearest_tests
from runner.report import Outcome, Result, table
from runner.schedule import Schedule


class ScheduleTests(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def schedule(self, *parts: Part) -> Schedule:
        return Schedule(parts, 2, self.folder, {**os.environ, "HERE": str(self.folder)})

    def outcomes(self, *parts: Part) -> dict[str, Outcome]:
        return {outcome.part: outcome for outcome in self.schedule(*parts).run()}

    def results(self, *parts: Part) -> list[Result]:
        outcomes = self.outcomes(*parts)
        return [outcomes[part.name].result for part in parts]

    def test_a_failure_stops_only_the_parts_that_need_it(self) -> None:
        outcomes = self.outcomes(
            Part("compile", "echo no such type; exit 124"),
            Part("tests", "true", needs=("compile",)),
            Part("more", "true", needs=("tests",)),
            Part("other", "true"),
        )
        results = [outcomes[name].result for name in ("compile", "tests", "more", "other")]
        self.assertEqual(results, [Result.FAILED, Result.NOT_RUN, Result.NOT_RUN, Result.PASSED])
        self.assertIn("no such type", str(outcomes["compile"]))
        end = table(list(outcomes.values()), 1).partition("\nall ")[2]
        self.assertRegex(end, r"(?s)no such type\n.*== compile: FAILED.*\n\nparts: 1 passed, 3 failed$")

    def test_kinds_decide_what_runs_side_by_side(self) -> None:
        meet = 'touch $HERE/{}.on; until [ "$(ls $HERE/*.on | wc -l)" = 3 ]; do sleep 0.05; done'
        outcomes = self.outcomes(
            Part("alone", "true", Kind.ALONE),
            *(Part(name, meet.format(name), minutes=1) for name in "ab"),
            Part("third", "true"),
            Part("compile", meet.format("compile"), Kind.BACKGROUND, minutes=1),
        )
        self.assertEqual({each.result for each in outcomes.values()}, {Result.PASSED})
        ends = {name: each.start + each.seconds for name, each in outcomes.items()}
        self.assertGreaterEqual(outcomes["third"].start, min(ends["a"], ends["b"]))
        self.assertGreaterEqual(outcomes["alone"].start, max(end for name, end in ends.items() if name != "alone"))

    def test_no_process_outlives_its_part(self) -> None:
        leave = "setsid sleep 600 & echo $! > $HERE/left"
        self.assertEqual(self.results(Part("leaves", leave)), [Result.PASSED])
        self.assertFalse(Path("/proc", (self.folder / "left").read_text().strip()).exists())

    def test_a_part_that_hangs_times_out(self) -> None:
        self.assertEqual(self.results(Part("hangs", "sleep 600", minutes=0.005)), [Result.TIMED_OUT])

    def test_an_interrupted_run_tells_of_every_part(self) -> None:
        schedule = self.schedule(Part("quick", "true"), Part("slow", "sleep 600"), Part("last", "true", Kind.ALONE))
        results = {}
        for outcome in schedule.run():
            results[outcome.part] = outcome.result
            schedule.interrupt()
        self.assertEqual(results, {"quick": Result.PASSED, "slow": Result.INTERRUPTED, "last": Result.NOT_RUN})

    def test_parts_hear_sigint_though_the_caller_ignores_it(self) -> None:
        self.addCleanup(signal.signal, signal.SIGINT, signal.signal(signal.SIGINT, signal.SIG_IGN))
        self.assertEqual(self.results(Part("hears", "kill -INT $$; true")), [Result.FAILED])

    def test_skips_are_counted_and_only_expected_ones_pass(self) -> None:
        outcomes = self.outcomes(
            Part("expected", "echo '  skipped: needs IPv6'; echo 'PASS tags are skipped'; echo '9 passed, 0 skipped'"),
            Part("python", "echo 'skipped: no library'"),
            Part("swift", "echo '\x1b[90m➜\x1b[0m Test \"it serves\" skipped.'"),
            Part("client", "echo 'ABSENT kcat: headers: RESTART is not set'"),
        )
        self.assertEqual({each.skips for each in outcomes.values()}, {1})
        self.assertEqual(outcomes.pop("expected").result, Result.PASSED)
        self.assertEqual({each.result for each in outcomes.values()}, {Result.UNEXPECTED_SKIP})

    def test_a_check_runs_the_tests_that_are_nearest_to_a_change(self) -> None:
        def chosen(file: str) -> set[str]:
            return {part.name for part in SUITES["check"].parts if part.concerns([file])}

        self.assertEqual(chosen("benchmarks/run") - chosen("benchmarks.md"), {"benchmarks"})
        (kcat,) = nearest_tests(["README.md"])
        self.assertIn("kcat", kcat)
        self.assertEqual(nearest_tests(["Sources/Services/Queues/Queue.swift", "compat-tests/gateway/java/postgres.py"]), [kcat, "gateway/java", "services/queues"])
        for folder, paths in NEAREST.items():
            for path in (TESTS.parent / folder, *(TESTS / each for each in paths.split())):
                self.assertTrue(path.exists(), path)
        services = {f"Sources/Services/{each.name}" for each in (TESTS.parent / "Sources/Services").iterdir()}
        self.assertEqual(services - set(NEAREST), {"Sources/Services/ServiceToolkit"})

    def test_the_slow_files_exist(self) -> None:
        files = subprocess.check_output(SLOW_FILES, shell=True, cwd=TESTS, text=True).split()
        self.assertTrue(files)
        self.assertEqual([file for file in files if not (TESTS / file).is_file()], [])

    def test_parts_need_only_earlier_parts_of_their_suite(self) -> None:
        for name in SUITES.keys() - {"compat"}:
            earlier: set[str] = set()
            for part in SUITES[name].parts:
                self.assertLessEqual(set(part.needs), earlier, part.name)
                self.assertNotIn(part.name, earlier)
                earlier.add(part.name)
