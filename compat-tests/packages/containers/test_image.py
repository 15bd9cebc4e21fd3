"""The image of examples/Containerfile as clients and Testcontainers see it, without a container engine.

Ports are published as docker does it: a proxy on the host connects from the address of the bridge. Clients on the host, in the container
and in another container write and read a record.
"""

import os
import subprocess

import pytest
from lib.proxy import Proxy
from lib.strom import binary

from packages.containers.image import NETWORK, Container, run

pytestmark = [pytest.mark.root, pytest.mark.timeout(180)]
ADVERTISED = "KAFKA_ADVERTISED_LISTENERS"
LISTENERS = {
    "KAFKA_LISTENERS": "PLAINTEXT://0.0.0.0:9093,BROKER://0.0.0.0:9092,CONTROLLER://0.0.0.0:9094",
    "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
    "KAFKA_INTER_BROKER_LISTENER_NAME": "BROKER",
    "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
    "KAFKA_CONTROLLER_QUORUM_VOTERS": "1@localhost:9094",
    "KAFKA_PROCESS_ROLES": "broker,controller",
    "KAFKA_BROKER_ID": "1",
}


def publish(port, container, inner):
    """Forwards connections to the host's port, as docker's proxy does."""
    return Proxy(("127.0.0.1", port), lambda: (container.address, inner))


def use(where, bootstrap, topic, prefix=()):
    """Writes and reads a record."""
    for command, text in ((("produce", topic), "x\n"), (("consume", topic), None)):
        done = subprocess.run(
            [*prefix, "strom" if prefix else binary(), *command, "-b", bootstrap, "--timeout", "5"], input=text, capture_output=True, text=True, check=False
        )
        assert done.returncode == 0, f"{where}, {bootstrap}: {done.stderr}"
    assert done.stdout == "x\n", f"{where}, {bootstrap}: {done.stdout!r}"


def check(image, home, ports, variables, neighbours=None, path="/var/lib/kafka/data"):
    """Starts the image; `ports` are published as (host, container), and others connect to `neighbours`."""
    with (
        Container(image, 2, f"{home}/volume", variables=variables, path=path) as broker,
        Container(image, 3, f"{home}/other", ["sleep", "60"]) as neighbour,
    ):
        broker.wait_for("strom ready")
        for outer, inner in ports:
            with publish(outer, broker, inner):
                use("on the host", f"localhost:{outer}", f"host-{outer}")
            use("in the container", f"localhost:{inner}", f"inside-{inner}", broker.inside())
        if neighbours:
            use("in another container", f"{broker.address}:{neighbours}", "beside", neighbour.inside())
        broker.wait_for("started")
        run(*broker.inside(), *image.health_check)
        run(*broker.inside(), "cub", "kafka-ready", "-b", f"localhost:{ports[0][1]}", "1", "10")
        run(*broker.inside(), "/opt/kafka/bin/kafka-topics.sh", "--bootstrap-server", f"localhost:{ports[0][1]}", "--list", stdout=subprocess.DEVNULL)
        assert os.path.exists(f"{home}/volume/meta.properties"), f"the data is not in {path}"


def check_start(image, home, shell, script, line):
    """Starts the image as Testcontainers do: the container waits for a script, and the test for a line of the log."""
    waiting = f"echo waiting; while [ ! -f /tmp/start ]; do sleep 0.1; done; {shell} /tmp/start"
    with Container(image, 2, f"{home}/volume", ["sh", "-c", waiting], variables=LISTENERS) as broker:
        listeners = f"PLAINTEXT://localhost:19093,BROKER://{broker.address}:9092"
        broker.wait_for("waiting")
        root = f"/proc/{broker.process.pid}/root"
        place = f"{root}/tmp"
        with open(f"{place}/new", "w", encoding="utf-8") as file:
            file.write(f"export KAFKA_ADVERTISED_LISTENERS={listeners}\n{script}\n")
        os.rename(f"{place}/new", f"{place}/start")
        broker.wait_for(line)
        with publish(19093, broker, 9093):
            use("on the host", "localhost:19093", "started")


def test_the_usual_port_is_published(image, home):
    check(image, home, [(9092, 9092)], {}, neighbours=9092)


def test_a_variable_names_the_published_port(image, home):
    check(image, home, [(19092, 9092)], {"STROM_PUBLISHED_PORT": "19092"}, neighbours=9092)


@pytest.mark.parametrize("inner", [9092, 19092])
def test_the_published_port_is_advertised(image, home, inner):
    check(image, home, [(19092, inner)], {ADVERTISED: "PLAINTEXT://localhost:19092"})


def test_two_advertised_listeners(image, home):
    two = {
        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "INSIDE:PLAINTEXT,HOST:PLAINTEXT",
        ADVERTISED: f"INSIDE://{NETWORK}.2:29092,HOST://localhost:9092",
    }
    check(image, home, [(9092, 9092)], two, neighbours=29092)


def test_listeners_and_a_volume_of_the_users_own(image, home):
    own = {"KAFKA_LISTENERS": "PLAINTEXT://:29092", "KAFKA_LOG_DIRS": "/srv/kafka"}
    check(image, home, [(29092, 29092)], own, neighbours=29092, path="/srv/kafka")


@pytest.mark.parametrize("path", ["/data", "/tmp/kraft-combined-logs"])
def test_a_volume_is_found(image, home, path):
    check(image, home, [(9092, 9092)], {}, path=path)


def test_a_start_script_for_apache_kafka(image, home):
    check_start(image, home, "bash", "/etc/kafka/docker/run", "Transitioning from RECOVERY to RUNNING")


def test_a_start_script_for_cp_kafka(image, home):
    changed = """sed -i /KAFKA_ZOOKEEPER_CONNECT/d /etc/confluent/docker/configure
        echo 'kafka-storage format -t "$(kafka-storage random-uuid)" -c kafka.properties' >>/etc/confluent/docker/configure
        echo >/etc/confluent/docker/ensure
        . /etc/confluent/docker/bash-config
        /etc/confluent/docker/configure && /etc/confluent/docker/launch"""
    check_start(image, home, "sh", changed, "[KafkaServer id=1] started")
