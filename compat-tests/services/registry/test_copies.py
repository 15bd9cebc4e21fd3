"""`strom schema export` and `import` between two brokers."""

import json
from pathlib import Path

from lib import commands
from lib.commands import strom
from lib.strom import Broker

from .rest import SERVED, address, done, register, schema

# Confluent stores this text as it is. In Strom's canonical text, Line has another position.
MAPPED: str = 'syntax = "proto3";\n\nmessage Order {\n  map<string, string> tags = 1;\n\n  message Line {}\n}\n'


def command(broker: Broker, *words: str, code: int = 0) -> str:
    return strom("schema", *words, "--registry", f"http://{address(broker)}", code=code)


def fill(broker: Broker) -> int:
    """Gives a registry one of each thing, and returns its highest id."""
    done(broker, "PUT", "/mode", {"mode": "IMPORT"})
    for number, text in [(7, MAPPED), (9, "message Broken { Missing m = 1; }")]:
        body = {"id": number, "version": number, "schemaType": "PROTOBUF", "schema": text}
        done(broker, "POST", "/subjects/shop%2F%C3%A4.proto/versions?verbatim=true", body)
    done(broker, "DELETE", "/mode")
    referring = {
        "schema": '["null","z"]', "references": [{"name": "z", "subject": "z", "version": 1}],
        "metadata": {"properties": {"owner": "Zoë 😀"}}, "ruleSet": {"domainRules": [{"name": "r", "type": "CEL", "expr": "true"}]},
    }
    for context in ["", ":.test:"]:
        done(broker, "POST", f"/subjects/{context}z/versions", schema("z"))
        done(broker, "POST", f"/subjects/{context}a/versions", referring)
    highest = register(broker, "gone")
    for subject in ["a", "z", "gone", "gone?permanent=true"]:
        done(broker, "DELETE", f"/subjects/{subject}")
    done(broker, "PUT", "/config", {"compatibility": "FULL"})
    done(broker, "PUT", "/config/nickname", {"alias": ":.test:a"})
    done(broker, "PUT", "/config/:.test:a", {"normalize": True})
    done(broker, "PUT", "/mode/:.test:", {"mode": "READONLY"})
    return highest


def test_export_and_import() -> None:
    """Conflicts change nothing, an import that has failed halfway goes on, and the copy answers as the original."""
    with Broker(SERVED) as old, Broker(SERVED) as new:
        highest = fill(old)
        exported, path = command(old, "export"), Path(new.home, "export.json")
        empty = command(new, "export")
        path.write_text(exported[:-9])
        assert "cut off" in command(new, "import", str(path), code=1)
        path.write_text(exported)
        assert "6 versions to import" in command(new, "import", str(path), "--dry-run")
        assert command(new, "export") == empty

        path.write_text(exported.replace('"WRITEREAD"', '"NEVER"'))
        assert "goes on from here" in command(new, "import", str(path), code=1)
        path.write_text(json.dumps(json.loads(exported), indent=2, ensure_ascii=False), encoding="utf-16", newline="\r\n")
        # Version 9 cannot be parsed.
        imported = commands.run("schema", "import", str(path), "--registry", f"http://{address(new)}", code=1)
        assert imported.stdout == "2 versions imported, 4 already there\n"
        assert command(new, "export") == exported
        for route in ["/schemas?deleted=true&subjectPrefix=:*:", "/subjects/nickname/versions/1", "/config/:.test:a", "/mode/:.test:", "/mode"]:
            assert done(new, "GET", route) == done(old, "GET", route), route
        assert done(new, "GET", "/schemas/ids/7")["schema"] == MAPPED
        again = commands.run("schema", "import", str(path), "--json", "--registry", f"http://{address(new)}", code=1)
        assert json.loads(again.stdout) == {"new": 0, "present": 6, "steps": []}

        assert register(new, "second") == register(old, "first") == highest + 1
        register(old, "second")
        register(old, "harmless")
        path.write_text(command(old, "export"))
        before, complaint = command(new, "export"), command(new, "import", str(path), code=1)
        assert "has given to another schema in version 1 of second" in complaint and "2 conflicts" in complaint, complaint
        assert command(new, "export") == before


def test_an_import_fails_if_a_guid_differs() -> None:
    """Records that name the GUID in a header could not be read."""
    with Broker(SERVED) as old, Broker(SERVED) as new:
        for broker, members in (old, '"a":"1","b":"2"'), (new, '"b":"2","a":"1"'):
            done(broker, "POST", "/subjects/s/versions", {"schema": '{"type":"fixed","name":"F","size":1,' + members + "}"})
        register(old, "other")
        exported, path = json.loads(command(old, "export")), Path(new.home, "export.json")
        path.write_text(json.dumps(exported))
        assert "version 1 of s has the GUID" in command(new, "import", str(path), code=1)
        for version in exported["schemas"]:
            del version["guid"]
        path.write_text(json.dumps(exported))
        assert command(new, "import", str(path)) == "0 versions imported, 2 already there\n"
