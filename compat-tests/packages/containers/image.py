"""The image of examples/Containerfile without a container engine, and containers of it.

The directory of the image has the host's programs and libraries, and what the lines of the Containerfile copy and create. A container is
a process with this root, as the image's user, with a network of its own behind a bridge.
"""

import contextlib
import json
import multiprocessing.connection
import os
import re
import shlex
import shutil
import signal
import subprocess
import tempfile

from lib.namespaces import own_namespaces

EXAMPLES = os.path.abspath(f"{os.path.dirname(__file__)}/../../../examples")
NETWORK = "172.31.255"

# The arguments are the image's root, the user, pairs of what is mounted and where, `--`, and the command. Each container has a copy of the root.
# With the variable READ_ONLY_ROOT it cannot write to that.
ENTER = """read _; set -e; root=$1.copy user=$2
mount -t tmpfs -o mode=755 tmpfs "$root"; cp -axT "$1" "$root"; shift 2
while [ "$1" != -- ]; do
    if [ -d "$1" ]; then mkdir -p "$root$2"; else mkdir -p "$root${2%/*}"; touch "$root$2"; fi
    mount --rbind "$1" "$root$2"; shift 2
done; shift
[ -z "${READ_ONLY_ROOT-}" ] || mount -o remount,bind,ro "$root"
exec chroot --userspec="$user" --groups= "$root" "$@" """


def run(*words, **options):
    return subprocess.run(words, check=True, **options)


@contextlib.contextmanager
def built(binary):
    """The image, and a network of this thread's own with a bridge, until the block ends."""
    with own_namespaces():
        run("ip", "link", "add", "name", "bridge0", "type", "bridge")
        run("ip", "addr", "add", f"{NETWORK}.1/24", "dev", "bridge0")
        run("ip", "link", "set", "bridge0", "up")
        home = tempfile.mkdtemp(prefix="strom-image-")
        try:
            yield Image(f"{home}/root", binary)
        finally:
            run("umount", "-R", f"{home}/root")
            shutil.rmtree(home)


def instructions():
    """The lines of the Containerfile as pairs: ("COPY", "examples/...")."""
    with open(f"{EXAMPLES}/Containerfile", encoding="utf-8") as file:
        text = re.sub(r"^#.*\n", "", file.read(), flags=re.M).replace("\\\n", " ")
    return [line.split(" ", 1) for line in text.splitlines() if line]


class Image:
    """`binary` stands for the release build."""

    def __init__(self, root, binary):
        self.root = root
        self.borrowed = ["/.host"]
        os.makedirs(root)
        os.makedirs(f"{root}.copy")
        run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", root)
        for directory in ("etc", "opt", "tmp", "var", "mnt", "home", ".host"):
            os.mkdir(f"{root}/{directory}")
        os.chmod(f"{root}/tmp", 0o1777)
        for name in ("bin", "sbin", "lib", "lib64", "usr", "dev", "proc"):
            self.borrow(f"/{name}")
        for name in set(os.listdir("/opt")) - {"kafka", "bitnami"}:
            self.borrow(f"/opt/{name}")
        run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", f"{root}/usr/local")
        os.mkdir(f"{root}/usr/local/bin")
        # The image adds to /usr/bin, and must not change that of the host.
        run("mount", "--rbind", "/usr", f"{root}/.host")
        run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", f"{root}/usr/bin")
        for name in os.listdir("/usr/bin"):
            target = os.path.realpath(f"/usr/bin/{name}")
            os.symlink(re.sub("^/usr/", "/.host/", target), f"{root}/usr/bin/{name}")
        for name, text in {"passwd": "root:x:0:0::/root:/bin/sh\n", "group": "root:x:0:\n", "hosts": ""}.items():
            with open(f"{root}/etc/{name}", "w", encoding="utf-8") as file:
                file.write(text)
        run("cp", "/etc/ld.so.cache", f"{root}/etc")
        for name, rest in instructions():
            if name == "COPY":
                self.copy(*rest.split(), binary=binary)
            elif name == "RUN" and "apt-get" not in rest:
                run("chroot", root, "sh", "-c", rest)
            elif name == "ENTRYPOINT":
                self.entry_point = json.loads(rest)
            elif name == "HEALTHCHECK":
                self.health_check = json.loads(rest[rest.index("[") :])

    def borrow(self, path):
        if os.path.islink(path):
            os.symlink(os.readlink(path), self.root + path)
        elif os.path.isdir(path):
            os.mkdir(self.root + path)
            run("mount", "--rbind", path, self.root + path)
            self.borrowed.append(path)

    def copy(self, *sources, binary):
        *sources, target = sources
        if target.endswith("/"):
            os.makedirs(self.root + target)
        for source in sources:
            path = binary if source == ".build/release/strom" else f"{EXAMPLES}/../{source}"
            run("cp", "-RL", path + "." if path.endswith("/") else path, self.root + target)


