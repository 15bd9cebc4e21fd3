"""Brokers with a catalog, and a bucket for their tables."""

import pytest
from confluent_kafka import Producer
from lib.lake_tables.judges import http
from lib.stores import BUCKET, KEY, SECRET

from .shop import Shop


class Bucket:
    """How the broker and each reader reach an S3 server."""

    def __init__(self, server):
        self.settings = [f"strom.lake.store=s3://{BUCKET}/tables", *server.settings()[1:]]
        self.for_iceberg = {"s3.endpoint": server.url, "s3.access-key-id": KEY, "s3.secret-access-key": SECRET, "s3.region": "us-east-1"}
        self.for_delta = {"endpoint": server.url, "access_key_id": KEY, "secret_access_key": SECRET, "region": "us-east-1", "allow_http": "true"}
        self.for_duckdb = (
            f"CREATE SECRET (TYPE s3, KEY_ID '{KEY}', SECRET '{SECRET}', ENDPOINT '127.0.0.1:{server.port}', URL_STYLE 'path', USE_SSL false)"
        )


@pytest.fixture
def s3(request):
    """The bucket for the parameter "bucket", and None for "folder"."""
    return Bucket(request.getfixturevalue("store")) if request.param == "bucket" else None


@pytest.fixture
def broker(broker_with):
    return broker_with(http(), seconds=60)


@pytest.fixture
def shop(broker, enter):
    return Shop(broker, enter(Producer({"bootstrap.servers": broker.bootstrap})))
