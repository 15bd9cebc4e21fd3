"""A collector on loopback that decodes with OpenTelemetry's own messages."""
import collections
import contextlib
import gzip
import http.server
import os
import pathlib
import threading
import time
import urllib.request
from unittest import mock

from lib.cluster import until
from lib.strom import Broker
from opentelemetry.proto.collector.metrics.v1.metrics_service_pb2 import ExportMetricsServiceRequest

ADMIN = "strom.admin.listener=HTTP://127.0.0.1:0"
Request = collections.namedtuple("Request", "path headers message status time")


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        body = gzip.decompress(body) if self.headers["Content-Encoding"] == "gzip" else body
        if not self.server.is_open.is_set():
            self.server.holds.set()
            self.server.is_open.wait()
        status, headers, answer = self.server.answer(body)
        message = ExportMetricsServiceRequest.FromString(body)
        self.server.requests.append(Request(self.path, self.headers, message, status, time.monotonic()))
        self.send_response(status)
        for name, value in {**headers, "Content-Length": len(answer)}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(answer)

    def handle(self):
        with contextlib.suppress(OSError):
            super().handle()

    def log_message(self, *_):
        pass


class Collector(http.server.ThreadingHTTPServer):
    """It answers only while `is_open` is set; `answer` gives the status, the headers and the body."""

    def __init__(self, tls=None, is_open=True, answer=lambda _: (200, {}, b"")):
        super().__init__(("127.0.0.1", 0), Handler)
        self.requests, self.is_open, self.holds, self.answer = [], threading.Event(), threading.Event(), answer
        if is_open:
            self.is_open.set()
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.server_port}"
        self.setting = f"strom.otlp.endpoint={self.url}"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_):
        self.is_open.set()
        self.shutdown()
        self.server_close()

    def first(self):
        return until(lambda: self.requests, "a push")[0]

    def metrics(self, name, **wanted):
        """The accepted metrics with this name whose resources have these attributes, each behind its resource."""
        return [(labels(each.resource), metric)
                for request in list(self.requests) if request.status == 200
                for each in request.message.resource_metrics if wanted.items() <= labels(each.resource).items()
                for scope in each.scope_metrics for metric in scope.metrics if metric.name == name]

    def point(self, name, **wanted):
        metric = self.metrics(name)[-1][1]
        points = getattr(metric, metric.WhichOneof("data")).data_points
        return next(point for point in points if wanted.items() <= labels(point).items())


def labels(message):
    found = {pair.key: pair.value.string_value for pair in message.attributes}
    assert len(found) == len(message.attributes), message
    return found


@contextlib.contextmanager
def started(*settings, **variables):
    """A broker with only these variables of OpenTelemetry."""
    others = {name: value for name, value in os.environ.items() if not name.startswith("OTEL_")}
    with mock.patch.dict(os.environ, others | variables, clear=True), Broker(settings) as broker:
        yield broker


def scrape(broker):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"http://{broker.admin}/metrics", timeout=30) as page:
        lines = [line.rpartition(" ") for line in page.read().decode().splitlines() if line[0] != "#"]
    return {series: float(value) for series, _, value in lines}


def log(broker):
    return pathlib.Path(broker.home, "log").read_text()
