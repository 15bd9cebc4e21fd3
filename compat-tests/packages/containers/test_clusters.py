"""Runs the brokers of examples/cluster.yaml and examples/kubernetes as these files say.

They become healthy, and store a record. Three brokers form a cluster, and serve the record when one of them is gone. The single
broker grows into a cluster, and the manifests apply over those of the last release.
"""

import contextlib
import json
import re
import subprocess
import tempfile
import time

import pytest
import yaml
from lib.cluster import until

from packages.containers.image import EXAMPLES, NETWORK, Container

# What Kubernetes refuses to change, as the last release has it: the name of the service, the order of starts, the size of a volume, and
# whether the service `strom` has an address. The node id of the first pod is in its volume.
RELEASED = {
    "broker.yaml": ("strom", "OrderedReady", "10Gi", "None", "1"),
    "cluster.yaml": ("strom-brokers", "Parallel", "100Gi", None, "0"),
}


def from_compose():
    """The arguments and variables of each broker by its name, as docker compose sets them."""
    with open(f"{EXAMPLES}/cluster.yaml", encoding="utf-8") as file:
        services = yaml.safe_load(file)["services"]
    return {name: ([], {key: str(value) for key, value in service["environment"].items()}) for name, service in services.items()}


def manifests(*names):
    """The objects of these files by kind and name."""
    objects = {}
    for name in names:
        with open(f"{EXAMPLES}/kubernetes/{name}", encoding="utf-8") as file:
            objects |= {(part["kind"], part["metadata"]["name"]): part["spec"] for part in yaml.safe_load_all(file)}
    return objects


def from_kubernetes(*names):
    """The arguments and variables of each broker by its name in the network, as Kubernetes sets them."""
    objects, brokers = manifests(*names), {}
    for (kind, name), spec in objects.items():
        if kind != "StatefulSet":
            continue
        # A pod has a name only if the service selects it.
        assert objects["Service", spec["serviceName"]]["selector"].items() <= spec["template"]["metadata"]["labels"].items()
        first = spec.get("ordinals", {}).get("start", 0)
        for number in range(first, first + spec["replicas"]):
            brokers[f"{name}-{number}.{spec['serviceName']}.events.svc"] = pod(spec["template"]["spec"]["containers"][0], name, number)
    return brokers


def pod(container, name, number):
    fields = {
        "metadata.name": f"{name}-{number}",
        "metadata.namespace": "events",
        "metadata.labels['apps.kubernetes.io/pod-index']": str(number),
    }
    variables = {}

    def expanded(text):
        return re.sub(r"\$\((\w+)\)", lambda found: variables[found[1]], text)

    for variable in container["env"]:
        field = variable.get("valueFrom", {}).get("fieldRef", {}).get("fieldPath")
        variables[variable["name"]] = expanded(fields[field] if field else variable["value"])
    return [expanded(word) for word in container.get("args", [])], variables


def test_the_manifests_apply_over_those_of_the_last_release():
    for name, released in RELEASED.items():
        objects = manifests(name)
        spec = objects["StatefulSet", "strom"]
        (claim,) = spec["volumeClaimTemplates"]
        _, variables = next(iter(from_kubernetes(name).values()))
        assert released == (
            spec["serviceName"],
            spec.get("podManagementPolicy", "OrderedReady"),
            claim["spec"]["resources"]["requests"]["storage"],
            objects["Service", "strom"].get("clusterIP"),
            variables.get("KAFKA_NODE_ID", "1"),
        ), name
        assert claim["metadata"]["name"] == "data" and spec["selector"] == {"matchLabels": {"app": "strom"}}, name
    assert not manifests("broker.yaml").keys() & manifests("more-brokers.yaml").keys()


def strom(container, *words, text=None):
    return until_done(container, "strom", *words, "--timeout", "5", text=text)


def until_done(container, *command, text=None):
    """Repeats a command in the container until it succeeds."""
    deadline = time.monotonic() + 20
    while True:
        done = subprocess.run([*container.inside(), *command], input=text, capture_output=True, text=True, check=False)
        if done.returncode == 0:
            return done.stdout
        assert time.monotonic() < deadline, f"{command}: {done.stderr}; {container.errors()}"
        time.sleep(0.2)


@contextlib.contextmanager
def starter(image, brokers):
    """A function that starts the brokers with these names, and the list of those that run."""
    hosts = {name: f"{NETWORK}.{number}" for number, name in enumerate(brokers, 2)}
    containers = []

    def start(*names):
        for name in names:
            number = list(brokers).index(name) + 2
            containers.append(Container(image, number, f"{home}/{number}", *brokers[name], hosts=hosts))
        for container in containers[-len(names) :]:
            container.wait_for("started")
            until_done(container, *image.health_check)

    with tempfile.TemporaryDirectory(prefix="strom-cluster-") as home:
        try:
            yield start, containers
        finally:
            for container in containers:
                container.__exit__()


def write_without(gone, containers):
    """Stops a broker; the others have the record from before, and take another."""
    containers.pop(gone).__exit__()
    strom(containers[0], "produce", "orders", text="after\n")
    for container in containers:
        found = strom(container, "consume", "orders")
        assert found == "before\nafter\n", found


def check(image, brokers):
    with starter(image, brokers) as (start, containers):
        start(*brokers)
        strom(containers[0], "topic", "create", "orders")
        strom(containers[0], "produce", "orders", text="before\n")
        write_without(-1, containers)


@pytest.mark.root
def test_the_compose_file_forms_a_cluster(image):
    check(image, from_compose())


@pytest.mark.root
def test_the_stateful_set_forms_a_cluster(image):
    check(image, from_kubernetes("cluster.yaml"))


@pytest.mark.root
def test_the_single_broker_grows_into_a_cluster(image):
    brokers = from_kubernetes("broker.yaml", "more-brokers.yaml")
    with starter(image, brokers) as (start, containers):
        name, *others = brokers
        start(name)
        first = containers[0]
        strom(first, "produce", "orders", text="before\n")
        start(*others)
        until_done(first, "strom", "topic", "reassign", "orders", "--replicas", "3", "--wait")
        until(lambda: json.loads(strom(first, "cluster", "status", "--json"))["nodes"][0]["safeToRestart"],
              "the first broker can stop", 60, 0.1, ignored=())
        write_without(0, containers)
