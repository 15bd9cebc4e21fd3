"""`STROM=PROGRAM python -m tables.meaning.write_archive` writes the archive in Tests/Golden/fields with the release."""

import tarfile

from lib.api import Api
from lib.strom import Broker

from .test_released import ARCHIVE, SETTINGS, begin

if __name__ == "__main__":
    with Broker(SETTINGS, seconds=60) as broker:
        begin(Api(broker), partitions=1)
        assert broker.end() == 0
        ARCHIVE.parent.mkdir(exist_ok=True)
        with tarfile.open(ARCHIVE, "w:xz") as file:
            # RocksDB's log of its own work is no data.
            file.add(broker.data, "data", filter=lambda entry: None if entry.name.endswith("/LOG") else entry)
