"""Topics whose old records are in an S3 server."""

import shutil
import signal

from confluent_kafka.admin import AdminClient
from lib.cluster import Cluster, until
from lib.stores import Server

from .records import SETTINGS, TOPIC, read, status, strom, write


def test_records_leave_the_disk(server: Server, broker_with, count: int = 8000) -> None:
    """Records leave the disk, and clients read them from the server, also after a restart."""
    broker = broker_with([*server.settings(), *SETTINGS])
    strom(broker, "topic", "create", "t", *TOPIC)
    written = write(broker, count)
    until(lambda: all(row["localStartOffset"] > count // 4 for row in status(broker)), "records leave the disk", 60, pause=0.2)
    until(lambda: all(row["waitingRecords"] < 1000 for row in status(broker)), "the closed segments are uploaded", 60, pause=0.2)
    assert all(row["startOffset"] == 0 for row in status(broker)), status(broker)
    assert read(broker, count) == written
    broker.restart()
    assert read(broker, count) == written
    # A start without the object store deletes nothing there.
    with_store, broker.settings = broker.settings, SETTINGS
    broker.restart()
    broker.settings = with_store
    broker.restart()
    assert read(broker, count) == written


def test_killed_leaders(server: Server, count: int = 4000) -> None:
    """Leaders are killed, and one loses its disk; clients read everything from those that follow them."""
    with Cluster.configured(3, [*server.settings(), *SETTINGS]) as cluster:
        strom(cluster, "topic", "create", "t", *TOPIC, "--replicas", "3")
        written = write(cluster, count)
        until(lambda: all(row["localStartOffset"] > 0 for row in status(cluster)), "records leave the disk", 60, pause=0.2)
        metadata = AdminClient({"bootstrap.servers": cluster.bootstrap})
        for loses_disk in (False, True, False):
            leader = cluster.node(metadata.list_topics("t", timeout=20).topics["t"].partitions[0].leader)
            leader.end(signal.SIGKILL)
            if loses_disk:
                shutil.rmtree(leader.data)
            assert read(cluster, count) == written
            leader.start()
