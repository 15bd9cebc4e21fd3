"""A broker under test: started on free ports with a fresh data directory, stopped, killed and restarted with its data.

A broker's facts (pid, port, directory, command) stand in a file, so that another process can restart it:
    python3 -m lib.strom restart STATE      stops it in good order and starts it again on the same port
    python3 -m lib.strom crash STATE        the same with kill -9
    python3 -m lib.strom try LINE           starts a fresh broker with one more line of properties; status 0 when it serves
"""
import contextlib, functools, json, os, re, select, shutil, signal, socket, subprocess, sys, tempfile, time

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
READY = re.compile(r"^strom ready kafka=(\S+):(\d+) node=(\d+) cluster=(\S+?)(?: admin=(\S+))?$")
# How long a broker may take to start. Under an emulator it needs much longer.
START_SECONDS = int(os.environ.get("START_SECONDS", "20"))
# The request ApiVersions in version 0, behind its size.
API_VERSIONS = bytes.fromhex("0000000a 0012 0000 00000001 ffff")
# No test may reach the cluster of the developer's current profile.
os.environ["STROM_PROFILE"] = ""


def binary():
    """The broker: $STROM, or else the newest build."""
    named = os.environ.get("STROM")
    if named and not os.access(named, os.X_OK):
        sys.exit(f"there is no program {named} to test: run `make release`, or correct STROM")
    return named or newest_build()


@functools.cache
def newest_build():
    places = [f"{ROOT}/{folder}/strom" for folder in (".build/release", ".build-quick/debug", ".build/debug")]
    built = [place for place in places if os.access(place, os.X_OK)]
    if not built:
        sys.exit("there is no strom to test: run `make build`, or set STROM")
    newest = max(built, key=os.path.getmtime)
    if newest != places[0]:
        print(f"testing {newest}, which is the newest", file=sys.stderr)
    return newest


def hold_port(port=0):
    """A socket whose port refuses connections and is given to nobody else by the kernel. A server can still listen on it."""
    holder = socket.socket()
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind(("127.0.0.1", port))
    return holder


class NotReady(Exception):
    """The broker ended, or said nothing, before it was ready; the message has its last words."""


