"""An S3 server in memory, at the address of its arguments. A PUT takes 100 ms, and any other request 25 ms.

It checks nothing, so that it takes little CPU. `GET /` returns the requests by kind, and the bytes that were read.
After `GET /?hang`, the next read of an object of a write-ahead log gets no answer. After `GET /?parcels=FAULT`, where
the fault is `lose`, `damage`, `delay` or empty, that befalls each new parcel between zones.
"""
import hashlib
import json
import re
import sys
import threading
import time
import uuid
from collections import Counter
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, unquote

Answer = tuple[int, bytes | memoryview]
# The bytes of each object, and the time of its upload.
objects: dict[str, tuple[bytes, str]] = {}
parts: dict[str, dict[int, bytes]] = {}
counts: Counter[str] = Counter()
counting = threading.Lock()
hangs = threading.Semaphore(0)
faults: dict[str, str] = {"parcels": ""}


def result(content: str) -> Answer:
    return 200, f"<Result>{content}</Result>".encode()


def listing(query: dict[str, str]) -> Answer:
    prefix, start = query["prefix"], query.get("start-after", "")
    found = sorted(each for each in objects.copy().items() if each[0].startswith(prefix) and each[0] > start)
    entries = (f"<Contents><Key>{key}</Key><Size>{len(body)}</Size><LastModified>{stored}</LastModified></Contents>"
               for key, (body, stored) in found[:1000])
    return result(f"<IsTruncated>{json.dumps(len(found) > 1000)}</IsTruncated>{''.join(entries)}")


def read(key: str, span: str | None) -> Answer:
    if key not in objects:
        return 404, b"<Error><Code>NoSuchKey</Code></Error>"
    if not span:
        return 200, objects[key][0]
    first, last = map(int, re.findall(r"\d+", span))
    return 206, memoryview(objects[key][0])[first:last + 1]


def write(key: str, query: dict[str, str], body: bytes) -> Answer:
    if "uploads" in query:
        return result(f"<UploadId>{uuid.uuid4()}</UploadId>")
    if "partNumber" in query:
        parts.setdefault(query["uploadId"], {})[int(query["partNumber"])] = body
        return 200, b""
    if "uploadId" in query:
        body = b"".join(part for _, part in sorted(parts.pop(query["uploadId"]).items()))
    objects[key] = body, time.strftime("%FT%TZ", time.gmtime())
    return result("<ETag>0</ETag>")


def delete(keys: list[str]) -> Answer:
    for key in keys:
        objects.pop(key, None)
    return result("".join(f"<Deleted><Key>{key}</Key></Deleted>" for key in keys))


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def act(self, body: bytes) -> tuple[str, Answer]:
        """Returns the kind of the request, as Amazon bills it, and the answer."""
        path, _, text = self.path.partition("?")
        key, query = unquote(path[1:].partition("/")[2]), dict(parse_qsl(text, keep_blank_values=True))
        if "hang" in query:
            hangs.release()
        if self.command == "GET" and re.search(r"/wal/.*/\d+$", key) and hangs.acquire(blocking=False):
            time.sleep(100)
        if path == "/":
            faults.update(query)
            return "own", (200, json.dumps(counts).encode())
        if self.command == "DELETE" or "delete" in query:
            return "DELETE", delete(re.findall("<Key>(.*?)</Key>", body.decode()) or [key])
        if self.command in ("PUT", "POST"):
            fault = faults["parcels"] if "/parcels/" in key and "/probe-" not in key else ""
            counts["spoiled"] += bool(fault)
            time.sleep(4 * (fault == "delay"))
            return "PUT", write("lost" if fault == "lose" else key, query, body[::-1] if fault == "damage" else body)
        return ("GET/HEAD", read(key, self.headers["Range"])) if key else ("LIST", listing(query))

    def do_GET(self) -> None:
        due = time.monotonic() + (0.1 if self.command == "PUT" else 0.025)
        size = int(self.headers["Content-Length"] or 0)
        if len(body := self.rfile.read(size)) < size:
            return
        kind, (status, answer) = self.act(body)
        with counting:
            counts.update({kind: 1, "bytes": len(answer) if status == 206 else 0})
        self.send_response_only(status)
        # The broker compares the MD5 only of a whole object.
        self.send_header("ETag", '"0"' if "partNumber=" in self.path else f'"{hashlib.md5(body).hexdigest()}"')
        self.send_header("Content-Length", str(len(answer)))
        time.sleep(max(0, due - time.monotonic()))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(answer)

    do_HEAD = do_PUT = do_POST = do_DELETE = do_GET


if __name__ == "__main__":
    ThreadingHTTPServer.request_queue_size = 1024
    ThreadingHTTPServer((sys.argv[1], int(sys.argv[2])), Handler).serve_forever()
