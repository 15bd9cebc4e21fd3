"""Maintenance keeps up with many small commits."""

import time

import pytest
from confluent_kafka import Producer
from lib.cluster import until
from lib.lake import attached, catalog
from lib.lake_tables.judges import added_rows, create, metrics, strom
from lib.lake_tables.orders import DAY_MS

MINUTES, PARTITIONS = 1440, 100


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_a_days_trickle_into_100_partitions_leaves_fewer_than_50_files(broker):
    """From noon to noon each partition gets a record a minute, and each minute a commit. The limit holds for every snapshot."""
    noon, most = (int(time.time() * 1000) // DAY_MS - 2) * DAY_MS + DAY_MS // 2, 0
    create(broker, "trickle", "strom.lake=iceberg", "strom.lake.value=string", "strom.lake.commit.interval.ms=100", partitions=PARTITIONS)
    producer = Producer({"bootstrap.servers": broker.bootstrap, "enable.idempotence": True})
    for minute in range(MINUTES):
        for partition in range(PARTITIONS):
            producer.produce("trickle", f"{partition} {minute}", partition=partition, timestamp=noon + 60_000 * minute)
        assert producer.flush(60) == 0
        until(lambda: added_rows([broker]) == PARTITIONS * (minute + 1), f"the commit of minute {minute}", 60, pause=0.03)
        if minute % 60 == 59:
            table = catalog(broker).load_table("strom.trickle")
            most = max(most, *(int(snapshot.summary["total-data-files"]) for snapshot in table.snapshots()))
            assert most < 50, f"{most} files after {minute + 1} minutes"
    files, commits = len(list(table.scan().plan_files())), int(metrics(broker)["strom_lake_commits_total"])
    print(f"{commits} commits leave {files} files; no snapshot had more than {most}", flush=True)
    assert commits >= MINUTES and files <= most and len(table.snapshots()) <= 1000
    fits = f"value = __partition || ' ' || __offset AND epoch_ms(__timestamp) = {noon} + 60000 * __offset"
    counts = attached(broker).execute(f"SELECT count(*), count(DISTINCT value) FILTER ({fits}) FROM lake.strom.trickle").fetchone()
    assert counts == (MINUTES * PARTITIONS,) * 2, counts
    assert strom(broker, "lake", "verify", "trickle")[0]["comparedRows"] == MINUTES * PARTITIONS
