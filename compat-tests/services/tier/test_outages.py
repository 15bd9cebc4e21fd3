"""Many records pass through a small disk while the S3 server stands still, is slow, or returns errors."""

import contextlib
import hashlib
import os
import signal
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from lib.cluster import until
from lib.stores import Ceph, Moto

from .records import SETTINGS, read, strom, write

MIB = 1 << 20
#: How much is written, and for how long the server stands still.
SIZE = {Moto: {"mebibytes": 256, "seconds": 3}, Ceph: {"mebibytes": 2048, "seconds": 60}}


@contextlib.contextmanager
def troubled(server, link):
    """One trouble after the other, from the beginning of the block on."""

    def cause():
        gateway = server.processes[-1]
        link.rate = 2 * MIB
        time.sleep(1)
        link.rate = 0
        gateway.send_signal(signal.SIGSTOP)
        time.sleep(SIZE[type(server)]["seconds"])
        link.refuses = True
        gateway.send_signal(signal.SIGCONT)
        time.sleep(SIZE[type(server)]["seconds"] / 2)
        link.refuses = False

    thread = threading.Thread(target=cause)
    thread.start()
    try:
        yield
    finally:
        thread.join()


def read_with_kcat(broker, partition):
    words = ["kcat", "-b", broker.bootstrap, "-C", "-t", "t", "-p", str(partition), "-o", "beginning", "-e", "-q", "-f", "%s"]
    with subprocess.Popen(["timeout", "900", *words], stdout=subprocess.PIPE) as kcat:
        return hashlib.file_digest(kcat.stdout, "sha256").hexdigest()


def on_disk(broker):
    return sum(file.stat().st_size for number in range(2) for file in os.scandir(f"{broker.data}/t-{number}"))


@pytest.mark.occasional
def test_outages(server, link, broker_with):
    """The topic keeps 64 MiB on the disk. kcat and confluent-kafka read all of it."""
    count = SIZE[type(server)]["mebibytes"] * MIB // 10240
    settings = [*server.settings(), *SETTINGS, f"strom.tier.endpoint=http://127.0.0.1:{link.port}",
                f"remote.log.index.file.cache.total.size.bytes={64 * MIB}"]
    broker = broker_with(settings)
    strom(broker, "topic", "create", "t", "--partitions", "2", "--config", "remote.storage.enable=true",
          "--config", f"segment.bytes={8 * MIB}", "--config", f"local.retention.bytes={32 * MIB}")
    with troubled(server, link):
        written = write(broker, count)
    until(lambda: on_disk(broker) < 2 * (32 + 9) * MIB, "records leave the disk", 600, pause=0.2)
    with troubled(server, link), ThreadPoolExecutor() as pool:
        by_kcat = [pool.submit(read_with_kcat, broker, number) for number in range(2)]
        assert read(broker, count) == written
        assert {number: each.result() for number, each in enumerate(by_kcat)} == written
