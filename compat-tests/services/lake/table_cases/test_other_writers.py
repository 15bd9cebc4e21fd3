"""Other writers delete, rewrite, tag and roll back the rows of a table in an outside catalog. DuckDB judges what is left."""

import contextlib
import json
import os
import pathlib
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from lib import commands
from lib.cluster import until
from lib.lake import duck
from lib.strom import Broker
from pyiceberg.catalog.rest import RestCatalog
from pyiceberg.table import Table
from pyiceberg.transforms import IdentityTransform, VoidTransform

from ..outside_catalogs.gate import Gate
from ..outside_catalogs.mock import Mock
from ..outside_catalogs.writer import Writer
from .leftovers import await_none


class Shared(Writer):
    """The table `t`, for both of its writers."""

    def __init__(self, broker: Broker, gate: Gate, settings: Iterable[str]) -> None:
        self.broker = broker
        lines = ["value=string", "partition.by=none", "commit.interval.ms=3600000", *settings]
        self.strom("topic", "create", "t", "--partitions", "1", "--config", "strom.lake=iceberg", *(f"--config=strom.lake.{line}" for line in lines))
        self.flush()
        super().__init__(gate, "t")

    def strom(self, *words: str, code: int | None = 0, **more: Any) -> Any:
        return commands.run(self.broker, *words, code=code, seconds=None, **more)

    def flush(self) -> None:
        until(lambda: self.strom("lake", "flush", "t", code=None).returncode == 0, "a flush")

    def write(self, *files: Iterable[str]) -> None:
        for values in files:
            self.strom("produce", "t", text="\n".join(values))
            self.flush()

    def table(self) -> Table:
        return RestCatalog("outside", uri=self.gate.url, token=self.gate.token, **self.gate.catalog.properties).load_table("strom.t")

    def values(self) -> str:
        path = pathlib.Path(self.new_path("metadata.json"))
        path.write_text(self.metadata.model_dump_json())
        return "".join(sorted(value for value, in duck().execute(f"SELECT value FROM iceberg_scan('{path}')").fetchall()))

    def verified(self) -> list[int]:
        (found,) = json.loads(self.strom("lake", "verify", "t", "--json").stdout)
        return [found["rows"], found["comparedRows"], found["deletedRows"]]

    def merge(self, is_done: Callable[[], object]) -> None:
        """A new committer plans merges at once."""
        self.strom("config", "set", "--topic", "t", "strom.lake.maintenance.merge=true")
        self.broker.restart()
        until(lambda: self.flush() or is_done(), "the files merge", 60)


@contextlib.contextmanager
def shared(*settings: str, scheme: str = "file://") -> Iterator[Shared]:
    with Mock() as mock, Gate(mock) as gate:
        mock.store = scheme + mock.home.name
        with Broker([*mock.settings, f"strom.lake.catalog={gate.url}", f"strom.lake.catalog.token={gate.token}"]) as broker:
            yield Shared(broker, gate, settings)


def test_merges_leave_out_the_rows_that_others_have_deleted_even_during_the_merge() -> None:
    with shared("maintenance.merge=false", scheme="file:") as table:
        table.write("ab", "cd", "ef", "gh")
        files, answer, raced = table.files(), table.gate.answer, []
        table.delete_positions([(files[0], 0)], compression="gzip", data_page_version="1.0")
        table.delete_positions([(files[1], 1), (files[2], 0)], compression="none", use_dictionary=False)
        table.delete_values(["g", "k"], data_page_version="2.0")
        table.write("gi", "jk", "lm", "no")
        assert (found := (table.values(), table.verified(), len(table.files()))) == ("bcfghijklmno", [12, 12, 4], 8), found

        def race(method: str, path: str, headers: Any, body: bytes) -> Any:
            if b'"replace"' in body and not raced:
                table.delete_positions([(files[3], 1)])
                raced.append(True)
            return answer(method, path, headers, body)

        table.gate.answer = race
        table.merge(lambda: raced)
        table.merge(lambda: len(table.files()) == 1)
        assert (table.values(), table.verified(), table.files()[0]["record_count"]) == ("bcfgijklmno", [11, 11, 5], 11)
        assert [len(table.files(content)) for content in (1, 2)] == [1, 1]


def test_a_vector_leaves_with_its_file_and_an_unreadable_delete_holds_back_only_its_own() -> None:
    with shared("maintenance.merge=false") as table:
        table.write("ab", "c" + "x" * 8, *["de"] * 7)
        table.delete_positions([(table.files()[0], 0)], compression="brotli")
        table.delete_by_vector(table.files()[1], range(1, 9))
        table.merge(lambda: len(table.files()) == 2)
        assert (table.values(), len(table.files(1))) == ("bc" + "d" * 7 + "e" * 7, 1)
        assert table.verified() == [17, 15, 8]


