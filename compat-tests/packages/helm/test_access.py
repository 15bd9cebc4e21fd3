"""TLS, users, addresses for clients outside, racks, HTTP and the tier."""

import base64
import http.client
import socket
import ssl

import pytest
from confluent_kafka.admin import AdminClient
from lib.certificates import Certificates
from lib.helm.samples import ISSUED, ODD
from lib.proxy import Proxy
from lib.stores import BUCKET, KEY, SECRET, Moto

from packages.helm.load import EAGER, TOPIC, Load, login
from packages.helm.network import GATEWAY, selects
from packages.helm.steps import issue, signed

pytestmark = [pytest.mark.long, pytest.mark.root, pytest.mark.timeout(900)]
# librdkafka drops spaces at the start of a setting.
ADMINS = "-" + ODD


def expose(release):
    """Stands for load balancers, node ports and external-dns. Returns the addresses by the Services' names."""
    addresses = {}
    for service in release.api("GET", f"{release.base}/services")["items"]:
        metadata, spec = service["metadata"], service["spec"]
        name, port = metadata["name"], spec["ports"][0]

        def target(service=service, port=port):
            pods = [pod for pod in release.pods.values() if selects(service, pod)]
            return (pods[0].address, pods[0].port(port["targetPort"])) if pods else None

        if spec["type"] == "ClusterIP":
            continue
        address = (GATEWAY, port["nodePort"])
        if spec["type"] == "LoadBalancer":
            address = (spec["clusterIP"].replace("10.", "127.", 1), port["port"])
            status = {"loadBalancer": {"ingress": [{"ip": address[0]}]}}
            release.api("PATCH", f"{release.base}/services/{name}/status", {"status": status})
        release.kubelet.servers.enter_context(Proxy(address, target))
        if host := metadata["annotations"].get("external-dns.alpha.kubernetes.io/hostname"):
            release.kubelet.names.set(host, address[0], [host])
        addresses[name] = f"{host or address[0]}:{address[1]}"
    return addresses


def brokers(settings):
    client = AdminClient(EAGER | settings)
    return sorted(client.describe_cluster(request_timeout=60).result().nodes, key=lambda node: node.id)


def check_addresses(addresses, settings):
    found = {f"strom-{node.id}-external": f"{node.host}:{node.port}" for node in brokers(settings)}
    assert found | {"strom-external": settings["bootstrap.servers"]} == addresses, found


def is_refused(release, settings, reason):
    errors = []
    client = AdminClient(EAGER | settings | {"error_cb": errors.append})
    return release.wait(lambda: client.poll(0.1) and reason in str(errors), f"a refusal with {reason!r}")


def get(client, path, credentials=None):
    headers = {"Authorization": "Basic " + base64.b64encode(credentials.encode()).decode()} if credentials else {}
    client.request("GET", path, headers=headers)
    status = client.getresponse().status
    client.close()
    return status


def test_tls_and_users_with_odd_passwords_from_outside(release):
    auth = {"enabled": True, "secretName": "passwords", "users": ["admin", "007"], "superUsers": ["admin"]}
    values = {"auth": auth, "external": {"enabled": True, "domain": "kafka.test"}, "http": {"services": ["registry"]}}
    objects = release.rendered(**values, tls=ISSUED, serviceMonitor={"enabled": True, "secretName": "monitor"})
    authority, _ = issue(release, objects["Certificate", "strom"])
    passwords = {"strom-nodes": ODD + "\n", "admin": ADMINS, "007": "apples\r\n"}
    release.secret("passwords", passwords)
    release.roll_out(**values, tls={"enabled": True, "secretName": "strom-tls"}, controllers={"replicas": 3})
    addresses, tls = expose(release), ssl.create_default_context(cafile=authority.authority)
    client = {"bootstrap.servers": addresses["strom-external"], "security.protocol": "SASL_SSL"}
    client["ssl.ca.location"] = authority.authority
    admin = client | login("admin", ADMINS)
    check_addresses(addresses, admin)
    with Load(release, admin):
        assert is_refused(release, client | login("admin", ODD), "_AUTHENTICATION")
        user = AdminClient(EAGER | client | login("007", "apples") | {"bootstrap.servers": release.bootstrap})
        assert not user.list_topics(timeout=60).topics
        release.strom("acl", "add", "--allow", "007", "--producer", "--topic", TOPIC)
        release.wait(lambda: TOPIC in user.list_topics(timeout=10).topics, "the ACL counts")

        host = f"strom.{release.namespace}.svc"
        web = http.client.HTTPSConnection(host, 9644, context=tls)
        assert (get(web, "/subjects"), get(web, "/subjects", f"admin:{ADMINS}")) == (401, 200)
        (scrape,) = objects["ServiceMonitor", "strom"]["spec"]["endpoints"]
        place = scrape["tlsConfig"]["serverName"], release.pods["strom-0"].port(scrape["port"])
        assert scrape["basicAuth"] == {key: {"name": "monitor", "key": key} for key in ("username", "password")}
        pod = http.client.HTTPSConnection(*place, context=tls)
        assert (get(pod, scrape["path"]), get(pod, scrape["path"], f"admin:{ADMINS}")) == (401, 200)

        def served(port):
            with tls.wrap_socket(socket.create_connection((host, port)), server_hostname=host) as connection:
                return connection.getpeercert(binary_form=True)

        _, renewed = issue(release, objects["Certificate", "strom"], is_new=False)
        release.settle()
        release.wait(lambda: served(9092) == served(9644) == ssl.PEM_cert_to_DER_cert(renewed), "the new certificate is in use")

        release.refuse("replicas remain on the brokers", brokers={"replicas": 2})
        release.refuse("a password of one line for bob", auth=auth | {"users": ["admin", "bob"]})
        release.secret("passwords", passwords | {"007": "pears"}, is_new=False)
        release.roll_out(image={"tag": "next"})
        assert brokers(client | login("007", "pears"))
        release.roll_out(auth=auth | {"users": ["admin"], "deleteOtherUsers": True})
        assert is_refused(release, client | login("007", "pears"), "_AUTHENTICATION")
        release.replace("strom-controller-0", loses_volume=True)
        release.replace("strom-1", loses_volume=True)


