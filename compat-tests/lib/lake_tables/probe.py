"""Asks the targets for tables through Tools/LakeProbe, which describes the questions."""

import json
import subprocess

from lib.programs import tool


class Probe:
    """A running probe."""

    def __init__(self, subject):
        self.process = subprocess.Popen([tool("LakeProbe"), subject], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.communicate()

    def ask(self, **question):
        print(text := json.dumps(question), file=self.process.stdin, flush=True)
        line = self.process.stdout.readline()
        assert line, f"the probe has ended with status {self.process.wait()} at {text[:10_000]}"
        answer = json.loads(line)
        assert "error" not in answer, f"{answer} at {text[:10_000]}"
        return answer
