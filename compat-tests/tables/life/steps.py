"""The steps of a history. Each changes the table and the model alike, or returns False if it does not apply."""

import copy
import functools

import strom
from lib import declared

from . import choices, readers, rules, writers
from .kinds import DATE, DOUBLE, INT, LONG, STRING, Kind, common, decimal
from .model import USED, Batch, Refusal

#: The weight of each step, and of those that need Flink or Spark.
STEPS, ENGINE_STEPS = {}, {}


def step(weight, when=lambda table: True, needs_table=True, among=STEPS):
    def declare(function):
        @functools.wraps(function)
        def guarded(history):
            return (history.table is not None) == needs_table and (not needs_table or bool(when(history.table))) and function(history, history.dice, history.table)

        among[guarded] = weight
        return guarded

    return declare


def shown(batch):
    return f"{batch.columns} {writers.to_json([list(row.values()) for row in batch.rows], ensure_ascii=False)}"


def first_rows(dice, table, is_declared):
    """The rows of a new table. Some fail late, at a null key; in the last row, a load could take it for totals."""
    batch = choices.batch(dice, table.emptied(), choices.columns(dice, table, is_declared), not table.merge)
    if table.is_keyed and not table.is_json and dice.random() < 0.15:
        return batch._replace(rows=[*batch.rows[:-1], batch.rows[0] | {"id": None}, batch.rows[-1]]), Refusal("a null key", "id")
    return batch, None


# The beginning and the end


@step(10, needs_table=False)
def create(history, dice, _):
    site, writer = history.site, dice.choice(["PUT", "PUT", "load", "load", "python"])
    table = choices.new_table(dice, is_json=writer != "python" and dice.random() < 0.6)
    batch, refusal = first_rows(dice, table, is_declared=writer != "load")
    key, format, spelling = ["id"] * table.is_keyed, "plain-json" if table.is_json else "avro", dice.random()
    if writer == "PUT":
        batch, refusal = batch._replace(rows=[]), None

    def make(name):
        own = type(dice)(spelling)
        if writer == "PUT":
            columns = [kind.declared(column) for column, kind in batch.columns.items()]
            site.call("PUT", f"/topics/{name}/table", {"columns": columns, "key": key, "format": format, "partitions": table.partitions, "configs": table.settings})
        elif writer == "load":
            options = [f"--config={setting}={value}" for setting, value in table.settings.items()] + ["--primary-key=id"] * table.is_keyed
            writers.load(site, own, name, batch, table, f"--format={format}", f"--partitions={table.partitions}", *options)
        else:
            writers.python(site, own, name, batch, table, is_typed=True, primary_key=key, partitions=table.partitions, configs=table.settings)

    if history.attempt(f"create by {writer}: {table}: {shown(batch)}", lambda: make(history.name), refusal):
        table.columns.update(batch.columns)
        table.write(batch.rows)
        history.state.table = table
        history.counts.update([f"{format} {'merged' if table.merge else 'keyed' if key else 'append'}{' with a lake' * table.has_lake}"])
        history.counts["a partitioned upsert table"] += table.is_keyed and "strom.lake.partition.by" in table.settings
        if history.state.has_had_table:
            history.counts["create again"] += 1
            make(fresh := f"fresh{history.seed}_{len(history.log)}")
            rules.check_equal(rules.appearance(site, history.name), rules.appearance(site, fresh), "the table differs from one with a fresh name")
            site.call("DELETE", f"/topics/{fresh}/table", lake="drop")
    history.state.has_had_table = True


