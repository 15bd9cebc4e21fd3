"""Opens the data directory that a released broker has left in a power loss, in Tests/Golden/services.

`STROM=PROGRAM python -m operations.procedures.test_golden_services NAME` adds the archive of that build.

The directory has records that are only in the journal, schemas, a table, an upsert table, an index and a queue.
Each must give what it had, and then go on.
"""

import functools
import glob
import json
import os
import sys
import tarfile

import pytest
from lib import power
from lib.lake import attached
from lib.operating.console import strom
from lib.strom import ROOT, Broker

pytestmark = pytest.mark.smoke
ARCHIVES = f"{ROOT}/Tests/Golden/services"
# Nothing may expire, however old the archives become.
SETTINGS = [*power.SETTINGS, "strom.admin.services=all",
            "log.retention.ms=-1", "offsets.retention.minutes=2000000000",
            "offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1"]


def write(archive: str) -> None:
    with Broker(SETTINGS, seconds=60) as broker:
        run = functools.partial(strom, broker)
        run("topic create sales --partitions 1 --config strom.lake=iceberg")
        run(f"schema add sales-value {ROOT}/examples/lake/order.avsc")
        run("produce sales --schema", '{"item": "tea", "price": 2.5}\n')
        run("topic create people --partitions 1 --config cleanup.policy=compact --config strom.index=key "
            "--config strom.lake=iceberg")
        run("produce people -K :", "ann:Bern\nbob:Graz\nann:Oslo\n")
        assert run("get people ann") == "Oslo\n"
        run("lake flush sales people")
        run("topic create jobs --partitions 1")
        run("config set --group workers share.auto.offset.reset=earliest")
        run("produce jobs", "done\n")
        assert run("consume jobs --share workers") == "done\n"
        # The tables and the queue are behind their logs.
        run("produce jobs", "waiting\n")
        run("produce sales --schema", '{"item": "coffee", "price": 4}\n')
        run(f"topic create {power.TOPIC} --partitions {power.PARTITIONS}")
        rounds = len(power.lose_power(broker))
        os.makedirs(ARCHIVES, exist_ok=True)
        with tarfile.open(archive, "w:xz", pax_headers={"comment": str(rounds)}) as file:
            # RocksDB's log of its own work is no data.
            file.add(broker.data, "data", filter=lambda entry: None if entry.name.endswith("/LOG") else entry)


@pytest.mark.parametrize("archive", sorted(glob.glob(f"{ARCHIVES}/*.tar.xz")), ids=os.path.basename)
def test_released_services_go_on(archive: str) -> None:
    broker = Broker(SETTINGS, seconds=60)
    with tarfile.open(archive) as file:
        file.extractall(broker.home)
        rounds = int(file.pax_headers["comment"])
    assert power.format_of(broker) == 2, "the archive has no journal"
    with broker:
        run = functools.partial(strom, broker)
        power.check_records(broker, [b"round-%d" % number for number in range(rounds)])
        assert [json.loads(line)["item"] for line in run("consume sales --decode").splitlines()] == ["tea", "coffee"]
        assert run("get people ann") == "Oslo\n"
        assert run("consume jobs --share workers") == "waiting\n"
        run("produce sales --schema", '{"item": "milk", "price": 1}\n')
        run("produce people -K :", "bob:Ulm\n")
        assert run("get people bob") == "Ulm\n"
        run("lake flush sales people")
        run("lake verify sales people")
        rows = attached(broker).execute
        assert rows("SELECT item FROM lake.strom.sales ORDER BY __offset").fetchall() == [("tea",), ("coffee",), ("milk",)]
        assert rows("SELECT __offset FROM lake.strom.people ORDER BY 1").fetchall() == [(2,), (3,)]
        run("cluster status --check")


if __name__ == "__main__":
    write(f"{ARCHIVES}/{sys.argv[1]}.tar.xz")
