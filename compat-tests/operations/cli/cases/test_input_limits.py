"""An input beyond its limit is refused in little memory, with a message that names the limit."""
import json
import re
import subprocess
import sys
from pathlib import Path

import pytest
from lib.commands import strom
from lib.records import served
from lib.strom import binary

TLS = "topic list -X security.protocol=SSL -X ssl.truststore.type=PEM -X ssl.truststore.location={}"
WHOLE = {
    "topic list --command-config {}": (1, "a file of settings"),
    "config set --topic t --add-config-file {}": (1, "a file of settings"),
    "serve --host 127.0.0.1 --port 0 --config {}": (1, "a file of settings"),
    TLS: (16, "a file of keys, certificates or tokens"),
    "schema add s {}": (4, "a schema"),
    "apply {}": (16, "a cluster file"),
    "diff {}": (16, "a cluster file"),
    "topic reassign --from-file {}": (32, "a list of partitions or offsets"),
    "topic delete-records --from-file {}": (32, "a list of partitions or offsets"),
    "group reset g --from-file {}": (32, "a list of partitions or offsets"),
    "schema import {}": (256, "an export of schemas"),
}
LINES = {
    "produce t --file {}": "line 1 is longer than 1048588 bytes",
    "produce t --whole --file {}": "line 1 is longer than 1048588 bytes",
    "produce t --records --file {}": "line 1 is longer than 6357064 bytes",
    "produce t --codec zstd --file {}": "line 1 is longer than 20971760 bytes",
    "produce t --codec zstd --json --file {}": "line 1 is longer than 33554816 bytes",
    "user add u --password-file {}": "the password has more than 1 MiB",
}
# A child begins with the peak memory of its parent, so a small process starts the command.
STARTER = "import resource as r, subprocess, sys; r.setrlimit(r.RLIMIT_DATA, (1 << 30, 1 << 30)); " \
    "print(subprocess.call(sys.argv[1:], stdout=sys.stderr), r.getrusage(r.RUSAGE_CHILDREN).ru_maxrss)"


@pytest.fixture(scope="module")
def api():
    with served() as api:
        strom(api.broker, "topic", "create", "t")
        yield api


@pytest.fixture
def huge(tmp_path):
    with open(tmp_path / "huge", "wb") as file:
        file.truncate(300 << 20)
    return tmp_path / "huge"


def refusal(api, command, path, folder, text=None):
    words = command.format(path).split()
    words += [] if words[0] == "serve" else ["-b", api.broker.bootstrap]
    done = subprocess.run([sys.executable, "-IS", "-c", STARTER, binary(), *words], input=text, capture_output=True, text=True, cwd=folder, timeout=60)
    code, kibibytes = map(int, done.stdout.split())
    assert code == 1 and kibibytes < 100 << 10, (command, done)
    return done.stderr


@pytest.mark.parametrize("command", WHOLE)
def test_a_file_or_a_stream_beyond_its_limit_is_refused(api, command, huge):
    mebibytes, kind = WHOLE[command]
    assert f"more than {mebibytes} MiB, the limit for {kind}" in refusal(api, command, huge, huge.parent)
    # An import refuses a stream of another kind at its front.
    words = "has zero bytes" if command == "schema import {}" else f"more than {mebibytes} MiB, the limit for {kind}"
    assert words in refusal(api, command, "/dev/zero", huge.parent)


@pytest.mark.release
def test_an_export_in_a_pipe_beyond_its_limit_is_refused(api, tmp_path):
    entry = json.dumps({"subject": "s", "version": 1, "id": 1, "schema": "x" * 10_000}) + ","
    assert "more than 64 MiB, the limit for an export of schemas" in refusal(api, "schema import {}", "/dev/stdin", tmp_path, "[" + entry * 7000)


@pytest.mark.parametrize("command", LINES)
def test_a_line_beyond_its_limit_is_refused(api, command, huge):
    assert LINES[command] in refusal(api, command, huge, huge.parent)


