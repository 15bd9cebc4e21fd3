"""Clusters with a broker in each of three zones."""

import contextlib
from concurrent.futures import ThreadPoolExecutor
from unittest.mock import patch

from confluent_kafka.admin import AdminClient

from lib import commands
from lib.cluster import Cluster, Node, relay_settings, until
from lib.collector import ADMIN, scrape
from lib.diskless import CLUSTER_ID, SETTINGS, Nodes, cluster_id
from lib.stores import SlowStore

from .network import STORE_HOST, ZONES, host, zones


def total(nodes, series):
    return sum(scrape(node).get(series, 0) for node in nodes)


def carried(nodes, way):
    """The bytes of records that have taken a way between these brokers and their clients."""
    return total(nodes, f'strom_zone_bytes_total{{way="{way}"}}')


@contextlib.contextmanager
def on_loopback(*settings, racks=ZONES):
    """Gives started brokers with a folder as their store."""
    with Nodes(ADMIN, *settings) as cluster:
        for zone in racks:
            cluster.add(*relay_settings(zone))
        cluster.start()
        yield cluster


class ZonedNode(Node):
    """A broker that is alone in its zone's namespace, so its ports are free."""

    def __init__(self, network, zone, settings):
        address = f"PLAINTEXT://{host(zone)}:9092"
        super().__init__([*settings, *relay_settings(zone, range(9100, 9104)), f"listeners={address}", f"advertised.listeners={address}"])
        self.network, self.zone = network, zone

    @property
    def bootstrap(self):
        return f"{host(self.zone)}:9092"

    def start(self):
        with self.network.inside(self.zone):
            return super().start()

    def metric(self, series):
        with self.network.inside(self.zone):
            return scrape(self)[series]


class ZonedCluster(Cluster):
    """Three voters in their namespaces, with a slow store."""

    def __init__(self, network, store, settings):
        voters = ",".join(f"{number}@{host(zone)}:9092" for number, zone in enumerate(ZONES, 1))
        shared = [*SETTINGS, ADMIN, *store.settings(), f"controller.quorum.voters={voters}", "broker.session.timeout.ms=9000",
                  "broker.heartbeat.interval.ms=2000", *settings]
        super().__init__([ZonedNode(network, zone, [*shared, f"node.id={number}"]) for number, zone in enumerate(ZONES, 1)])
        self.network, self.store = network, store

    def start(self):
        with ThreadPoolExecutor(len(self.nodes)) as pool:
            list(pool.map(ZonedNode.start, self.nodes))

    def strom(self, line):
        with self.network.inside(ZONES[0]):
            return commands.strom(self, *line.split())

    def await_fencing(self, node):
        other = self.others(node.node)[0]
        admin = self.in_zone(other.zone, AdminClient, {"bootstrap.servers": other.bootstrap, "log_level": 0})
        until(lambda: node.node not in admin.list_topics(timeout=0.5).brokers, "the fencing", 60, 0.1)

    def await_health(self):
        until(lambda: self.strom("cluster status --check"), "no problem", 90, 0.5)

    def in_zone(self, zone, function, *arguments, **options):
        with self.network.inside(zone):
            return function(*arguments, **options)


@contextlib.contextmanager
def in_namespaces(*settings):
    with (zones() as network, patch.object(SlowStore, "host", STORE_HOST), SlowStore() as store, cluster_id(CLUSTER_ID),
          ZonedCluster(network, store, settings) as cluster):
        cluster.start()
        try:
            yield cluster
        except BaseException:
            for node in cluster.nodes:
                print(f"The log of node {node.node} ends with:\n{node.last_words()}")
            raise
