"""The chart and the image on a real kubelet, with the chart's security context, probes, hooks and limits."""

import contextlib
import http.client
import json
import tempfile
from collections import Counter

import pytest
from lib.helm.samples import ISSUED
from lib.proxy import in_background

from packages.helm.load import PARTITIONS, TOPIC, Load, login
from packages.helm.node import Node, NodeRelease, build
from packages.helm.steps import issue

pytestmark = [pytest.mark.long, pytest.mark.root, pytest.mark.timeout(3600)]
THREE = range(3)


@pytest.fixture(scope="module")
def files():
    with tempfile.TemporaryDirectory(prefix="strom-node-") as folder:
        build(folder)
        yield folder


@pytest.fixture
def release(files, tmp_path):
    with contextlib.ExitStack() as stack:
        yield stack.enter_context(NodeRelease(Node(files, tmp_path, stack), "real"))


def watch_brokers(release):
    """Returns a dictionary that keeps the last status of each broker's container, by the id of its pod."""
    statuses = {}
    events = release.api.open("GET", f"{release.base}/pods?watch=true&timeoutSeconds=86400")

    def watch():
        # It ends with the API server.
        with events, contextlib.suppress(OSError, http.client.HTTPException):
            for line in events:
                pod = json.loads(line)["object"]
                for status in pod["status"].get("containerStatuses", []):
                    if status["name"] == "strom":
                        statuses[pod["metadata"]["uid"]] = status

    in_background(watch)
    return statuses


def secure(release):
    """Turns on TLS, logins and racks. Returns the settings of a client."""
    auth = {"enabled": True, "secretName": "passwords", "users": ["admin"], "superUsers": ["admin"]}
    release.values |= {"auth": auth, "tls": ISSUED, "racks": {"enabled": True}}
    release.secret("passwords", {"strom-nodes": "pears", "admin": "apples"})
    authority, _ = issue(release, release.rendered(**release.values)["Certificate", "strom"])
    release.values["tls"] = {"enabled": True, "secretName": "strom-tls"}
    return {"security.protocol": "SASL_SSL", "ssl.ca.location": authority.authority} | login("admin", "apples")


@pytest.mark.parametrize("is_secure", [False, True], ids=["plain", "secure"])
def test_three_brokers_roll_and_lose_a_pod_on_a_real_kubelet(release, is_secure):
    statuses, settings = watch_brokers(release), secure(release) if is_secure else {}
    release.roll_out(topics=[{"name": TOPIC, "partitions": PARTITIONS}])
    assert TOPIC in release.strom("topic", "list")
    release.expect(brokers=THREE, voters=THREE)
    assert ("zone-0" in release.strom("cluster", "info", "--json")) == is_secure

    facts = release.inside("cat", "/proc/1/status", "/proc/1/mounts", "/sys/fs/cgroup/memory.max")
    for fact in ("Name:\tstrom", "Uid:\t1000", "CapBnd:\t0000000000000000", "NoNewPrivs:\t1", "Seccomp:\t2"):
        assert fact in facts
    assert " / overlay ro," in facts
    assert facts.endswith(f"\n{2 << 30}\n")

    with Load(release, settings) as load:
        release.roll_out(config={"log.retention.bytes": 10_000_000_000})
        load.await_writes()
        release.kubectl("delete", "pod", "strom-1")
        release.wait(lambda: sum(status["ready"] for status in list(statuses.values())) == 3, "strom-1 is back")
        release.expect(brokers=THREE, voters=THREE)

    # Four brokers have stopped in order, three run, and none was restarted in its pod.
    ends = [status["state"].get("terminated", {}).get("exitCode") for status in statuses.values()]
    assert Counter(ends) == {0: 4, None: 3}, statuses
    assert not any(status["restartCount"] for status in statuses.values()), statuses
