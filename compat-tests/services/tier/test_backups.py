"""A cluster comes back from a backup of its disk, or from the object store alone."""

import shutil

from lib.cluster import Cluster, Node, until
from lib.stores import BUCKET, Server

from .records import COLD_TOPIC, SETTINGS, advice, offline, status, strom, upload


def test_backup(server: Server) -> None:
    """TI11: a copy of the disk and the original both report the other, until the operator calls one dead."""
    settings = [*server.settings(), *SETTINGS, f"strom.tier=s3://{BUCKET}/copied"]
    original = Node(settings)
    with Cluster([original.start()]) as both:
        strom(original, "topic", "create", "t", *COLD_TOPIC)
        upload(original, 10)
        original.end()
        copy = Node(settings)
        shutil.copytree(original.data, copy.data, dirs_exist_ok=True)
        original.start()
        upload(original, 10)
        both.nodes.append(copy.start())
        until(lambda: advice(copy), "the report of the copy", 60, pause=0.2)
        copy.end()
        original.restart()
        original.settings = [*settings, until(lambda: advice(original), "the report of the original", 60, pause=0.2)]
        original.restart()
        objects = server.client().list_objects_v2
        until(lambda: sum("/history/" in each["Key"] for each in objects(Bucket=BUCKET, Prefix="copied/")["Contents"]) == 1
              and not advice(original), "the end of the copy's marks", 60, pause=0.2)


def test_kept_retention(server: Server) -> None:
    """TI6: a restored topic keeps the retention of the old broker's settings, whatever the new one has."""
    settings = [*server.settings(), *SETTINGS, f"strom.tier=s3://{BUCKET}/kept"]
    with Cluster.joined(1, [*settings, "log.retention.ms=-1"]) as cluster:
        strom(cluster, "topic", "create", "t", *COLD_TOPIC)
        upload(cluster.nodes[0], 10)
        until(lambda: offline(settings, "cluster", "restore", "--dry-run")[1]["keptRetention"], "the catalog", 60, pause=0.2)
    new = Node([*settings, "log.retention.ms=1"])
    code, told = offline(settings, "cluster", "restore", "--data-dir", new.data)
    assert code == 0 and told["keptRetention"] == {"t": {"retention.ms": "-1"}}, told
    with Cluster([new.start()]):
        upload(new, 2)
        assert [row["startOffset"] for row in status(new)] == [0, 0]
