"""The procedures of the manual for clusters, disks, backups and running a broker, with the mishaps that call for them.

Each begins with a healthy cluster. Between its steps it waits only for what the manual names: the ready line,
`strom cluster status` and the probe. Waits for clients are checks: they say that the cluster serves meanwhile.
"""

import random
import shutil
import signal
import subprocess
import time
from collections.abc import Callable
from contextlib import ExitStack, suppress

from lib.operating.console import PATIENCE, Console, NotYet
from lib.operating.load import Load
from lib.operating.machines import MOST_MACHINES, Machine
from lib.operating.replicas import replicas_of
from lib.proxy import Proxy
from lib.strom import NotReady


class Operator:
    """The steps that procedures are made of."""

    def __init__(self, console: Console, load: Load, seed: str):
        self.console, self.fleet, self.load, self.random = console, console.fleet, load, random.Random(seed)

    def any_machine(self) -> Machine:
        """The controller is chosen more often than the others."""
        machine = self.random.choice(self.fleet.nodes)
        return self.console.controller() if self.random.random() < 0.3 else machine

    def holder_of_table(self) -> Machine:
        """A machine with a replica of the compacted topic: its leader, the controller, or any."""
        replicas = self.console.wait("the table has a leader", lambda: replicas_of(self.fleet, self.load.table.topic))
        holders, controller = [replica.machine for replica in replicas], self.console.controller()
        return self.random.choice([*holders, controller if controller in holders else holders[0]])

    def shuffled(self, machines: list[Machine]) -> list[Machine]:
        return self.random.sample(machines, len(machines))

    def stop(self, machine: Machine, how: signal.Signals = signal.SIGTERM) -> None:
        self.console.note(f"{how.name} for {machine}")
        machine.stop(how)

    def stop_or_kill(self, machine: Machine) -> None:
        self.stop(machine, self.random.choice((signal.SIGTERM, signal.SIGKILL)))

    def start(self, *machines: Machine) -> None:
        """Starts nodes in this order, not all at the same moment, and waits for their ready lines."""
        starts = []
        for machine in machines:
            if starts:
                time.sleep(self.random.choice((0, 0, 0.3, 1.5)))
            self.console.note(f"start {machine} at {machine.host}" + (" with --join" if machine.join else ""))
            starts.append(self.fleet.launch(machine))
        for machine, start in zip(machines, starts):
            try:
                start.result()
            except NotReady:
                raise AssertionError(f"{machine} did not become ready") from None

    def cut_power(self) -> None:
        self.console.note("all nodes lose power")
        self.fleet.cut_power(self.fleet.nodes)

    def start_with_new_disk(self, machine: Machine) -> None:
        self.console.note(f"{machine} gets an empty disk")
        machine.wipe()
        machine.join = [] if self.fleet.has_named_voters else self.fleet.besides(machine)
        self.start(machine)
        self.renew_vote(machine)

    def renew_vote(self, machine: Machine) -> None:
        """Runs the commands by which the status lets the new data directory of a voter vote."""
        if self.fleet.has_named_voters or machine.number not in self.console.voters():
            return
        self.console.await_problem(
            f"{machine} has a new data directory",
            lambda problem: problem["node"] == machine.number and "new data directory" in problem["problem"])
        self.console.do(f"cluster remove-voter {machine.number}")
        self.console.do(f"cluster add-voter {machine.number}")

    def take_backup(self, machine: Machine) -> str:
        """Stops a node for a copy of its disk, and has the copy become outdated."""
        self.console.await_safe_restart(machine)
        self.stop(machine)
        backup = machine.back_up()
        self.start(machine)
        self.console.await_health()
        self.load.await_writes()
        return backup

    def take_snapshot(self, machine: Machine) -> str:
        """Copies the disk of a running node as it is at one moment, and has the copy become outdated."""
        self.console.note(f"a snapshot of the disk of {machine} is taken")
        with machine.frozen():
            snapshot = machine.back_up()
        self.load.await_writes()
        self.console.await_health()
        return snapshot

    def restore(self, machine: Machine, backup: str, renews: bool) -> None:
        self.console.note(f"{machine} is restored from its backup")
        machine.restore(backup)
        shutil.rmtree(backup)
        if renews:
            self.console.do_at(machine, f"storage renew --data-dir {','.join(machine.directories)}")
        self.start(machine)
        if renews:
            self.renew_vote(machine)

    def add_machine(self) -> None:
        self.start(self.fleet.add())

    def retire(self, machine: Machine) -> None:
        """Takes a stopped node without partitions out of the cluster."""
        if machine.number in self.console.voters():
            self.console.do(f"cluster remove-voter {machine.number}")
        self.console.do(f"cluster unregister {machine.number}")
        self.fleet.nodes.remove(machine)
        self.console.await_three_voters(follows_advice=True)

    def removable_machine(self) -> Machine:
        """No command removes a voter that the settings name."""
        return self.random.choice(self.fleet.nodes[3:]) if self.fleet.has_named_voters else self.any_machine()

    def have_machines(self, fewest: int, most: int) -> None:
        while len(self.fleet.nodes) < fewest:
            self.add_machine()
        while len(self.fleet.nodes) > most:
            drain(self)
        self.console.await_health()


