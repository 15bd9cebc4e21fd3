"""What a topic without `strom.index` pays for look-ups: alone on its broker, and beside an idle topic with an index.

`--set keys=0` leaves out the second broker, for a build that knows no indexes.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import os
import pathlib
import random
import time
from typing import Any

from conformance.lib import wire
from lib.cluster import until
from lib.commands import strom
from lib.strom import Broker

from .. import proc
from ..producing import cpu_of_request
from . import Figures


def costs(keys: int, seconds: float) -> dict[str, float]:
    with Broker() as broker:
        strom(broker, "topic", "create", "plain", "--partitions", "1")
        if keys:
            strom(broker, "topic", "create", "keyed", "--config", "strom.index=key")
            strom(broker, "produce", "keyed", "-K", ":", text="".join(f"{key}:value\n" for key in range(keys)))
            until(lambda: strom(broker, "get", "keyed", str(keys - 1)), "the index")
        assert ("librocksdb" in pathlib.Path(f"/proc/{broker.pid}/maps").read_text()) == bool(keys)
        # The broker first gives back the memory of its start.
        time.sleep(3)
        before = proc.cpu_seconds(broker.pid)[1]
        time.sleep(seconds)
        idle = (proc.cpu_seconds(broker.pid)[1] - before) / seconds * 100
        memory, threads = proc.memory(broker.pid)["rss_mib"], len(os.listdir(f"/proc/{broker.pid}/task"))
        single, batch = (cpu_of_request(broker, "plain", wire.batch([bytes(100)] * count), seconds) for count in (1, 150))
        return {"idle MiB": memory, "threads": threads, "idle CPU, %": idle,
                "µs of CPU for a Produce of 1 × 100 B": single, "µs of CPU for a Produce of 150 × 100 B": batch}


def measure(run: Any, given: Any) -> Figures:
    """The two brokers run in a random order."""
    sizes = list({0, given.keys})
    found = {keys: costs(keys, given.seconds) for keys in random.sample(sizes, len(sizes))}
    for name, alone in found[0].items():
        yield name, alone
        if given.keys:
            yield f"{name}: beside an index", found[given.keys][name]
            if "Produce" in name:
                yield f"{name}: their ratio", found[given.keys][name] / alone
