"""How long a run takes: reckoned beforehand, and kept to."""
import dataclasses, time

from . import partitioned, steps

# Seconds of a round beside its load: the broker starts and stops, what it wrote goes to the disk and is removed.
AROUND = 1
# Seconds of a look at the machine's ceilings, for each GiB that is written and sent.
LOOK = 10
# Bytes that a disk takes in a second, of a load that goes as fast as it can; only to reckon with.
RATE = 1 << 30
# Seconds that all the usual rounds of a feature's workload take, roughly.
FEATURE = 60


def wanted(case, pace):
    """How many rounds it has where all goes well."""
    return 1 if case.once else pace.rounds or max(case.short, 1)


def paced(case, pace):
    """The pace with the measured seconds of this case."""
    return dataclasses.replace(pace, seconds={"W16": pace.partitioned_seconds, "W20": pace.steady_seconds}.get(case.id, pace.seconds))


def lasts(case, pace, names):
    """About how many seconds a round takes, of all brokers together."""
    pace = paced(case, pace)
    if case.work is partitioned.failover:
        one = 2 * case.words[0]
    elif case.work is partitioned.restart:
        one = pace.seconds + 40
    elif case.work is steps.many_partitions:
        one = 3 * pace.idle + 5
    elif case.work is steps.idle_connections:
        one = 1.5 * pace.idle + 3
    elif case.given:
        one = FEATURE / case.short
    elif case.varies:
        one = pace.warm_up + min(pace.seconds, pace.bytes / RATE) + 2 * AROUND
    else:
        one = pace.warm_up + pace.seconds + AROUND
    return one * (len(names) + case.twin)


class Timetable:
    """Which case may have how many rounds.

    With a number of hours the run ends by then: all cases have one round, and each has another only where those after it still have time
    for as many. Without it all have the rounds that are wanted, and together a tenth more for those that are made again.
    """

    def __init__(self, cases, pace, names, hours=None):
        self.to_come, self.pace, self.names, self.hours = list(cases), pace, names, hours
        look = LOOK * pace.ceiling_bytes / (1 << 30)
        self.expected = self.takes(self.to_come) + 2 * look
        self.most = hours * 3600 if hours else self.expected * 1.1
        # The ceilings are looked at once more behind all others.
        self.end = time.monotonic() + self.most - look

    def takes(self, cases, most=float("inf")):
        """Seconds for the rounds that these want, or so many of each at most."""
        return sum(min(most, wanted(case, self.pace)) * lasts(case, self.pace, self.names) for case in cases)

    def begin(self, case):
        self.to_come.remove(case)

    def allows(self, case, round, now=None):
        """Whether the case that has begun may have its round of this number, from 1 on."""
        is_wanted = round <= wanted(case, self.pace)
        if round == 1 or is_wanted and not self.hours:
            return True
        others = self.takes(self.to_come, round if is_wanted else float("inf"))
        return (now or time.monotonic()) + lasts(case, self.pace, self.names) + others <= self.end

    def __str__(self):
        fewer = ", with fewer rounds" if self.most < self.expected else ""
        return (f"{len(self.to_come)} workloads: about {min(self.expected, self.most) / 60:.0f} minutes{fewer}"
                + (f", {self.most / 60:.0f} at most" if self.hours else ""))
