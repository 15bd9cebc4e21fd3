"""The metrics of clients (KIP-714), on their way through a broker."""
import base64
import contextlib
import gzip
import random
import subprocess
import time

import lz4.frame
import snappy
import zstandard
from confluent_kafka import Producer
from conformance.lib.broker import connect
from lib.cluster import until
from lib.collector import ADMIN, Collector, labels, scrape, started
from lib.strom import binary
from lib.timing import at_most
from opentelemetry.proto.metrics.v1.metrics_pb2 import MetricsData

CODECS = [bytes, gzip.compress, snappy.compress, lambda data: lz4.frame.compress(data, block_linked=False),
          zstandard.compress]
INVALID_RECORD, THROTTLED, TOO_LARGE = 87, 89, 118


@contextlib.contextmanager
def subscribed(*settings, **behavior):
    with Collector(**behavior) as collector, started(collector.setting, ADMIN, "strom.otlp.timeout.ms=0", *settings) as broker:
        subprocess.run([binary(), "config", "set", "-b", broker.bootstrap, "--client-metrics", "all", "interval.ms=200",
                        "metrics=app.,org.apache.kafka.producer."], check=True, capture_output=True)
        with connect(to=broker.bootstrap, timeout=60) as connection:
            yield collector, broker, connection


def push(connection, data, codec=0, told=None):
    """Pushes as a new instance, which need not wait."""
    told = told or connection.call("GetTelemetrySubscriptions", 0)
    fields = {name: told[name] for name in ("ClientInstanceId", "SubscriptionId")}
    return connection.call("PushTelemetry", 0, fields | {"CompressionType": codec, "Metrics": data})["ErrorCode"]


def pairs(values):
    return [{"key": key, "value": {"string_value": value}} for key, value in values.items()]


def gauge(name, attributes=(), **more):
    return {"name": name, "gauge": {"data_points": [{"as_int": 7, "attributes": attributes}]}, **more}


def payload(*metrics, attributes=()):
    scope = {"scope": {"attributes": attributes}, "metrics": metrics}
    return MetricsData(resource_metrics=[{"resource": {"attributes": attributes}, "scope_metrics": [scope]}]).SerializeToString()


def pushes(broker, result):
    return scrape(broker)[f'strom_otlp_client_pushes_total{{result="{result}"}}']


TIMES = {"start_time_unix_nano": 1, "time_unix_nano": 2, "flags": 1, "attributes": [
    {"key": "list", "value": {"array_value": {"values": [
        {"int_value": -1}, {"double_value": 0.5}, {"bool_value": True}, {"bytes_value": b"\xff"},
        {"kvlist_value": {"values": pairs({"é": "ü"})}}]}}}]}
SPREAD = TIMES | {"count": 3, "sum": 4.5, "min": 1, "max": 2}
EVERY_KIND = payload(
    gauge("app.gauge", unit="s", description="A gauge."),
    {"name": "app.sum", "sum": {"is_monotonic": True, "aggregation_temporality": 1, "data_points": [TIMES | {"as_double": 2}]}},
    {"name": "app.histogram", "histogram": {"aggregation_temporality": 1, "data_points": [
        SPREAD | {"bucket_counts": [1, 2], "explicit_bounds": [1.5]}]}},
    {"name": "app.exponential", "exponential_histogram": {"aggregation_temporality": 2, "data_points": [
        SPREAD | {"scale": -2, "zero_count": 1, "zero_threshold": 0.1, "positive": {"offset": -1, "bucket_counts": [300]},
                  "negative": {"bucket_counts": [1]}}]}},
    {"name": "app.summary", "summary": {"data_points": [
        TIMES | {"count": 1, "sum": 2, "quantile_values": [{"quantile": 0.5, "value": 2}]}]}})


def test_the_pushes_of_librdkafka_arrive():
    with subscribed() as (collector, broker, _):
        producer = Producer({"bootstrap.servers": broker.bootstrap, "client.id": "shop"})
        producer.produce("t", b"record")
        assert producer.flush(60) == 0
        name = "org.apache.kafka.producer.node.request.latency.max"
        until(lambda: len(collector.metrics(name, client_id="shop")) >= 3, "three pushes", pause=0.1)
        assert collector.metrics(name)[0][0]["client_software_name"] == "confluent-kafka-python"
        assert all(metric.gauge.data_points[0].time_unix_nano for _, metric in collector.metrics(name))
        assert pushes(broker, "refused") == 0
        del producer


def test_every_kind_of_metric_arrives_unchanged_by_every_codec():
    with subscribed() as (collector, broker, connection):
        assert [push(connection, compress(EVERY_KIND), codec) for codec, compress in enumerate(CODECS)] == [0] * 5
        until(lambda: pushes(broker, "forwarded") == 5, "five pushes", pause=0.1)
        for sent in MetricsData.FromString(EVERY_KIND).resource_metrics[0].scope_metrics[0].metrics:
            assert [metric for _, metric in collector.metrics(sent.name)] == [sent] * 5


