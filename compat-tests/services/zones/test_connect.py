"""A worker of Kafka Connect, which appends to its client id, copies a file through a topic whose leader is in another zone."""

import contextlib
import json
import subprocess
import urllib.request
from pathlib import Path

import pytest
from lib import jars
from lib.cluster import free_ports, until
from lib.collector import scrape
from lib.strom import ROOT
from lib.zones import clients
from lib.zones.brokers import carried, on_loopback

pytestmark = [pytest.mark.long, pytest.mark.timeout(900)]

# The worker appends to its own id, which serves only the topics with its state. The connectors' clients do not inherit it.
IN_ZONE = {f"{client}client.id": "connect,diskless_az=b" for client in ("", "producer.", "consumer.")}
STORES = ("config", "offset", "status")


@contextlib.contextmanager
def worker(cluster, folder):
    """Runs a worker in distributed mode, and gives a function that starts one of Kafka's file connectors."""
    jars.install()
    jars.compile_java([Path(ROOT, "compat-tests/gateway/java/connect/SecurityHandler.java")], folder)
    address = f"http://127.0.0.1:{next(free_ports(1))}"
    settings = IN_ZONE | {"bootstrap.servers": cluster.bootstrap, "listeners": address, "group.id": "workers", "offset.flush.interval.ms": 500,
                          "plugin.discovery": "service_load", "exactly.once.source.support": "enabled"}
    settings |= {f"{store}.storage.topic": store for store in STORES}
    settings |= {f"{part}.converter": "org.apache.kafka.connect.storage.StringConverter" for part in ("key", "value")}
    (folder / "worker.properties").write_text("".join(f"{name}={value}\n" for name, value in settings.items()))
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def start(kind, options):
        body = json.dumps({"connector.class": f"org.apache.kafka.connect.file.FileStream{kind}Connector"} | options).encode()
        request = urllib.request.Request(f"{address}/connectors/{kind}/config", body, {"Content-Type": "application/json"}, method="PUT")
        until(lambda: opener.open(request, timeout=60).read(), f"the connector {kind}", 180, pause=1)

    command = [*jars.JAVA, "-cp", f"{folder}:{jars.LIBRARIES}", "org.apache.kafka.connect.cli.ConnectDistributed", folder / "worker.properties"]
    with subprocess.Popen(command) as process:
        try:
            yield start
        finally:
            process.kill()


def test_the_records_of_a_worker_and_of_its_connectors_go_through_the_store(tmp_path):
    source, sink = tmp_path / "source", tmp_path / "sink"
    lines = b"".join(clients.record("file", number) + b"\n" for number in range(500))
    source.write_bytes(lines)
    with on_loopback(racks="ab") as cluster:
        remote = "-p 1 -c diskless.enable=true -c strom.diskless.rack=a"
        cluster.strom(f"topic create t {remote}")
        for store in STORES:
            cluster.strom(f"topic create {store} {remote} -c cleanup.policy=compact")
        with worker(cluster, tmp_path) as start:
            start("Source", {"file": str(source), "topic": "t"})
            start("Sink", {"file": str(sink), "topics": "t"})
            until(lambda: sink.read_bytes() == lines, "the copy of the file", 180, pause=0.5)
        crossing = [series for node in cluster.nodes for series in scrape(node) if series.startswith("strom_zone_client_bytes_total")]
        assert not any(carried(cluster.nodes, way) for way in ("direct", "plain", "unknown")), "\n".join(crossing)
        assert carried(cluster.nodes, "store") > 2 * len(lines)
