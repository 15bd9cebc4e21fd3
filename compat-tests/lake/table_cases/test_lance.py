"""The copy to Lance beside Lance's own maintenance, through erasures, and as a service. test_frames.py compares its rows."""

import datetime
import subprocess
import sys

import pytest

from .judges import NEVER, create
from .test_frames import PACKAGES, copy

pytestmark = [pytest.mark.long, PACKAGES]
TEXTS = (*NEVER, "strom.lake.value=string")


def put(shop, *words):
    shop.commit("t", *((word.encode(), word.encode()) for word in words))


def copied(shop, path, *more, table="t"):
    """Brings the copy up to date, and returns the warnings."""
    done = copy(shop.broker, table, path, *more)
    assert done.returncode == 0, done.stderr
    return done.stderr


def dataset(path):
    import lance

    return lance.dataset(path)


def values(path):
    return sorted(dataset(path).to_table(["value"])["value"].to_pylist())


def maintain(path):
    """Leaves one version, which the copier has not written."""
    dataset(path).optimize.compact_files()
    dataset(path).update_config({"maintained": str(dataset(path).version)})
    dataset(path).cleanup_old_versions(datetime.timedelta(0))
    assert len(dataset(path).versions()) == 1


@pytest.mark.parametrize("mode", ["append", "upsert"])
def test_a_copy_goes_on_after_compaction_and_clean_up(mode, shop, tmp_path):
    create(shop.broker, "t", *TEXTS, f"strom.lake.mode={mode}")
    put(shop, "a", "b")
    copied(shop, tmp_path)
    maintain(tmp_path)
    command = [sys.executable, "-m", "strom.lake", "lance", f"http://{shop.broker.admin}", "t", tmp_path, "--interval", "0.1"]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as follower:
        try:
            for word in "cde":
                put(shop, word)
                assert follower.stdout.readline(), "the follower has ended"
                maintain(tmp_path)
        finally:
            follower.kill()
    put(shop, "f")
    copied(shop, tmp_path)
    assert values(tmp_path) == list("abcdef")


def test_a_kill_between_the_rows_and_their_note_repeats_no_row_after_a_clean_up(shop, tmp_path):
    create(shop.broker, "t", *TEXTS)
    put(shop, "a")
    copied(shop, tmp_path)
    notes = dataset(tmp_path).schema_metadata
    put(shop, *"bcdef")
    copied(shop, tmp_path)
    dataset(tmp_path).update_schema_metadata(notes)
    maintain(tmp_path)
    put(shop, "g")
    copied(shop, tmp_path)
    assert values(tmp_path) == list("abcdefg")


def test_a_copy_of_an_earlier_release_gets_its_notes_at_the_next_start(shop, tmp_path):
    create(shop.broker, "t", *TEXTS)
    put(shop, "a")
    copied(shop, tmp_path)
    dataset(tmp_path).update_schema_metadata({}, replace=True)
    copied(shop, tmp_path)
    maintain(tmp_path)
    put(shop, "b")
    copied(shop, tmp_path)
    assert values(tmp_path) == ["a", "b"]
