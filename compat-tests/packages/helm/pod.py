"""A pod: runs its containers, probes them, and tells the API server."""

import contextlib
import os
import shutil
import signal
import ssl
import threading
import time
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from pathlib import Path
from urllib.error import HTTPError

from lib.proxy import in_background

from packages.containers.image import NETWORK, Container
from packages.helm.network import selects
from packages.helm.pod_inputs import PodInputs, expanded

# The ids of a pod that names none.
ON_OPENSHIFT = {"runAsUser": 1000660000, "runAsGroup": 0}
# A kubelet checks no certificate.
TRUSTING = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TRUSTING.check_hostname, TRUSTING.verify_mode = False, ssl.CERT_NONE


class Pod:
    def __init__(self, kubelet, pod, machine, number):
        self.kubelet, self.api, self.machine, self.number = kubelet, kubelet.api, machine, number
        self.metadata, self.spec, self.address = pod["metadata"], pod["spec"], f"{NETWORK}.{number}"
        self.name, self.uid, self.namespace = (self.metadata[key] for key in ("name", "uid", "namespace"))
        self.inputs = PodInputs(self.api, pod, kubelet.home)
        self.path = f"{self.inputs.base}/pods/{self.name}"
        self.deleted, self.is_ready, self.container, self.failure = threading.Event(), False, None, None
        self.thread = in_background(self.live)

    def live(self):
        self.api("POST", f"{self.path}/binding", {"metadata": {"name": self.name}, "target": {"name": self.machine}})
        self.folders = self.wait_for_volumes()
        if self.folders:
            containers = self.spec.get("initContainers", []) + self.spec["containers"]
            has_succeeded = all(self.run(container) == 0 for container in containers)
            if self.spec["restartPolicy"] == "Never":
                self.report("Succeeded" if has_succeeded else "Failed")
            elif not self.deleted.is_set():
                # A restart would hide it.
                self.failure = f"{self.name} has ended: {self.log()}"
                self.report("Running")
        self.deleted.wait()
        self.kubelet.names.set(self.uid, self.address, [])
        with contextlib.suppress(HTTPError):
            self.api("DELETE", self.path, {"gracePeriodSeconds": 0, "preconditions": {"uid": self.uid}})

    def wait_for_volumes(self):
        while not self.deleted.wait(0.1):
            with contextlib.suppress(HTTPError, KeyError):
                return self.inputs.volumes()
        return None

    def run(self, spec):
        """Returns the container's exit code."""
        variables = self.inputs.variables(spec, self.machine)
        command = [expanded(word, variables) for word in spec["command"]]
        if spec["securityContext"]["readOnlyRootFilesystem"]:
            variables["READ_ONLY_ROOT"] = "yes"
        mounts = {mount["mountPath"]: self.folders[mount["name"]] for mount in spec["volumeMounts"]}
        self.report("Running")
        self.container = Container(
            self.kubelet.image, self.number, mounts.pop("/tmp"), command, variables, path="/tmp",
            mounts=mounts | {"/etc/hosts": self.kubelet.names.path},
            user="{runAsUser}:{runAsGroup}".format(**ON_OPENSHIFT | self.spec["securityContext"]),
        )
        process = self.container.process
        output = in_background(shutil.copyfileobj, process.stdout, self.container.log)
        while process.poll() is None and not self.deleted.wait(1 if self.is_ready else 0.2):
            if "readinessProbe" in spec and self.passes("readinessProbe") != self.is_ready:
                self.report("Running", is_ready=not self.is_ready)
        self.is_ready = False
        process.terminate()
        process.wait(self.spec["terminationGracePeriodSeconds"])
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        output.join()
        self.container.close()
        return process.returncode

    def port(self, name):
        return next(port["containerPort"] for port in self.spec["containers"][0]["ports"] if port["name"] == name)

    def passes(self, probe):
        return self.answers(self.spec["containers"][0][probe]["httpGet"]["path"], probe)

    def answers(self, path, probe="readinessProbe"):
        """Whether a path gives 200 at the port of a probe."""
        get = self.spec["containers"][0][probe]["httpGet"]
        place = {"host": self.address, "port": self.port(get["port"]), "timeout": 5}
        is_plain = get["scheme"] == "HTTP"
        client = HTTPConnection(**place) if is_plain else HTTPSConnection(**place, context=TRUSTING)
        with contextlib.closing(client), contextlib.suppress(OSError, HTTPException):
            client.request("GET", path)
            return client.getresponse().status == 200
        return False

    def report(self, phase, is_ready=False):
        self.is_ready = is_ready
        names = []
        for service in self.api("GET", f"{self.inputs.base}/services")["items"]:
            if selects(service, self):
                name = service["metadata"]["name"]
                prefix = f"{self.spec['hostname']}." if name == self.spec.get("subdomain") else ""
                names.append(f"{prefix}{name}.{self.namespace}.svc")
        self.kubelet.names.set(self.uid, self.address, names)
        ready = {"type": "Ready", "status": str(is_ready), "lastTransitionTime": time.strftime("%FT%TZ", time.gmtime())}
        self.api("PATCH", f"{self.path}/status", {"status": {"phase": phase, "conditions": [ready]}})

    def log(self):
        return Path(self.container.log.name).read_text() if self.container else ""
