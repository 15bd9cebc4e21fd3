"""Runs commands against a broker."""
import json
import os
import subprocess

from lib.cluster import until
from lib.strom import binary


def run(*arguments, broker=None, input=None, environment=None, seconds=60, **more):
    """Runs a command, and gives what it printed and its exit code."""
    bootstrap = {"STROM_BOOTSTRAP": broker.bootstrap} if broker else {}
    env = dict(os.environ, **bootstrap, **(environment or {}))
    streams = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE} | more
    return subprocess.run([binary(), *arguments], input=input, env=env, timeout=seconds, **streams)


def strom(*arguments, broker=None, input=None, code=0, environment=None):
    """Runs a command and checks its exit code; gives what it printed."""
    done = run(*arguments, broker=broker, input=input, environment=environment)
    told = done.stderr.decode(errors="replace")
    assert done.returncode == code, f"{arguments}: exit {done.returncode}, not {code}: {told}"
    return done.stdout.decode() if code == 0 else told


def told(*arguments, **more):
    """What a command says in JSON."""
    return json.loads(strom(*arguments, "--json", **more))


def lines(text):
    return text.splitlines()


def within(seconds, claim):
    until(claim, "the claim holds", seconds, 0.1, ignored=())
