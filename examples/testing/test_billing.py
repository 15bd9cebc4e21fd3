"""Five tests of billing.py. They need the packages strom, confluent-kafka and pytest."""

from concurrent.futures import ThreadPoolExecutor
from threading import Event

import billing
import pytest

ORDER = {"count": 2, "price": 3}


@pytest.fixture
def broker(strom):
    broker, stop = strom(topics=["orders", "invoices", "rejected"], num_partitions=3), Event()
    with ThreadPoolExecutor() as threads:
        service = threads.submit(billing.run, broker.bootstrap, stop)
        try:
            broker.wait_for_members("billing")
            yield broker
        finally:
            stop.set()
            service.result()


def test_an_order_gets_its_invoice(broker):
    broker.produce("orders", ORDER, key="o-1")
    (invoice,) = broker.wait_for_records("invoices")
    assert (invoice.key, invoice.json) == (b"o-1", {"total": 6})


def test_each_order_is_billed_once(broker):
    broker.produce("orders", *[ORDER] * 20)
    broker.wait_for_commits("billing")
    assert len(broker.consume("invoices")) == 20


def test_an_unreadable_order_does_not_stop_the_next(broker):
    broker.produce("orders", "tea, please", ORDER, key="o-1")
    broker.wait_for_records("invoices", where="total = 6")
    assert [(record.text, record.headers) for record in broker.consume("rejected")] == [("tea, please", [("reason", b"unreadable")])]


def test_an_invoice_outlives_a_failed_disk(broker):
    with broker.fault("Produce", error="KAFKA_STORAGE_ERROR", topic="invoices"):
        broker.produce("orders", ORDER)
        broker.wait_for_commits("billing")
    assert len(broker.consume("invoices")) == 1


def test_an_order_whose_invoice_is_refused_is_not_lost(broker):
    with broker.fault("Produce", error="INVALID_RECORD", topic="invoices"):
        broker.produce("orders", ORDER)
        (rejected,) = broker.wait_for_records("rejected")
    assert (rejected.json, rejected.headers) == (ORDER, [("reason", b"INVALID_RECORD")])
