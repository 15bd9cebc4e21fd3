"""A seeded history of inserts, updates and deletes by many writers, and the rows that every reader must then give."""

import json

import pyarrow
from lib.cluster import until
from lib.commands import run
from lib.records import base64_of, create
from lib.rows import arrow, lake_of, read, tuples
from lib.tables import change, consumed, current, open_transaction, positions

from .clients import OWNERS
from .formats import FORMATS

KINDS = {
    "append": ["strom.lake=iceberg"],
    "keyed": ["cleanup.policy=compact"],
    "indexed": ["cleanup.policy=compact", "strom.index=key", "strom.lake=iceberg"],
    "rescaled": ["cleanup.policy=compact", "strom.index=key", "strom.lake=iceberg"],
    # Each insert has all columns, so both engines give the rows of a keyed topic.
    **{engine: ["cleanup.policy=compact", "strom.index=key", "strom.lake=iceberg", f"strom.merge={engine}"]
       for engine in ("last", "partial")},
}
#: These kinds have the hash of their own producer as `strom.keys.partitioner`.
HASHED = ("rescaled", "last", "partial")
IDS = range(1, 25)
#: All that may be refused: a writer, a format and a statement. Any other refusal fails the test, and so does a missing one.
REFUSALS = {
    *(("rows", "connect_json", statement) for statement in ("insert", "update")), ("rows", "protobuf", "update"),
    *(("sql", format, statement) for format in ("connect_json", "protobuf") for statement in ("insert", "update")),
}


class Refused(Exception):
    """A writer has answered that it cannot do this."""


class Writer:
    """It takes rows by their ids, and None for a delete. Those that write records cannot update."""

    can_update = False

    def __init__(self, table):
        self.table, self.api, self.topic, self.format = table, table.api, table.name, table.format


class Owner(Writer):
    """The topic's own producer."""

    name = "owner"

    def write(self, rows):
        assert not any(errors := self.table.send(self.table.client, rows)), errors


class Command(Writer):
    name = "command"

    def write(self, rows):
        format = self.format
        if format.has_schema:
            lines = [f"{json.dumps(format.key_json(id))}\t{json.dumps(format.value_json(id, row)) if row else ''}\n" for id, row in rows.items()]
        else:
            lines = [f"{format.key(id).decode()}\t{format.value(id, row).decode() if row else ''}\n" for id, row in rows.items()]
        options = ["--schema", "--key-schema", "--registry", self.api.url] * format.has_schema
        done = run(self.api.broker, "produce", self.topic, "-K", "\\t", "--empty-is-null", *options, text="".join(lines), code=0)
        assert done.stderr == ""


class Records(Writer):
    """The call of the console."""

    name = "records"

    def record(self, id, row):
        format = self.format
        if not format.has_schema:
            return {"key64": base64_of(format.key(id)), "value64": row and base64_of(format.value(id, row))}
        value = {"value": format.value_json(id, row), "valueEncoding": "schema"} if row else {"value": None}
        return {"key": format.key_json(id), "keyEncoding": "schema"} | value

    def write(self, rows):
        assert "warning" not in self.api.post(f"/topics/{self.topic}/records", {"records": [self.record(*each) for each in rows.items()]})


class Rows(Writer):
    name, can_update = "rows", True

    def send(self, rows):
        status, answer = self.api.send("POST", f"/topics/{self.topic}/rows", {"rows": rows})
        if status == 409:
            raise Refused(answer)
        assert status == 200 and "warning" not in answer, answer

    def key(self, id):
        """A table without a primary key takes the key's bytes, and its value has the id too."""
        if self.table.is_keyed:
            return {"id" if "n" in self.format.columns else self.format.key_column: self.format.typed_key(id)}
        return {"__key": base64_of(self.format.key(id))} | ({"id": id} if "n" in self.format.columns else {})

    def write(self, rows):
        self.send([{"insert": self.key(id) | row} if row else {"delete": self.key(id)} for id, row in rows.items()])

    def update(self, ids, values):
        if self.table.has_index and self.table.dice.random() < 0.5:
            return self.send([{"update": self.key(id) | values} for id in ids])
        found = positions(self.api, self.topic, self.format.key_column)
        self.send([{"update": values} | found[self.format.typed_key(id)] for id in ids])