# Restarts


def rolling_restart(operator: Operator) -> None:
    """All nodes restart in turn."""
    by_probe = operator.random.random() < 0.5
    for machine in operator.shuffled(operator.fleet.nodes):
        if not by_probe:
            operator.console.await_safe_restart(machine)
        operator.stop(machine)
        operator.load.await_writes()
        operator.start(machine)
        if by_probe:
            operator.console.await_probe(machine)


def power_cut(operator: Operator) -> None:
    """All nodes lose power, and start in any order."""
    operator.cut_power()
    operator.start(*operator.shuffled(operator.fleet.nodes))


def dead_machine(operator: Operator) -> None:
    """All nodes lose power, and one stays dead. It returns later, perhaps with an empty disk."""
    dead = operator.any_machine()
    operator.cut_power()
    with dead.silent():
        operator.start(*operator.shuffled(operator.fleet.besides(dead)))
        operator.load.await_writes()
        operator.load.check_replicas()
    operator.random.choice((operator.start, operator.start_with_new_disk))(dead)


def long_absence(operator: Operator) -> None:
    """A node is away until a tombstone and the marker of an aborted transaction are compacted away."""
    table, machine = operator.load.table, operator.holder_of_table()
    producer = table.open_transaction()
    operator.stop_or_kill(machine)
    first = table.end
    tombstone = table.abort_and_commit(producer) - 1

    def is_compacted() -> None:
        for replica in replicas_of(operator.fleet, table.topic):
            if left := [offset for offset in replica.deletions(table.end) if first <= offset <= tombstone]:
                raise NotYet(f"{replica} has tombstones or markers at {left}")

    operator.console.wait("the other replicas are compacted", is_compacted)
    operator.start(machine)


# Disks


def new_disks(operator: Operator) -> None:
    """The disks of three nodes are replaced in turn."""
    for machine in operator.shuffled(operator.fleet.nodes)[:3]:
        operator.stop_or_kill(machine)
        operator.start_with_new_disk(machine)
        operator.console.await_health()


def restored_backup(operator: Operator) -> None:
    """A node is restored from a backup or a snapshot, while the others run or after all have lost power."""
    machine = operator.any_machine()
    backup = operator.random.choice((operator.take_backup, operator.take_snapshot))(machine)
    if operator.random.random() < 0.5:
        operator.stop_or_kill(machine)
    else:
        operator.cut_power()
        operator.start(*operator.shuffled(operator.fleet.besides(machine)))
    operator.restore(machine, backup, renews=True)


def backup_after_power_cut(operator: Operator) -> None:
    """All nodes lose power. One is restored from a backup, and the operator forgets to say so."""
    machine = operator.any_machine()
    backup = operator.take_backup(machine)
    operator.cut_power()
    with machine.silent():
        operator.start(*operator.shuffled(operator.fleet.besides(machine)))
    operator.restore(machine, backup, renews=False)


def clone(operator: Operator) -> None:
    """A copy of a running node is started on another machine, and is refused."""
    original = operator.any_machine()
    backup = operator.take_backup(original)
    copy = operator.fleet.make(original.number)
    copy.restore(backup)
    copy.directories = [path.replace(original.disk, copy.disk) for path in original.directories]
    operator.console.note(f"start a copy of {original} at {copy.host}")
    with suppress(NotReady):
        copy.start()
    assert not copy.should_run, f"the copy of {original} serves clients"
    assert copy.process.returncode == 1, f"the copy of {original} does not end by itself"


