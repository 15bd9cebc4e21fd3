"""The readers of a table. Each returns the types of its columns, or None if it has no types, and its rows."""

import json
from decimal import Decimal

import strom
from lib.lake import catalog

from .kinds import Kind, plain

#: The numbers from which the ids of rows are made.
IDS = range(1, 7)


def is_own(name):
    """Whether it is a column of the table, and not of each record."""
    return not name.startswith("__")


def of_arrow(table, omitted=()):
    table = table.select([name for name in table.column_names if is_own(name) and name.split("__")[0] not in omitted])
    return {each.name: Kind.of_arrow(each.type) for each in table.schema}, [{name: plain(value) for name, value in row.items()} for row in table.to_pylist()]


def columns_of(described):
    return {each["name"]: Kind.of_column(each) for each in described["columns"] if is_own(each["name"])}


def http(site, name, _):
    described, rows = site.call("GET", f"/topics/{name}/table"), []
    columns = columns_of(described)
    for partition in described["partitions"]:
        start, end = partition["startOffset"], partition["endOffset"]
        while start < end:
            query = {"from": start, "to": end, "revision": described["deletions"]["revision"]} | ({"snapshotOffset": end} if described["key"] else {})
            page, start = site.page(f"/topics/{name}/partitions/{partition['partition']}/rows", None, **query)
            found, more = of_arrow(page)
            assert found == columns, f"a page has the columns {found}, and /table has {columns}"
            rows += more
    return columns, rows


def lookups(site, name, table):
    """Asks the index for all keys."""
    keys = [[table.columns["id"].id(number)] for number in IDS]
    body = {"by": site.call("GET", f"/topics/{name}/table")["key"], "values": keys}
    return of_arrow(site.page(f"/topics/{name}/lookups", json.dumps(body, default=int))[0])


def python(site, name, _):
    return of_arrow(strom.read(topic=name, **site.python))


def sql(site, name, _):
    return of_arrow(strom.sql(query=f"SELECT * FROM {name}", **site.python))


def command(site, name, table):
    lines = site.command("table", "read", name, "--json").splitlines()
    return None, [{own: plain(value, table.columns.get(own)) for own, value in json.loads(line, parse_float=Decimal).items() if is_own(own)} for line in lines]


def lake_table(site, name, namespace="strom"):
    login = {"credential": site.api.login, "oauth2-server-uri": f"http://{site.broker.admin}/iceberg/v1/oauth/tokens"}
    return catalog(site.broker, **login if site.api.login else {}).load_table((namespace, name))


def iceberg(site, name, table):
    """A load from `live` waits for the rewriting of older files."""
    site.call("POST", f"/tables/{name}/flush", {})
    return of_arrow(lake_table(site, name, "live").scan().to_arrow(), table.hidden)


def readers_of(table):
    """All but `http`, which reads after every step."""
    return [python, sql, command] + [lookups] * table.is_keyed + [iceberg] * table.has_lake
