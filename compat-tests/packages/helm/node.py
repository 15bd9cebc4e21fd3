"""A real node in a virtual machine: Debian's kernel, containerd, a kubelet and kube-proxy.

QEMU emulates the processors, so the control plane and CoreDNS run outside. The machine's only cable ends in the
test's own network.
"""

import contextlib
import json
import subprocess
from pathlib import Path

import yaml
from lib import programs
from lib.cluster import until
from lib.helm import tools
from lib.namespaces import own_namespaces
from lib.proxy import Proxy
from lib.strom import binary

from packages.containers.image import NETWORK, run
from packages.helm.control_plane import ADDRESS, control_plane
from packages.helm.network import GATEWAY
from packages.helm.release import CHART, Release

PACKAGES = ["kubernetes-node=1.34", "kubernetes-client=1.34", "coredns=1.8"]
PROGRAMS = ["kubelet", "kube-proxy", "kube-scheduler", "kubectl", "coredns"]
CONTROLLERS = ["endpointslice", "persistentvolume-binder", "nodelifecycle"]
NAME = f"{NETWORK}.2"
# The addresses of Services, and those of machine/pods.conflist.
SERVICES_AND_PODS = "10.96.0.0/23"
DISKS, DISK_GIB = ("vdb", "vdc", "vdd"), 4
DRIVE = "format=raw,if=virtio,cache=unsafe"
PATIENCE = 900


def build(folder):
    """Makes the machine's files. This needs the host's network."""
    tools.install(PROGRAMS, PACKAGES)
    programs.install("qemu-system-x86", "podman", "buildah", "runc", "debootstrap", "e2fsprogs")
    tag = yaml.safe_load(Path(CHART, "Chart.yaml").read_text())["appVersion"]
    # Podman leaves mounts behind.
    command = ["unshare", "--mount", "compat-tests/packages/helm/machine/build"]
    programs.passes(*command, folder, tag, Path(binary()).resolve(), tools.path("kubelet"), tools.path("kube-proxy"))


