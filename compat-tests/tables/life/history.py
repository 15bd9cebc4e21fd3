"""A seeded history of one table's name: it takes steps, and checks the rules after each."""

import random
from collections import Counter
from dataclasses import dataclass, field

from . import readers, rules
from .model import Table
from .site import Refused


@dataclass
class State:
    """All that a restore takes back."""

    table: Table | None = None
    has_had_table: bool = False
    schemas: dict = field(default_factory=dict)
    field_ids: dict = field(default_factory=dict)


class History:
    """`engine` is Flink or Spark, which then reads after every step, and takes steps of its own."""

    def __init__(self, site, seed, engine=None):
        self.site, self.seed, self.engine, self.dice = site, seed, engine, random.Random(seed)
        self.name, self.state, self.backup = f"life{seed}_t", State(), None
        self.log, self.counts = [], Counter()

    @property
    def table(self):
        return self.state.table

    def live(self, steps, length=12):
        """`steps` has the weight of each step, which is a function of this history that returns False if it does not apply."""
        try:
            for number in range(1, length + 1):
                while (step := self.dice.choices(list(steps), steps.values())[0])(self) is False:
                    pass
                self.counts[step.__name__] += 1
                self.check(is_last=number == length)
        except Exception as error:
            error.add_note("\n".join([f"The steps of seed {self.seed}:", *self.log]))
            raise

    def note(self, text):
        self.log.append(f"  {text}")

    def attempt(self, text, action, refusal=None):
        """Does something that the model refuses for this reason, or accepts. Returns whether it was done."""
        self.note(text)
        # The first commit of a lake table can move `__extra` behind an added column, so it must not fall into the step.
        if refusal and self.table and self.table.has_lake and not self.site.call("GET", f"/tables/{self.name}")["version"]:
            self.site.call("POST", f"/tables/{self.name}/flush", {})
        before = refusal and self.table and rules.appearance(self.site, self.name)
        try:
            action()
        except Refused as error:
            self.note(f"  refused: {str(error).strip()}")
            assert refusal, "the model accepts this step"
            assert refusal.words in str(error), f"the refusal of {refusal.why} does not name {refusal.words}"
            self.counts[refusal.why] += 1
            if before:
                rules.check_equal(before, rules.appearance(self.site, self.name), "a refused step has changed the table")
            return False
        assert not (refusal and refusal.is_certain), f"the model refuses {refusal.why}"
        return True

    def check(self, is_last):
        """HTTP and one other reader read after each step, so that the lake table and the index also fall behind. All read in the end."""
        site, name, table = self.site, self.name, self.table
        rules.check_topics(site, name, table)
        rules.check_schema_ids(site, self.state.schemas)
        if not table:
            return
        rules.check_settings(site, name, table)
        others = readers.readers_of(table)
        chosen = others if is_last else self.dice.choices(others, [4 if each is readers.iceberg else 1 for each in others])
        for reader in [readers.http, *chosen, *([self.engine.read] if self.engine else [])]:
            self.counts[f"read by {reader.__name__}"] += 1
            rules.check_reader(reader, site, name, table)
        if readers.iceberg in chosen:
            self.note("  (flushed)")
            rules.check_field_ids(site, name, self.state.field_ids)
        if is_last:
            rules.check_description(site, name, table)
