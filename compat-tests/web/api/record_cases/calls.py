"""The calls of the REST Proxy and for dead letters, which are tested on one broker and on three."""

import contextlib
import http.client
import json
from collections.abc import Callable, Iterator

from lib.api import Api
from lib.records import request


def v2(api, topic, kind, *records, **more):
    headers = {"Content-Type": f"application/vnd.kafka.{kind}.v2+json", "Accept": "application/vnd.kafka.v2+json"}
    with request(api, f"/topics/{topic}", json.dumps({"records": records} | more), headers) as answer:
        return answer.status, json.load(answer)


def v3(api, topic, *requests, rest=""):
    with request(api, f"/v3/clusters/c/topics/{topic}/records", "".join(map(json.dumps, requests)) + rest) as answer:
        assert answer.status == 200
        return [json.loads(line) for line in answer]


@contextlib.contextmanager
def streaming(api: Api, topic: str, first: bytes) -> Iterator[tuple[Callable[[bytes], None], http.client.HTTPResponse]]:
    """Gives what sends a further chunk, and the answer."""
    with contextlib.closing(http.client.HTTPConnection(api.broker.admin, timeout=60)) as connection:
        headers = api.headers | {"Content-Type": "application/json", "Transfer-Encoding": "chunked"}
        connection.request("POST", f"/v3/clusters/c/topics/{topic}/records", headers=headers)

        def send(chunk: bytes) -> None:
            connection.sock.sendall(b"%x\r\n%s\r\n" % (len(chunk), chunk))

        send(first)
        with http.client.HTTPResponse(connection.sock) as answer:
            answer.begin()
            yield send, answer


def origin(topic: str, partition: int = 0, offset: int = 0) -> list[tuple[str, str]]:
    told = {"topic": topic, "partition": partition, "offset": offset, "group": "workers"}
    return [(f"__dlq.errors.{name}", str(value)) for name, value in told.items()]


def fates(report: dict) -> list[tuple]:
    return [(each["topic"], each["records"], each["skipped"]) for each in report["outcomes"]]