def hanging_disk(operator: Operator) -> None:
    """The syncs of a node do not return for a while."""
    machine = operator.holder_of_table()
    operator.console.note(f"the disk of {machine} hangs")
    machine.hang()
    go_on_without_disk(operator, machine)
    operator.console.note(f"the disk of {machine} answers again")
    machine.slow_down(0)


def full_disk(operator: Operator) -> None:
    """The disk of a node is full for a while."""
    machine = operator.holder_of_table()
    if not machine.has_own_disk:
        print("    skipped: needs root, to mount a small disk")
        return
    operator.console.note(f"the disk of {machine} is full")
    with machine.kept_full():
        go_on_without_disk(operator, machine)
    operator.console.note(f"the disk of {machine} has room again")


def go_on_without_disk(operator: Operator, machine: Machine) -> None:
    """The status names the disk, and both records and metadata can be written."""
    operator.console.await_problem(
        f"{machine} has trouble with its disk",
        lambda problem: problem["node"] == machine.number and problem.get("kind") == "disk")
    operator.load.await_writes()
    with operator.console.avoiding(machine):
        operator.console.do(f"config set --topic {operator.load.table.topic} message.timestamp.before.max.ms={operator.random.randrange(1 << 40, 1 << 41)}")


def second_directory(operator: Operator) -> None:
    """A node gets a second data directory and partitions in it. Then that is missing for a start, lost, or emptied."""
    machine, topic = operator.holder_of_table(), operator.load.table.topic
    first, second = machine.data, f"{machine.disk}/second"

    def restart_with(*directories: str) -> None:
        operator.stop(machine)
        operator.console.note(f"log.dirs of {machine} is {','.join(directories)}")
        machine.directories = list(directories)
        operator.start(machine)
        operator.console.await_health()

    def move(source: str, target: str) -> None:
        listed = operator.console.wait("the directories are listed", lambda: operator.console.ask("cluster log-dirs"))
        places = sorted(f"{replica['topic']}:{replica['partition']}"
                        for directory in listed if directory["directory"] == source for replica in directory["partitions"])
        chosen = places if source == second else [each for each in places if topic in each or operator.random.random() < 0.5]
        if chosen := [each for each in chosen if not each.startswith("__cluster_metadata")]:
            operator.console.do(f"cluster move-dir {' '.join(chosen)} --broker {machine.number} --to {target} --wait")

    if second not in machine.directories:
        restart_with(first, second)
    move(first, second)
    fate = operator.random.choice(("missing", "lost", "emptied"))
    if fate == "emptied":
        move(second, first)
    restart_with(first)
    if fate != "missing":
        shutil.rmtree(second)
    if fate != "emptied":
        restart_with(first, second)


# Addresses


def new_address(operator: Operator) -> None:
    """A node returns with another address."""
    machine = operator.any_machine()
    operator.stop_or_kill(machine)
    machine.host = operator.random.choice(operator.fleet.free_hosts)
    operator.start(machine)


def new_addresses(operator: Operator) -> None:
    """All nodes return with other addresses: new ones, or those of each other."""
    machines = operator.shuffled(operator.fleet.nodes)
    exchanged = [machine.host for machine in machines[1:] + machines[:1]]
    hosts = operator.random.choice((exchanged, operator.fleet.free_hosts))
    if operator.random.random() < 0.5:
        operator.cut_power()
    else:
        operator.console.note("SIGTERM for all nodes")
        operator.fleet.stop_together(machines)
    former = [machine.host for machine in machines]
    for machine, host in zip(machines, hosts):
        machine.host, machine.join = host, operator.fleet.besides(machine)
    operator.start(*machines)
    operator.console.await_health()
    # Now and then librdkafka 2.16 misses that all its brokers are gone, and never asks its bootstrap servers again.
    # The manual says to restart such a client. These must live on, so the old addresses tell them the new ones.
    with ExitStack() as relays:
        for machine, host in zip(machines, former):
            if host in operator.fleet.free_hosts:
                relays.enter_context(Proxy((host, machine.port), lambda new=(machine.host, machine.port): new))
        operator.load.await_writes()


