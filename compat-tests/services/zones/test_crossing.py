"""Counts the bytes between three zones while clients in each of them write and read."""

import json
from concurrent.futures import ThreadPoolExecutor

import pytest
from confluent_kafka import Producer
from lib.cluster import until
from lib.zones import clients
from lib.zones.brokers import in_namespaces
from lib.zones.clients import MARKER, Java, options

pytestmark = pytest.mark.root
KIB = 1024


def share_that_crosses(cluster, jobs, record_bytes, has_zones):
    """Runs jobs side by side, each in its zone. Returns the crossed bytes as a share of those that the clients have moved."""
    before = cluster.network.crossed()
    with cluster.network.capture(MARKER) as marked, ThreadPoolExecutor(len(jobs)) as pool:
        for job in [pool.submit(cluster.in_zone, zone, function, options(cluster, zone * has_zones), *rest) for zone, function, *rest in jobs]:
            job.result()
    share = (cluster.network.crossed() - before) / record_bytes
    print(f"{share:.2%} of {record_bytes >> 20} MiB have crossed, {'with' if has_zones else 'without'} zones")
    assert bool(marked) != has_zones, f"{len(marked)} packets between zones have records"
    return share


def create(cluster):
    cluster.strom("topic create t -p 6 -c diskless.enable=true -c local.retention.bytes=0")
    cluster.strom("config set --group shared share.auto.offset.reset=earliest")


@pytest.mark.parametrize("has_zones", [True, False])
def test_records_cross_only_without_a_zone_in_the_id(has_zones):
    count = 20_000
    with in_namespaces() as cluster:
        create(cluster)
        jobs = [("a", clients.write, "a", count, 10_000), ("b", clients.read, "g", count)]
        share = share_that_crosses(cluster, jobs, 2 * count * KIB, has_zones)
        assert share < 0.02 if has_zones else share > 0.6


def test_little_crosses_for_the_small_batches_of_default_settings_and_the_metric_says_how_much():
    def write(settings):
        producer = Producer(settings | {"log_level": 0})
        for number in range(4000):
            producer.produce("t", MARKER.ljust(200), str(number))
            if number % 5 == 0:
                producer.poll(0.005)
        assert producer.flush(60) == 0

    with in_namespaces() as cluster:
        cluster.strom("topic create t -p 24 -c diskless.enable=true -c strom.diskless.rack=a")
        crossed = share_that_crosses(cluster, [("b", write)], 1 << 20, True) * (1 << 20)
        counted, batches = (cluster.nodes[0].metric(name) for name in ("strom_relay_network_bytes_total", 'strom_zone_bytes_total{way="store"}'))
        print(f"{crossed:.0f} bytes have crossed for {batches:.0f} bytes of batches, and the metric has {counted:.0f}")
        assert 0 < counted < batches / 5 and counted < crossed


@pytest.mark.long
@pytest.mark.timeout(1800)
@pytest.mark.parametrize(("has_zones", "mebibytes"), [(True, 1024), (False, 128)])
def test_a_gibibyte_is_read_live_and_from_the_tier(has_zones, mebibytes, tmp_path):
    java, total = Java(tmp_path), mebibytes * 1024
    with in_namespaces() as cluster:
        create(cluster)
        writers = [("a", java.run, "write", "a", total // 8, 1000), ("b", clients.write, "b", total // 2, 4000),
                   ("c", clients.write, "c", total * 3 // 8, 3000)]
        live = [("a", clients.read, "first", total), ("b", java.run, "read", "second", total), ("c", java.run, "share", "shared", total)]
        shares = [share_that_crosses(cluster, writers + live, 4 * total * KIB, has_zones)]
        if has_zones:
            until(lambda: all(row["waitingRecords"] < 70_000 for row in json.loads(cluster.strom("tier status --json"))), "the tier", 120, 1)
        cluster.strom("config set --group again share.auto.offset.reset=earliest")
        late = [("c", clients.read, "third", total), ("a", java.run, "read", "fourth", total), ("b", clients.share, "again", total)]
        shares.append(share_that_crosses(cluster, late, 3 * total * KIB, has_zones))
        assert max(shares) < 0.02 if has_zones else min(shares) > 0.6


@pytest.mark.occasional
def test_ten_live_groups_cause_no_more_requests_to_the_store_than_one():
    """The writer is in the leader's zone, so all parcels and downloads are those of the readers."""
    with in_namespaces() as cluster:
        figures = []
        for groups in 1, 10:
            topic, count = f"t{groups}", 4000
            cluster.strom(f"topic create {topic} -p 6 -c diskless.enable=true -c strom.diskless.rack=a")
            series = ["strom_relay_downloads_total", "strom_relay_parcels_total", "strom_wal_objects_total"]
            with ThreadPoolExecutor(groups) as pool:
                readers = [pool.submit(cluster.in_zone, "b", clients.read, options(cluster, "b"), f"{topic}-{number}", count + 360, topic)
                           for number in range(groups)]
                cluster.in_zone("a", clients.write, options(cluster, "a"), "first", 360, topic=topic)
                carried = 'strom_zone_bytes_total{way="store"}'
                until(lambda least=(groups * 360 + (groups > 1) * (count + 360)) * KIB, carried=carried: cluster.nodes[0].metric(carried) > least,
                      "all groups are live", 60, 0.1)
                before = [sum(node.metric(name) for node in cluster.nodes) for name in series]
                cluster.in_zone("a", clients.write, options(cluster, "a"), "second", count, 1000, topic)
                for reader in readers:
                    reader.result()
            downloads, parcels, objects = (sum(node.metric(name) for node in cluster.nodes) - old for name, old in zip(series, before))
            figures.append((downloads + parcels) / objects)
        print(f"requests for each object of the write-ahead log: {figures}")
        assert 0.5 < figures[1] <= 1 and figures[0] <= 1
