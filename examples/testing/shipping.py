"""A service in FastStream, with default settings: it writes a shipment for each order. test_shipping.py tests it."""

import asyncio
import sys

from faststream import FastStream  # type: ignore[import-not-found, unused-ignore]
from faststream.kafka import KafkaBroker  # type: ignore[import-not-found, unused-ignore]
from pydantic import BaseModel  # type: ignore[import-not-found, unused-ignore]


class Order(BaseModel):  # type: ignore[misc, unused-ignore]
    id: str
    grams: int


def service(bootstrap: str) -> KafkaBroker:
    kafka: KafkaBroker = KafkaBroker(bootstrap)

    @kafka.subscriber("orders", group_id="shipping")  # type: ignore[misc, untyped-decorator, unused-ignore]
    async def ship(order: Order) -> None:
        await kafka.publish({"by": "truck" if order.grams > 30_000 else "post"}, "shipments", key=order.id.encode())

    return kafka


if __name__ == "__main__":
    asyncio.run(FastStream(service(sys.argv[1])).run())
