"""Many idle consumers that call themselves librdkafka: crowd.py TOPIC COUNT ADDRESS...

Broker N must lead partition N - 1. It prints `ready`, and then a consumer's number whenever that one was refused and has got metadata.
A real client has five threads, which is too many for a crowd.
"""
import asyncio
import struct
import sys

FETCH, METADATA, API_VERSIONS = 1, 3, 18


class Consumer:
    def __init__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.reader: asyncio.StreamReader = reader
        self.writer: asyncio.StreamWriter = writer

    async def call(self, key: int, version: int, body: bytes) -> bytes:
        self.writer.write(struct.pack(">ihhih", 10 + len(body), key, version, 0, 0) + body)
        return await self.reader.readexactly(int.from_bytes(await self.reader.readexactly(4), "big"))

    async def fetch(self, number: int, topic: str, partition: int) -> None:
        topics: bytes = struct.pack(">ih", 1, len(topic)) + topic.encode()
        fetch: bytes = struct.pack(">iiiib", -1, 500, 1, 1 << 20, 0) + topics + struct.pack(">iiqi", 1, partition, 0, 1 << 20)
        # The correlation id, the throttle time, the count of partitions and the partition's index stand before its error.
        error: int = 16 + len(topics)
        while True:
            if any((await self.call(FETCH, 4, fetch))[error:error + 2]):
                await self.call(METADATA, 1, topics)
                print(number, flush=True)


async def main(topic: str, count: int, addresses: list[str]) -> None:
    fetching: list[asyncio.Task[None]] = []
    for number in range(count):
        partition: int = number % len(addresses)
        consumer: Consumer = Consumer(*await asyncio.open_connection(*addresses[partition].split(":")))
        await consumer.call(API_VERSIONS, 3, b"\0\x0blibrdkafka\x072.16.0\0")
        fetching.append(asyncio.create_task(consumer.fetch(number, topic, partition)))
    print("ready", flush=True)
    await asyncio.gather(*fetching)


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1], int(sys.argv[2]), sys.argv[3:]))
