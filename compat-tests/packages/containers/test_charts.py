"""What Bitnami's Helm chart, and scripts that run inside a container, expect of the image."""

import subprocess

import pytest
from lib.certificates import Certificates
from lib.strom import ROOT

from packages.containers.clients import BITNAMI, admits, inside, logs_in
from packages.containers.image import Container, run

pytestmark = [pytest.mark.root, pytest.mark.timeout(180)]


def test_a_chart_with_certificates_and_initial_controllers(image, home):
    certificates = Certificates(f"{home}/certs")
    run("cp", certificates.broker(), f"{home}/certs/both.pem")
    run("chown", "-R", "1000", certificates.home)
    script = """. /opt/bitnami/scripts/libos.sh
        is_empty_value '' && is_boolean_yes TRUE && retry_while true
        openssl pkcs12 -export -in /certs/both.pem -passout pass:secret -out /tmp/keys.p12
        keytool -importkeystore -srckeystore /tmp/keys.p12 -srcstorepass secret -deststorepass secret -destkeystore /tmp/keys.jks -noprompt
        keytool -keystore /tmp/trust.jks -import -file /certs/ca.pem -storepass secret -noprompt
        printf '%s\\n' node.id=7 process.roles=controller,broker controller.listener.names=CONTROLLER \\
            controller.quorum.bootstrap.servers=localhost:9093 listeners=SSL://:9092,CONTROLLER://:9093 \\
            advertised.listeners=SSL://localhost:9092 listener.security.protocol.map=SSL:SSL,CONTROLLER:PLAINTEXT \\
            inter.broker.listener.name=SSL ssl.{key,trust}store.{type=JKS,password=secret} \\
            ssl.keystore.location=/tmp/keys.jks ssl.truststore.location=/tmp/trust.jks >"$KAFKA_CONF_FILE"
        exec /entrypoint.sh /run.sh"""
    variables = {"KAFKA_INITIAL_CONTROLLERS": "7@pod-7:9093:AAAAAAAAQACAAAAAAAAAAQ"}
    with Container(
        image, 2, f"{home}/volume", ["bash", "-ec", script], variables, hosts={"pod-7": "127.0.0.1"}, mounts={"/certs": certificates.home}
    ) as broker:
        broker.wait_for("started")
        assert admits(broker, 9092, security_protocol="SSL", ssl_truststore_location="/tmp/trust.jks", ssl_truststore_password="secret")
        shown = inside(broker, "strom cluster quorum -b localhost:9093")
        assert "pod-7" in shown.stdout, shown


def test_java_reads_the_trust_store_that_the_stand_in_for_keytool_writes(tmp_path):
    certificates = Certificates(f"{tmp_path}/certs")
    files = [certificates.broker(), certificates.authority]
    script = f". {ROOT}/examples/container/libkafka.sh; " + "; ".join(
        f"keytool -keystore trust.jks -import -file {path} -storepass 'a secret' -noprompt" for path in files)
    subprocess.run(["bash", "-ec", script], cwd=tmp_path, check=True)
    listed = subprocess.check_output(["keytool", "-list", "-keystore", "trust.jks", "-storepass", "a secret"], cwd=tmp_path, text=True)
    assert listed.count("trustedCertEntry") == 2, listed


def test_a_jaas_file_that_nobody_writes_and_old_ways_to_call_tools(image, home):
    variables = {
        **BITNAMI,
        "KAFKA_CFG_LISTENERS": "SASL_PLAINTEXT://:9092,CONTROLLER://:9093,PLAINTEXT://:9094",
        "KAFKA_OPTS": "-Djava.security.auth.login.config=/opt/bitnami/kafka/config/kafka_jaas.conf",
        "KAFKA_CLIENT_USERS": "alice",
        "KAFKA_CLIENT_PASSWORDS": "apples",
    }
    with Container(image, 2, f"{home}/volume", variables=variables) as broker:
        broker.wait_for("started")
        assert logs_in(broker, "PLAIN", "alice", "apples") and not logs_in(broker, "PLAIN", "alice", "pears")
        script = """cd /home/appuser
            ./opt/kafka/bin/kafka-topics.sh --bootstrap-server localhost:9094 --create --topic kept >/dev/null
            kafka-run-class kafka.tools.GetOffsetShell --broker-list localhost:9094 --topic kept"""
        done = inside(broker, script)
        assert "kept" in done.stdout, done
