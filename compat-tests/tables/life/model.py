"""What a table must be after each change, and which changes it must refuse. Nothing here asks a broker."""

import operator
from dataclasses import dataclass, field
from typing import NamedTuple

from .kinds import DOUBLE, INT, LONG, Kind, common

#: The column that a table's sum, index or partitioning uses.
USED = "visits"

#: All that may be refused. Any other refusal fails a history.
REFUSALS = (
    "a value that does not fit", "a column that the table lacks", "a null key", "a repeated key", "rows for sums",
    "a double for a huge long", "a split of a partition column", "a narrower type", "a greater scale", "a type that records do not fit",
    "a name that is taken", "a change of the key", "a drop of a column in use", "a producer's schema", "another form of the key",
    "a read that would round", "a new row outside the condition", "offsets of a keyed table",
)


class Refusal(NamedTuple):
    why: str
    #: What its message must contain.
    words: str = ""
    #: False where the design also allows success.
    is_certain: bool = True


class Batch(NamedTuple):
    """Rows, and the types that their writer gives to their columns."""

    columns: dict
    rows: list

    def values(self, name):
        return [row[name] for row in self.rows]


class Where(NamedTuple):
    """A condition on one column, whose sign is `is null`, `in`, `not in`, `<` or `>=`."""

    name: str
    kind: Kind
    sign: str
    values: list

    def __str__(self):
        return self.text(lambda value, kind: f"{value:f}" if kind.is_number else f"'{value}'")

    def text(self, literal, quote=""):
        listed = ", ".join(literal(value, self.kind) for value in self.values)
        return f"{quote}{self.name}{quote} {self.sign} {f'({listed})' if 'in' in self.sign else listed}"

    def holds(self, row):
        value = row.get(self.name)
        if value is None or self.sign == "is null":
            return value is None and self.sign == "is null"
        if "in" in self.sign:
            return (value in self.values) == (self.sign == "in")
        return {"<": operator.lt, ">=": operator.ge}[self.sign](value, self.values[0])