@step(5)
def drop(history, dice, table):
    site, name, keeps = history.site, history.name, dice.random() < 0.4
    ways = {"HTTP": lambda: site.call("DELETE", f"/topics/{name}/table", lake="keep" if keeps else "drop"),
            "the command": lambda: site.command("table", "drop", name, "--yes", *["--keep-lake"] * keeps),
            "Python": lambda: strom.drop(topic=name, keep_lake=keeps, **site.python),
            "topic delete": lambda: site.command("topic", "delete", name)}
    ways |= {"the engine": lambda: history.engine.drop(name)} if history.engine else {}
    way = dice.choice(list(ways))
    location = table.has_lake and site.call("POST", f"/tables/{name}/flush", {})["location"]
    history.attempt(f"drop by {way}{', keep the lake table' * keeps}", ways[way])
    history.state.table = None
    if location:
        is_left = any(each["location"] == location and each["state"] != "dropped" for each in site.call("GET", "/tables"))
        assert is_left == (keeps or way in ("topic delete", "the engine")), f"the lake table is {'left' if is_left else 'gone'}"


@step(4)
def replace(history, dice, table):
    writer = dice.choice([writers.load, writers.python])
    batch, refusal = first_rows(dice, table, is_declared=writer is writers.python)
    write = functools.partial(writer, history.site, dice, history.name, batch, table)
    if history.attempt(f"replace by {writer.__name__}: {shown(batch)}",
                       lambda: write("--replace") if writer is writers.load else write(is_typed=True, replace=True), refusal):
        history.state.table = table.emptied()
        history.table.columns.update(batch.columns)
        history.table.write(batch.rows)


# Strom's writers


def send(history, dice, table, columns, widens=False):
    """Lets one of Strom's writers write rows with these columns. Returns the rows, unless they were refused."""
    batch = choices.batch(dice, table, columns, not table.merge)
    writer = dice.choice([writers.load, writers.python] + [writers.http] * (not widens))
    flags = {"widen": widens, "add_to_sums": table.has_sums}
    words = [f"--{flag.replace('_', '-')}" for flag in flags if flags[flag] and writer is writers.load]
    options = {flag: True for flag in flags if flags[flag] and writer is writers.python}
    is_done = history.attempt(f"write by {writer.__name__}{', widen' * widens}: {shown(batch)}",
                              lambda: writer(history.site, dice, history.name, batch, table, *words, **options), table.refuses_write(batch, widens))
    if is_done:
        table.write(batch.rows)
        return batch


def odd_columns(dice, table):
    """Some columns, of which one is new, dropped, wider or of another kind."""
    columns = choices.some(dice, table.columns)
    name = dice.choice([name for name in columns if name != "id"])
    luck = dice.random()
    if luck < 0.55 and (kind := choices.wider(dice, table, columns[name])):
        return columns | {name: kind}
    if luck < 0.65 and columns[name] != STRING:
        return columns | {name: STRING}
    if luck < 0.8 and table.dropped and not table.is_json:
        return columns | {(name := min(table.dropped)): table.hidden[name]}
    return columns | ({name: choices.kind(dice, table)} if (name := choices.unused_name(dice, table)) else {})


@step(12)
def write(history, dice, table):
    send(history, dice, table, choices.some(dice, table.columns))


@step(5)
def write_misfit(history, dice, table):
    send(history, dice, table, odd_columns(dice, table))


@step(10)
def widen(history, dice, table):
    """The broker chooses the new types. They must hold the old ones and all values, and no other type may change."""
    if not (batch := send(history, dice, table, odd_columns(dice, table), widens=True)):
        return
    described = {each["name"]: each for each in history.site.call("GET", f"/topics/{history.name}/table")["columns"]}
    for name, kind in batch.columns.items():
        old = table.columns.get(name)
        if not (old and all(map(old.fits, batch.values(name)))):
            new = INT if described[name]["declaredType"] == "int" else Kind.of_column(described[name])
            history.note(f"  {name} is {new}")
            assert (new.holds(old) if old else new.is_number or new == kind) and all(new.fits(row.get(name)) for row in table.rows.values())
            table.define(name, new)


@step(20, among=ENGINE_STEPS)
def insert_by_engine(history, dice, table):
    batch = choices.batch(dice, table, dict(table.columns), not table.merge)
    history.attempt(f"insert by the engine: {shown(batch)}", lambda: history.engine.insert(history.name, batch))
    table.write(batch.rows)