class Table:
    def __init__(self, api, name, format, kind, owner, dice):
        self.api, self.name, self.format_name, self.dice, self.has_hash = api, name, format, dice, kind in HASHED
        self.client, self.stranger = OWNERS[owner]
        self.format = FORMATS[format](api, name)
        settings = [*KINDS[kind], *self.format.settings, *[f"strom.keys.partitioner={self.client.hash}"] * self.has_hash]
        self.is_keyed, self.has_index, self.has_lake = (each in settings for each in ("cleanup.policy=compact", "strom.index=key", "strom.lake=iceberg"))
        self.is_rescaled, self.input = kind == "rescaled", name + "__in" * any(each.startswith("strom.merge=") for each in settings)
        create(api, name, 4, *settings)
        #: The id and the values of each row.
        self.rows = []
        self.format.begin(lambda: self.insert(Owner(self), IDS[:16]))

    def values(self):
        choices = {"value": lambda: f"v{self.dice.randrange(100)}", "n": lambda: self.dice.randint(1, 127), "note": lambda: self.dice.choice("abc"), "more": lambda: self.dice.choice("xyz")}
        return {name: choices[name]() for name in self.format.columns}

    def send(self, client, rows):
        """Returns the error of each row, or None."""
        return client.send(self.api.broker, self.input, [(self.format.key(id), row and self.format.value(id, row)) for id, row in rows.items()])

    def refuse_the_stranger(self):
        """A client with the other hash gets through only with batches that fit both, and the status says why."""
        rows = {id: self.values() for id in IDS}
        errors = self.send(self.stranger, rows)
        assert any(errors) and all(self.stranger.is_refusal(error) for error in errors if error), errors
        taken = {id: row for (id, row), error in zip(rows.items(), errors) if not error}
        self.rows = [each for each in self.rows if each[0] not in taken] + list(taken.items())
        self.await_writes()
        alerts = json.loads(run(self.api.broker, "cluster", "status", "--json").stdout)["suggestions"]
        told = [json.dumps(each) for each in alerts if f" {self.input} refuses" in json.dumps(each)]
        assert told and all(f"fit {self.stranger.hash}" in each and f"the partitioner {self.client.hash}" in each for each in told), alerts

    def attempt(self, writer, statement, action):
        """Returns whether a statement has had its effect; one that is refused must leave the rows as they are."""
        is_refused = (writer.name, self.format_name, statement) in REFUSALS
        try:
            action()
        except Refused:
            assert is_refused
        else:
            assert not is_refused
        if self.input != self.name:
            self.await_writes()
        return not is_refused

    def insert(self, writer, ids):
        rows = {id: self.values() for id in ids}
        if self.attempt(writer, "insert", lambda: writer.write(rows)):
            self.rows = [each for each in self.rows if not self.is_keyed or each[0] not in rows] + list(rows.items())

    def delete(self, writer, ids):
        if self.attempt(writer, "delete", lambda: writer.write(dict.fromkeys(ids))):
            self.rows = [each for each in self.rows if each[0] not in ids]

    def update(self, writer):
        ids = self.dice.sample([id for id, _ in self.rows], min(4, len(self.rows)))
        name = self.dice.choice([each for each in self.format.columns if each != "note"])
        values = {name: self.values()[name]}
        if self.attempt(writer, "update", lambda: writer.update(ids, values)):
            self.rows = [(id, row | values if id in ids else row) for id, row in self.rows]

    def step(self, writer):
        self.insert(writer, self.dice.sample(IDS, 6))
        if self.is_keyed:
            self.delete(writer, self.dice.sample(IDS, 4))
        if self.is_keyed and writer.can_update:
            self.update(writer)

    def fail_an_update(self):
        """The last of its rows does not fit, so none changes."""
        found = list(positions(self.api, self.name, self.format.key_column).values())
        name, value = next(iter(self.values().items()))
        rows = [{"update": {name: value}} | each for each in found] + [{"update": {name: [1]}} | found[0]]
        status = 409 if ("rows", self.format_name, "update") in REFUSALS else 422
        assert change(self.api, self.name, *rows, status=status)["message"].startswith(f"rows[{len(found) * (status == 422)}]: ")

    def await_writes(self):
        until(lambda: self.api.post(f"/topics/{self.name}/barrier", {})["waitsFor"] is None, "the readers")

    def live(self, writers, check, restart=None):
        """All writers take turns, before and after a change of the schema, an aborted transaction, a rescaling and a restart."""
        for turn in range(2):
            for writer in self.dice.sample(writers, len(writers)):
                self.step(writer)
            if self.is_keyed:
                self.fail_an_update()
            if self.has_hash:
                self.refuse_the_stranger()
            check()
            if turn == 0:
                self.format.evolve(lambda: self.insert(Owner(self), IDS[:2]))
                with open_transaction(self.api, self.input, [{"key": self.format.key(1), "value": self.format.value(1, self.values())}], partitioner=self.client.partitioner):
                    assert f"open-{self.name}" in self.api.post(f"/topics/{self.name}/barrier", {})["waitsFor"]
                if self.is_rescaled:
                    run(self.api.broker, "topic", "rescale", self.name, "--partitions", "8", "--registry", self.api.url, code=0, seconds=180)
                if restart:
                    restart()
                self.await_writes()

    def expected(self):
        return sorted(((id, *map(row.get, self.format.columns)) for id, row in self.rows), key=repr)

    def assert_rows(self, found, reader):
        assert sorted(((int(id), *rest) for id, *rest in found), key=repr) == self.expected(), reader

    def check_consumer(self, broker, reader):
        records = (current if self.is_keyed else consumed)(broker, self.name)
        decoded = [self.format.decode(each.key(), each.value()) for each in records]
        self.assert_rows([(id, *map(row.get, self.format.columns)) for id, row in decoded], reader)

    def check(self):
        """Asks every reader that the settings allow."""
        columns = [self.format.key_column, *self.format.columns]
        self.check_consumer(self.api.broker, "a consumer")
        self.assert_rows(tuples(read(self.api, self.name, *columns)), "Python")
        if self.has_index:
            question = json.dumps({"by": columns[:1], "values": [[self.format.typed_key(id)] for id in IDS]})
            self.assert_rows(tuples(arrow(self.api, f"/topics/{self.name}/lookups", question, 200, columns=",".join(columns))[0]), "lookups")
        if self.has_lake:
            until(lambda: run(self.api.broker, "lake", "flush", self.name).returncode == 0, "a flush")
            self.assert_rows(tuples(pyarrow.table(lake_of(self.api).sql(f"SELECT {', '.join(columns)} FROM lake.strom.{self.name}"))), "Iceberg")
