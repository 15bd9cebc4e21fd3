"""Values by which the chart fits into a cluster: `global`, OpenShift, resources, addresses, accounts and the Ingress."""

import http.client
import subprocess
import tempfile

import pytest
from lib.helm.samples import AUTH, CONSOLE, FIXED, INGRESS, ISSUED, OPEN, SIDECAR
from lib.helm.tools import ROOT

from packages.helm.load import Load
from packages.helm.release import CHART

pytestmark = [pytest.mark.occasional, pytest.mark.root, pytest.mark.timeout(900)]
OPENSHIFT = ("--api-versions", "security.openshift.io/v1")
# The commit of version 0.5.0.
RELEASED = "d503ab91"
IDS = {"runAsUser", "runAsGroup", "fsGroup"}


def pods(objects):
    """The templates of all pods, by the names of their StatefulSets and Jobs."""
    return {name: each["spec"]["template"]["spec"] for (kind, name), each in objects.items() if kind in ("StatefulSet", "Job")}


def storage_class(stateful_set):
    return stateful_set["spec"]["volumeClaimTemplates"][0]["spec"].get("storageClassName")


def test_global_values_count_unless_the_chart_has_its_own(release):
    shared = {"imageRegistry": "mirror.test/", "imagePullSecrets": ["a", {"name": "b"}], "storageClass": "slow"}
    objects = release.rendered(**{"global": shared}, image={"pullSecrets": ["a"], "tag": "1"},
                               controllers={"replicas": 1, "storage": {"className": "fast"}})
    for pod in pods(objects).values():
        assert pod["containers"][0]["image"] == "mirror.test/strom:1"
        assert pod["imagePullSecrets"] == [{"name": "a"}, {"name": "b"}]
    assert [storage_class(objects["StatefulSet", name]) for name in ("strom", "strom-controller")] == ["slow", "fast"]
    shared = {"imageRegistry": "mirror.test", "defaultStorageClass": "-"}
    objects = release.rendered(**{"global": shared}, image={"repository": "own:5000/strom", "tag": "1"})
    assert pods(objects)["strom"]["containers"][0]["image"] == "own:5000/strom:1"
    assert storage_class(objects["StatefulSet", "strom"]) == ""


def test_openshift_chooses_the_ids_that_the_values_leave(release):
    def ids(*words, **values):
        (found,) = {frozenset(pod["securityContext"].keys() & IDS) for pod in pods(release.rendered(*words, **values)).values()}
        return found

    def mode(name):
        return {"global": {"compatibility": {"openshift": {"adaptSecurityContext": name}}}}

    assert ids() == ids(*OPENSHIFT, **mode("disabled")) == IDS
    assert ids(*OPENSHIFT, podSecurityContext={}) == ids(**mode("force")) == set()
    assert ids(*OPENSHIFT, podSecurityContext={"fsGroup": 1000660000}) == {"fsGroup"}


def test_a_default_request_or_limit_follows_the_other(release):
    def resources(brokers, controllers):
        found = pods(release.rendered(brokers={"resources": brokers}, controllers={"replicas": 1, "resources": controllers}))
        return [found[name]["containers"][0]["resources"] for name in ("strom", "strom-controller")]

    larger = resources({"requests": {"memory": "8Gi"}}, {"requests": {"memory": 10**9}})
    assert [each["limits"] for each in larger] == [{"memory": "8Gi"}, {"memory": 10**9}]
    small = {"cpu": "50m", "memory": "0.25Gi"}
    assert [each["requests"] for each in resources({"limits": small}, {"limits": small})] == [small, small]
    kept = resources({"requests": {"memory": "2G"}}, {"requests": {"memory": "8Gi"}, "limits": None})
    assert [each.get("limits") for each in kept] == [{"memory": "2Gi"}, None]


def test_load_balancers_get_fixed_addresses(release):
    own = [FIXED[0] | {"annotations": {"a": "own"}}, FIXED[1], {"loadBalancerIP": "2001:db8::3"}]
    external = OPEN | {"annotations": {"a": "all"}, "bootstrap": {"loadBalancerIP": "192.0.2.9"}, "perBroker": own}
    objects = release.rendered(external=external, tls=ISSUED)
    services = [objects["Service", f"strom{part}-external"] for part in ("-0", "-1", "-2", "")]
    addresses = ["192.0.2.1", "192.0.2.2", "2001:db8::3", "192.0.2.9"]
    assert [each["spec"]["loadBalancerIP"] for each in services] == addresses
    assert [each["metadata"]["annotations"]["a"] for each in services] == ["own", "all", "all", "all"]
    assert objects["Certificate", "strom"]["spec"]["ipAddresses"] == addresses
    assert {"name": "EXTERNAL_HOSTS", "value": " ".join(addresses[:3])} in pods(objects)["strom"]["containers"][0]["env"]


