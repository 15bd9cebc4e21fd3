"""`strom schema infer`, and the columns that its schema gives to plain JSON."""

import json
import re
import shlex
from datetime import UTC, date, datetime

import pytest
from lib.commands import run, strom
from lib.records import create, write
from lib.rows import read

pytestmark = pytest.mark.smoke
RECORDS = [
    {"n": 1, "price": 2, "day": "2026-12-01", "at": "2026-12-01T10:00:00.5+01:00", "spot": {"x": 1}, "tags": [], "any": 1, "none": None, "by id": {"a": 0.5}, "wall": "2026-12-01 10:00"},
    {"n": None, "price": 2.5, "spot": {"y": True}, "tags": ["a"], "any": "one", "by id": {str(n): n for n in range(300)}, "large": 2**64 - 1, "\x1b[2J": 1},
]


def test_the_printed_commands_give_a_topic_columns_for_all_its_records(api, tmp_path):
    create(api, "clicks", 2)
    write(api, "clicks", [{"value": json.dumps(each), "partition": number} for number, each in enumerate(RECORDS)])
    done = run(api.broker, "schema", "infer", "clicks", code=0)
    assert "\x1b" not in done.stdout and "warning" not in done.stderr
    (file := tmp_path / "clicks.json").write_text(done.stdout)
    for command in re.findall(r"`strom (.*?)`", done.stderr):
        strom(*shlex.split(command.replace("FILE", str(file))))
    first, second = read(api, "clicks", "n", "price", "day", "at", "spot", "tags", "any", "wall", "by id").to_pylist()
    assert first == {"n": 1, "price": 2.0, "day": date(2026, 12, 1), "at": datetime(2026, 12, 1, 9, 0, 0, 500000, UTC), "spot": {"x": 1, "y": None, "__extra": None},
                     "tags": [], "any": "1", "wall": datetime(2026, 12, 1, 10, tzinfo=UTC), "by id": [("a", 0.5)]}
    assert (second["price"], second["spot"]["y"], second["any"], dict(second["by id"])) == (2.5, True, '"one"', RECORDS[1]["by id"])
    assert read(api, "clicks", "large")[0].to_pylist() == [None, str(2**64 - 1)]


def test_the_sample_has_the_oldest_and_the_newest_records_and_names_what_is_no_json(api):
    create(api, "mixed")
    write(api, "mixed", ['{"old": 1}', *['{"middle": 1}'] * 5, "plain text", {"key": '{"id": 1}', "value": '{"new": 1}'}])
    assert list(json.loads(strom(api.broker, "schema", "infer", "mixed", "--sample", "2"))["properties"]) == ["old", "new"]
    assert "of 8 values, 1 are not JSON" in run(api.broker, "schema", "infer", "mixed", code=0).stderr
    assert "strom.lake.key=latest" in run(api.broker, "schema", "infer", "mixed", "--key", code=0).stderr
    create(api, "empty")
    assert "has no value in JSON" in strom(api.broker, "schema", "infer", "empty", code=1)