def test_verify_reads_the_files_of_others_and_knows_what_they_have_removed() -> None:
    with shared("snapshot.retention.ms=0", "maintenance.expiry=false", scheme="") as table:
        table.write(map(str, range(70_000)), "ab", "cd")
        table.table().manage_snapshots().rollback_to_snapshot(table.metadata.current_snapshot().parent_snapshot_id).commit()
        layout = {"write.data.path": f"file:{table.new_path('a%20b')}/", "write.object-storage.enabled": "true"}
        table.table().transaction().set_properties(layout).commit_transaction()
        table.table().delete("value = '7'")
        rewritten = table.files()[-1]["file_path"]
        with table.table().update_spec() as update:
            update.add_field("value", VoidTransform(), "nothing")
        table.write("e")
        orc = pathlib.Path(table.new_path("orc"))
        orc.write_text("ORC")
        assert (found := table.verified()) == [70_002, 70_002, 3], found
        table.add(str(orc), content=0, file_format="ORC", record_count=1)
        table.strom("config", "set", "--topic", "t", "strom.lake.maintenance.expiry=true")
        until(lambda: table.flush() or len(table.metadata.snapshots) == 2, "all expire but the current and the rolled-back snapshot")
        assert table.verified()[:2] == [70_003, 70_002]
        table.strom("lake", "status", "--check")
        os.remove(rewritten.removeprefix("file:"))
        failed = table.strom("lake", "verify", "t", code=1)
        assert "69999 committed records have no row" in failed.stdout and "drop" not in failed.stderr, failed


def test_expiry_follows_the_policy_of_the_table_and_of_its_tags_and_branches() -> None:
    with shared("snapshot.retention.ms=0", "maintenance.expiry=false") as table:
        table.write(*"abcde")
        ids = [snapshot.snapshot_id for snapshot in table.metadata.snapshots][-5:]
        table.table().manage_snapshots().create_tag(ids[0], "audit", max_ref_age_ms=10**9).create_tag(ids[1], "brief", max_ref_age_ms=1).commit()
        table.table().manage_snapshots().create_branch(ids[2], "trial", max_snapshot_age_ms=1).commit()
        with table.gate.lock:
            table.metadata.refs["main"] = table.metadata.refs["main"].model_copy(update={"min_snapshots_to_keep": 2})
        before = {name: each for name, each in table.metadata.refs.items() if name != "brief"}
        table.write("f")
        table.strom("config", "set", "--topic", "t", "strom.lake.maintenance.expiry=true")
        until(lambda: table.flush() or [each.snapshot_id for each in table.metadata.snapshots][:-1] == ids[::2], "the others expire")
        assert table.metadata.refs == {**before, "main": before["main"].model_copy(update={"snapshot_id": table.metadata.current_snapshot_id})}


def test_erased_rows_leave_the_files_of_others_once_no_tag_keeps_them() -> None:
    for mode in "append", "upsert":
        with shared(f"mode={mode}", *["history=binlog"] * (mode == "upsert")) as table:
            table.write(["a", "Ann@secret"])
            if mode == "append":
                table.table().append(table.table().scan().to_arrow())
            table.table().manage_snapshots().create_tag(table.table().metadata.current_snapshot_id, "audit").commit()
            assert "tags and branches" in table.strom("lake", "delete", "t", "--where", "value like 'Ann%'", "--grace", "0", code=1).stderr
            assert table.values() == ("aa" if mode == "append" else "a")
            assert "tags and branches" in table.strom("lake", "status", "t", "--check", code=1).stdout
            until(lambda: [table.table().manage_snapshots().remove_tag("audit").commit()], "the tag is removed")
            table.broker.restart()
            await_none(table.gate.catalog.home.name, b"Ann@secret")


def test_settings_that_are_not_kept_are_reported() -> None:
    with shared() as table:
        assert "delta in strom.lake has no effect" in " ".join(table.strom("config", "set", "--topic", "t", "strom.lake=iceberg,delta").stderr.split())
        table.write("a")
        assert "has no effect" in table.strom("lake", "status", "--check").stdout
        with table.table().update_spec() as update:
            update.add_field("value", IdentityTransform(), "letter")
        table.write("b")
        assert "changed its partitions" in table.strom("lake", "status", "--check", code=1).stdout
