"""What several tests do with a release."""

import re
from pathlib import Path

from confluent_kafka import Producer
from lib.certificates import Certificates

from packages.helm.load import EAGER, TOPIC
from packages.helm.release import PATIENCE

REPLICAS_REMAIN = "replicas remain on the brokers that would go: "


def signed(authority, spec):
    """The keys of the Secret for a Certificate."""
    both = Path(authority.broker(*spec["dnsNames"], *spec.get("ipAddresses", []))).read_text()
    key, own = (re.search(f"-+BEGIN {kind}.*?END {kind}-+", both, re.S)[0] for kind in ("PRIVATE KEY", "CERTIFICATE"))
    return {"tls.key": key, "tls.crt": own, "ca.crt": Path(authority.authority).read_text()}


def issue(release, certificate, is_new=True):
    """Stands for cert-manager: fills the Secret of a Certificate. Returns the authority and the certificate."""
    authority = Certificates(f"{release.kubelet.home}/{release.namespace}")
    files = signed(authority, certificate["spec"])
    release.secret(certificate["spec"]["secretName"], files, is_new)
    return authority, files["tls.crt"]


def nodes(release):
    return {pod for pod in release.pods.values() if "subdomain" in pod.spec}


def use_groups_and_transactions(release):
    release.strom("group", "--reset-offsets", "--create", "--group", "billing", "--topic", TOPIC, "--to-earliest", "--execute")
    Producer({"bootstrap.servers": release.bootstrap, "transactional.id": "billing"} | EAGER).init_transactions(PATIENCE)


def create(release, item, query=""):
    group = "/api/v1" if item["apiVersion"] == "v1" else f"/apis/{item['apiVersion']}"
    scope = f"/namespaces/{release.namespace}" if "namespace" in item["metadata"] else ""
    kind = item["kind"].lower()
    path = f"{group}{scope}/{kind}{'es' if kind.endswith('s') else 's'}"
    with release.api.open("POST", f"{path}?fieldValidation=Strict{query}", item) as answer:
        assert not answer.headers["Warning"], answer.headers["Warning"]
    return f"{path}/{item['metadata']['name']}"
