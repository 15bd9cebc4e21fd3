"""The writers of a table: Strom's own, which each spell values in several ways, and stock producers."""

import csv
import io
import json
from datetime import timedelta, timezone
from decimal import Decimal

import fastavro
import pyarrow
import strom
from confluent_kafka import KafkaError, Producer

from .kinds import DATE, DOUBLE, INT, LONG, STRING, TIME
from .site import Refused

OSLO = timezone(timedelta(hours=1))


def to_json(value, **options):
    return json.dumps(value, default=lambda number: int(number) if number % 1 == 0 else float(number), **options)


def spelled(dice, batch):
    """The rows, with their times in some zone and form."""
    def spell(value):
        return dice.choice([value, value.replace("Z", ".000Z"), TIME.native(value).astimezone(OSLO).isoformat(dice.choice("T "))])

    return [{name: spell(value) if value and batch.columns[name] == TIME else value for name, value in row.items()} for row in batch.rows]


def http(site, dice, name, batch, table):
    named = {"columns": list(batch.columns)} if table.is_keyed and batch.columns.keys() != table.columns.keys() else {}
    change(site, name, "insert", spelled(dice, batch), **named)


def uncommitted(site, dice, name, batch):
    """Returns the transaction of an import that has written the rows."""
    transaction = site.call("POST", "/imports", {}, timeoutMs="max")["transaction"]
    return change(site, name, "insert", spelled(dice, batch), transaction=transaction)["transaction"]


def change(site, name, verb, rows, **more):
    return site.call("POST", f"/topics/{name}/rows", to_json({"rows": [{verb: row} for row in rows]} | more).encode())


def load(site, dice, name, batch, _, *options):
    rows, text = spelled(dice, batch), io.StringIO()
    if dice.random() < 0.3:
        text.writelines(to_json(row) + "\n" for row in rows)
    else:
        csv.writer(text).writerows([batch.columns, *(row.values() for row in rows)])
    site.command("table", "load", name, "-", *options, text=text.getvalue())


def python(site, dice, name, batch, _, is_typed=False, **options):
    """Writes a table of Arrow, or dictionaries, whose decimals may be floats."""
    rows = [{own: batch.columns[own].native(value) for own, value in row.items()} for row in batch.rows]
    if is_typed or dice.random() < 0.5:
        rows = pyarrow.Table.from_pylist(rows, pyarrow.schema((own, kind.arrow) for own, kind in batch.columns.items()))
    elif dice.random() < 0.5:
        rows = [{own: float(value) if isinstance(value, Decimal) and DOUBLE.fits(value) else value for own, value in row.items()} for row in rows]
    frame(site, name, rows, **options)


def frame(site, name, rows, function=strom.write, **options):
    call(site, function, name, rows=rows, **options)


def call(site, function, name, **options):
    """Calls a function of the Python package."""
    try:
        return function(topic=name, **site.python, **options)
    except (strom.ApiError, ValueError) as error:
        if getattr(error, "status", 400) not in (400, 409, 422):
            raise
        raise Refused(str(error)) from error


def schema_of(fields, is_json):
    """A producer's schema. All its fields are optional."""
    if is_json:
        known = {INT: {"format": "int32"}, DATE: {"format": "date"}, TIME: {"format": "date-time"}}
        types = {INT: "integer", LONG: "integer", DOUBLE: "number"}
        return {"type": "object", "properties": {name: {"type": ["null", types.get(kind, "string")]} | known.get(kind, {}) for name, kind in fields.items()}}

    def type_of(kind):
        if kind in (INT, LONG, DOUBLE, STRING):
            return kind.name
        base, logical = {DATE: ("int", "date"), TIME: ("long", "timestamp-micros")}.get(kind, ("bytes", "decimal"))
        return {"type": base, "logicalType": logical} | ({"precision": kind.precision, "scale": kind.scale} if kind.precision else {})

    return {"type": "record", "name": "strom.table.Value", "fields": [{"name": name, "type": ["null", type_of(kind)], "default": None} for name, kind in fields.items()]}


def register(site, name, fields, is_json):
    body = {"schema": json.dumps(schema_of(fields, is_json)), "schemaType": "JSON" if is_json else "AVRO"}
    return site.registry(f"/subjects/{name}-value/versions", body)["id"]


def avro(schema, id, row, columns):
    fastavro.schemaless_writer(out := io.BytesIO(), schema, {name: columns[name].native(value) for name, value in row.items()})
    return id.to_bytes(5, "big") + out.getvalue()


def produce(site, name, batch, table, schema_id, has_spaces):
    """Sends the rows with librdkafka. It stops at the first one that is refused."""
    version = table.is_keyed and site.registry(f"/subjects/{name}-key/versions/latest")

    def key_of(row):
        if not table.is_json:
            return avro(json.loads(version["schema"]), version["id"], {"id": row["id"]}, batch.columns)
        frame = version["id"].to_bytes(5, "big") if "strom.lake.key" in table.settings else b""
        return frame + to_json({"id": row["id"]}, separators=(",", ": " if has_spaces else ":")).encode()

    producer = Producer({"bootstrap.servers": site.broker.bootstrap, "partitioner": "murmur2_random", "linger.ms": 0, "log_level": 0})
    for number, row in enumerate(batch.rows):
        value = to_json(row) if table.is_json else avro(schema_of(batch.columns, False), schema_id, row, batch.columns)
        errors = []
        place = {"key": key_of(row)} if table.is_keyed else {"partition": number % table.partitions}
        producer.produce(f"{name}__in" if table.merge else name, value, **place, on_delivery=lambda error, _, errors=errors: errors.append(error))
        assert producer.flush(60) == 0, "a record was not acknowledged"
        if errors[0]:
            assert errors[0].code() == KafkaError.INVALID_RECORD, errors[0]
            raise Refused(str(errors[0]))
