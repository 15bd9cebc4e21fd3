"""The steps in which a table loses rows: DELETE, TRUNCATE, replacements and expiry."""

import contextlib
import copy
import http.client
import json
import time

import strom
from lib.cluster import until

from . import choices, readers, rules, writers
from .model import Refusal
from .site import Refused
from .steps import shown, step

EXPIRY, EXPIRY_SECONDS = "strom.merge.expiry.ms", 1
KEYED = Refusal("offsets of a keyed table", "primary key")


def selection(where):
    return {"filter": str(where)} if where else {"all": True}


def choose(history, table, ways):
    """Returns one of the ways, and its refusal. Only Python and the engines delete the rows of a keyed table."""
    ways = [way for way in ways if way != "the engine" or history.engine]
    way = history.dice.choices(ways, [1 if table.is_keyed and way in ("HTTP", "the command") else 4 for way in ways])[0]
    return way, KEYED if table.is_keyed and way in ("HTTP", "the command") else None


@step(14, when=lambda table: table.rows)
def delete(history, dice, table):
    site, name, where, counts = history.site, history.name, choices.where(dice, table), []
    ways = {"HTTP": lambda: counts.append(site.call("POST", f"/topics/{name}/deletions", selection(where))["deleted"]),
            "the command": lambda: site.command("table", "delete", name, "--where", str(where)),
            "Python": lambda: counts.append(writers.call(site, strom.delete, name, filter=str(where))),
            "the engine": lambda: history.engine.delete(name, where)}
    way, refusal = choose(history, table, ways)
    if history.attempt(f"delete by {way} where {where}", ways[way], refusal):
        count = table.delete(where)
        assert counts in ([], [count]), f"{counts} rows were deleted, and not {count}"


@step(5, when=lambda table: table.records)
def truncate(history, _, table):
    site, name = history.site, history.name
    ways = {"HTTP": lambda: site.call("POST", f"/topics/{name}/truncate", {}),
            "the command": lambda: site.command("table", "truncate", name, "--yes"),
            "Python": lambda: writers.call(site, strom.truncate, name),
            "the engine": lambda: history.engine.truncate(name)}
    way, refusal = choose(history, table, ways)
    if history.attempt(f"truncate by {way}", ways[way], refusal):
        table.delete()


@step(8, when=lambda table: table.rows and not table.is_keyed)
def delete_beside_a_transaction(history, dice, table):
    """The rows of an open transaction stay, whatever the condition."""
    site, name, where = history.site, history.name, dice.choice([None, choices.where(dice, table)])
    batch, path = choices.batch(dice, table, dict(table.columns)), "deletions" if where or dice.random() < 0.5 else "truncate"
    history.note(f"{path} where {where}, before the commit of {shown(batch)}")
    transaction = writers.uncommitted(site, dice, name, batch)
    site.call("POST", f"/topics/{name}/{path}", selection(where) if path == "deletions" else {})
    site.call("POST", "/imports/end", {"transaction": transaction, "commit": True})
    table.delete(where)
    table.write(batch.rows)


@step(24, when=lambda table: not table.is_keyed)
def overwrite(history, dice, table):
    site, name, (batch, where), refusal = history.site, history.name, choices.replacement(dice, table), None
    if where and dice.random() < 0.2:
        where = where._replace(sign="not in", values=batch.values("id")[-1:])
        refusal = Refusal("a new row outside the condition", "does not meet")

    def by_http():
        transaction = writers.uncommitted(site, dice, name, batch)
        try:
            site.call("POST", f"/topics/{name}/deletions", selection(where) | {"transaction": transaction})
        except Refused:
            site.call("POST", "/imports/end", {"transaction": transaction, "commit": False})
            raise

    ways = {"HTTP": by_http, "Python": lambda: writers.python(site, dice, name, batch, table, function=strom.overwrite, filter=where and str(where))}
    if where:
        ways["the command"] = lambda: writers.load(site, dice, name, batch, table, "--replace-where", str(where))
    elif history.engine and "strom.lake.partition.by" not in table.settings:
        ways = {"the engine": lambda: history.engine.insert(name, batch, "OVERWRITE")}
    way = dice.choice(list(ways))
    if history.attempt(f"overwrite by {way} where {where}: {shown(batch)}", ways[way], refusal):
        table.delete(where)
        table.write(batch.rows)
    else:
        table.records += batch.rows


@step(14, when=lambda table: table.rows and not table.is_keyed)
def overwrite_through_a_crash(history, dice, table):
    """Rule 10. A broker dies at some moment of the call, which its client then repeats or gives up."""
    site, name, (batch, where) = history.site, history.name, choices.replacement(dice, table)
    moment, repeats, old = 4 * dice.random() ** 2, dice.random() < 0.5, copy.deepcopy(table)
    history.note(f"overwrite where {where}, kill after {moment:.1f} times a dry run, and {'repeat' if repeats else 'abort'}: {shown(batch)}")
    body = selection(where) | {"transaction": (transaction := writers.uncommitted(site, dice, name, batch))}
    began = time.monotonic()
    site.call("POST", f"/topics/{name}/deletions", body | {"dryRun": True})
    delay = moment * (time.monotonic() - began)
    with contextlib.closing(http.client.HTTPConnection(site.broker.admin)) as connection:
        def begin():
            connection.request("POST", f"/api/v1/topics/{name}/deletions", json.dumps(body), site.api.headers | {"Content-Type": "application/json"})
            time.sleep(delay)

        site.crash(dice, name, begin)
    table.delete(where)
    table.write(batch.rows)
    is_new = rules.is_replaced(site, name, old, table)
    history.counts[f"a kill {'after' if is_new else 'before'} a replacement"] += 1
    if repeats:
        site.call("POST", f"/topics/{name}/deletions", body)
        return
    with contextlib.suppress(Refused):
        site.call("POST", "/imports/end", {"transaction": transaction, "commit": False})
        history.note("  (aborted)")
        assert not is_new, "the rows of an aborted replacement were read"
        table.rows = old.rows


@step(25, when=lambda table: table.merge and table.rows)
def expire(history, dice, table):
    """All rows go, but one that keeps changing stays. The test deletes that one in the end."""
    site, name, batch = history.site, history.name, choices.batch(dice, table, dict(table.columns), has_nulls=False)
    batch, crashes = batch._replace(rows=batch.rows[:1]), dice.random() < 0.3
    renewed = batch.rows[0]["id"]
    history.note(f"expire all rows{', with a crash' * crashes}, and renew {shown(batch)}")

    def others_have_expired():
        began = time.monotonic()
        writers.http(site, dice, name, batch, table)
        ids = {row["id"] for row in readers.http(site, name, table)[1]}
        assert renewed in ids or time.monotonic() - began >= EXPIRY_SECONDS, "a row has expired right after a change"
        return ids <= {renewed}

    dice = type(dice)(dice.random())
    site.call("PATCH", f"/topics/{name}/configs", {"configs": {EXPIRY: str(1000 * EXPIRY_SECONDS)}})
    if crashes:
        site.crash(dice, name)
    until(others_have_expired, "the expiry", 60, 0.4, ignored=())
    site.call("PATCH", f"/topics/{name}/configs", {"configs": {EXPIRY: None}})
    writers.change(site, name, "delete", [{"id": renewed}])
    table.write(batch.rows)
    table.delete()
