"""Readers of committed records who look at the bank again and again, and at how its last stable offsets move."""
import threading, time

from confluent_kafka import KafkaException

from judge import Entry
from lib import clients


class Reader(clients.Reader):
    """Reads partitions as they grow, and tells `fault` of offsets that go back."""

    def __init__(self, bootstrap, places, fault):
        super().__init__(bootstrap, places)
        self.fault = fault

    def note(self, place, offset, value):
        known = self.records[place]
        if known and offset <= known[-1][0]:
            self.fault("nonmonotonic-poll", f"{place} gave {offset} after {known[-1][0]}")
        super().note(place, offset, value)

    def entries(self, topic):
        return [Entry(value) for place, records in self.records.items() if place[0] == topic for _, value in records]

    def below(self, place, end):
        """The records of a partition before an offset."""
        return [record for record in self.records[place] if record[0] < end]


class Watch(threading.Thread):
    """Looks at the journal while the bank works, up to its last stable offset. That offset must move on."""

    def __init__(self, world, stuck_after):
        super().__init__(daemon=True)
        self.world, self.stuck_after = world, stuck_after
        self.over, self.views, self.longest, self.admin = threading.Event(), 0, 0.0, world.new_admin()

    def ends(self, committed=True):
        return clients.ends(self.admin, self.world.places, committed, timeout=5)

    def run(self):
        reader = Reader(self.world.broker.bootstrap, [("journal", 0)], self.world.fault)
        since = {}
        while not self.over.wait(0.5):
            try:
                stable, high = self.ends(), self.ends(committed=False)
            except KafkaException:
                since, self.admin = {}, self.world.new_admin()  # the broker restarts
                continue
            self.progress(since, stable, high)
            place = ("journal", 0)
            if reader.read_to({place: stable[place]}, 20):
                self.views += 1
                self.world.look(stable[place], reader.below(place, stable[place]))
        reader.close()

    def progress(self, since, stable, high):
        """A last stable offset that rests below the end must move before the transaction's time is over."""
        for place, offset in stable.items():
            if offset >= high[place]:
                since.pop(place, None)
                continue
            known = since.get(place)
            if known is None or known[0] != offset:
                since[place] = (offset, time.monotonic())
                continue
            rested = time.monotonic() - known[1]
            self.longest = max(self.longest, rested)
            if rested > self.stuck_after:
                self.world.fault("hanging transaction", f"{place} has stayed at {offset} for {rested:.0f} s, its end is {high[place]}")
                since[place] = (offset, time.monotonic())
