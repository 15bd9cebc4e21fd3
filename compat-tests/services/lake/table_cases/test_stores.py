"""Tables in the tier, after a restore, and in a store that breaks."""

import json
import pathlib
import signal
import tempfile

from lib.cluster import Cluster, Node, until
from lib.lake import catalog
from lib.lake_tables.judges import FORMATS, agree, create, http, metrics, restore, rows_of, same, status, strom
from lib.lake_tables.orders import Orders
from lib.strom import Broker

from services.tier.records import SETTINGS


def test_a_table_begins_at_the_start_of_a_tiered_log(seed):
    """Its oldest records are only in the tier. After a restore the table is back with a suffix, beside a new one."""
    with tempfile.TemporaryDirectory() as folder:
        settings = [*SETTINGS, f"strom.tier=file://{folder}"]
        with Broker([*settings, *http()], seconds=60) as broker:
            create(broker, "orders", "remote.storage.enable=true", "segment.ms=100", "local.retention.bytes=1")
            orders = Orders([broker], "orders", seed)
            orders.write_all_versions()

            def has_left_the_disk():
                orders.write()
                return all(row["localStartOffset"] > 100 for row in strom(broker, "tier", "status"))

            until(has_left_the_disk, "old records are only in the tier", 120, pause=0.2)
            strom(broker, "topic", "delete-records", "orders:0", "--before", "5")
            orders.confirmed -= {b"%d" % (3 * offset) for offset in range(5)}
            expected = orders.expected()
            assert expected[0]["__offset"] == 5
            strom(broker, "config", "set", "--topic", "orders", FORMATS)
            agree(broker, "orders", expected)
            old = status(broker, "orders")
            assert old["location"].startswith(f"file://{folder}/lake/orders-") and old["lostOffsets"] == 0, old
            # The tier's catalog is written after the pointer, and names later topics too.
            create(broker, "later", "remote.storage.enable=true")
            until(lambda: "later" in json.dumps(restore(settings, "--dry-run")), "the tier's catalog has the table", 60, pause=0.2)
            broker.end(signal.SIGKILL)
        restored = Node([*settings, *http()])
        restore(settings, "--data-dir", restored.data)
        with Cluster([restored.start()]):
            until(lambda: strom(restored, "lake", "flush", "orders"), "a new table", 60)
            new, inherited = strom(restored, "lake", "status")
            assert (new["table"], new["state"], inherited["state"]) == ("orders", "active", "inherited")
            assert inherited["table"].startswith("orders__") and inherited["location"] == old["location"] != new["location"]
            same("pyiceberg", rows_of(catalog(restored).load_table(("strom", inherited["table"])).scan().to_arrow()), expected)
            assert new["rows"] == strom(restored, "lake", "verify", "orders")[0]["comparedRows"] > 100
            strom(restored, "lake", "drop", inherited["table"])
            assert len(strom(restored, "lake", "status")) == 1
            assert list(pathlib.Path(old["location"].removeprefix("file://")).glob("*.parquet"))


def test_a_broken_store_stops_no_producer(seed):
    """Status, metrics and the alert tell of it. Retention waits, so the table loses nothing."""
    def alerts():
        return [each for each in strom(broker, "cluster", "status")["problems"] if "failingLake" in each.values()]

    def starts(topic):
        return [each["first"] for each in strom(broker, "topic", "describe", topic)[0]["partitions"]]

    with tempfile.TemporaryDirectory() as home, Broker([*SETTINGS, *http(), f"strom.lake.store=file://{home}/store"], seconds=60) as broker:
        create(broker, "orders", FORMATS, "strom.lake.commit.interval.ms=100")
        create(broker, "plain")
        orders, plain = (Orders([broker], topic, seed) for topic in ("orders", "plain"))
        orders.write()
        until(lambda: status(broker, "orders")["rows"] == 40, "the first rows", 60)
        done = strom(broker, "lake", "flush", "orders")[0]["nextOffsets"]
        folder = pathlib.Path(status(broker, "orders")["location"].removeprefix("file://"))
        away = folder.rename(f"{home}/away")
        folder.touch()

        orders.write_all_versions()
        plain.write()
        expected = orders.expected()
        (alert,) = until(alerts, "the alert", 60, pause=0.2)
        assert "the table of orders cannot be written" in json.dumps(alert), alert
        strom(broker, "cluster", "status", "--check", code=1)
        (told,) = strom(broker, "lake", "status", "--check", code=1)
        assert told["error"] and told["lag"] >= len(expected) - 40, told
        assert strom(broker, "lake", "flush", "orders", code=1) == []
        page = metrics(broker)
        assert page["strom_lake_failing_tables"] == 1 and page["strom_lake_failures_total"] >= 3, page
        assert page['strom_lake_lag_offsets{topic="orders"}'] >= len(expected) - 40, page

        for topic in ("orders", "plain"):
            strom(broker, "config", "set", "--yes", "--topic", topic, "retention.ms=1")
        until(lambda: min(starts("plain")) > 0, "retention deletes the records of a topic without a table", 60, pause=0.2)
        assert all(start <= offset + 1 for start, offset in zip(starts("orders"), done)), starts("orders")
        strom(broker, "config", "delete", "--topic", "orders", "retention.ms")

        folder.unlink()
        away.rename(folder)
        until(lambda: strom(broker, "lake", "flush", "orders"), "the table is written again", 60, pause=0.2)
        same("pyiceberg", rows_of(catalog(broker).load_table("strom.orders").scan().to_arrow()), expected)
        until(lambda: not alerts() and metrics(broker)["strom_lake_failing_tables"] == 0, "the alert ends", 60, pause=0.2)
        assert strom(broker, "lake", "status", "--check")[0]["lostOffsets"] == 0