@dataclass
class Table:
    is_json: bool
    is_keyed: bool
    partitions: int
    #: The settings that the user has named.
    settings: dict
    columns: dict = field(default_factory=dict)
    #: The fields that are no columns: dropped ones, and members that producers have put into plain JSON.
    hidden: dict = field(default_factory=dict)
    dropped: set = field(default_factory=set)
    #: Hidden members that a writer may or may not have kept. No step shows them again.
    unsure: set = field(default_factory=set)
    #: By key, or else by a running number.
    rows: dict = field(default_factory=dict)
    #: All that was ever written, since a check of records may also see rows that were replaced.
    records: list = field(default_factory=list)
    #: The fields and the schema id of each producer that has run.
    producers: list = field(default_factory=list)
    #: Whether the first key had spaces in its JSON.
    has_spaced_keys: bool = False
    #: Whether some rows are only in the lake table.
    is_trimmed: bool = False

    def __str__(self):
        return f"{'plain JSON' if self.is_json else 'Avro'}, {'a' if self.is_keyed else 'no'} key, {self.partitions} partitions, {self.settings}"

    @property
    def has_lake(self):
        return "strom.lake" in self.settings

    @property
    def merge(self):
        return self.settings.get("strom.merge", "")

    @property
    def has_sums(self):
        return "sum" in self.merge

    @property
    def merges_fields(self):
        return self.merge not in ("", "last")

    @property
    def uses(self):
        """The settings that name the column USED."""
        return [name for name, value in self.settings.items() if USED in value]

    @property
    def visible(self):
        return [{name: row.get(name) for name in self.columns} for row in self.rows.values()]

    def emptied(self):
        """What stays when the table is replaced: all settings but the one that says how the old keys were encoded."""
        return Table(self.is_json, self.is_keyed, self.partitions, {name: value for name, value in self.settings.items() if name != "strom.lake.key"})

    def write(self, rows, is_whole=False):
        """Strom's writers set the columns that they name. A producer's record is whole, unless the table merges its fields."""
        for row in rows:
            key = row["id"] if self.is_keyed else len(self.records)
            old, new = self.rows.get(key, {}), dict(row)
            if is_whole and self.merges_fields:
                new = {name: value for name, value in row.items() if value is not None}
            elif is_whole:
                old = {}
            elif row.keys() >= self.columns.keys():
                self.unsure |= old.keys() - row.keys()
            if self.has_sums and old.get(USED) and new.get(USED):
                new[USED] += old[USED]
            self.rows[key] = old | new
            self.records.append(row)

    def delete(self, where=None):
        """Returns the number of rows that it deletes, which are all without a condition."""
        count, self.rows = len(self.rows), {key: row for key, row in self.rows.items() if where and not where.holds(row)}
        return count - len(self.rows)

    def define(self, name, kind):
        self.columns[name] = kind
        self.hidden.pop(name, None)
        self.dropped.discard(name)

    def drop(self, name):
        self.hidden[name] = self.columns.pop(name)
        self.dropped.add(name)

    def register(self, fields):
        """A producer's version adds and widens columns, and does nothing else."""
        for name in fields.keys() - self.dropped:
            self.define(name, common(self.columns.get(name, fields[name]), fields[name]))

    def misfit(self, name, kind, why, words):
        """Current rows certainly stand against a type, and replaced ones perhaps."""
        for rows, is_certain in (self.rows.values(), True), (self.records, False):
            if not all(kind.fits(row.get(name)) for row in rows):
                return Refusal(why, words, is_certain)

    def refuses_widening(self, name, kind):
        if kind.as_read != self.columns[name].as_read and name == USED and "strom.lake.partition.by" in self.settings:
            if (kind.name, kind.scale) != (self.columns[name].name, self.columns[name].scale):
                return Refusal("a split of a partition column", name)
        return self.misfit(name, kind, "a double for a huge long", name) if kind == DOUBLE else None

    def refuses_write(self, batch, widens):
        for name, kind in batch.columns.items():
            if name not in self.columns:
                if not widens:
                    return Refusal("a column that the table lacks", name)
                if name in self.dropped and not self.is_json:
                    return Refusal("a name that is taken", name)
            elif not all(map(self.columns[name].fits, batch.values(name))):
                if not (widens and kind.is_number and self.columns[name].is_number):
                    return Refusal("a value that does not fit", name)
                wider = common(kind, self.columns[name])
                if refusal := self.refuses_widening(name, wider):
                    # The broker chooses the type, and Avro also has decimals.
                    return refusal._replace(is_certain=refusal.is_certain and (self.is_json or name == USED))

    def refuses_add(self, name, kind):
        if name in self.columns or (name in self.dropped and not self.is_json):
            return Refusal("a name that is taken", name)
        return self.misfit(name, kind, "a type that records do not fit", "offset")

    def refuses_modify(self, name, kind):
        old = self.columns[name]
        if name == "id":
            return Refusal("a change of the key", "key")
        if not kind.holds(old) and (not self.is_json or name == USED and "strom.merge" in self.uses):
            return Refusal("a narrower type", name)
        if refusal := self.refuses_widening(name, kind) if kind.holds(old) or name == USED else None:
            return refusal._replace(words="")
        if self.is_json:
            return self.misfit(name, kind, "a type that records do not fit", "offset")
        if kind.name == "decimal" and (old in (INT, LONG) or kind.scale > old.scale) or (old.name, kind) == ("decimal", DOUBLE):
            # The registry compares with the newest version, and that of a producer may lack the field.
            return Refusal("a greater scale", "--compatibility none", not self.producers)

    def refuses_drop(self, name):
        if name == "id":
            return Refusal("a change of the key", "key")
        return Refusal("a drop of a column in use", name) if name == USED and self.uses else None

    def refuses_schema(self, fields):
        """The registry may refuse another type than the newest version has, and a version that a merged table could not merge."""
        changed = {name: kind for name, kind in fields.items() if self.columns.get(name, kind) != kind}
        if self.has_lake and any((own := self.refuses_widening(name, common(kind, self.columns[name]))) and own.is_certain for name, kind in changed.items()):
            return Refusal("a producer's schema")
        return Refusal("a producer's schema", is_certain=False) if changed or self.merges_fields or (self.producers and not self.is_json) else None
