"""The types of columns, and their values. In the model a value is None, a Decimal or a text, whatever its column's type."""

import re
from datetime import UTC, date, datetime
from decimal import Decimal
from typing import NamedTuple

import pyarrow

#: The first whole number that a double cannot hold.
HUGE = Decimal(2**53 + 1)


class Kind(NamedTuple):
    name: str
    precision: int = 0
    scale: int = 0

    @classmethod
    def of_column(cls, described):
        return cls(described["type"], described.get("precision", 0), described.get("scale", 0))

    def __repr__(self):
        return f"decimal({self.precision},{self.scale})" if self.precision else self.name

    @property
    def is_number(self):
        return self.name in ("int", "long", "decimal", "double")

    @property
    def whole_digits(self):
        return {"int": 10, "long": 19}.get(self.name, self.precision - self.scale)

    @property
    def as_read(self):
        """Readers get an int as a long."""
        return LONG if self == INT else self

    def holds(self, other):
        """Whether a column of the other type can be widened to this one."""
        if not (self.is_number and other.is_number) or self == other or other == DOUBLE:
            return self == other
        if self.name == "decimal":
            # At 38 digits, a greater scale takes some of the whole digits, but leaves those of a long.
            return self.scale >= other.scale and self.whole_digits >= min(other.whole_digits, 19 if self.precision == 38 else 38)
        return self == DOUBLE or (self, other) == (LONG, INT)

    def fits(self, value):
        """Whether a column of this type takes the value without a loss."""
        if not isinstance(value, Decimal):
            return value is None or bool(re.fullmatch(TEXTS.get(self.name, "(?!)"), value))
        if self == DOUBLE:
            return Decimal(repr(float(value))) == value
        limit = {"int": 2**31, "long": 2**63}.get(self.name, 10**self.whole_digits)
        return self.is_number and abs(value) < limit and value.scaleb(self.scale) % 1 == 0

    def sample(self, dice, is_summed=False):
        """A value that needs this type, and from which a load infers it. The terms of a sum are exact in a double too."""
        whole = dice.randrange(1, 90)
        if not self.is_number:
            return f"2026-03-{whole % 28 + 1:02}" if self == DATE else dice.choice(["tea", "café", "a, b"]) + str(whole)
        places = 5 if self == DOUBLE else min(self.scale, 5)
        if not places:
            return Decimal(whole + 2**31 * (self != INT))
        base = 2 if is_summed else 10
        return whole + Decimal(dice.randrange(1, base**places, 2)) / base**places

    def id(self, number):
        return {"long": Decimal(number), "string": f"k{number}", "timestamptz": f"2026-01-0{number}T10:00:00Z"}[self.name]

    def declared(self, name):
        return {"name": name, "type": self.name} | ({"precision": self.precision, "scale": self.scale} if self.precision else {})

    def native(self, value):
        """The value as a program in Python has it."""
        convert = {"int": int, "long": int, "double": float, "date": date.fromisoformat, "timestamptz": datetime.fromisoformat}
        return value if value is None or self.name not in convert else convert[self.name](value)

    @property
    def arrow(self):
        return ARROW.get(self) or pyarrow.decimal128(self.precision, self.scale)

    @classmethod
    def of_arrow(cls, type):
        if pyarrow.types.is_decimal(type):
            return decimal(type.precision, type.scale)
        if pyarrow.types.is_timestamp(type) and type.tz:
            return TIME
        return next((kind for kind, own in ARROW.items() if own == type), cls(str(type).removeprefix("large_")))


def decimal(precision, scale):
    return Kind("decimal", precision, scale)


INT, LONG, DOUBLE, STRING, DATE, TIME = map(Kind, ("int", "long", "double", "string", "date", "timestamptz"))
MONEY = decimal(18, 2)
TEXTS = {"string": ".*", "date": r"\d{4}-\d\d-\d\d", "timestamptz": r"\d{4}-.*Z"}
ARROW = {INT: pyarrow.int32(), LONG: pyarrow.int64(), DOUBLE: pyarrow.float64(), STRING: pyarrow.string(), DATE: pyarrow.date32(),
         TIME: pyarrow.timestamp("us", "UTC")}


def common(one, other):
    """The type of a field that has both types of numbers in the versions of its schema."""
    if one.holds(other) or other.holds(one):
        return one if one.holds(other) else other
    scale = max(one.scale, other.scale)
    digits = max(one.whole_digits, other.whole_digits) + scale
    return decimal(digits, scale) if digits <= 38 else DOUBLE


def plain(value, kind=None):
    """A reader's value as the model has it."""
    if kind == TIME and isinstance(value, str):
        value = datetime.fromisoformat(value)
    if isinstance(value, datetime):
        return value.astimezone(UTC).isoformat().replace("+00:00", "Z")
    return Decimal(repr(value)) if isinstance(value, (int, float)) else str(value) if isinstance(value, date) else value
