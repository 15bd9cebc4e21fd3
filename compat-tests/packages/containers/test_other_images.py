"""What compose files and StatefulSets expect of the images of Apache Kafka, Confluent and Bitnami."""

import os
import re
import tempfile
from pathlib import Path

import pytest
from lib.certificates import Certificates

from packages.containers.clients import BITNAMI, MODULES, admits, inside, logs_in
from packages.containers.image import Container, run

pytestmark = [pytest.mark.root, pytest.mark.timeout(180)]


def write(path, text):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(text)
    return path


def test_bitnamis_volume_user_and_paths(image, home):
    scripts = {"/docker-entrypoint-initdb.d/first.sh": write(f"{home}/first.sh", "echo once >>/bitnami/runs")}
    start = ["/opt/bitnami/scripts/kafka/entrypoint.sh", "/opt/bitnami/scripts/kafka/run.sh"]
    for tool in ("kafka-topics.sh --create", "/usr/bin/kafka-topics --describe"):
        with Container(image, 2, f"{home}/volume", start, path="/bitnami", mounts=scripts, user="1001:0") as broker:
            broker.wait_for("started")
            done = inside(broker, f"ub kafka-ready 1 10 -b localhost:9092; {tool} --topic kept --bootstrap-server localhost:9092")
            assert done.returncode == 0, done.stderr
    assert os.path.exists(f"{home}/volume/kafka/data/meta.properties")
    assert Path(home, "volume/runs").read_text() == "once\n"


def test_data_stays_where_it_is(image, home):
    with Container(image, 2, f"{home}/volume") as broker:
        broker.wait_for("started")
    write(f"{home}/bitnami/config/server.properties", "log.dirs=/bitnami/kafka/data\n")
    run("chown", "-R", "1000", f"{home}/bitnami")
    with Container(image, 2, f"{home}/volume", mounts={"/bitnami/kafka": f"{home}/bitnami"}) as broker:
        broker.wait_for("started")
        assert "the volume at /bitnami/kafka is not used" in broker.errors()
    assert not os.path.exists(f"{home}/bitnami/data")


def test_bitnamis_logins_and_certificates(image, home):
    certificates = Certificates(f"{home}/certs")
    blocks = re.findall(r"-----BEGIN.*?-----END.*?-----\n", Path(certificates.broker()).read_text(), re.S)
    for ending, kind in (("key", "PRIVATE KEY"), ("pem", "CERTIFICATE")):
        write(f"{home}/volume/config/certs/kafka.keystore.{ending}", "".join(block for block in blocks if kind in block))
    write(f"{home}/volume/config/certs/kafka.truststore.pem", Path(certificates.authority).read_text())
    certificates.client("carol")
    run("chown", "-R", "1000", certificates.home)
    variables = {
        **BITNAMI,
        "KAFKA_CFG_LISTENERS": "CLIENT://:9092,CONTROLLER://:9093,SSL://:9094",
        "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP": "CLIENT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT,SSL:SSL",
        "KAFKA_CFG_INTER_BROKER_LISTENER_NAME": "CLIENT",
        "KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL": "PLAIN",
        "KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL": "PLAIN",
        "KAFKA_CLIENT_USERS": "alice,bob",
        "KAFKA_CLIENT_PASSWORDS_FILE": "/run/secrets/passwords",
        "KAFKA_TLS_TYPE": "PEM",
    }
    mounts = {"/run/secrets/passwords": write(f"{home}/passwords", "apples,pears\n"), "/certs": certificates.home}
    with Container(image, 2, f"{home}/volume", variables=variables, path="/bitnami/kafka", mounts=mounts) as broker:
        broker.wait_for("node=7")
        assert logs_in(broker, "PLAIN", "alice", "apples") and logs_in(broker, "SCRAM-SHA-512", "bob", "pears")
        assert not logs_in(broker, "PLAIN", "user", "bitnami"), "Bitnami's default password is public"
        tls = {"security_protocol": "SSL", "ssl_truststore_location": "/certs/ca.pem"}
        assert admits(broker, 9094, **tls, ssl_keystore_location="/certs/carol.pem")
        assert not admits(broker, 9094, **tls), "Bitnami requires a certificate by default"
        assert "can read the passwords of PLAIN" in broker.errors()
        assert "apples" not in Path(f"/proc/{broker.process.pid}/cmdline").read_text() + broker.errors()