def test_labels_are_the_brokers_and_only_subscribed_metrics_pass():
    names = "principal", "client_id", "Client.ID", "client_source_address", "broker_id", "service.name", "job"
    attributes = pairs(dict.fromkeys(names, "forged") | {"group_id": "g"})
    with subscribed() as (collector, broker, connection):
        told = connection.call("GetTelemetrySubscriptions", 0)
        assert push(connection, payload(gauge("app.a", attributes), gauge("forged"), attributes=attributes), told=told) == 0
        (resource, metric), = until(lambda: collector.metrics("app.a"), "the push")
        instance = base64.urlsafe_b64encode(told["ClientInstanceId"].bytes).decode().rstrip("=")
        assert resource == {
            "client_instance_id": instance, "client_id": "conformance", "client_software_name": "unknown",
            "client_software_version": "unknown", "client_source_address": "127.0.0.1", "principal": "User:ANONYMOUS",
            "client_source_port": str(connection.socket.getsockname()[1]), "broker_id": "1", "group_id": "g",
            "kafka.cluster.id": broker.cluster, "service.name": "kafka-client", "service.instance.id": instance}
        assert labels(metric.gauge.data_points[0]) == {"group_id": "g"}
        assert not any(b"forged" in request.message.SerializeToString() for request in collector.requests)


def test_damaged_payloads_never_make_a_request_that_cannot_be_decoded():
    chance, codes = random.Random(1), set()
    with subscribed() as (collector, broker, connection):
        for _ in range(400):
            damaged = bytearray(EVERY_KIND)
            damaged[chance.randrange(len(damaged))] = chance.randrange(256)
            codes.add(push(connection, bytes(damaged)))
        assert codes == {0, INVALID_RECORD} and push(connection, payload(gauge("app.last"))) == 0
        until(lambda: collector.metrics("app.last"), "the last push", pause=0.2)
        assert scrape(broker)['strom_otlp_requests_total{result="failed"}'] == 0
        assert broker.says("the metrics of a client are refused")


def test_pushes_that_the_collector_refuses_are_not_sent_again():
    for status in 400, 413, 500:
        def answer(body, status=status):
            return status if b"app.bad" in body else 200, {}, b""

        with subscribed(is_open=False, answer=answer) as (collector, broker, connection):
            assert collector.holds.wait(30)
            for name in "app.good", "app.bad", "app.good":
                assert push(connection, payload(gauge(name))) == 0
            collector.is_open.set()
            until(lambda: pushes(broker, "dropped"), "the refusal", pause=0.1)
            assert push(connection, payload(gauge("app.later"))) == 0
            until(lambda: collector.metrics("app.later"), "a later push")
            assert [request.status for request in collector.requests].count(status) == 1
            assert pushes(broker, "dropped") == 3


def test_what_expands_too_far_is_refused():
    with subscribed() as (collector, broker, connection):
        collector.first()
        before = broker.memory()[1]
        for codec, mebibytes in (1, 128), (2, 20), (3, 128), (4, 128):
            bomb = CODECS[codec](bytes(mebibytes << 20))
            assert len(bomb) < 1 << 20 and push(connection, bomb, codec) == TOO_LARGE
            assert push(connection, b"not compressed", codec) == INVALID_RECORD
        # Each of these resources would get all labels.
        many = b"".join(payload({"name": "app."}, attributes=pairs({"n": str(n)})) for n in range(8000))
        assert len(many) < 1 << 20 and push(connection, many) == TOO_LARGE
        assert broker.memory()[1] - before < 16 and pushes(broker, "refused") == 9


def test_a_slow_collector_costs_bounded_memory_and_only_the_flood_is_dropped():
    account, large = 'strom_memory_bytes{account="otlp"}', payload(gauge("app.flood", description="x" * 200_000))
    with subscribed(is_open=False) as (collector, broker, flood), connect(to=broker.bootstrap) as quiet:
        assert collector.holds.wait(30) and push(quiet, payload(gauge("app.quiet"))) == 0
        before = broker.memory()[1]
        for _ in range(250):
            begun = time.monotonic()
            assert push(flood, large) == 0 and time.monotonic() - begun < at_most(0.1)
        assert push(quiet, payload(gauge("app.quiet"))) == 0
        assert 3 << 20 < scrape(broker)[account] < 5 << 20 and broker.memory()[1] - before < 24
        collector.is_open.set()
        until(lambda: pushes(broker, "forwarded") + pushes(broker, "dropped") == 252, "all are counted", pause=0.1)
        assert len(collector.metrics("app.quiet")) == 2 and broker.says("metrics of clients were dropped")
        until(lambda: scrape(broker)[account] == 0, "the memory is free", pause=0.1)


def test_new_instances_and_connections_cannot_keep_a_loop_busy():
    large, small = (zstandard.compress(payload(gauge("app.a", description="x" * size))) for size in (1_000_000, 1))
    with subscribed("strom.loops=1") as (_, broker, flood), contextlib.ExitStack() as stack:
        def codes_at_once(connections):
            told = [each.call("GetTelemetrySubscriptions", 0) for each in connections]
            for each, own in zip(connections, told):
                fields = {name: own[name] for name in ("ClientInstanceId", "SubscriptionId")}
                each.send("PushTelemetry", 0, fields | {"CompressionType": 4, "Metrics": large})
            return {each.receive()[1]["ErrorCode"] for each in connections}

        others = [stack.enter_context(connect(to=broker.bootstrap, timeout=60)) for _ in range(30)]
        assert codes_at_once([flood] * 30) == {0, THROTTLED} and push(others[0], small, 4) == 0
        assert THROTTLED in codes_at_once(others) and broker.says("too many arrive")
        until(lambda: push(flood, large, 4) == 0, "the budget returns", pause=0.2)


def test_pushes_pass_while_the_collector_puts_off_the_page_of_the_broker():
    with subscribed(answer=lambda body: (429 if b"strom_" in body else 200, {}, b"")) as (collector, _, connection):
        collector.first()
        assert push(connection, payload(gauge("app.a"))) == 0
        until(lambda: collector.metrics("app.a"), "the push", pause=0.1)
        collector.answer = lambda _: (200, {}, b"")
        until(lambda: collector.metrics("strom_requests_total"), "the page", pause=0.1)