# More and fewer nodes


def growth(operator: Operator) -> None:
    """A node joins and gets its share."""
    operator.have_machines(3, MOST_MACHINES - 1)
    operator.add_machine()
    operator.console.do("cluster rebalance --execute --wait")


def drain(operator: Operator) -> None:
    """A node is emptied and removed."""
    operator.have_machines(4, MOST_MACHINES)
    machine = operator.removable_machine()
    operator.console.do(f"cluster drain {machine.number} --execute --wait")
    operator.stop(machine)
    operator.retire(machine)


def decommission(operator: Operator) -> None:
    """A node is decommissioned. The first attempt is interrupted, and the controller restarts."""
    operator.have_machines(4, MOST_MACHINES)
    console, machine = operator.console, operator.removable_machine()
    line = f"cluster decommission {machine.number}"
    controller = console.controller()
    console.note(f"$ strom {line}, until the node is leaving")
    with subprocess.Popen(console.words(f"{line} --at-once 1"), stdout=subprocess.PIPE, text=True) as command:
        assert "leaving" in command.stdout.readline()
        command.kill()
    if controller is not machine:
        operator.stop_or_kill(controller)
        operator.start(controller)
    console.do(line)
    machine.should_run = False
    assert machine.process.wait(PATIENCE) == 0
    operator.fleet.nodes.remove(machine)
    console.await_three_voters()


def maintenance(operator: Operator) -> None:
    """A node restarts in maintenance."""
    machine = operator.any_machine()
    operator.console.do(f"cluster maintenance {machine.number}")
    operator.stop_or_kill(machine)
    operator.start(machine)
    operator.console.await_health()
    operator.console.do(f"cluster maintenance {machine.number} --end")


def cancelled_drain(operator: Operator) -> None:
    """A slow drain is interrupted, perhaps by a restart too, and cancelled."""
    operator.have_machines(4, MOST_MACHINES)
    console, machine = operator.console, operator.holder_of_table()

    def moving_topics() -> set[str]:
        if not (moves := console.ask("topic reassign")):
            raise NotYet("no partition is moving")
        return {move["topic"] for move in moves}

    line = f"cluster drain {machine.number} --execute --throttle 1KB"
    console.note(f"$ strom {line}")
    with subprocess.Popen(console.words(line), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as command:
        try:
            console.wait("the drain has begun", lambda: command.poll() is not None or moving_topics())
        finally:
            command.terminate()
            command.wait(PATIENCE)
    if operator.random.random() < 0.5:
        victim = operator.any_machine()
        operator.stop_or_kill(victim)
        operator.start(victim)
    topics = [stream.topic for stream in operator.load.streams] + [operator.load.table.topic]
    console.do(f"topic reassign {' '.join(topics)} __transaction_state --cancel")


def replaced_node(operator: Operator) -> None:
    """A machine dies for good, and a new node takes its partitions and its vote."""
    operator.have_machines(3, MOST_MACHINES - 1)
    dead = operator.any_machine()
    operator.stop(dead, signal.SIGKILL)
    with dead.silent():
        operator.add_machine()
        operator.console.do(f"cluster drain {dead.number} --execute --wait")
        operator.retire(dead)


def lost_majority(operator: Operator) -> None:
    """Two of three machines lose their disks. The third was in sync, so it has every record."""
    operator.have_machines(3, 3)
    last = operator.any_machine()
    operator.cut_power()
    operator.console.do_at(last, f"cluster recover --data-dir {last.data} --yes")
    operator.start(last)
    for machine in operator.fleet.besides(last):
        machine.wipe()
        machine.join = [last]
        operator.start(machine)
    operator.console.await_three_voters()


Procedure = Callable[[Operator], None]
# These change the voters or their addresses, which controller.quorum.voters forbids.
WITH_JOINED_VOTERS: list[Procedure] = [new_address, new_addresses, replaced_node, lost_majority]
PROCEDURES: list[Procedure] = [
    rolling_restart, power_cut, dead_machine, long_absence, new_disks, restored_backup, backup_after_power_cut, clone,
    hanging_disk, full_disk, second_directory, growth, drain, cancelled_drain, decommission, maintenance, *WITH_JOINED_VOTERS,
]