class Container:
    """The entry point of the image with `arguments`.

    The directory `volume` is mounted at `path`, and `mounts` has other files and directories by their places. `hosts` has the addresses of names.
    """

    def __init__(
        self, image, number, volume, arguments=(), variables=None, path="/var/lib/kafka/data", hosts=None, mounts=None, user="1000:1000"
    ):
        self.number, self.address, self.user = number, f"{NETWORK}.{number}", user
        os.makedirs(volume, exist_ok=True)
        run("chown", user, volume)
        with open(f"{volume}.hosts", "w", encoding="utf-8") as file:
            file.writelines(f"{address} {name}\n" for name, address in {"localhost": "127.0.0.1", **(hosts or {})}.items())
        command = [*image.entry_point, *arguments]
        borrowed = {place: image.root + place for place in image.borrowed}
        mounts = {**borrowed, path: volume, "/etc/hosts": file.name, **(mounts or {})}
        pairs = [word for place in sorted(mounts) for word in (mounts[place], place)]
        environment = {"PATH": "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/home/appuser", **(variables or {})}
        self.log = open(f"{volume}.log", "w+", encoding="utf-8")
        # A pipe that ends with the last process of the container.
        self.alive, held = os.pipe()
        self.process = subprocess.Popen(
            ["unshare", "-nm", "sh", "-c", ENTER, "sh", image.root, user, *pairs, "--", *command],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=self.log, text=True, env=environment,
            start_new_session=True, pass_fds=[held],
        )
        os.close(held)
        self.connect()
        self.process.stdin.write("\n")
        self.process.stdin.flush()

    def connect(self):
        """Gives the container its end of a cable; the other one is in the bridge."""
        number = self.number
        run("ip", "link", "add", "name", f"v{number}", "type", "veth", "peer", "name", f"c{number}")
        # The process may not have its own network yet.
        while os.readlink(f"/proc/{self.process.pid}/ns/net") == os.readlink("/proc/thread-self/ns/net"):
            pass
        run("ip", "link", "set", f"c{number}", "netns", str(self.process.pid))
        run("ip", "link", "set", f"v{number}", "master", "bridge0", "up")
        for words in (
            "link set lo up",
            f"addr add {self.address}/24 dev c{number}",
            f"link set c{number} up",
            f"route add default via {NETWORK}.1",
        ):
            run("nsenter", "-t", str(self.process.pid), "-n", "ip", *shlex.split(words))

    def inside(self):
        """The words that begin a command in the container."""
        user, group = self.user.split(":")
        return ["nsenter", "-t", str(self.process.pid), "-n", "-m", "-r", "-w", "-S", user, "-G", group, "--"]

    def wait_for(self, text):
        """Reads what the container prints, up to a line with this text."""
        for line in self.process.stdout:
            if text in line:
                return
        raise AssertionError(f"the container ended without {text!r}: {self.errors()}")

    def errors(self):
        self.log.flush()
        with open(self.log.name, encoding="utf-8") as file:
            return file.read()[-2000:]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGTERM)
        assert multiprocessing.connection.wait([self.alive], 60), "the container does not end"
        self.close()

    def close(self):
        """Frees what the container had, after its last process has ended."""
        os.close(self.alive)
        self.process.communicate()
        # The kernel may have deleted it with the container's network.
        subprocess.run(["ip", "link", "del", f"v{self.number}"], capture_output=True, check=False)
        self.log.close()