def test_node_ports_require_client_certificates(release):
    external = {"enabled": True, "type": "NodePort", "hosts": [GATEWAY] * 3}
    required = {"requireClientCertificates": True}
    authority, _ = issue(release, release.rendered(external=external, tls=ISSUED | required)["Certificate", "strom"])
    release.roll_out(external=external, tls={"enabled": True, "secretName": "strom-tls"} | required)
    addresses, own = expose(release), authority.client("alice")
    client = {"bootstrap.servers": addresses["strom-external"], "security.protocol": "SSL"}
    client["ssl.ca.location"] = authority.authority
    with Load(release, client | {"ssl.key.location": own, "ssl.certificate.location": own}) as load:
        check_addresses(addresses, load.settings)
        for port in range(9092, 9096):
            address = f"strom.{release.namespace}.svc:{port}"
            assert is_refused(release, client | {"bootstrap.servers": address}, "certificate required")


def test_the_authority_changes_in_three_steps(release):
    spec = release.rendered(tls=ISSUED)["Certificate", "strom"]["spec"]
    old, new = (signed(Certificates(f"{release.kubelet.home}/{name}"), spec) for name in ("old", "new"))
    both = {"ca.crt": old["ca.crt"] + new["ca.crt"]}
    release.secret("ours", old)
    release.roll_out(tls={"enabled": True, "secretName": "ours"})
    release.expect(brokers=range(3), voters=range(3))
    with Load(release, {"security.protocol": "SSL", "ssl.ca.pem": both["ca.crt"]}):
        other = {"enabled": True, "secretName": "other"}
        release.refuse("there is no Secret other with tls.crt", tls=other)
        release.secret("other", new)
        release.refuse("could not join the running ones", tls=other)
        for step, files in enumerate((old | both, new | both, new)):
            release.secret("ours", files, is_new=False)
            release.roll_out(podAnnotations={"step": str(step)})


def test_brokers_find_their_zones_and_outside_addresses(release):
    for kind in ("LoadBalancer", "NodePort"):
        # Random node ports lie above the first 86.
        external = {"enabled": True, "allowAnonymous": True, "type": kind} | ({"nodePort": 30050} if kind == "NodePort" else {})
        release.apply(racks={"enabled": True}, external=external)
        addresses = expose(release)
        release.settle()
        client = {"bootstrap.servers": addresses["strom-external"]}
        release.expect(brokers=range(3), voters=range(3))
        check_addresses(addresses, client)
    with Load(release, client):
        assert [node.rack for node in brokers(client)] == ["zone-0", "zone-1", "zone-2"]
        release.apply(racks={"enabled": True, "nodeLabel": "zone"})
        assert "machine-2 lacks the label zone" in release.failure_of("strom-2")


def test_the_tier_and_the_console_work(release):
    with Moto() as store:
        release.kubelet.servers.enter_context(Proxy((GATEWAY, store.port), lambda: ("127.0.0.1", store.port)))
        release.secret("store", {"accessKey": KEY, "secretKey": SECRET})
        tier = {"url": f"s3://{BUCKET}/a: #b", "endpoint": f"http://{GATEWAY}:{store.port}", "region": "us-east-1"}
        release.roll_out(
            brokers={"replicas": 1}, controllers={"replicas": 1}, tier=tier | {"secretName": "store"},
            http={"services": ["console", "registry"]},
            config={"remote.log.manager.task.interval.ms": 500, "log.initial.task.delay.ms": 500},
        )
        client = store.client()

        def has_segment():
            keys = [each["Key"] for each in client.list_objects_v2(Bucket=BUCKET)["Contents"]]
            return any(key.startswith("a: #b/") and key.endswith(".segment") for key in keys)

        with Load(release, topic_options=["--config", "remote.storage.enable=true", "--config", "segment.ms=2000"]):
            release.wait(has_segment, "the store has a segment")
        web = http.client.HTTPConnection(f"strom.{release.namespace}.svc", 9644)
        assert get(web, "/subjects") == 200 and get(web, "/") < 400


@pytest.mark.long
def test_the_monitor_gets_a_password_that_lasts(release):
    kinds = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
    anything = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    release.api("POST", kinds, {"metadata": {"name": "servicemonitors.monitoring.coreos.com"}, "spec": {
        "group": "monitoring.coreos.com", "scope": "Namespaced", "names": {"plural": "servicemonitors", "kind": "ServiceMonitor"},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": anything}]}})
    release.secret("passwords", {"strom-nodes": "apples"})
    release.roll_out(auth={"enabled": True, "secretName": "passwords"}, brokers={"replicas": 1}, serviceMonitor={"enabled": True})
    release.apply()
    monitor = release.api("GET", f"/apis/monitoring.coreos.com/v1/namespaces/{release.namespace}/servicemonitors/strom")
    (scrape,) = monitor["spec"]["endpoints"]
    user, password = (base64.b64decode(release.api("GET", f"{release.base}/secrets/{each['name']}")["data"][each["key"]]).decode()
                      for each in map(scrape["basicAuth"].get, ("username", "password")))
    pod = http.client.HTTPConnection(release.pods["strom-0"].address, 9644)
    assert (get(pod, scrape["path"]), get(pod, scrape["path"], f"{user}:{password}")) == (401, 200)
