"""What the chart makes of values and names, also where Helm only renders it, as for Argo CD."""

import json
from pathlib import Path

import pytest
import yaml
from lib.helm import tools
from lib.helm.samples import AUTH, CONSOLE, DISKLESS, EVERYTHING, FIXED, INGRESS, ISSUED, LANCE, OPEN, SIDECAR, TABLES

from packages.helm.release import CHART
from packages.helm.steps import create

pytestmark = [pytest.mark.occasional, pytest.mark.root, pytest.mark.timeout(900)]
CONTRADICTIONS = [
    ("either tls.secretName or", {"tls": {"enabled": True}}),
    ("either tls.secretName or", {"tls": ISSUED | {"secretName": "a"}}),
    ("without tls.enabled", {"tls": {"secretName": "a"}}),
    ("needs auth.secretName", {"auth": {"enabled": True}}),
    ("needs racks.enabled", {"racks": {"relays": True}}),
    ("racks.relays needs tier.url", {"racks": {"enabled": True, "relays": True}}),
    ("without auth.enabled", {"auth": {"users": ["a"]}}),
    ("the login of the nodes", {"auth": AUTH | {"users": ["strom-nodes"]}}),
    ("a is not in auth.users", {"auth": AUTH | {"superUsers": ["a"]}}),
    ("needs tls.enabled", {"auth": AUTH, "http": {"services": ["api"]}}),
    ("Helm sees no cluster", {"auth": AUTH, "serviceMonitor": {"enabled": True}}),
    ("if the metrics are open", {"serviceMonitor": {"enabled": True, "secretName": "a"}}),
    ("without external.enabled", {"external": {"domain": "a"}}),
    ("would admit everybody", {"external": {"enabled": True}}),
    ("not both", {"external": OPEN | {"domain": "a", "hosts": ["a"]}}),
    ("an entry for each broker", {"external": OPEN | {"hosts": ["a"]}}),
    ("a host of its own", {"external": OPEN | {"hosts": ["a"] * 3}}),
    ("as the certificate has them", {"external": OPEN, "tls": ISSUED}),
    ("no effect with NodePort", {"external": OPEN | {"type": "NodePort", "sourceRanges": ["192.0.2.0/24"]}}),
    ("an entry for each broker", {"external": OPEN | {"perBroker": FIXED[:2]}}),
    ("loadBalancerIP of its own", {"external": OPEN | {"perBroker": FIXED, "bootstrap": FIXED[0]}}),
    ("no effect with NodePort", {"external": OPEN | {"type": "NodePort", "perBroker": FIXED}}),
    ("without external.enabled", {"external": {"type": "NodePort"}}),
    ("external.port has no effect", {"external": OPEN | {"type": "NodePort", "port": 9095}}),
    ("external.nodePort has no effect", {"external": OPEN | {"nodePort": 31000}}),
    ("no load balancer asks for", {"external": OPEN | {"hosts": [each["loadBalancerIP"] for each in FIXED]}}),
    ("extraNames has no effect", {"tls": {"enabled": True, "secretName": "a", "certManager": {"extraNames": ["a"]}}}),
    ("with controllers.replicas=0", {"controllers": {"nodeSelector": {"a": "b"}}}),
    ("without racks.enabled", {"racks": {"nodeLabel": "a"}}),
    ("without serviceMonitor.enabled", {"serviceMonitor": {"interval": "1m"}}),
    ("the chart sets app.kubernetes.io/name", {"podLabels": {"app.kubernetes.io/name": "a"}}),
    ("without ingress.enabled", {"ingress": {"host": "a"}}),
    ("needs ingress.host", {"ingress": {"enabled": True}}),
    ("needs console", {"ingress": INGRESS}),
    ("would let everybody", CONSOLE | {"ingress": INGRESS}),
    ("certificates of clients", CONSOLE | {"ingress": INGRESS, "tls": ISSUED | {"requireClientCertificates": True}}),
    ("needs serviceAccount.name", {"serviceAccount": {"create": False}}),
    ("annotate the account", {"serviceAccount": {"create": False, "name": "a", "annotations": {"a": "1"}}}),
    ("container agent already", {"brokers": {"sidecars": [SIDECAR] * 2}}),
    ("with controllers.replicas=0", {"controllers": {"sidecars": [SIDECAR]}}),
    ("above the limit of 4Gi", {"brokers": {"resources": {"requests": {"memory": "5G"}, "limits": {"memory": "4Gi"}}}}),
    ("in the place of 8GB", {"brokers": {"resources": {"requests": {"memory": "8GB"}}}}),
    ("a_b collides with a.b", {"topics": [{"name": "a.b"}, {"name": "a_b"}]}),
    ("more replicas than there are brokers", {"topics": [{"name": "a", "replicas": 4}]}),
    ("acls[0] has no effect", {"acls": [{"allow": "a", "producer": True, "topic": "a"}]}),
    ("needs either operation", {"auth": AUTH, "acls": [{"allow": "a", "topic": "a"}]}),
    ("group for consumer", {"auth": AUTH, "acls": [{"allow": "a", "consumer": True, "topic": "a"}]}),
    ("needs lance.image", TABLES | {"lance": LANCE | {"image": ""}}),
    ("needs catalog and api", CONSOLE | {"lance": LANCE}),
    ("needs lance.secretName", TABLES | {"lance": LANCE, "auth": AUTH, "tls": ISSUED}),
    ("shows no certificate", TABLES | {"lance": LANCE, "tls": ISSUED | {"requireClientCertificates": True}}),
    ("copies/a/path", TABLES | {"lance": LANCE | {"copies": {"a": {"table": "a", "path": "/tmp/a"}}}}),
    ("without tier.url", {"tier": {"region": "a"}}),
    ("extraVolumeMounts", {"tier": {"url": "file:///tmp/tier"}}),
    ("needs a bucket", DISKLESS | {"tier": {}}),
    ("a shared folder", DISKLESS | {"tier": {"url": "file:///tier"}}),
    ("only one controller", DISKLESS | {"controllers": {"replicas": 3}}),
    ("className has no effect", DISKLESS | {"brokers": {"storage": {"className": "a"}}}),
    ("a must be diskless", DISKLESS | {"topics": [{"name": "a", "config": {"diskless.enable": False}}]}),
    ("has one replica", DISKLESS | {"topics": [{"name": "a", "replicas": 3}]}),
    ("the chart sets log.diskless.enable", DISKLESS | {"config": {"log.diskless.enable": False}}),
    ("the chart sets listeners", {"config": {"listeners": "PLAINTEXT://:1"}}),
    ("the chart sets super.users", {"auth": AUTH, "config": {"super.users": "User:a"}}),
    ("in quotes", {"config": {"log.flush.interval.messages": 2**63 - 1}}),
    *((f"{name} would overrule", {"extraEnv": [{"name": name, "value": "a"}]})
      for name in ("KAFKA_LOG_DIRS", "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP", "STROM_ADMIN_LISTENER", "CLUSTER_ID")),
]


