"""What a Produce costs a broker."""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import struct
import time
from typing import Any

from conformance.lib import wire
from conformance.lib.broker import Connection

from . import proc

#: So many requests are in flight.
DEPTH = 5


def cpu_of_request(broker: Any, topic: str, records: bytes, seconds: float) -> float:
    """Sends the batch for so long, and returns the broker's microseconds of CPU for each request."""
    data = [{"Name": topic, "PartitionData": [{"Index": 0, "Records": records}]}]
    body = wire.api("Produce").encode_request(8, {"TransactionalId": None, "Acks": 1, "TimeoutMs": 30_000, "TopicData": data})
    head = struct.pack(">hhih", 0, 8, 1, -1)
    with Connection(broker.bootstrap) as connection:
        first = connection.call("Produce", 8, raw=body)["Responses"][0]["PartitionResponses"][0]
        assert first["ErrorCode"] == 0, first
        frames = (struct.pack(">i", len(head + body)) + head + body) * DEPTH
        before, end, count = proc.cpu_seconds(broker.pid)[1], time.monotonic() + seconds, 0
        while time.monotonic() < end:
            connection.socket.sendall(frames)
            for _ in range(DEPTH):
                code = connection.receive_frame()[18 + len(topic):][:2]
                assert code == bytes(2), code
            count += DEPTH
        return float(proc.cpu_seconds(broker.pid)[1] - before) / count * 1e6