def test_a_file_that_an_init_container_writes(image, home):
    script = """. /opt/bitnami/scripts/libkafka.sh
        echo 'listeners=PLAINTEXT://:PORT' >"$KAFKA_CONF_FILE"
        replace_in_file "$KAFKA_CONF_FILE" PORT 9095
        kafka_server_conf_set node.id 4
        exec /entrypoint.sh /run.sh"""
    with Container(image, 2, f"{home}/volume", ["bash", "-ec", script], path="/bitnami/kafka") as broker:
        broker.wait_for(":9095 node=4")


def test_a_script_that_edits_kafkas_own_file(image, home):
    script = """cd /opt/kafka
        sed -i 's/^node.id=.*/node.id=5/; s/=1@/=5@/' config/server.properties
        bin/kafka-storage.sh format -t chosen -c config/server.properties
        exec bin/kafka-server-start.sh config/server.properties --override num.partitions=2"""
    with Container(image, 2, f"{home}/volume", ["sh", "-ec", script], path="/tmp/kraft-combined-logs") as broker:
        broker.wait_for("node=5 cluster=chosen")
    assert os.path.exists(f"{home}/volume/meta.properties")


def test_confluents_variables(image, home):
    variables = {
        "KAFKA_ADVERTISED_LISTENERS": "CLIENT://localhost:9092",
        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "CLIENT:SASL_PLAINTEXT",
        "KAFKA_SASL_ENABLED_MECHANISMS": "PLAIN",
        "KAFKA_LISTENER_NAME_CLIENT_PLAIN_SASL_JAAS_CONFIG": f'org.apache.kafka.common.security.{MODULES["PLAIN"]} required \\\n'
        + r'user_alice=\"app\u006ces\" \ user_bob="a\\"b"' + " \\\n  ;\n",
        "KAFKA_AUTHORIZER_CLASS_NAME": "kafka.security.authorizer.AclAuthorizer",
        "KAFKA_SSL_TRUSTSTORE_CREDENTIALS": "not-mounted",
    }
    start = ["kafka-server-start", "/etc/kafka/kafka.properties"]
    with Container(image, 2, f"{home}/volume", start, variables) as broker:
        broker.wait_for("started")
        assert logs_in(broker, "PLAIN", "bob", r'a\\"b') and logs_in(broker, "PLAIN", "alice", "apples")
        assert inside(broker, "cub zk-ready zookeeper:2181 1; cub kafka-ready -b localhost:9092 -c /tmp/client 1 10").returncode == 0
        assert "AUTHORIZATION_FAILED" in inside(broker, "strom topic create t --command-config /tmp/client").stderr


def test_empty_volumes_at_the_directories_of_settings(image, home):
    places = ["/etc/kafka", "/opt/kafka/config", "/opt/bitnami/kafka/config"]
    for start in (["/etc/confluent/docker/run"], ["kafka-server-start", "/etc/kafka/kafka.properties"]):
        mounts = {place: tempfile.mkdtemp(dir=home) for place in places}
        run("chown", "1000", *mounts.values())
        with Container(image, 2, f"{home}/volume", start, mounts=mounts) as broker:
            broker.wait_for("started")
            done = inside(broker, "kafka-topics --list --bootstrap-server localhost:9092")
            assert done.returncode == 0, done.stderr


def test_the_admin_listener_still_needs_tls_for_passwords(image, home):
    variables = {"STROM_ADMIN_LISTENER": "HTTP://:9644", "STROM_ADMIN_USERS": "alice:apples"}
    with Container(image, 2, f"{home}/volume", variables=variables) as broker:
        assert broker.process.wait(60) == 1 and "without encryption" in broker.errors()
