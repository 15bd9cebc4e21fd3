"""A cluster without volumes."""

import contextlib

import pytest
from lib.helm.samples import DISKLESS, EVERYTHING, ISSUED, SIDECAR
from lib.proxy import Proxy
from lib.stores import BUCKET, KEY, SECRET, Moto

from packages.helm.load import PARTITIONS, TOPIC, Load, login
from packages.helm.network import GATEWAY
from packages.helm.steps import REPLICAS_REMAIN, create, issue, nodes, use_groups_and_transactions

pytestmark = [pytest.mark.occasional, pytest.mark.root, pytest.mark.timeout(900)]


@contextlib.contextmanager
def bucket(release):
    """Gives the release the values for two brokers without volumes."""
    with Moto() as store:
        release.kubelet.servers.enter_context(Proxy((GATEWAY, store.port), lambda: ("127.0.0.1", store.port)))
        release.secret("store", {"accessKey": KEY, "secretKey": SECRET})
        tier = {"url": f"s3://{BUCKET}/a", "endpoint": f"http://{GATEWAY}:{store.port}", "secretName": "store"}
        topics = [{"name": TOPIC, "partitions": PARTITIONS}]
        release.values |= DISKLESS | {"tier": tier, "brokers": {"replicas": 2}, "topics": topics}
        yield


def wipe(release):
    """Kills and deletes all pods, and waits for the next ones."""
    old = nodes(release)
    for pod in old:
        pod.container.process.kill()
    release.api("DELETE", f"{release.base}/pods")
    for pod in old:
        pod.thread.join()
    release.wait(lambda: sum(pod.is_ready for pod in nodes(release)) == len(old), "new pods are ready")


def test_diskless_objects_are_valid_and_claim_no_volume(release):
    release.name = "x" * 53
    objects = release.rendered(**EVERYTHING | DISKLESS | {"controllers": {"sidecars": [SIDECAR]}})
    for (kind, _), item in objects.items():
        assert "volumeClaimTemplates" not in item.get("spec", {})
        if kind not in ("Certificate", "ServiceMonitor"):
            create(release, item, "&dryRun=All")
    (controller,) = (item["spec"] for (kind, _), item in objects.items() if kind == "Deployment")
    assert (controller["replicas"], controller["strategy"]["type"]) == (1, "Recreate")
    pod = controller["template"]["spec"]
    assert [each["tolerationSeconds"] for each in pod["tolerations"]] == [10, 10]
    # A controller of version 0.3.0 would take a probe of its Kafka listener for a broker.
    assert {probe["httpGet"]["port"] for key, probe in pod["containers"][0].items() if "Probe" in key} == {"admin"}


def test_one_value_gives_the_clients_relays(release):
    with bucket(release):
        release.roll_out(racks={"enabled": True, "relays": True})
        with Load(release, {"client.id": "app,diskless_az=zone-0"}) as load:
            release.wait(lambda: {each.leader for each in load.producer.list_topics(TOPIC, 30).topics[TOPIC].partitions.values()} == {0, 1_000_001},
                         "a stand-in leads")


def test_diskless_records_outlive_all_pods(release):
    with bucket(release):
        release.roll_out()
        release.refuse("diskless.enabled cannot change", diskless={"enabled": False})
        release.refuse(f"tier.url=s3://{BUCKET}/a", tier=release.values["tier"] | {"url": f"s3://{BUCKET}/b"})
        with Load(release):
            wipe(release)
        release.expect(brokers=[0, 1], voters=[1000])


@pytest.mark.long
def test_diskless_brokers_grow_and_shrink(release):
    with bucket(release):
        release.roll_out(**{"global": {"storageClass": "unused"}})
        first = nodes(release)
        with Load(release):
            use_groups_and_transactions(release)
            release.roll_out(brokers={"replicas": 3})
            release.wait(lambda: '"leader":2' in release.strom("topic", "describe", TOPIC, "--json"), "broker 2 leads")
            release.refuse(REPLICAS_REMAIN + "2.", brokers={"replicas": 2})
            release.strom("cluster", "decommission", "2")
            assert "was decommissioned" in release.failure_of("strom-2")
            for count in (2, 3):
                release.roll_out(brokers={"replicas": count})
                release.expect(brokers=range(count), voters=[1000])
        assert first < nodes(release)


@pytest.mark.long
def test_diskless_pods_roll_with_tls_and_users(release):
    authority, _ = issue(release, release.rendered(tls=ISSUED)["Certificate", "strom"])
    release.secret("passwords", {"strom-nodes": "apples", "admin": "pears"})
    auth = {"enabled": True, "secretName": "passwords", "users": ["admin"], "superUsers": ["admin"]}
    client = {"security.protocol": "SASL_SSL", "ssl.ca.location": authority.authority} | login("admin", "pears")
    with bucket(release):
        release.roll_out(auth=auth, tls={"enabled": True, "secretName": "strom-tls"})
        with Load(release, client):
            release.roll_out(config={"strom.require.data": True})
            wipe(release)
        assert all(pod.answers("/healthz") and not pod.answers("/metrics") for pod in nodes(release))
