"""Asks Strom's schema targets through Tools/SchemaProbe, which describes the questions."""

import base64
import json
import subprocess

from lib.programs import tool


class Probe:
    """A running probe."""

    def __init__(self, kind):
        self.kind = kind
        self.process = subprocess.Popen([tool("SchemaProbe")], stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.communicate()

    def ask(self, schema, **more):
        """Returns the answer. Payloads are bytes in both directions."""
        if "decode" in more:
            more["decode"] = [base64.b64encode(payload).decode() for payload in more["decode"]]
        self.process.stdin.write(json.dumps({"type": self.kind, "schema": schema, **more}).encode() + b"\n")
        self.process.stdin.flush()
        line = self.process.stdout.readline()
        assert line, f"the probe has ended with status {self.process.wait()} at this schema: {schema[:2000]}"
        answer = json.loads(line)
        for item in answer.get("encoded", []):
            if "payload" in item:
                item["payload"] = base64.b64decode(item["payload"])
        return answer