class Broker:
    """One broker process. `settings` are lines of properties given with --override."""

    has_own_session = True
    holder = None

    def __init__(self, settings=(), seconds=START_SECONDS, keep=None):
        self.settings, self.seconds = list(settings), seconds
        self.home = keep or tempfile.mkdtemp(prefix="strom-test-")
        self.port, self.pid, self.kept, self.program = 0, None, keep is not None, None

    @property
    def bootstrap(self):
        return f"127.0.0.1:{self.port}"

    @property
    def data(self):
        return f"{self.home}/data"

    @property
    def takes_port(self):
        """Whether --port gives it its listener, which then is in plain text."""
        return not any(line.startswith("listeners=") for line in self.settings)

    def command(self):
        overrides = [word for line in self.settings for word in ("--override", line)]
        port = ["--port", str(self.port)] if self.takes_port else []
        return [self.program or binary(), "serve", *port, "--data-dir", self.data, *overrides]

    def start(self):
        """Starts it and waits for its ready line; the first start takes a free port, later ones the same again."""
        with open(f"{self.home}/log", "ab") as log:
            self.process = subprocess.Popen(self.command(), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=log,
                                            start_new_session=self.has_own_session)
        self.pid = self.process.pid
        line = self._first_line()
        ready = READY.match(line)
        if not ready:
            self.process.kill()
            self.process.wait()
            raise NotReady(f"{line!r}; {self.last_words()}")
        self.port, self.holder = int(ready[2]), None
        self.node, self.cluster, self.admin = int(ready[3]), ready[4], ready[5]
        return self

    def _first_line(self):
        out, text, deadline = self.process.stdout, b"", time.time() + self.seconds
        # Not select(), which takes no descriptor above 1023.
        readable = select.poll()
        readable.register(out, select.POLLIN)
        while not text.endswith(b"\n") and time.time() < deadline:
            if readable.poll(100):
                piece = os.read(out.fileno(), 4096)
                if not piece:
                    break
                text += piece
        return text.decode(errors="replace").strip()

    def last_words(self):
        with open(f"{self.home}/log", "rb") as log:
            return log.read()[-2000:].decode(errors="replace")

    def says(self, text, seconds=30):
        """Whether the log has the text; it may come a little later than what a client is told."""
        deadline = time.time() + seconds
        while text not in self.last_words():
            if time.time() > deadline:
                return False
            time.sleep(0.02)
        return True

    def end(self, how=signal.SIGTERM, seconds=30):
        """Ends the process and waits until it is gone. Returns its exit status, where it is known."""
        # Tests run side by side: another one must not get the port before the broker starts again. The port can be held only
        # once the broker has stopped listening. Until then, the kernel keeps it for a connection that the broker has accepted.
        with socket.socket() as last:
            with contextlib.suppress(OSError):
                if self.takes_port:
                    last.settimeout(1)
                    last.connect(("127.0.0.1", self.port))
                    last.sendall(API_VERSIONS)
                    last.recv(4096)
            status = self._end(how, seconds)
            with contextlib.suppress(OSError):
                self.holder = hold_port(self.port)
        return status

    def _end(self, how, seconds):
        try:
            os.kill(self.pid, how)
        except ProcessLookupError:
            pass
        deadline = time.time() + seconds
        if hasattr(self, "process"):
            try:
                return self.process.wait(seconds)
            finally:
                self.process.stdout.close()
        while time.time() < deadline and os.path.exists(f"/proc/{self.pid}") and not _is_zombie(self.pid):
            time.sleep(0.01)

    def restart(self, how=signal.SIGTERM):
        self.end(how)
        return self.start()

    def save(self):
        path = f"{self.home}/state.json"
        facts = {"settings": self.settings, "home": self.home, "port": self.port, "pid": self.pid}
        with open(path, "w", encoding="utf-8") as file:
            json.dump(facts, file)
        return path

    @classmethod
    def load(cls, path):
        with open(path, encoding="utf-8") as file:
            facts = json.load(file)
        broker = cls(facts["settings"], keep=facts["home"])
        broker.port, broker.pid = facts["port"], facts["pid"]
        return broker

    def memory(self):
        """Resident memory in MiB, now and at its highest."""
        with open(f"/proc/{self.pid}/status", encoding="ascii") as file:
            found = dict(re.findall(r"^(VmRSS|VmHWM):\s+(\d+) kB", file.read(), re.M))
        return int(found["VmRSS"]) / 1024, int(found["VmHWM"]) / 1024

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        state = f"{self.home}/state.json"
        if os.path.exists(state):  # restarted by another process in between
            self.pid = Broker.load(state).pid
            if self.pid != self.process.pid:
                del self.process
        self.end()
        if not self.kept:
            shutil.rmtree(self.home, ignore_errors=True)


def _is_zombie(pid):
    """Whether nothing of it runs any more: a thread that is in the middle of a sync keeps the files locked a while longer."""
    try:
        threads = os.listdir(f"/proc/{pid}/task")
    except OSError:
        return True
    return all(_is_dead(f"/proc/{pid}/task/{thread}") for thread in threads)


def _is_dead(thread):
    try:
        with open(f"{thread}/stat", encoding="ascii") as file:
            return file.read().rpartition(")")[2].split()[0] in "ZX"
    except OSError:
        return True


def main(verb, argument=""):
    if verb == "try":
        broker = Broker([argument] if argument else [])
        try:
            with broker:
                return 0
        except NotReady as problem:
            print(problem, file=sys.stderr)
            return 1
    broker = Broker.load(argument)
    broker.restart(signal.SIGKILL if verb == "crash" else signal.SIGTERM)
    broker.save()
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