def test_a_mistaken_file_within_its_limit_is_refused_at_its_first_line(api, huge):
    with open(huge, "r+b") as file:
        file.write(b"id,name\n")
        file.truncate(200 << 20)
    assert "zero bytes" in refusal(api, "schema import {}", huge, huge.parent)
    huge.write_bytes(b"a\n" * (8 << 20))
    assert "line 1 is not topic,partition,offset" in refusal(api, "group reset g --from-file {}", huge, huge.parent)
    huge.write_bytes(b"a,b\n" + b"," * (4 << 20))
    assert "line 2: a table can have 2000 columns" in refusal(api, "table load wide {}", huge, huge.parent)


ROW = '{"id":12345,"name":"somebody","tags":["a","b"],"price":1.5},'
TOO_MANY = "more than 500000 values, the limit for "


@pytest.mark.parametrize(("command", "name", "front", "unit", "back", "mebibytes", "words"), [
    ("apply {}", "rows.json", "[", ROW, "{}]", 15, TOO_MANY + "a cluster file"),
    ("diff {}", "list.yaml", "", "- a\n", "", 15, TOO_MANY + "a cluster file"),
    ("apply {}", "nested.json", '{"topics":[', "[0],", "0]}", 0.95, "a topic must have names with values"),
    ("schema add s {} --type avro", "numbers.json", "[", "0,", "0]", 3.9, TOO_MANY + "a schema"),
    ("topic reassign --from-file {}", "rows.json", "[", ROW, "{}]", 31, 'needs "partitions": a list'),
    ("topic delete-records --from-file {}", "rows.json", '{"partitions":[', ROW, "{}]}", 31, 'entry 1 of "partitions" needs "topic"'),
    ("topic reassign --from-file {}", "nested.json", '{"partitions":[[', ROW, "{}]]}", 31, "has more than 64 KiB"),
    ("schema import {}", "rows.json", "[", ROW, "{}]", 120, "schema 1: it needs a subject"),
    ("schema import {}", "rows.json", '{"rows":[', ROW, "{}]}", 120, "is not an export"),
    ("schema import {}", "lines.json", "", ROW[:-1] + "\n", "", 120, "is not JSON, or is cut off, at line 2"),
], ids=lambda value: str(value)[:20])
def test_a_document_of_another_shape_is_refused_within_its_limit(api, tmp_path, command, name, front, unit, back, mebibytes, words):
    (tmp_path / name).write_text(front + unit * int(mebibytes * 2**20 / len(unit)) + back)
    assert words in refusal(api, command, tmp_path / name, tmp_path)
    (tmp_path / name).unlink()


def test_an_export_is_read_beyond_the_front_that_is_checked_first(api, tmp_path):
    entries = [{"subject": f"s{number}", "version": 1, "id": number + 1, "schema": "x" * 10_000} for number in range(1400)]
    (tmp_path / "export").write_text(json.dumps([*entries, {}]))
    assert "schema 1401: it needs a subject" in refusal(api, "schema import {}", tmp_path / "export", tmp_path)


def test_a_file_of_exactly_its_limit_is_read(api, tmp_path):
    (tmp_path / "client").write_text("#" * (1 << 20))
    assert "t" in strom(api.broker, "topic", "list", "--command-config", str(tmp_path / "client")).split()


def test_a_codec_lets_a_line_be_longer_than_a_batch(api):
    strom(api.broker, "produce", "packed", "--codec", "zstd", text="x" * (5 << 20))
    assert strom(api.broker, "consume", "packed", "--format", "%S") == str(5 << 20)


def test_the_reference_lists_these_limits():
    page = (Path(__file__).parents[4] / "docs/reference/command-line.md").read_text()
    listed = {(int(size), kind) for kind, size in re.findall(r"^\| (an? [^|:]+?)(?::[^|]*)? \| (\d+) MiB", page, re.MULTILINE)}
    assert set(WHOLE.values()) <= listed
