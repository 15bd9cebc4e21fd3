"""What works but lets more in than it seems to: the log and the status name it, and the check of health passes."""

from pathlib import Path

from lib.certificates import Certificates
from lib.cluster import Cluster, Node, free_ports, until
from lib.provider import openssl
from lib.strom import ROOT, Broker
from security.keystores import shown, suggested


def test_a_trust_store_with_certificates_that_java_skips_is_named() -> None:
    certificates = Certificates()
    own, alice, store = certificates.broker(), certificates.client("alice"), f"{certificates.home}/trust.p12"
    # The authority is in it only as the chain of a key.
    openssl("pkcs12", "-export", "-in", own, "-certfile", certificates.authority, "-out", store, "-passout", "pass:secret")
    trust = [f"ssl.truststore.location={store}", "ssl.truststore.password=secret", "ssl.client.auth=required"]
    with Broker(certificates.listener(own, *trust)) as broker:
        assert broker.says("that Kafka would skip: 1")
        assert shown(broker.port, certificates, alice)
        properties = certificates.properties(alice)
        assert suggested(broker, properties) == ["looseTrust"]
        Path(store).write_bytes(Path(certificates.authority).read_bytes())
        until(lambda: shown(broker.port, certificates, alice) and not suggested(broker, properties), "the new store")


def test_the_secure_example_forms_a_cluster() -> None:
    certificates = Certificates()
    stores = [f"ssl.keystore.location={certificates.broker()}", f"ssl.truststore.location={certificates.authority}"]
    ports = list(free_ports(2))
    voters = f"controller.quorum.voters=1@localhost:{ports[0]}"
    with Cluster([]) as cluster:
        for number, port in enumerate(ports, 1):
            places = f"CLIENT://localhost:0,CONTROLLER://localhost:{port}"
            settings = [*stores, voters, f"node.id={number}", f"listeners={places}", f"advertised.listeners={places}"]
            cluster.nodes.append(Node(settings, ["--config", f"{ROOT}/examples/secure.properties"]).start())
        assert cluster.nodes[0].cluster == cluster.nodes[1].cluster
