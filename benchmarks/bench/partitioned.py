"""The steps of the workloads on many partitions and on three brokers; each returns the figures of one round."""

# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found, no-untyped-call"
import signal
import statistics
import sys
import time
from typing import Any

from . import brokers, clusters, steps, tools

Figures = dict[str, Any]
# The options of a load that are divided among the leaders.
DIVIDED = ("--partitions", "--connections", "--rate")
# The bytes of a batch with one record of the default size.
SMALL_BATCH = 170


def one_leader(run: Any) -> Figures:
    return produce(run, leaders=1)


def steady(run: Any) -> Figures:
    """2,000 records a second. The twin is the three processes in C, which have a load of their own."""
    if not isinstance(run.broker, brokers.Unmanaged):
        return one_leader(run)
    found: Figures = tools.figures("ceilings", run.place, "--copies", run.pace.seconds)
    return {"latency_us": {name: found[f"{name}_us"] for name in ("p50", "p99", "p999")},
            "per": {"broker_cpu_per_million": found["cpu_us"], "switches_per_request": found["switches"]}}


def spread_leaders(run: Any) -> Figures:
    return produce(run, leaders=len(run.broker.addresses))


def spread_and_read(run: Any) -> Figures:
    found = produce(run, leaders=len(run.broker.addresses), is_read=True)
    return {**found, "fetched_megabytes_per_second": sum(each["megabytes_per_second"] for each in found["beside"])}


def produce(run: Any, leaders: int, is_read: bool = False) -> Figures:
    """Each leader has a topic and a load of its own. Every broker has a copy of every partition."""
    addresses, shares = run.broker.addresses, []
    for number in range(leaders):
        options = dict(zip(run.case.words[::2], run.case.words[1::2], strict=True))
        options |= {name: (options[name] + number) // leaders for name in DIVIDED if name in options}
        options["--topic"] = topic = f"{run.topic}-{number}"
        if not isinstance(run.broker, brokers.Twin):
            clusters.create(addresses[number:] + addresses[:number], topic, options["--partitions"], run.settings)
        write_each(addresses[number], topic, options["--partitions"])
        shares.append((addresses[number], options))
    consumers = [
        run.start("fetch", "--topic", each["--topic"], "--partitions", each["--partitions"], "--from-end", to=address)
        for address, each in shares
        if is_read
    ]
    most = run.pace.bytes // len(addresses) // leaders
    first, *more = (
        run.start("produce", *(word for pair in each.items() for word in pair), "--bytes", most, to=address)
        for address, each in shares
    )
    return dict(run.measure(first, *consumers, more=more))


def write_each(address: str, topic: str, partitions: int) -> None:
    """Writes a record to every partition, so that no log gets its first file in the measured part."""
    tools.figures("load", "produce", address, "--topic", topic, "--partitions", partitions, "--batch", 1, "--depth", 4,
                  "--per-request", min(partitions, 100), "--bytes", partitions * SMALL_BATCH, "--seconds", 300)


def create_wide(address: str, topic: str, partitions: int) -> None:
    """Creates a topic on one broker, and writes each partition. As in Kafka, one request may make fewer than 10,000 of them."""
    clusters.create([address], topic, partitions // 2)
    clusters.grow(address, topic, partitions)
    write_each(address, topic, partitions)


def clients(run: Any) -> Figures:
    words = [*run.case.words, ",".join(run.broker.addresses), run.topic, run.pace.warm_up, run.pace.seconds]
    return dict(run.measure(tools.Run(sys.executable, "-I", f"{tools.HERE}/bench/clients.py", *words, limit=run.pace.seconds + 180)))


def restart(run: Any) -> Figures:
    """The time until a broker is ready after a clean stop, and after kill -9 while all partitions are written."""
    (partitions,) = run.case.words
    run.broker.seconds = 300
    create_wide(run.broker.address, run.topic, partitions)
    found = {"clean_seconds": steps.restart(run.broker, signal.SIGTERM)}
    write_each(run.broker.address, run.topic, partitions)
    words = ["--topic", run.topic, "--partitions", partitions, "--batch", 1, "--per-request", 100, "--connections", 4]
    tools.Run("load", "produce", run.broker.address, *words, "--seconds", 300).await_line("begin")
    time.sleep(run.pace.seconds)
    return {**found, "killed_seconds": steps.restart(run.broker, signal.SIGKILL)}


def failover(run: Any) -> Figures:
    """How long a librdkafka producer gets no acknowledgement after kill -9 of its leader."""
    # Only this workload needs the clients of the tests.
    from confluent_kafka.admin import AdminClient
    from cluster.faults import measure

    (kills,) = run.case.words
    cluster = run.broker.cluster
    measure.await_voters(cluster)
    clusters.create(run.broker.addresses, measure.TOPIC, 1, "min.insync.replicas=2")
    admin = AdminClient({"bootstrap.servers": cluster.bootstrap, "log_level": 0})
    gaps = [measure.gap(cluster, admin, measure.Librdkafka(cluster.bootstrap), signal.SIGKILL) for _ in range(kills)]
    return {"kills": kills, "slowest_gap_ms": max(gaps) * 1000, "median_gap_ms": statistics.median(gaps) * 1000}