@step(4, when=lambda table: table.is_keyed and table.rows)
def update_or_delete(history, dice, table):
    batch = choices.batch(dice, table, choices.some(dice, table.columns), not table.merge)
    row = batch.rows[0] | {"id": dice.choice(list(table.rows))}
    verb = "delete" if table.has_sums or dice.random() < 0.4 else "update"
    batch = Batch(batch.columns, [{"id": row["id"]} if verb == "delete" else row])
    history.attempt(f"{verb} by HTTP: {shown(batch)}", lambda: writers.change(history.site, history.name, verb, writers.spelled(dice, batch)))
    table.rows.pop(row["id"]) if verb == "delete" else table.write([row])


@step(2, when=lambda table: table.is_keyed and not table.merge)
def load_a_key_twice(history, dice, table):
    batch = choices.batch(dice, table, table.columns)
    batch.rows.append(choices.batch(dice, table, table.columns).rows[0] | {"id": batch.rows[0]["id"]})
    history.attempt(f"load a key twice: {shown(batch)}", lambda: writers.load(history.site, dice, history.name, batch, table), Refusal("a repeated key", "key"))


@step(7, when=lambda table: table.rows)
def write_back(history, dice, table):
    """A table without a key gets each row a second time."""
    site, name = history.site, history.name

    def by_command(form):
        site.command("table", "load", name, "-", text=site.command("table", "read", name, form))

    def by_http():
        batch = Batch(table.columns, readers.http(site, name, table)[1])
        writers.http(site, dice, name, batch, table)

    ways = {"CSV": lambda: by_command("--csv"), "JSON": lambda: by_command("--json"),
            "Python": lambda: writers.frame(site, name, strom.read(topic=name, **site.python))}
    if not table.has_sums:
        ways |= {"HTTP": by_http} | ({"the engine": lambda: history.engine.write_back(name)} if history.engine else {})
    way = dice.choice(list(ways))
    if history.attempt(f"write back by {way}", ways[way], Refusal("rows for sums", "sums") if table.has_sums else None):
        table.unsure |= table.hidden.keys()
        table.write(table.visible)


# Stock producers


def send_records(history, dice, table, fields, schema_id):
    """In plain JSON, a producer can add members, and can send anything in the place of a dropped field."""
    fields, refusal, has_spaces = dict(fields), None, table.has_spaced_keys
    if table.is_json:
        name, luck = choices.unused_name(dice, table), dice.random()
        if luck < 0.3 and name:
            fields[name] = table.hidden[name] = choices.kind(dice, table)
        elif luck < 0.6 and table.dropped:
            fields[min(table.dropped)] = STRING
        elif luck < 0.7:
            name = dice.choice([name for name in table.columns if name != "id"])
            fields[name] = {INT: LONG, LONG: DOUBLE, STRING: LONG}.get(table.columns[name], STRING)
    batch = choices.batch(dice, table, fields)
    if not all(kind.fits(row.get(name)) for name, kind in table.columns.items() for row in batch.rows):
        batch, refusal = batch._replace(rows=batch.rows[:1]), Refusal("a value that does not fit")
    elif table.is_json and table.is_keyed and dice.random() < (0.35 if table.records else 0.6):
        has_spaces, refusal = not has_spaces, Refusal("another form of the key") if table.records else None
    if history.attempt(f"produce{' keys with spaces' * has_spaces}, schema {schema_id}: {shown(batch)}",
                       lambda: writers.produce(history.site, history.name, batch, table, schema_id, has_spaces), refusal):
        if not table.records:
            table.has_spaced_keys = has_spaces
        table.write(batch.rows, is_whole=True)


