"""A Kafka broker for each test."""

from strom import lake
from strom._broker import Broker, BrokerError, Setting
from strom._cluster import Cluster
from strom._fixture import Fixture
from strom._index import Index, LookupFailed

__all__ = ["Broker", "BrokerError", "Cluster", "Fixture", "Index", "LookupFailed", "Setting", "lake"]
