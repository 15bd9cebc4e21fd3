"""etcd, the API server and the controllers of Kubernetes. Their ports are fixed, as the network is the test's own."""

import contextlib
import json
import secrets
import ssl
import subprocess
import urllib.request
from pathlib import Path

from lib.certificates import Certificates
from lib.cluster import until
from lib.helm import tools

from packages.containers.image import NETWORK

ADDRESS = ("127.0.0.1", 6443)
URL = "https://%s:%d" % ADDRESS
ETCD = "http://127.0.0.1:2379"
CONTROLLERS = ("statefulset,deployment,replicaset,job,disruption,serviceaccount,root-ca-cert-publisher,"
               "garbagecollector,pvc-protection")


class Api:
    """An administrator's client."""

    def __init__(self, home):
        certificates = Certificates(f"{home}/api")
        self.certificate = certificates.broker(ADDRESS[0], "kubernetes.default.svc")
        self.authority, self.token, self.kubeconfig = certificates.authority, secrets.token_hex(), f"{home}/kubeconfig"
        tls = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=self.authority))
        self.opener = urllib.request.build_opener(tls, urllib.request.ProxyHandler({}))
        Path(self.kubeconfig).write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": {"server": URL, "certificate-authority": self.authority}}],
            "users": [{"name": "test", "user": {"token": self.token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
        }))

    def open(self, method, path, body=None):
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": kind}
        data = body and json.dumps(body).encode()
        return self.opener.open(urllib.request.Request(URL + path, data, headers, method=method))

    def __call__(self, method, path, body=None):
        with self.open(method, path, body) as answer:
            return json.load(answer)


@contextlib.contextmanager
def control_plane(home, *more_controllers):
    api, processes, log_path = Api(home), [], Path(home, "control-plane.log")
    controllers = ",".join([CONTROLLERS, *more_controllers])
    Path(home, "tokens").write_text(f"{api.token},admin,admin,system:masters\n")

    def start(program, *flags):
        with log_path.open("ab") as log:
            processes.append(subprocess.Popen([tools.path(program), *flags], stdout=log, stderr=log, cwd=home, env={}))

    def has_ended():
        return any(process.poll() is not None for process in processes)

    try:
        start("etcd", f"--listen-client-urls={ETCD}", f"--advertise-client-urls={ETCD}", "--unsafe-no-fsync")
        start(
            "kube-apiserver", f"--etcd-servers={ETCD}", f"--bind-address={ADDRESS[0]}", f"--secure-port={ADDRESS[1]}",
            f"--advertise-address={NETWORK}.1", "--endpoint-reconciler-type=none", "--authorization-mode=RBAC",
            "--token-auth-file=tokens", "--service-cluster-ip-range=10.96.0.0/24", f"--service-account-issuer={URL}",
            "--watch-cache=false", "--enable-priority-and-fairness=false",
            *(f"--{flag}-file={api.certificate}"
              for flag in ("tls-cert", "tls-private-key", "service-account-key", "service-account-signing-key")),
        )
        until(lambda: has_ended() or api.open("GET", "/readyz").read(), "the API server is ready", 300, 0.3)
        assert not has_ended(), log_path.read_text()[-3000:]
        start(
            "kube-controller-manager", f"--kubeconfig={api.kubeconfig}", f"--controllers={controllers}",
            f"--root-ca-file={api.authority}", "--leader-elect=false", "--secure-port=0",
        )
        yield api
    finally:
        for process in processes:
            process.kill()
            process.wait()
