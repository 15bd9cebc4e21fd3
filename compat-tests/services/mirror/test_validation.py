"""Topics that validate schemas, and their copies."""

import json
import subprocess
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager

from lib.mirror.steps import last_report, strom
from lib.strom import Broker, binary

REGISTRY = ["strom.admin.listener=HTTP://127.0.0.1:0", "strom.admin.services=registry"]


@contextmanager
def validating_source() -> Iterator[Broker]:
    with Broker(REGISTRY) as source:
        body, kind = json.dumps({"schema": '"long"'}).encode(), {"Content-Type": "application/json"}
        address = f"http://{source.admin}/subjects/orders-value/versions"
        urllib.request.urlopen(urllib.request.Request(address, body, kind), timeout=30).close()
        strom("topic", "create", "orders", "--config", "confluent.value.schema.validation=true", to=source.bootstrap)
        yield source


def takes(target: Broker, value: bytes) -> bool:
    command = [binary(), "produce", "orders", "-b", target.bootstrap]
    return subprocess.run(command, input=value, capture_output=True, timeout=60, check=False).returncode == 0


def test_validates_after_the_finish() -> None:
    """A copy that is opened validates as its original does."""
    with validating_source() as source, Broker() as target:
        origin = ("--from", source.bootstrap, "--strict")
        assert "validation" not in strom("mirror", *origin, "--until-caught-up", to=target.bootstrap)
        strom("mirror", "finish", *origin, to=target.bootstrap)
        assert not takes(target, b"text\n")
        assert takes(target, b"\0\0\0\0\1\2\n")


def test_names_a_validation_without_schemas() -> None:
    """Without `_schemas` a copy would refuse everything, so its validation is named as a missing protection."""
    with validating_source() as source, Broker() as target:
        origin = ("--from", source.bootstrap, "orders")
        strom("mirror", *origin, "--until-caught-up", to=target.bootstrap)
        strom("mirror", "finish", *origin, to=target.bootstrap, succeeds=False)
        (gap,) = last_report(strom("mirror", "finish", *origin, "--json", "--accept-gaps", to=target.bootstrap))["missingProtections"]
        assert "confluent.value.schema.validation=true" in gap, gap
        assert takes(target, b"text\n")
