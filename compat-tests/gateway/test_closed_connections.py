"""The log and a metric say why the broker has closed a connection."""

import re
import struct
from pathlib import Path

from conformance.lib.broker import connect
from lib.records import request, served
from lib.strom import ROOT


def header(key, version, client):
    return struct.pack(">hhih", key, version, 1, len(client)) + client.encode()


def test_each_client_is_logged_once_and_each_connection_is_counted():
    with served() as api:
        def is_closed(frame, size=None):
            with connect(to=api.broker.bootstrap) as connection:
                connection.send_frame(frame, size)
                return connection.is_closed(60)

        for frame in *[header(0, 1, "gateway")] * 3, header(19, 0, "playbook"), header(999, 0, "future"), header(3, 1, "broken"):
            assert is_closed(frame)
        assert is_closed(b"", -1)
        with connect(to=api.broker.bootstrap) as connection:
            connection.call("ApiVersions", 0)

        with request(api, "/metrics") as answer:
            counts = dict(re.findall(r'^strom_connections_closed_total\{reason="(.*)"\} (\d+)', answer.read().decode(), re.M))
        assert {reason: count for reason, count in counts.items() if count != "0"} == {
            "unsupported-version": "4", "unsupported-request": "1", "malformed": "1", "request-size": "1"}
        page = Path(ROOT, "docs/how-to/operations.md").read_text().split("## Closed connections")[1]
        assert [reason for reason in counts if f"`{reason}`" not in page] == []

        assert api.broker.says("reason=request-size")
        lines = [line for line in Path(api.broker.home, "log").read_text().splitlines() if "a connection was closed" in line]
        assert len(lines) == 5, lines
        for words in ("reason=unsupported-version", "client=gateway", "Produce 1"), ("client=playbook", "CreateTopics 0"), ("reason=malformed", "client=broken"):
            assert any(all(word in line for word in (*words, "peer=127.0.0.1:")) for line in lines), (words, lines)
