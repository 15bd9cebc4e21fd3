"""A release of the chart, in a namespace of its own that enforces the Pod Security level "restricted"."""

import json
import re
import subprocess

import yaml
from lib.cluster import until
from lib.helm import tools

CHART = str(tools.ROOT / "packaging/helm")
PATIENCE = 180


class Release:
    def __init__(self, kubelet, namespace):
        self.kubelet, self.api, self.namespace, self.name = kubelet, kubelet.api, namespace, "strom"
        self.base, self.apps = f"/api/v1/namespaces/{namespace}", f"/apis/apps/v1/namespaces/{namespace}"
        self.sets, self.deployments = f"{self.apps}/statefulsets", f"{self.apps}/deployments"
        self.bootstrap = f"strom.{namespace}.svc:9092"
        self.chart = CHART
        self.values = {"upgrade": {"minReadySeconds": 0}}

    def __enter__(self):
        labels = {f"pod-security.kubernetes.io/{mode}": "restricted" for mode in ("enforce", "warn")}
        self.api("POST", "/api/v1/namespaces", {"metadata": {"name": self.namespace, "labels": labels}})
        return self

    def __exit__(self, *_):
        # pytest shows this only for a test that has failed.
        for pod in self.pods.values():
            print(f"--- {pod.name}\n{pod.log()[-2500:]}")
        jobs = f"/apis/batch/v1/namespaces/{self.namespace}/jobs"
        for path in (self.sets, self.deployments, f"{self.apps}/replicasets", jobs, f"{self.base}/pods"):
            self.api("DELETE", path, {"propagationPolicy": "Background"})
        for pod in self.kubelet.pods_of(self.namespace).values():
            pod.deleted.set()
            if pod.container:
                pod.container.process.kill()
            pod.thread.join()

    @property
    def pods(self):
        return {name: pod for name, pod in self.kubelet.pods_of(self.namespace).items() if pod.thread.is_alive()}

    def helm(self, verb, *words, values=None, refusal=None):
        """Returns the output. With `refusal`, Helm must fail with that text, and its errors are returned."""
        chart = [] if values is None else [self.chart, "--values", "-"]
        place = ["--namespace", self.namespace, "--kubeconfig", self.api.kubeconfig]
        done = subprocess.run(
            [tools.path("helm"), verb, self.name, *chart, *words, *place],
            input=json.dumps(values), capture_output=True, text=True, check=False, env={"HOME": self.kubelet.home},
        )
        if refusal:
            assert done.returncode and refusal in done.stderr, f"not refused with {refusal!r}: {values} {done.stderr}"
            return done.stderr
        assert done.returncode == 0 and "PodSecurity" not in done.stderr, done.stderr
        return done.stdout

    def rendered(self, *words, **values):
        """The objects of `helm template`, by kind and name."""
        objects = yaml.safe_load_all(self.helm("template", *words, values=values))
        return {(each["kind"], each["metadata"]["name"]): each for each in objects if each}

    def apply(self, **values):
        """Installs or upgrades. Returns the notes. Earlier values stay, unless these have the same top-level key."""
        self.values |= values
        return self.helm("upgrade", "--install", values=self.values)

    def roll_out(self, **values):
        self.apply(**values)
        self.settle()

    def refuse(self, refusal, **values):
        return self.helm("upgrade", "--install", values=self.values | values, refusal=refusal)

    def uninstall(self):
        self.helm("uninstall")
        self.wait(lambda: not any("subdomain" in pod.spec for pod in self.pods.values()), "the nodes are gone")

    def wait(self, condition, what):
        def failures():
            return [pod.failure for pod in self.pods.values() if pod.failure and not pod.deleted.is_set()]

        result = until(lambda: failures() or condition(), what, PATIENCE, 0.3)
        assert not failures(), failures()[0][-2000:]
        return result

    def failure_of(self, name):
        """Waits until a pod ends by itself, which otherwise fails the case. Returns its log."""
        text = until(lambda: self.pods[name].failure, f"{name} ends", PATIENCE)
        self.pods[name].failure = None
        return text

    def settle(self):
        """Waits as `kubectl rollout status` does."""

        def is_done(each):
            counts = {each["status"].get(key) for key in ("replicas", "updatedReplicas", "availableReplicas")}
            is_seen = each["status"]["observedGeneration"] == each["metadata"]["generation"]
            return is_seen and counts == {each["spec"]["replicas"]}

        for path in (self.sets, self.deployments):
            self.wait(lambda: all(map(is_done, self.api("GET", path)["items"])), "all pods are new and ready")
        for pod in self.pods.values():
            if pod.is_ready:
                pod.inputs.volumes()

    def strom(self, *words, text=""):
        """`kubectl exec strom-0 -- /chart/strom WORDS`, until it succeeds."""

        def attempt():
            command = [*self.pods["strom-0"].container.inside(), "/chart/strom", *words]
            done = subprocess.run(command, input=text, capture_output=True, text=True, env={"PATH": "/usr/local/bin:/usr/bin"})
            assert done.returncode == 0, done.stdout + done.stderr
            return done

        return until(attempt, " ".join(words), PATIENCE, 0.5).stdout

    def shrink(self, refusal, pods, **values):
        """Runs the command that the refusal of these values names, and upgrades while `pods` fail at each start."""
        advice = self.refuse(refusal, **values)
        command = re.search(rf"kubectl -n {self.namespace} exec strom-0 -- /chart/strom ([\w -]+)", advice)[1]
        self.strom(*command.split())
        for name in pods:
            assert "was decommissioned" in self.failure_of(name)
            self.api("DELETE", self.pods[name].path)
            assert "start it with empty data directories" in self.failure_of(name)
        self.values |= values
        self.helm("upgrade", "--wait", values=self.values)
        self.settle()

    def regrow(self, pods, **values):
        """Adds pods again that were decommissioned, and whose claims are still there."""
        claims = [f"data-{name}" for name in pods]
        self.refuse(f"kubectl -n {self.namespace} delete pvc {' '.join(claims)}", **values)
        for claim in claims:
            self.api("DELETE", f"{self.base}/persistentvolumeclaims/{claim}")
        self.roll_out(**values)

    def expect(self, brokers, voters):
        """Waits until the cluster has these nodes, and no problem."""

        def look():
            nodes = json.loads(self.strom("cluster", "status", "--check", "--json"))["nodes"]
            found = [[node["node"] for node in nodes if node[role]] for role in ("broker", "voter")]
            assert found == [list(brokers), list(voters)], found
            return True

        self.wait(look, "the cluster is healthy")

    def replace(self, name, loses_volume=False):
        """Deletes a pod, and waits for the next one. A pod that loses its volume has no time to stop."""
        old = self.pods[name]
        if loses_volume:
            self.api("DELETE", f"{self.base}/persistentvolumeclaims/data-{name}")
            old.container.process.kill()
        self.api("DELETE", old.path)
        old.thread.join()
        self.wait(lambda: self.pods[name].is_ready, f"{name} is back")
        assert (self.pods[name].folders["data"] != old.folders["data"]) == loses_volume
        self.settle()

    def secret(self, name, texts, is_new=True):
        method, path = ("POST", "secrets") if is_new else ("PUT", f"secrets/{name}")
        self.api(method, f"{self.base}/{path}", {"metadata": {"name": name}, "stringData": texts})
