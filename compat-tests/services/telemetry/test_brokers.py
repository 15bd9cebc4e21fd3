"""The broker's own metrics, and how their push is set up."""
import pathlib
import ssl
import subprocess
import tempfile
import time
from email.utils import formatdate

from conformance.lib.broker import connect
from lib.certificates import Certificates
from lib.cluster import free_ports, until
from lib.collector import ADMIN, Collector, labels, log, scrape, started
from lib.strom import NotReady, binary
from lib.timing import at_most
from opentelemetry.proto.collector.metrics.v1.metrics_service_pb2 import ExportMetricsServiceResponse

OFTEN = "strom.otlp.interval.ms=300"
FAILED = 'strom_otlp_requests_total{result="failed"}'


def test_counters_equal_what_clients_sent_without_an_admin_listener():
    client = 'a "b",c=\\n\n} 1'
    with Collector() as collector, started(collector.setting, OFTEN) as broker, connect(to=broker.bootstrap) as connection:
        subprocess.run(["kcat", "-Pb", broker.bootstrap, "-t", "t"], input=b"record\n" * 123, check=True, timeout=60)
        for _ in range(17):
            connection.call("ListGroups", 0, client=client)
        until(lambda: collector.point("strom_requests_total", api="ListGroups").as_int == 17, "17 requests", pause=0.1)
        assert collector.point("strom_log_end_offset", topic="t", partition="0").as_int == 123
        assert collector.point("strom_client_requests_total", client=client).as_int == 17
        times = collector.point("strom_request_seconds", api="ListGroups", stage="serve")
        assert times.count == sum(times.bucket_counts) == 17 and len(times.bucket_counts) == len(times.explicit_bounds) + 1
        assert 0 < times.sum <= sum(count * bound for count, bound in zip(times.bucket_counts, times.explicit_bounds))
        assert time.time() - 600 < times.start_time_unix_nano / 1e9 < times.time_unix_nano / 1e9 <= time.time()
        resource, metric = collector.metrics("strom_request_bytes_total")[-1]
        assert (metric.unit, metric.sum.is_monotonic, metric.sum.aggregation_temporality) == ("By", True, 2)
        assert (resource["service.name"], resource["service.instance.id"]) == ("strom", f"{broker.cluster}-1")
        assert (collector.first().path, collector.first().headers["Content-Type"]) == ("/v1/metrics", "application/x-protobuf")


def test_a_large_page_arrives_whole_in_several_requests():
    settings = ADMIN, "strom.admin.kafka.metrics=true", "strom.otlp.interval.ms=3600000"
    with Collector() as collector, started(collector.setting, *settings) as broker:
        collector.first()
        with connect(to=broker.bootstrap, timeout=60) as connection:
            connection.create_topic(600, name="t" * 240)
        broker.end()
        collector.requests.clear()
        broker.start()
        names = {series.partition("{")[0] for series in scrape(broker) if "t" * 240 in series and "partition=" in series}

        def partitions(name):
            return sorted(int(labels(point)["partition"]) for _, metric in collector.metrics(name)
                          for point in metric.gauge.data_points)

        until(lambda: all(partitions(name) == list(range(600)) for name in names), "all points", 60, 0.3)
        assert len(names) >= 4 and len(collector.requests) > 1
        assert all(request.message.ByteSize() < 520 << 10 for request in collector.requests)


def test_a_quick_collector_gets_the_last_figures_at_a_stop():
    def attempt():
        with Collector() as collector:
            with started(collector.setting, ADMIN) as broker, connect(to=broker.bootstrap) as connection:
                until(lambda: scrape(broker)['strom_otlp_requests_total{result="accepted"}'], "the first push", pause=0.1)
                connection.call("ListGroups", 0)
            return collector.point("strom_requests_total", api="ListGroups").as_int == 1

    # On a busy machine the collector is not always quick.
    until(attempt, "a last push", 120)


def test_variables_set_it_up_and_their_secrets_are_not_shown():
    with Collector(answer=lambda _: (401, {}, b"wrong: Bearer s3cret=")) as collector, started(
        OTEL_EXPORTER_OTLP_ENDPOINT=f"{collector.url}/base/", OTEL_EXPORTER_OTLP_COMPRESSION="gzip",
        OTEL_EXPORTER_OTLP_METRICS_HEADERS="s3cret", OTEL_EXPORTER_OTLP_HEADERS="Authorization=Bearer%20s3cret=, a = b",
        OTEL_SERVICE_NAME="orders", OTEL_RESOURCE_ATTRIBUTES="service.name=other,team=a%2Cb", OTEL_METRIC_EXPORT_INTERVAL="5s",
    ) as broker:
        path, headers, message, *_ = collector.first()
        assert (path, headers["Content-Encoding"]) == ("/base/v1/metrics", "gzip")
        assert (headers["Authorization"], headers["a"]) == ("Bearer s3cret=", "b")
        assert labels(message.resource_metrics[0].resource).items() >= {"service.name": "orders", "team": "a,b"}.items()
        assert broker.says("status 401") and "OTEL_METRIC_EXPORT_INTERVAL has no effect" in log(broker)
        with connect(to=broker.bootstrap) as connection:
            resource = {"ResourceType": 4, "ResourceName": "1", "ConfigurationKeys": None}
            shown = str(connection.call("DescribeConfigs", 4, {"Resources": [resource], "IncludeSynonyms": True}))
        assert "strom.otlp.headers" in shown and "s3cret" not in shown + log(broker)
        assert not any(b"s3cret" in file.read_bytes() for file in pathlib.Path(broker.data).rglob("*") if file.is_file())


