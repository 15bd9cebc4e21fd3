"""The types of simple fields: some values of each, and how each format declares it."""

from dataclasses import dataclass, replace
from datetime import UTC, date, datetime
from decimal import Decimal
from typing import Any


@dataclass(frozen=True)
class Kind:
    """A format that lacks the type has None."""

    name: str
    #: They are few, so that conditions meet them. The first is the zero.
    values: tuple[Any, ...]
    avro: Any = None
    protobuf: str | None = None
    json: dict[str, Any] | None = None
    connect: dict[str, Any] | None = None
    #: The type to which it can be promoted.
    wider: "Kind | None" = None
    #: The microseconds in the unit of a date or time, where a format writes that as a number.
    unit: int = 0


DAY = 86_400_000_000
DATES = (date(1970, 1, 1), date(1969, 12, 31), date(1990, 1, 1), date(2024, 2, 29))
MILLIS = (datetime(1970, 1, 1), datetime(1969, 12, 31, 23, 59, 59, 999_000), datetime(2024, 2, 29, 23, 5, 0, 250_000))
MICROS = (*MILLIS, datetime(2024, 2, 29, 23, 5, 0, 250_001))


def zoned(times: tuple[datetime, ...]) -> tuple[datetime, ...]:
    return tuple(time.replace(tzinfo=UTC) for time in times)


def debezium(name: str, values: tuple[Any, ...], base: Kind, unit: int = 0) -> Kind:
    """A type of Debezium, as Connect's converters declare it."""
    name = f"io.debezium.time.{name}"
    return Kind(name, values, {"type": base.avro, "connect.version": 1, "connect.name": name}, None,
                base.json | {"title": name, "connect.version": 1}, base.connect | {"name": name, "version": 1}, unit=unit)


def decimal(digits: int, wider: Kind | None = None) -> Kind:
    values = tuple(map(Decimal, ("0.00", "-0.01", "1.28", "12.30", "9" * (digits - 2) + ".99")))
    connect = {"type": "bytes", "name": "org.apache.kafka.connect.data.Decimal", "version": 1,
               "parameters": {"scale": "2", "connect.decimal.precision": str(digits)}}
    avro = {"type": "bytes", "logicalType": "decimal", "precision": digits, "scale": 2}
    return Kind(f"decimal({digits},2)", values, avro, None, None, connect, wider)


def enum(*symbols: str) -> Kind:
    return Kind(f"enum of {len(symbols)}", symbols, "enum", "enum", {"type": "string", "enum": list(symbols)})


LONG = Kind("long", (0, 1, -1, 7, 2**53, 2**53 + 1, -(2**63) + 1), "long", "int64",
            {"type": "integer", "connect.type": "int64"}, {"type": "int64"})
INT = Kind("int", (0, 1, -1, 7, 2**31 - 1), "int", "int32",
           {"type": "integer", "connect.type": "int32"}, {"type": "int32"}, LONG)
DOUBLE = Kind("double", (0.0, 1.5, -2.25, 0.1, 16_777_217.5), "double", "double", {"type": "number"}, {"type": "double"})
STRING = Kind("string", ("", "a", "ab", "null", "it's", 'é"\n'), "string", "string", {"type": "string"}, {"type": "string"})
KINDS = (
    INT, LONG, DOUBLE, STRING,
    Kind("boolean", (False, True), "boolean", "bool", {"type": "boolean"}, {"type": "boolean"}),
    Kind("float", (0.0, 1.5, -2.25), "float", "float", None, {"type": "float"}, DOUBLE),
    Kind("sint32", INT.values, protobuf="sint32", wider=Kind("sint64", LONG.values, protobuf="sint64")),
    Kind("uint64", (0, 7, 2**63, 2**64 - 1), protobuf="uint64"),
    Kind("wrapped long", LONG.values, protobuf=".google.protobuf.Int64Value"),
    replace(enum("PENDING", "DONE"), wider=enum("PENDING", "DONE", "LATE")),
    # Parquet stores each of these precisions in another physical type.
    decimal(6, decimal(12, decimal(24))),
    Kind("date", DATES, {"type": "int", "logicalType": "date"}, None, {"type": "string", "format": "date"},
         {"type": "int32", "name": "org.apache.kafka.connect.data.Date", "version": 1}, unit=DAY),
    Kind("timestamp", zoned(MILLIS), {"type": "long", "logicalType": "timestamp-millis"}, ".google.protobuf.Timestamp",
         {"type": "string", "format": "date-time"},
         {"type": "int64", "name": "org.apache.kafka.connect.data.Timestamp", "version": 1}, unit=1000),
    Kind("local timestamp", MICROS, {"type": "long", "logicalType": "local-timestamp-micros"}, unit=1),
    debezium("Date", DATES, INT, DAY),
    debezium("Timestamp", MILLIS, LONG, 1000),
    debezium("MicroTimestamp", MICROS, LONG, 1),
    debezium("ZonedTimestamp", zoned(MICROS), STRING),
)
