"""A backup or a copy of the data directory meets a table that has gone on without it."""

import shutil
import subprocess
import tempfile

from lib.cluster import until
from lib.commands import run
from lib.lake_tables.judges import FORMATS, NEVER, agree, create, fails, http, status, strom
from lib.lake_tables.orders import Orders
from lib.strom import Broker, binary
from strom import lake


def test_a_copy_leaves_the_table_to_the_original(seed):
    """It commits nothing, and its drop deletes nothing. A backup can take the table over as the manual says."""
    with tempfile.TemporaryDirectory() as home:
        original, copy, backup = (Broker([*http(), f"strom.lake.store=file://{home}"], seconds=60) for _ in range(3))
        with original:
            create(original, "orders", FORMATS)
            orders = Orders([original], "orders", seed)
            orders.write()
            until(lambda: strom(original, "lake", "flush", "orders"), "a flush", 60)
            early = orders.expected()
            original.end()
            for broker in (copy, backup):
                shutil.copytree(original.data, broker.data)
            original.start()
            orders.write_all_versions()
            until(lambda: strom(original, "lake", "flush", "orders"), "a flush", 60)
            folder = status(original, "orders")["location"].removeprefix("file://")
            with copy:
                until(lambda: "does not know" in (status(copy, "orders")["error"] or ""), "the copy's error", 60, pause=0.2)
                strom(copy, "config", "delete", "--topic", "orders", "strom.lake")
                assert "loses the table too" in " ".join(run(copy, "lake", "drop", "orders", code=0).stderr.split())
                assert copy.says("dropped a table")
            agree(original, "orders", orders.expected())
        with backup:
            strom(backup, "config", "set", "--topic", "orders", "strom.lake=iceberg")
            for name in ("_delta_log", "commits"):
                shutil.rmtree(f"{folder}/{name}")
            until(lambda: strom(backup, "lake", "flush", "orders"), "the backup's first commit", 60)
            strom(backup, "config", "set", "--topic", "orders", FORMATS)
            agree(backup, "orders", early)


def test_follow_refuses_a_position_that_a_backup_has_lost(broker):
    """The restored table gives the same epoch and offsets to other records."""
    def add(values):
        subprocess.run([binary(), "produce", "t", "-b", broker.bootstrap], input="\n".join(values), text=True, check=True)

    def behind(batch):
        start = batch and lake.Position.from_properties(batch.position.to_properties())
        return next(lake.follow(f"http://{broker.admin}", "t", start=start, wait=False, patience=0), None)

    create(broker, "t", *NEVER, "strom.lake.value=string", partitions=1)
    add("a")
    kept = behind(None)
    broker.end()
    backup = shutil.copytree(broker.data, f"{broker.home}/backup")
    broker.start()
    add("b")
    lost = behind(kept)
    broker.end()
    shutil.rmtree(broker.data)
    shutil.move(backup, broker.data)
    broker.start()
    fails("restored backup", lambda: behind(lost))
    add("xy")
    fails("restored backup", lambda: behind(lost))
    assert behind(kept).rows["value"].to_pylist() == ["x", "y"]
