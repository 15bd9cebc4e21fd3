"""Brokers and controllers that log in to each other."""
import pathlib
import re
import signal
import time

import pytest
from conformance.lib.broker import connect, eventually
from lib.certificates import Certificates
from lib.cluster import Cluster, Node, free_ports, until
from lib.strom import binary
from lib.timing import at_most

from security.kerberos.realm import AUTHORIZER, BROKER, log, output, run

pytestmark = pytest.mark.smoke


def three(kdc, *more, protocol="SASL_PLAINTEXT"):
    """Clients use the first listener, which needs no KDC."""
    ports = [list(free_ports(3)) for _ in range(3)]
    shared = [
        f"listener.security.protocol.map=OPEN:PLAINTEXT,INNER:{protocol},CONTROLLER:{protocol}",
        "inter.broker.listener.name=INNER", "controller.listener.names=CONTROLLER", "sasl.enabled.mechanisms=GSSAPI",
        "sasl.mechanism.inter.broker.protocol=GSSAPI", "sasl.mechanism.controller.protocol=GSSAPI",
        "sasl.kerberos.service.name=kafka", f"strom.sasl.jaas.file={kdc.file(f'KafkaServer {{ {kdc.module()} }};')}",
        "controller.quorum.voters=" + ",".join(f"{n}@127.0.0.1:{own[2]}" for n, own in enumerate(ports, 1)),
        AUTHORIZER, "super.users=User:kafka;User:ANONYMOUS", *more]
    listeners = "listeners=OPEN://127.0.0.1:{},INNER://127.0.0.1:{},CONTROLLER://127.0.0.1:{}"
    return Cluster([Node([*shared, f"node.id={n}", listeners.format(*own)]) for n, own in enumerate(ports, 1)])


def begin(cluster):
    cluster.start()
    with connect(to=cluster.bootstrap) as connection:
        eventually(lambda: connection.create_topic(replicas=3, name="t"), 60)


def replicate(cluster, value):
    def has(node):
        return any(value.encode() in path.read_bytes() for path in pathlib.Path(node.data).glob("t-0/*.log"))

    output(run(binary(), "produce", "t", "-b", cluster.bootstrap, text=f"{value}\n"))
    until(lambda: all(map(has, cluster.nodes)), f"every broker has '{value}'", 60, 0.1)


def waits_for_kdc(node):
    return any("kerberos" in path.read_text() for path in pathlib.Path(f"/proc/{node.pid}/task").glob("*/comm"))


def test_three_brokers_replicate_and_fail_over_without_the_kdc(kdc):
    with three(kdc) as cluster:
        begin(cluster)
        replicate(cluster, "with a KDC")
        assert "super.users lacks" not in log(cluster.nodes[0])
        kdc.process.send_signal(signal.SIGSTOP)
        try:
            cluster.nodes.pop().__exit__()
            replicate(cluster, "with the tickets at hand")
        finally:
            kdc.process.send_signal(signal.SIGCONT)


def test_a_node_that_waits_for_the_kdc_answers_and_stops(kdc):
    kdc.keytab(BROKER)
    kdc.admin("modprinc", "-maxlife", "6s", BROKER)
    with three(kdc, "connections.max.reauth.ms=2000") as cluster:
        begin(cluster)
        kdc.process.send_signal(signal.SIGSTOP)
        try:
            def stuck():
                waiting = list(filter(waits_for_kdc, cluster.nodes))
                time.sleep(0.5)
                return list(filter(waits_for_kdc, waiting))

            node = until(stuck, "a node waits for the KDC")[0]
            begun = time.monotonic()
            with connect(to=node.bootstrap) as connection:
                assert connection.versions()
            assert node.end() == 0 and time.monotonic() - begun < at_most(5, 15)
        finally:
            kdc.process.send_signal(signal.SIGCONT)


def test_nodes_get_new_tickets_when_the_kdc_returns_after_theirs_expired(kdc):
    kdc.keytab(BROKER)
    kdc.admin("modprinc", "-maxlife", "6s", BROKER)
    with three(kdc, "connections.max.reauth.ms=2000") as cluster:
        begin(cluster)
        replicate(cluster, "before the end")
        kdc.stop()
        try:
            until(lambda: all("Cannot contact any KDC" in log(node) for node in cluster.nodes), "warnings", 60, 0.2)
        finally:
            kdc.start()
        replicate(cluster, "after the end")


def test_nodes_and_commands_log_in_over_tls(kdc):
    certificates = Certificates(f"{kdc.home}/certificates")
    trust = f"ssl.truststore.location={certificates.authority}"
    with three(kdc, trust, f"ssl.keystore.location={certificates.broker('127.0.0.1')}", protocol="SASL_SSL") as cluster:
        begin(cluster)
        replicate(cluster, "encrypted")
        inner = re.search(r"INNER://([^,]+)", " ".join(cluster.nodes[0].settings))[1]
        login = kdc.properties("security.protocol=SASL_SSL", trust, f"sasl.jaas.config={kdc.module()}")
        assert output(run(binary(), "consume", "t", "-b", inner, "--command-config", login)) == "encrypted\n"


def test_rules_that_lock_the_nodes_out_are_refused(kdc):
    def change(rules):
        setting = f"sasl.kerberos.principal.to.local.rules={rules}"
        return run(binary(), "config", "set", "-b", cluster.bootstrap, "--broker", "1", setting)

    with three(kdc) as cluster:
        begin(cluster)
        assert "gives them no name" in change("RULE:[1:$1]").stderr
        assert "super.users lacks User:other" in change("RULE:[2:other]").stderr
        output(change("RULE:[2:$1]"))
