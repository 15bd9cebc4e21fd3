"""A disk that takes longer for the state of share groups than the broker waits for it."""

import subprocess
from pathlib import Path

import pytest
from conformance.lib.shares import Queue, Worker, counted, parts
from lib.strom import ROOT, Broker

LATEST = {"share.auto.offset.reset": None}


class BrokerWithDrive(Broker):
    """The syncs of its share state wait while the file `hanging` exists."""

    def __init__(self):
        super().__init__(["share.coordinator.write.timeout.ms=300", "strom.journal.bytes=0", "strom.sync.threads=8"])
        self.hanging, self.library = Path(self.home, "hanging"), f"{self.home}/bad-drive.so"
        subprocess.run(["cc", "-shared", "-fPIC", "-o", self.library, Path(ROOT, "compat-tests/lib/bad-drive.c")], check=True)

    def command(self):
        drive = [f"BAD_DRIVE={self.data}/__share_group_state", f"BAD_DRIVE_STATE={self.home}"]
        return ["env", f"LD_PRELOAD={self.library}", *drive, *super().command()]


@pytest.fixture(scope="module")
def broker():
    with BrokerWithDrive() as broker:
        yield broker


def test_a_group_begins_at_its_subscription_although_that_is_stored_late(broker):
    Queue(LATEST, to=broker.bootstrap).worker()
    queue, other = Queue(LATEST, to=broker.bootstrap).put(2), Queue(to=broker.bootstrap)
    worker = Worker(queue)
    broker.hanging.touch()
    try:
        worker.join()
        for _ in range(2):
            # Each time that this write gives up, that of the group's start has done so too.
            answer = other.reset({0: 0})
            assert answer["ErrorCode"] or parts(answer)[0]["ErrorCode"], answer
            queue.put(1)
            worker.beat()
    finally:
        broker.hanging.unlink()
    worker.comes_to(bool)
    worker.gets(counted([2, 3]))
