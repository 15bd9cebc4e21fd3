"""Somebody at a terminal, with a broker, a registry and a directory."""

import base64
import json
import os
import pathlib
import pty
import re

from lib.command_line import run

ORDER = json.dumps({"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]})


class User:
    def __init__(self, broker, registry, home):
        self.broker, self.registry, self.home = broker, registry, home

    def run(self, *words, input="", code=0, registry=None, **more):
        """Runs a command and checks its exit code. Gives its output and its errors."""
        done = run(*words, broker=self.broker, input=input.encode() if isinstance(input, str) else input,
                   cwd=self.home, environment={"STROM_REGISTRY": registry or self.registry.url}, **more)
        assert done.returncode == code, f"{words}: exit {done.returncode}, not {code}: {done.stderr.decode()}"
        # On a busy machine any command may say that it waits.
        errors = re.sub(r"(?m)^strom: waiting for .*\n", "", done.stderr.decode())
        return (done.stdout or b"").decode(errors="replace"), errors

    def sees(self, *words, **more):
        """The output of a command that succeeds without a remark, except that a deletion names its registry."""
        output, errors = self.run(*words, **more)
        remark = f"strom: the registry is {self.registry.url}\n" if words[:2] == ("schema", "delete") else ""
        assert errors == remark, f"{words}: {errors}"
        return output

    def reads(self, *words, **more):
        """The same as JSON values, one for each line."""
        return [json.loads(line) for line in self.sees(*words, **more).split("\n")[:-1]]

    def is_told(self, text, *words, code=1, **more):
        """Checks that a command fails with these words. Gives all of its errors."""
        errors = self.run(*words, code=code, **more)[1]
        assert text in errors, f"{words}: {errors}"
        return errors

    def sees_on_terminal(self, *words):
        ours, theirs = pty.openpty()
        try:
            self.run(*words, stdout=theirs)
            return os.read(ours, 4096).decode()
        finally:
            os.close(ours)
            os.close(theirs)

    def saves(self, name, content):
        pathlib.Path(self.home, name).write_bytes(content.encode() if isinstance(content, str) else content)
        return name

    def writes(self, topic, *records):
        """Writes records that are a key, a value and headers, all in bytes."""
        def text(data):
            return None if data is None else base64.b64encode(data).decode()

        lines = [{"key64": text(key), "value64": text(value),
                  "headers": [{"name": name, "value64": text(data)} for name, data in headers]}
                 for key, value, headers in records]
        self.sees("produce", topic, "--records", input="".join(json.dumps(line) + "\n" for line in lines))

    def finds(self, topic):
        """The records of a topic in the same form."""
        def data(members, name):
            if name + "64" in members:
                return base64.b64decode(members[name + "64"])
            return None if members[name] is None else members[name].encode()

        return [(data(line, "key"), data(line, "value"), [(h["name"], data(h, "value")) for h in line["headers"]])
                for line in self.reads("consume", topic, "--json")]