def test_pods_take_sidecars_and_an_account_that_exists(release):
    early = {"name": "proxy", "image": "proxy", "restartPolicy": "Always", "securityContext": {"runAsUser": 7}}
    objects = release.rendered(serviceAccount={"create": False, "name": "ours"}, racks={"enabled": True}, auth=AUTH,
                               brokers={"sidecars": [SIDECAR, early]})
    assert not any(kind == "ServiceAccount" for kind, _ in objects)
    assert {pod["serviceAccountName"] for pod in pods(objects).values()} == {"ours"}
    assert objects["ClusterRoleBinding", f"strom.{release.namespace}"]["subjects"][0]["name"] == "ours"
    pod = pods(objects)["strom"]
    broker, sidecar = pod["containers"]
    assert sidecar == SIDECAR | {"securityContext": broker["securityContext"]} and pod["initContainers"][0] == early


def test_values_of_a_parent_chart_without_an_effect_get_a_warning(release):
    values = {"global": {"imageRegistry": "mirror.test", "other": 1}, "image": {"repository": "own.test/strom"}, "enabled": False}
    notes = release.helm("install", "--dry-run=client", values=values)
    warned = [line for line in notes.splitlines() if line.startswith("WARNING: ")]
    assert len(warned) == 3 and all(any(key in line for line in warned) for key in values.keys() - {"image"}), warned
    assert "WARNING" not in release.helm("install", "--dry-run=client", values={})


@pytest.mark.long
def test_the_ingress_leads_to_the_console_of_a_pod_without_ids(release):
    forced = {"global": {"compatibility": {"openshift": {"adaptSecurityContext": "force"}}}}
    release.api("POST", f"{release.base}/serviceaccounts", {"metadata": {"name": "ours"}})
    release.roll_out(**forced, brokers={"replicas": 1}, http={"services": ["console", "registry"]},
                     ingress=INGRESS | {"allowAnonymous": True}, serviceAccount={"create": False, "name": "ours"})
    assert release.pods["strom-0"].container.user == "1000660000:0"
    (rule,) = release.api("GET", f"/apis/networking.k8s.io/v1/namespaces/{release.namespace}/ingresses/strom")["spec"]["rules"]

    def get(path):
        """Stands for the controller of the Ingress; None if no rule fits."""
        for each in rule["http"]["paths"]:
            if path == each["path"] or each["pathType"] == "Prefix" and path.startswith(each["path"].rstrip("/") + "/"):
                backend = each["backend"]["service"]
                ports = release.api("GET", f"{release.base}/services/{backend['name']}")["spec"]["ports"]
                (port,) = (port["port"] for port in ports if port["name"] == backend["port"]["name"])
                client = http.client.HTTPConnection(f"{backend['name']}.{release.namespace}.svc", port)
                client.request("GET", path, headers={"Host": rule["host"], "Origin": f"https://{rule['host']}"})
                return client.getresponse().status
        return None

    assert [get(path) for path in ("/", "/console/", "/api/v1/topics", "/subjects", "/config")] == [200] * 5
    assert get("/metrics") is None


@pytest.mark.long
def test_on_openshift_only_pods_that_run_keep_their_ids(release):
    def has_ids():
        return '"runAsUser":1000' in release.helm("upgrade", "--install", "--dry-run=server", values=release.values)

    release.roll_out(brokers={"replicas": 1})
    # A resource of this group makes Helm see OpenShift's API.
    path, name = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "signs.security.openshift.io"
    version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}
    spec = {"group": "security.openshift.io", "scope": "Cluster", "names": {"plural": "signs", "kind": "Sign"}}
    release.api("POST", path, {"metadata": {"name": name}, "spec": spec | {"versions": [version]}})
    try:
        release.name = "new"
        release.wait(lambda: not has_ids(), "a new release has no ids")
        release.name = "strom"
        assert has_ids()
    finally:
        release.api("DELETE", f"{path}/{name}")
    release.wait(lambda: "openshift" not in str(release.api("GET", "/apis")), "the API is gone")


@pytest.mark.long
def test_a_release_of_the_last_chart_upgrades(release):
    with tempfile.TemporaryDirectory() as folder:
        archive = subprocess.run(["git", "-C", ROOT, "archive", f"{RELEASED}:packaging/helm"], capture_output=True, check=True)
        subprocess.run(["tar", "-x", "-C", folder], input=archive.stdout, check=True)
        release.chart = folder
        release.roll_out(**CONSOLE, external=OPEN | {"domain": "a"})
    release.chart = CHART
    release.expect(brokers=range(3), voters=range(3))
    slow = {"global": {"storageClass": "slow"}}
    with Load(release):
        # With this option the values have none of the new chart's defaults.
        assert "exists and keeps its class" in release.helm("upgrade", "--reuse-values", values=slow)
        release.settle()
        assert "exists and keeps its class" in release.apply(**slow)
    assert storage_class(release.api("GET", f"{release.sets}/strom")) is None
