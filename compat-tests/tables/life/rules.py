"""The rules that hold after each step of a history.

1. Every reader gives the model's columns and rows. So does Iceberg after maintenance, with dropped columns omitted.
2. No registration restores a dropped column, removes a declared one, or narrows a type.
3. Writing back what was read changes no row, whichever writer does it.
4. A refused statement changes nothing, and a dropped column fails no read.
5. A field id never changes its field, and no schema id disappears.
6. A table that is dropped and created again equals one with a fresh name.
7. A key has one row, which includes each acknowledged change once.
8. A row vanishes only by a deletion, an expiry, or by a retention that `table describe` shows.
9. A topic's own settings include nothing from `strom.table.`.
10. A replacement of rows leaves all the old rows or all the new ones, also through a crash.

The model obeys the rules 2, 3, 4, 7 and 8, so `check_reader` checks them together with rule 1.
"""

import re

import strom

from . import readers


def check_reader(reader, site, name, table):
    columns, rows = reader(site, name, table)
    wanted = {own: kind.as_read for own, kind in table.columns.items()}
    assert columns in (None, wanted), f"{reader.__name__} gives the columns\n{columns}, and the model has\n{wanted}"
    missing = table.visible
    surplus = [row for row in rows if row not in missing or missing.remove(row)]
    assert not (missing or surplus), f"{reader.__name__} lacks the rows\n{missing}, and has instead\n{surplus}"


def is_replaced(site, name, old, new):
    """Rule 10. Returns whether the table has other rows than the old ones, which must then be the new ones."""
    try:
        check_reader(readers.python, site, name, old)
    except strom.ApiError as error:
        # The brokers have finished the replacement during the read.
        assert error.status == 410, error
    except AssertionError:
        pass
    else:
        return False
    check_reader(readers.python, site, name, new)
    return True


def settings_of(site, name):
    return {each["key"]: (each["value"], each["source"]) for each in site.call("GET", f"/topics/{name}/configs")}


def check_settings(site, name, table):
    """Rules 8 and 9."""
    settings = settings_of(site, name)
    own = {key: value for key, (value, source) in settings.items() if source == "topic"}
    assert own == table.settings, f"the topic's own settings are {own}"
    if not (table.is_keyed or table.has_lake):
        found = {key: settings[key][0] for key in ("retention.ms", "retention.bytes")}
        assert found == {key: own.get(key, "-1") for key in found}, f"the table has {found}"


def check_description(site, name, table):
    """Rule 8. The only retention that a step names is 30 days."""
    text, retention = site.command("table", "describe", name), site.call("GET", f"/topics/{name}/table")["retention"]
    is_limited = "retention.ms" in table.settings and not table.has_lake
    assert retention["text"] in text and ("30 days" in text) == is_limited and (retention["ms"] is not None) == is_limited, text


def check_topics(site, name, table):
    """No step leaves a topic behind, or changes the number of partitions."""
    found = {each["topic"]: each["partitions"] for each in site.call("GET", "/topics")["topics"] if each["topic"].startswith(name)}
    assert found == ({name: table.partitions} if table else {}), f"the topics are {found}"


def check_schema_ids(site, known):
    """Rule 5. `known` has the schemas that were seen, and gets the new ones."""
    found = {each["id"]: each["schema"] for each in site.registry("/schemas", deleted="true")}
    assert found.items() >= known.items(), f"these schema ids are gone or changed: {[id for id in known if known[id] != found.get(id)]}"
    known.update(found)


def check_field_ids(site, name, known):
    """Rule 5. Iceberg lets a decimal get more digits, and allows no other change of these types."""
    metadata = readers.lake_table(site, name).metadata
    for field in (field for schema in metadata.schemas for field in schema.fields if readers.is_own(field.name)):
        found = field.name.split("__")[0], re.sub(r"\(\d+", "(", str(field.field_type))
        before = known.setdefault((metadata.table_uuid, field.field_id), found)
        assert before == found, f"the field id {field.field_id} was {before}, and is {found}"


def appearance(site, name):
    """For the rules 4 and 6: all that is told about a table, apart from its name, its ids and its offsets."""
    described = site.call("GET", f"/topics/{name}/table")
    told = {key: described[key] for key in ("columns", "droppedColumns", "key", "indexes", "format", "merge", "warnings")}
    level = site.registry(f"/config/{name}-value", defaultToGlobal="true")["compatibilityLevel"]
    return told | {"compatibility": level} | {key: value for key, value in settings_of(site, name).items() if not key.startswith("strom.table.")}


def check_equal(one, other, what):
    different = {key: (one.get(key), other.get(key)) for key in one | other if one.get(key) != other.get(key)}
    assert not different, f"{what}: {different}"
