"""What is measured: a Strom of ours, the twin, or a broker that somebody else has started."""
import collections, contextlib, os, shutil, signal, subprocess, sys, tempfile

from . import proc, tools

sys.path.insert(0, os.path.join(tools.ROOT, "compat-tests"))
from lib.strom import Broker as Started, NotReady
from . import clusters


class Single:
    """One broker, asked as a cluster is."""
    addresses = property(lambda self: [self.address])
    pids = property(lambda self: [self.pid])


class Strom(Started, Single):
    """A Strom with a fresh data directory, that can be stopped, killed and started again."""
    can_restart = True
    # Topic settings for each lane: P acknowledges from the page cache, F from the disk; H is what each broker does by itself.
    lanes = {"P": "strom.durability=async", "F": "", "H": ""}

    def __init__(self, name, path, place, cpu, settings=()):
        super().__init__(settings, keep=tempfile.mkdtemp(prefix=f"{name}-", dir=place))
        self.name, self.program, self.cpu = name, path, cpu

    def command(self):
        return tools.pinned(super().command(), self.cpu)

    @property
    def address(self):
        return self.bootstrap

    def stop(self):
        """In good order, for which it has time to sync all that a round has written; else it is killed, and that is told."""
        try:
            self.end(signal.SIGTERM, seconds=120)
        finally:
            self.process.kill()
            self.process.wait()
            shutil.rmtree(self.home, ignore_errors=True)


class Stroms:
    """A cluster of Strom with fresh data directories."""
    lanes = Strom.lanes

    def __init__(self, count, path, place):
        self.stack, self.program = contextlib.ExitStack(), path
        self.cluster = self.stack.enter_context(clusters.started(count, path, place))
        self.addresses, self.pids = [node.bootstrap for node in self.cluster.nodes], [node.pid for node in self.cluster.nodes]

    def stop(self):
        self.stack.close()


class Twin(Single):
    """The C program that does no more than must be done."""
    can_restart = False
    lanes = {"P": "", "F": "", "H": ""}

    def __init__(self, case, place, cpu):
        self.name, self.home = "twin", tempfile.mkdtemp(prefix="twin-", dir=place)
        words = [tools.program("twin"), self.home, *(["--async"] if case.lane == "P" else ["--journal"] if case.id != "W2" else [])]
        self.process = subprocess.Popen(tools.pinned(words, cpu), stdout=subprocess.PIPE, text=True)
        self.pid = self.process.pid
        self.address = self.process.stdout.readline().split("kafka=")[1].split()[0]

    def stop(self):
        self.process.kill()
        self.process.wait()
        self.process.stdout.close()
        shutil.rmtree(self.home, ignore_errors=True)


class Running:
    """A broker or a cluster that runs already, by addresses and process ids; it is not restarted, and loses each round's topics."""
    can_restart = False

    def __init__(self, name, addresses, pids, strom):
        self.name, self.addresses, self.pids, self.program = name, addresses, pids, strom
        self.address, self.pid = addresses[0], pids[0]
        self.lanes = Strom.lanes if name.startswith("strom") else {"P": "", "F": "flush.messages=1", "H": ""}

    def stop(self):
        topics = self.ask("topic", "list").split()
        ours = [name for name in topics if f"-{os.getpid()}-" in name]
        if ours:
            self.ask("topic", "delete", *ours)
            # Deleting the topics would disturb the next round.
            proc.await_rest(self.pids)

    def ask(self, *words):
        """Has a Strom's command line ask it."""
        return subprocess.run([self.program, *words, "-b", self.address], check=True, capture_output=True, text=True).stdout


class Unmanaged:
    """What the runner neither starts nor stops: a build whose workload starts it, the folder of a Kafka, or a running registry as HOST:PORT/PID."""

    def __init__(self, name, program="", registry="/0", kafka=None):
        self.kafka = kafka
        self.admin, pid = registry.rsplit("/", 1)
        self.name, self.program, self.pid = name, program, int(pid)

    def stop(self):
        pass


class Kept(contextlib.ExitStack):
    """What a workload has prepared for all rounds of a build, such as a broker with its data."""

    def __init__(self) -> None:
        super().__init__()
        self.values: dict = {}

    def get(self, name: str, run, prepare, *words):
        """The value of the context manager `prepare(run, *words)`. It is entered once for each name, and left by `close`."""
        key = name, prepare, words
        if key not in self.values:
            self.values[key] = self.enter_context(prepare(run, *words))
            self.callback(self.values.pop, key)
        return self.values[key]


class Known:
    """All brokers of a run, by name, and how to get each for a case."""

    def __init__(self, options):
        default = os.environ.get("STROM") or os.path.join(tools.ROOT, ".build/release/strom")
        self.stroms = dict(text.split("=", 1) if "=" in text else ("strom", text) for text in options.strom or [default])
        for path in self.stroms.values():
            # The pace "check" only tries the tools, for which a quick build is enough.
            is_trial = options.pace == "check" and os.access(path, os.X_OK)
            if not is_trial and subprocess.call([os.path.join(tools.ROOT, "scripts/require-release"), path]):
                raise SystemExit(1)
        self.place = tempfile.mkdtemp(prefix="data-", dir=options.place)
        self.running, self.kafka = {}, options.kafka
        self.kept = Kept()
        # Seconds of warm-up so far, by the name of a running broker and the size of its cluster.
        self.warmed = collections.Counter()
        self.registries = dict(text.split("=", 1) for text in options.registry)
        for text in options.broker or []:
            name, _, rest = text.partition("=")
            addresses, pids = zip(*(each.rsplit("/", 1) for each in rest.split(",")))
            self.running.setdefault(name, {})[len(pids)] = (list(addresses), [int(pid) for pid in pids])

    @property
    def names(self):
        return list(dict.fromkeys([*self.stroms, *self.running, *["kafka"] * bool(self.kafka)]))

    def names_for(self, case):
        """Those that take part in a case."""
        if case.key == "registry":
            return [*self.stroms, *self.registries]
        if case.key.startswith("pauses-"):
            return [*self.stroms, *["kafka"] * bool(self.kafka)]
        return [*self.stroms, *(name for name, sizes in self.running.items() if case.brokers in sizes and not case.own)]

    def get(self, name, case, pinned):
        cpu = 0 if pinned else None
        if name == "twin":
            # The twin of three brokers is started by its step.
            return Twin(case, self.place, cpu) if case.brokers == 1 else Unmanaged(name)
        if case.key == "registry" and name in self.registries:
            return Unmanaged(name, registry=self.registries[name])
        if not case.brokers and name == "kafka" and self.kafka:
            return Unmanaged(name, next(iter(self.stroms.values())), kafka=self.kafka)
        if not case.brokers:
            return Unmanaged(name, self.stroms[name])
        if name in self.running:
            return Running(name, *self.running[name][case.brokers], next(iter(self.stroms.values())))
        if case.brokers > 1:
            return Stroms(case.brokers, self.stroms[name], self.place)
        return Strom(name, self.stroms[name], self.place, cpu, case.settings).start()

    def close(self):
        shutil.rmtree(self.place, ignore_errors=True)
