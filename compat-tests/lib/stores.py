"""Real S3 servers on this machine: moto, and Ceph's radosgw with the smallest cluster behind it."""

import fcntl
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request
import uuid
from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import boto3
from botocore.config import Config

from . import conda
from .certificates import Certificates
from .cluster import free_ports, until
from .programs import install

KEY, SECRET, BUCKET = "test:tester", "testing", "strom-test"


class Server:
    """A server whose files lie in a folder of its own. It ends with the block that uses it."""

    scheme, host = "http", "127.0.0.1"
    key, secret = KEY, SECRET

    def __init__(self) -> None:
        self.home = tempfile.mkdtemp(prefix="strom-s3-")
        self.processes: list[subprocess.Popen[bytes]] = []
        (self.port,) = free_ports(1)

    @property
    def url(self) -> str:
        return f"{self.scheme}://{self.host}:{self.port}"

    def __enter__(self) -> "Server":
        try:
            self.start()
            self.client().create_bucket(Bucket=BUCKET)
        except BaseException:
            self.stop()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()
        shutil.rmtree(self.home, ignore_errors=True)

    def start(self) -> None:
        raise NotImplementedError

    def stop(self) -> None:
        while self.processes:
            process = self.processes.pop()
            process.terminate()
            try:
                process.wait(20)
            except subprocess.TimeoutExpired:
                process.kill()
                process.wait()

    def client(self) -> Any:
        """Amazon's own client."""
        return boto3.client(
            "s3", endpoint_url=self.url, aws_access_key_id=self.key, aws_secret_access_key=self.secret, region_name="us-east-1",
            verify=f"{self.home}/ca.pem" if self.scheme == "https" else None,
            config=Config(s3={"addressing_style": "path"}))

    def settings(self) -> list[str]:
        """The settings with which a broker uses the server."""
        return [f"strom.tier=s3://{BUCKET}/some where", f"strom.tier.endpoint={self.url}",
                f"strom.tier.access.key={self.key}", f"strom.tier.secret.key={self.secret}"]

    def run(self, name: str, *words: str) -> None:
        with open(f"{self.home}/{name}.log", "ab") as log:
            process = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=self.home)
        self.processes.append(process)

    def wait(self, seconds: float) -> None:
        """Waits until something answers at the port."""
        deadline = time.time() + seconds
        while True:
            try:
                urllib.request.urlopen(self.url, timeout=5)
                return
            except urllib.error.HTTPError:
                return
            except (urllib.error.URLError, TimeoutError) as error:
                if "CERTIFICATE" in str(error):
                    return
                if time.time() > deadline:
                    raise
                time.sleep(0.05)


class SlowStore(Server):
    """A store in memory that takes 100 ms for a PUT and 25 ms otherwise: see slow_store.py."""

    def start(self) -> None:
        self.run("store", sys.executable, "-I", str(Path(__file__).with_name("slow_store.py")), self.host, str(self.port))
        self.wait(120)

    def counts(self, query: str = "") -> Counter[str]:
        with urllib.request.urlopen(f"{self.url}/?{query}") as answer:
            return Counter(json.load(answer))


class Moto(Server):
    """A simulation of Amazon's services in Python. It does not check signatures."""

    def start(self) -> None:
        self.run("moto", *self.command())
        self.wait(120)

    def command(self) -> Sequence[str]:
        return [sys.executable, "-m", "moto.server", "-H", "127.0.0.1", "-p", str(self.port)]


class SecureMoto(Moto):
    scheme = "https"

    def command(self) -> Sequence[str]:
        pem = Certificates(self.home).broker("127.0.0.1")
        return [*super().command(), "--ssl", "--ssl-cert", pem, "--ssl-key", pem]

    def settings(self) -> list[str]:
        return [*super().settings(), f"strom.tier.ca.location={self.home}/ca.pem"]


class Minio(Server):
    """MinIO from conda-forge. It checks signatures and policies, and is its own token service."""

    key, secret = "tester", "testing-minio"

    def __init__(self, *variables: str) -> None:
        """`variables` are further settings, as NAME=VALUE."""
        super().__init__()
        self.variables = variables

    def start(self) -> None:
        place = Path(__file__).resolve().parents[1] / "out/minio"
        with open(__file__, "rb") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not (place / "bin/minio").exists():
                conda.create(place, "minio-server")
        self.run("minio", "env", f"MINIO_ROOT_USER={self.key}", f"MINIO_ROOT_PASSWORD={self.secret}", "MINIO_BROWSER=off", "MINIO_UPDATE=off",
                 *self.variables, str(place / "bin/minio"), "server", "--address", f"127.0.0.1:{self.port}", f"{self.home}/data")
        until(lambda: urllib.request.urlopen(f"{self.url}/minio/health/cluster", timeout=5).status == 200, "MinIO is ready", 120)


class Ceph(Server):
    """One monitor, one store in memory, and the gateway that speaks S3."""

    def start(self) -> None:
        install("radosgw", "ceph-mon", "ceph-osd")
        monitor, _ = self.addresses = tuple(free_ports(2))
        cluster = str(uuid.uuid4())
        with open(f"{self.home}/ceph.conf", "w", encoding="ascii") as file:
            file.write(self.configuration(cluster))
        os.environ["CEPH_CONF"] = f"{self.home}/ceph.conf"
        self.call("monmaptool", "--create", "--fsid", cluster, "--addv", "a", f"[v2:127.0.0.1:{monitor}]", "monmap")
        self.call("ceph-mon", "--mkfs", "-i", "a", "--monmap", "monmap")
        self.run("mon", "ceph-mon", "-i", "a", "-f")
        store = str(uuid.uuid4())
        self.call("ceph", "osd", "new", store)
        self.call("ceph-osd", "-i", "0", "--mkfs", "--osd-uuid", store)
        self.run("osd", "ceph-osd", "-i", "0", "-f")
        self.run("gateway", "radosgw", "-n", "client.admin", "-f")
        self.call("radosgw-admin", "user", "create", "--uid=t", "--display-name=t", f"--access-key={KEY}",
                  f"--secret={SECRET}")
        self.wait(60)

    def configuration(self, cluster: str) -> str:
        return f"""
            [global]
            fsid = {cluster}
            mon initial members = a
            mon host = [v2:127.0.0.1:{self.addresses[0]}]
            public network = 127.0.0.0/8
            auth cluster required = none
            auth service required = none
            auth client required = none
            ms mon client mode = crc
            osd pool default size = 1
            osd pool default min size = 1
            osd pool default pg num = 2
            osd pool default pgp num = 2
            osd crush chooseleaf type = 0
            mon allow pool size one = true
            mon max pg per osd = 1000
            run dir = {self.home}
            admin socket = {self.home}/$name.asok
            log file = {self.home}/$name.log
            pid file =
            [mon]
            mon data = {self.home}/mon
            mon data avail crit = 1
            mon data avail warn = 2
            [osd]
            osd data = {self.home}/osd
            osd objectstore = memstore
            memstore device bytes = 4294967296
            [client.admin]
            rgw data = {self.home}/rgw
            rgw frontends = beast endpoint=127.0.0.1:{self.port}
            """.replace("\n            ", "\n")

    def call(self, *words: str) -> None:
        for folder in ("mon", "osd", "rgw"):
            os.makedirs(f"{self.home}/{folder}", exist_ok=True)
        subprocess.run(words, cwd=self.home, check=True, capture_output=True, timeout=120)
