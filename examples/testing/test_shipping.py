"""Five tests of shipping.py. They need the packages strom, faststream[kafka] and pytest."""

import pytest
import shipping

pytestmark = [pytest.mark.anyio, pytest.mark.parametrize("anyio_backend", ["asyncio"])]
TEA = {"id": "o-1", "grams": 250}
PIANO = {"id": "o-2", "grams": 200_000}


@pytest.fixture
async def broker(strom):
    broker = strom(topics=["orders", "shipments"])
    async with shipping.service(broker.bootstrap) as service:
        await service.start()
        await broker.aio.wait_for_members("shipping")
        yield broker


async def test_an_order_is_shipped(broker):
    broker.produce("orders", TEA)
    (shipment,) = await broker.aio.wait_for_records("shipments")
    assert (shipment.key, shipment.json) == (b"o-1", {"by": "post"})


async def test_a_heavy_order_goes_by_truck(broker):
    broker.produce("orders", TEA, PIANO)
    (shipment,) = await broker.aio.wait_for_records("shipments", where="by = 'truck'")
    assert shipment.key == b"o-2"


async def test_an_unreadable_order_is_skipped(broker):
    broker.produce("orders", "tea, please", PIANO)
    # aiokafka commits every five seconds.
    await broker.aio.wait_for_commits("shipping")
    assert [shipment.key for shipment in await broker.aio.wait_for_records("shipments")] == [b"o-2"]


async def test_a_shipment_is_sent_again_after_an_error(broker):
    with broker.fault("Produce", error="NOT_LEADER_OR_FOLLOWER", topic="shipments"):
        broker.produce("orders", TEA, PIANO)
        shipments = await broker.aio.wait_for_records("shipments", 2)
    assert [shipment.key for shipment in shipments] == [b"o-1", b"o-2"]


async def test_the_next_order_waits_until_a_shipment_is_confirmed(broker):
    with broker.fault("Produce", "hold", topic="shipments") as confirmation:
        broker.produce("orders", TEA, PIANO)
        await confirmation.aio.wait()
        assert len(broker.consume("shipments")) == 1
    await broker.aio.wait_for_records("shipments", 2)
