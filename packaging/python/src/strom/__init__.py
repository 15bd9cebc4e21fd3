"""A Kafka broker for each test."""

from strom import lake
from strom._api import ApiError
from strom._broker import Broker
from strom._cluster import Cluster
from strom._commands import BrokerError
from strom._contents import Setting
from strom._deleting import delete, overwrite, truncate
from strom._faults import Fault
from strom._fixture import Fixture
from strom._index import Index, LookupFailed
from strom._records import Record
from strom._rows import read
from strom._sql import sql
from strom._writing import drop, write

__all__ = ["ApiError", "Broker", "BrokerError", "Cluster", "Fault", "Fixture", "Index", "LookupFailed", "Record", "Setting", "delete", "drop",
           "lake", "overwrite", "read", "sql", "truncate", "write"]