class Node:
    """Takes the folder of `build`, an empty one, and an ExitStack, which ends everything."""

    def __init__(self, files, home, stack):
        self.files, self.home, self.stack, self.processes = files, home, stack, {}
        stack.enter_context(own_namespaces())
        run("ip", "tuntap", "add", "cable", "mode", "tap")
        run("ip", "address", "add", f"{GATEWAY}/24", "dev", "cable")
        run("ip", "link", "set", "cable", "up")
        run("ip", "route", "add", SERVICES_AND_PODS, "via", NAME)
        self.api = stack.enter_context(control_plane(home, *CONTROLLERS))
        stack.enter_context(Proxy((GATEWAY, 443), lambda: ADDRESS))
        # Pods reach the API server through the Service `kubernetes`.
        self.api("POST", "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices", {
            "metadata": {"name": "gateway", "labels": {"kubernetes.io/service-name": "kubernetes"}},
            "addressType": "IPv4", "endpoints": [{"addresses": [GATEWAY]}], "ports": [{"name": "https", "port": 443}],
        })
        self.start("kube-scheduler", f"--kubeconfig={self.api.kubeconfig}", "--leader-elect=false", "--secure-port=0")
        self.serve_names()
        self.boot()
        self.wait(lambda: "taints" not in self.api("GET", f"/api/v1/nodes/{NAME}")["spec"], "the node takes pods")

    def start(self, program, *flags):
        command = [tools.path(program), *flags]
        with open(f"{self.home}/{program}.log", "wb") as log:
            process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=self.home, env={})
        self.processes[program] = self.stack.enter_context(process)
        self.stack.callback(process.kill)

    def wait(self, condition, what):
        def ended():
            return [program for program, process in self.processes.items() if process.poll() is not None]

        result = until(lambda: ended() or condition(), what, PATIENCE, 1)
        assert not ended(), Path(self.home, f"{ended()[0]}.log").read_text(errors="replace")[-5000:]
        return result

    def serve_names(self):
        """Many clusters cache answers for 30 s, so a new pod's name can lead to its old address for so long."""
        zone = f"kubernetes cluster.local {{\n kubeconfig {self.api.kubeconfig}\n ttl 30\n }}"
        Path(self.home, "Corefile").write_text(f". {{\n bind {GATEWAY}\n {zone}\n cache 30\n}}\n")
        self.start("coredns")
        Path(self.home, "resolv.conf").write_text(f"nameserver {GATEWAY}\nsearch cluster.local\noptions ndots:5\n")
        run("mount", "--bind", f"{self.home}/resolv.conf", "/etc/resolv.conf")

    def boot(self):
        config = json.loads(Path(self.api.kubeconfig).read_text())
        config["clusters"][0]["cluster"] = {
            "server": f"https://{GATEWAY}", "tls-server-name": "kubernetes.default.svc",
            "certificate-authority": "/ca.pem",
        }
        Path(self.home, "node.json").write_text(json.dumps(config))
        run("cp", "--sparse=always", f"{self.files}/disk", f"{self.home}/vda")
        commands = f"write node.json kubeconfig\nwrite {self.api.authority} ca.pem\n"
        run("debugfs", "-w", "-f", "-", "vda", input=commands, text=True, cwd=self.home)
        for disk in DISKS:
            self.add_volume(disk)
        drives = [word for disk in ("vda", *DISKS) for word in ("-drive", f"file={disk},{DRIVE}")]
        # Three brokers request 1.5 processors and 6 GiB. QEMU takes only the memory that they use.
        self.start(
            "qemu-system-x86_64", "-accel", "tcg", "-smp", "2", "-m", "8G", "-nographic", "-no-reboot",
            "-nic", "tap,ifname=cable,script=no,downscript=no,model=virtio-net-pci",
            *drives, "-kernel", f"{self.files}/kernel", "-initrd", f"{self.files}/initrd", "-append",
            "root=/dev/vda rw console=ttyS0 quiet panic=-1 net.ifnames=0 mitigations=off "
            f"init=/usr/local/bin/boot-node ADDRESS={NAME} GATEWAY={GATEWAY}",
        )

    def add_volume(self, disk):
        """The kubelet formats the empty disk, and mounts it."""
        run("truncate", f"--size={DISK_GIB}G", f"{self.home}/{disk}")
        here = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [NAME]}]}
        self.api("POST", "/api/v1/persistentvolumes", {"metadata": {"name": disk}, "spec": {
            "capacity": {"storage": f"{DISK_GIB}Gi"}, "accessModes": ["ReadWriteOnce"],
            "local": {"path": f"/dev/{disk}"}, "nodeAffinity": {"required": {"nodeSelectorTerms": [here]}},
        }})


class NodeRelease(Release):
    """A release on the real node. Its `kubelet` is the `Node`, and it has no pods of the stand-in."""

    pods = {}

    def __init__(self, node, namespace):
        super().__init__(node, namespace)
        self.values = {"image": {"repository": "localhost/strom"}, "brokers": {"storage": {"size": f"{DISK_GIB}Gi"}}}

    def __exit__(self, *_):
        # pytest shows this only for a test that has failed.
        for words in ("get pods", "events --types=Warning", "logs -l app.kubernetes.io/instance --prefix --tail=30"):
            with contextlib.suppress(AssertionError):
                print(self.kubectl(*words.split()))

    def wait(self, condition, what):
        return self.kubelet.wait(condition, what)

    def helm(self, verb, *words, **options):
        return super().helm(verb, *words, f"--timeout={PATIENCE}s", **options)

    def kubectl(self, *words):
        command = [tools.path("kubectl"), "--namespace", self.namespace, "--kubeconfig", self.api.kubeconfig, *words]
        done = subprocess.run(command, capture_output=True, text=True, check=False, env={"HOME": self.kubelet.home})
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def inside(self, *words):
        return self.kubectl("exec", "strom-0", "--", *words)

    def strom(self, *words):
        return self.wait(lambda: [self.inside("/chart/strom", *words)], " ".join(words))[0]