def join_versions(history, dice, table, fields):
    """One version decodes all plain JSON. If the producer's lacks something, /table warns until a writer has joined the versions."""
    site, name = history.site, history.name
    if not (described := site.call("GET", f"/topics/{name}/table"))["needsSchema"]:
        return
    assert described["warnings"], "/table does not warn of the newer version"
    assert table.dropped or not all(own in fields and fields[own].holds(kind) for own, kind in table.columns.items()), "a whole version is not used"
    rules.check_reader(readers.http, site, name, table)
    if dice.random() < 0.3:
        history.attempt("join the versions by an empty PATCH", lambda: site.call("PATCH", f"/topics/{name}/table", {}))
    else:
        send(history, dice, table, {own: kind for own, kind in table.columns.items() if fields.get(own, kind) == kind})


def register_and_delete(history, table, fields, refusal):
    """The registry sees no values outside a lake table. So readers refuse a number that a version would round, until that is deleted."""
    site, name, subject = history.site, history.name, f"{history.name}-value"
    before = site.registry(f"/subjects/{subject}/versions")
    if not history.attempt(f"register {fields}", lambda: writers.register(site, name, fields, table.is_json), table.refuses_schema(fields)):
        return
    if table.is_json:
        site.call("PATCH", f"/topics/{name}/table", {})
    if added := site.registry(f"/subjects/{subject}/versions")[len(before):]:
        history.attempt("read", lambda: readers.command(site, name, table), refusal)
    for version in added:
        history.attempt(f"delete version {version}", functools.partial(site.command, "schema", "delete", subject, "--schema-version", str(version)))


@step(12)
def new_producer(history, dice, table):
    """Its schema lacks some columns, and may have dropped fields, a new field, and a wider or narrower number."""
    fields = choices.some(dice, table.columns | {name: table.hidden[name] for name in sorted(table.dropped)})
    if (name := choices.unused_name(dice, table)) and dice.random() < 0.6:
        fields[name] = choices.kind(dice, table)
    numbers = [name for name in fields if name != "id" and name in table.columns and fields[name].is_number]
    huge = [name for name in numbers if table.misfit(name, DOUBLE, "", "")]
    if numbers and dice.random() < (0.8 if huge else 0.5):
        name = dice.choice(huge or numbers)
        fields[name] = dice.choice([choices.wider(dice, table, fields[name]) or LONG] * 2 + [LONG])
        refusal = table.misfit(name, common(fields[name], table.columns[name]), "a read that would round", name)
        if refusal and not table.has_lake:
            return register_and_delete(history, table, fields, refusal)
    ids = []
    if history.attempt(f"register {fields}", lambda: ids.append(writers.register(history.site, history.name, fields, table.is_json)), table.refuses_schema(fields)):
        if table.is_json:
            join_versions(history, dice, table, fields)
        table.register(fields)
        table.producers.append((fields, *ids))
        if dice.random() < 0.8:
            send_records(history, dice, table, fields, *ids)


@step(10, when=lambda table: table.producers or table.is_json)
def old_producer(history, dice, table):
    """It goes on with its schema, whatever has happened since. Plain JSON needs none."""
    fields, schema_id = dice.choice(table.producers or [(choices.some(dice, table.columns), None)])
    send_records(history, dice, table, fields, schema_id)


# ALTER TABLE


def alter(history, verb, name, kind, refusal):
    """An engine gets only changes that must succeed, because it refuses others in its own words."""
    text = f"{verb} {name} {kind or ''}"
    is_for_engine = history.engine and not refusal and (verb != "modify" or history.engine.can_modify(history.table.columns[name], kind))
    if is_for_engine and history.dice.random() < 0.5:
        return history.attempt(f"{text} by the engine", lambda: history.engine.alter(history.name, verb, name, kind))
    body = {verb: [kind.declared(name) if kind else name]}
    return history.attempt(text, lambda: history.site.call("PATCH", f"/topics/{history.name}/table", body), refusal)


def may_miss(table, name, kind):
    """Whether records that stand against a type may be gone from the log, from which the sample comes."""
    return table.is_json and table.is_trimmed and table.misfit(name, kind, "", "")


