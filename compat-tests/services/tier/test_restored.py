"""A cluster loses all its disks, and a new one is made of what the S3 server has."""

import json
import signal
import subprocess

from lib.cluster import Cluster, Node, until
from lib.stores import BUCKET

from .records import SETTINGS, TOPIC, offline, status, strom, write

COUNT = 3000


def values(broker, count):
    words = ["kcat", "-b", broker.bootstrap, "-C", "-t", "t", "-p", "0", "-o", "beginning", "-c", str(count), "-f", "%o %s"]
    return subprocess.run(words, capture_output=True, check=True, timeout=120).stdout


def lose(settings):
    """Runs a cluster until its catalog is current. Returns the records of partition 0."""
    with Cluster.configured(3, settings) as cluster:
        strom(cluster, "topic", "create", "t", *TOPIC, "--replicas", "3", "--config", "retention.ms=987654321")
        write(cluster, COUNT)
        strom(cluster, "group", "reset", "--create", "readers", "--topic", "t", "--to-offset", "77", "--execute")
        until(lambda: all(row["waitingRecords"] < 420 for row in status(cluster)), "uploads", 60, pause=0.2)

        def is_current():
            _, told = offline(settings, "cluster", "restore", "--dry-run")
            return told["groups"] and all(each["notUploaded"]["endOffset"] == COUNT // 2 for each in told["partitions"])

        until(is_current, "the catalog", pause=0.2)
        return values(cluster, COUNT // 2)


def test_restored_cluster(server):
    """TI6: topics, settings, records and group offsets come back, and the new cluster grows."""
    settings = [*server.settings(), *SETTINGS, f"strom.tier=s3://{BUCKET}/lost"]
    assert "no catalog" in offline(settings, "cluster", "restore", "--dry-run")[1]
    written = lose(settings)
    first = Node([*settings, "strom.admin.listener=HTTP://127.0.0.1:0"])
    code, told = offline(settings, "cluster", "restore", "--data-dir", first.data)
    assert code == 0, told
    end = told["partitions"][0]["restored"]["endOffset"]
    assert end > 1000 and told["partitions"][0]["notUploaded"] == {"startOffset": end, "endOffset": COUNT // 2}, told
    assert "belongs to a cluster" in offline(settings, "cluster", "restore", "--data-dir", first.data)[1]
    with Cluster([first.start()]) as cluster:
        assert "987654321" in strom(first, "config", "describe", "--topic", "t")
        assert " 77 " in strom(first, "group", "describe", "readers")
        assert written.startswith(values(first, end))
        (traffic,) = json.loads(strom(first, "tier", "status", "--metrics", first.admin, "--json"))
        assert traffic["storedBytes"] > traffic["downloadedBytes"] > end * 10240, traffic
        second = cluster.join(settings)
        strom(first, "topic", "reassign", "t", "--to", str(second.node), "--wait")
        second.restart(signal.SIGKILL)
        write(cluster, 2)
        assert written.startswith(values(second, end)) and status(cluster)[0]["endOffset"] == end + 1
    verify(server, settings, told["oldCluster"])


def verify(server, settings, cluster):
    """TI7: a flipped bit and a missing object are found."""
    command = ["tier", "verify", "--cluster", cluster]
    assert offline(settings, *command)[0] == 0
    client = server.client()
    objects = client.list_objects_v2(Bucket=BUCKET, Prefix=f"lost/{cluster}/")["Contents"]
    flipped, gone = [each["Key"] for each in objects if each["Key"].endswith(".segment")][:2]
    body = bytearray(client.get_object(Bucket=BUCKET, Key=flipped)["Body"].read())
    body[100_000] ^= 1
    client.put_object(Bucket=BUCKET, Key=flipped, Body=body)
    client.delete_object(Bucket=BUCKET, Key=gone)
    for flags, states in (([], ["damaged", "missing"]), (["--quick"], ["missing"])):
        code, told = offline(settings, *command, *flags)
        assert code == 1 and [loss["state"] for each in told["partitions"] for loss in each["losses"]] == states, told