def test_the_schema_refuses_misspelt_and_wrong_values(release):
    defaults = yaml.safe_load(Path(CHART, "values.yaml").read_text())
    groups = [key for key, value in defaults.items() if value and isinstance(value, dict) and "Context" not in key]
    values = {key: {f"misspelt-{key}": True} for key in groups} | {"replicaCount": 1, "config": {"num": {"a": 1}}}
    values["brokers"]["replicas"], values["controllers"]["replicas"], values["tls"]["enabled"] = 0, 2, "false"
    values["auth"]["users"] = ["a;User:b"]
    values |= {"topics": [{"name": "a b"}], "acls": [{"user": "a"}]}
    values["external"]["perBroker"] = [{"loadBalancerIP": "a"}]
    errors = release.helm("install", values=values, refusal="replicaCount")
    wrong = ["brokers/replicas", "controllers/replicas", "tls/enabled", "auth/users", "config/num"]
    wrong += ["topics/0/name", "acls/0", "perBroker/0/loadBalancerIP"]
    for text in wrong + [f"misspelt-{key}" for key in groups]:
        assert text in errors, f"{text}: {errors}"


def test_contradicting_values_are_refused(release):
    for refusal, values in CONTRADICTIONS:
        release.helm("template", values=values, refusal=refusal)


def test_null_takes_a_setting_back(release):
    assert release.rendered(config={"min.insync.replicas": None, "num.partitions": None}) == release.rendered()


def test_all_options_and_odd_names_give_valid_objects(release):
    seen = set()
    for release.name in ("x" * 52 + "a", "x" * 52 + "b", "1.5"):
        objects = release.rendered(**EVERYTHING)
        assert not seen & objects.keys()
        seen |= objects.keys()
        for (kind, name), item in objects.items():
            # Its pods get a label with the name and a hash.
            assert kind != "StatefulSet" or len(name) <= 52
            if kind not in ("Certificate", "ServiceMonitor"):
                create(release, item, "&dryRun=All")
    assert objects == release.rendered(**EVERYTHING)


@pytest.mark.long
def test_the_hooks_work_as_argo_cd_runs_them(release):
    def check(**values):
        """Returns the log of the hook before a sync, if it fails."""
        job = release.rendered(**values)["Job", "strom-check-upgrade"]
        job["metadata"]["name"] = name = f"check-{len(release.pods)}"
        path = create(release, job)
        ends = release.wait(lambda: release.api("GET", path)["status"].keys() & {"failed", "succeeded"}, "the Job ends")
        return "failed" in ends and next(pod.log() or "?" for pod in release.pods.values() if pod.name.startswith(name))

    assert not check(tls=ISSUED, auth=AUTH)
    for item in release.rendered().values():
        if item["kind"] != "Job":
            create(release, item)
    release.settle()
    # Only the topic of the offsets gets replicas on the last broker.
    release.strom("topic", "create", "orders", "--replica-assignment", "0")
    release.strom("group", "--reset-offsets", "--create", "--group", "billing", "--topic", "orders", "--to-earliest", "--execute")
    assert not check()
    assert "cluster decommission 2" in check(brokers={"replicas": 2})
    assert "tls.enabled=false" in check(tls=ISSUED)
    assert "could not work together" in check(**DISKLESS)


def test_the_chart_installs_the_rules_and_the_dashboard_of_the_examples(release):
    examples = tools.ROOT / "examples/monitoring"
    objects = release.rendered(prometheusRule={"enabled": True, "labels": {"release": "ours"}}, dashboard={"enabled": True})
    rules, dashboard = objects["PrometheusRule", "strom"], objects["ConfigMap", "strom-dashboard"]
    assert rules["spec"] == yaml.safe_load((examples / "alerts.yaml").read_text()) and rules["metadata"]["labels"]["release"] == "ours"
    assert json.loads(dashboard["data"]["strom.json"]) == json.loads((examples / "dashboard.json").read_text())
    assert dashboard["metadata"]["labels"]["grafana_dashboard"] == "1"
    assert ("PrometheusRule", "strom") not in release.rendered()