def test_without_a_usable_endpoint_the_broker_starts_and_pays_nothing():
    with Collector() as collector:
        for variables, words in [
            ({"OTEL_EXPORTER_OTLP_ENDPOINT": ""}, ""), ({"OTEL_SDK_DISABLED": "TRUE"}, ""),
            ({"OTEL_METRICS_EXPORTER": "none"}, ""), ({"OTEL_EXPORTER_OTLP_PROTOCOL": "grpc"}, "not gRPC"),
            ({"OTEL_EXPORTER_OTLP_ENDPOINT": collector.url.removeprefix("http://")}, "must be a URL"),
        ]:
            with started(**{"OTEL_EXPORTER_OTLP_ENDPOINT": collector.url} | variables) as broker:
                with connect(to=broker.bootstrap) as connection:
                    assert "PushTelemetry" not in connection.versions() and words in log(broker)
                assert "libcurl" not in pathlib.Path(f"/proc/{broker.pid}/maps").read_text()
        assert not collector.requests


def test_certificates_of_both_sides():
    with tempfile.TemporaryDirectory() as home:
        certificates = Certificates(home)
        server, own = certificates.broker("127.0.0.1"), certificates.client("strom")
        tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=certificates.authority)
        tls.load_cert_chain(server)
        tls.verify_mode = ssl.CERT_REQUIRED
        mine = {"OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE": own, "OTEL_EXPORTER_OTLP_CLIENT_KEY": own}
        with Collector(tls) as collector:
            with started(collector.setting, **mine) as broker:
                assert broker.says("cannot push metrics") and not collector.requests
            late = pathlib.Path(home, "late.pem")
            try:
                with started(collector.setting, f"strom.otlp.certificate={late}", OTEL_SERVICE_NAME="any"):
                    raise AssertionError("a setting with a missing file is accepted")
            except NotReady as problem:
                assert "late.pem" in str(problem)
            with started(collector.setting, OTEL_EXPORTER_OTLP_CERTIFICATE=str(late), **mine) as broker:
                assert broker.says("late.pem")
                late.symlink_to(certificates.authority)
                assert collector.first() and broker.says("takes metrics again")


def test_a_busy_collector_is_asked_again_when_it_says():
    partly = ExportMetricsServiceResponse(partial_success={"rejected_data_points": 3}).SerializeToString()
    answers = [(200, {}, partly), (503, {"Retry-After": 2}, b"")]
    with Collector(answer=lambda _: answers.pop() if answers else (200, {}, b"")) as collector:
        with started(collector.setting, ADMIN) as broker:
            until(lambda: scrape(broker)["strom_otlp_rejected_points_total"] == 3, "the second answer", pause=0.2)
            assert collector.requests[1].time - collector.requests[0].time >= 2 and scrape(broker)[FAILED] == 1


def test_a_busy_collector_can_name_a_date():
    def answer(_):
        return (200, {}, b"") if collector.requests else (429, {"Retry-After": formatdate(time.time() + 3, usegmt=True)}, b"")

    with Collector(answer=answer) as collector, started(collector.setting):
        until(lambda: len(collector.requests) > 1, "the second request")
        assert collector.requests[1].time - collector.requests[0].time >= 1.5


def test_an_absent_or_silent_collector_shows_and_delays_no_stop():
    with Collector(is_open=False) as collector:
        for setting in collector.setting, f"strom.otlp.endpoint=http://127.0.0.1:{next(free_ports(1))}":
            with started(setting, ADMIN, OTEL_EXPORTER_OTLP_TIMEOUT="200") as broker:
                assert broker.says("cannot push metrics", at_most(2, 9)) and scrape(broker)[FAILED] > 0
    with Collector(is_open=False) as collector, started(collector.setting, "strom.otlp.timeout.ms=0") as broker:
        assert collector.holds.wait(30)
        subprocess.run([binary(), "topic", "create", "t", "-b", broker.bootstrap], check=True, capture_output=True)
        begun = time.monotonic()
        assert broker.end() == 0 and time.monotonic() - begun < at_most(0.2)


def test_a_certificate_without_https_is_not_ignored():
    with Collector() as collector:
        try:
            with started(collector.setting, "strom.otlp.certificate=ca.pem"):
                raise AssertionError("the broker pushes without encryption")
        except NotReady as problem:
            assert "is not https" in str(problem) and not collector.requests
        with started(collector.setting, OTEL_EXPORTER_OTLP_CERTIFICATE="ca.pem") as broker:
            assert broker.says("is not https")