@step(8)
def add_column(history, dice, table):
    hidden = sorted(table.hidden.keys() - (table.unsure if table.is_json else set()))
    name = dice.choice(hidden * 3 + [choices.unused_name(dice, table) or "id"] * 3 + [dice.choice(list(table.columns))])
    kind = dice.choice([table.hidden.get(name), None]) or choices.kind(dice, table)
    if may_miss(table, name, kind):
        return False
    if alter(history, "add", name, kind, table.refuses_add(name, kind)):
        table.define(name, kind)


@step(10)
def modify_column(history, dice, table):
    name = dice.choice([name for name in table.columns if name != "id"] * 5 + ["id"] * table.is_keyed)
    old = table.columns[name]
    longer = decimal(old.precision + 2, old.scale) if old.precision and old.precision < 30 else None
    other = dice.choice([INT, LONG, DOUBLE] + [STRING, DATE] * (name != USED))
    kind = dice.choice([choices.wider(dice, table, old), choices.wider(dice, table, old), longer, None]) or other
    if kind == old or may_miss(table, name, kind):
        return False
    refusal = table.refuses_modify(name, kind)
    if alter(history, "modify", name, kind, refusal):
        table.define(name, kind)
    elif "--compatibility" in refusal.words:
        configure = functools.partial(history.site.command, "schema", "config", f"{history.name}-value", "--compatibility")
        configure("none")
        alter(history, "modify", name, kind, None)
        configure("backward")
        table.define(name, kind)


@step(8, when=lambda table: len(table.columns) > 2)
def drop_column(history, dice, table):
    name = dice.choice([name for name in table.columns if name != "id"] * 3 + ["id"] * table.is_keyed)
    if alter(history, "drop", name, None, table.refuses_drop(name)):
        table.drop(name)


@step(8, when=lambda table: not table.is_json and table.dropped - table.unsure)
def undo_drop(history, dice, table):
    """In plain JSON, `add_column` does that."""
    name = dice.choice(sorted(table.dropped - table.unsure))
    history.attempt(f"restore {name}", lambda: history.site.call("PATCH", f"/topics/{history.name}/table", {"restore": [name]}))
    table.define(name, table.hidden[name])


# The operator


@step(2)
def declare_settings(history, _, table):
    """Terraform writes back the topic's own settings, which removes all others."""
    history.attempt("write back the settings", lambda: declared.replace(history.site.broker, history.name, table.settings))


@step(20, when=lambda table: table.has_lake and not table.is_keyed and table.rows)
def trim(history, _, table):
    # After a restore from the bucket, the topic has a new lake table.
    if history.site.bucket:
        return False
    history.attempt("leave the rows to the lake table", lambda: history.site.command("topic", "delete-records", history.name, "--before", "end"))
    table.is_trimmed = True


@step(2)
def crash(history, dice, _):
    history.attempt("kill and start a broker", lambda: history.site.crash(dice, history.name))


@step(15)
def fail_over(history, dice, table):
    """The other brokers must give the table's rows while one is away."""
    if not history.site.cluster:
        return False
    history.note("read while a broker is dead")
    with history.site.outage(dice, history.name):
        rules.check_reader(readers.http, history.site, history.name, table)


@step(6)
def restart_with_backup(history, *_):
    if history.site.bucket or history.site.cluster or history.backup:
        return False
    history.attempt("stop, back up and start the broker", history.site.back_up)
    history.backup = copy.deepcopy(history.state)


@step(25)
def restore(history, *_):
    if not history.backup:
        return False
    history.attempt("restore the backup", history.site.restore)
    history.state, history.backup = history.backup, None
    resume(history)


@step(20)
def restore_from_bucket(history, *_):
    """It happens once, because the bucket then has two clusters."""
    if not history.site.bucket or history.counts["restore_from_bucket"]:
        return False
    history.attempt("restore the cluster from its bucket", history.site.restore_from_bucket)
    resume(history)


def resume(history):
    if history.table.merge:
        history.site.command("topic", "resume", history.name)
