"""scripts/install-dependencies and `make run`, on machines whose package managers and tools are stand-ins."""

import contextlib
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest
from lib.strom import ROOT

REAL = "bash cut dirname env find grep ln make mkdir paste sed sort tail true".split()
# A machine lacks the headers and libraries until the file `installed` names their packages.
STAND_INS = {
    "id": 'echo "$UID_OF_USER"',
    "clang": 'case "$*" in *re2.h*) grep -qE "libre2-dev|re2-devel" "$HOME/installed" ;; esac',
    "ldconfig": 'grep -q microhttpd "$HOME/installed" && echo " libmicrohttpd.so.12 (libc6)"\n'
                'grep -q rocksdb "$HOME/installed" && echo " librocksdb.so.9.10 (libc6)"; true',
    **dict.fromkeys(["swift", "ar", "git", "pkg-config"], "true"),
}
INSTALL = """case " $* " in *" install "*) ;; *) exit 0 ;; esac
[ "$UID_OF_USER" = 0 ] || exit 100
names=$(for word; do case $word in install | -* | *=*) ;; *) echo "$word" ;; esac; done)
for name in $names; do grep -qxF "$name" "$HOME/offered" || exit 100; done
echo "$names" >> "$HOME/installed"
"""
APT = {"apt-get": INSTALL, "apt-cache": 'grep -E "$3" "$HOME/offered"'}
DNF = {"dnf": INSTALL, "rpm": '[ "$2" = rpm ]'}
SUDO = {"sudo": 'UID_OF_USER=0 "$@"'}
DEBIAN_13 = "libre2-dev libmicrohttpd12t64 librocksdb9.10"


class Machine:
    def __init__(self, home, user):
        self.home, self.user = home, user

    def run(self, *command):
        environment = {"PATH": f"{self.home}/bin", "HOME": self.home, "UID_OF_USER": str(self.user)}
        return subprocess.run(command, env=environment, cwd=self.home, capture_output=True, text=True, check=False)

    def make_run(self):
        """The broker is a stand-in that prints its arguments."""
        return self.run("make", "--silent", "run")

    @property
    def installed(self):
        return (self.home / "installed").read_text().split()


def write_program(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)


@contextlib.contextmanager
def machine(tools, offered="", installed="", user=0):
    with tempfile.TemporaryDirectory() as folder:
        home = Path(folder)
        for name, text in (STAND_INS | tools).items():
            write_program(home / "bin" / name, text)
        for name in REAL:
            (home / "bin" / name).symlink_to(shutil.which(name))
        write_program(home / ".build-quick/debug/strom", 'echo "$@"')
        for name in "scripts", "Makefile":
            (home / name).symlink_to(f"{ROOT}/{name}")
        (home / "offered").write_text(offered.replace(" ", "\n"))
        (home / "installed").write_text(installed)
        yield Machine(home, user)


def test_make_run_installs_the_names_of_each_distribution():
    for tools, names, others in [
        (APT, "libre2-dev libmicrohttpd12 librocksdb7.8", "librocksdb-dev"),
        (APT, DEBIAN_13, "librocksdb9.8 librocksdb-dev"),
        (APT, "libre2-dev libmicrohttpd12t64 librocksdb8.9", ""),
        (APT | DNF, "re2-devel libmicrohttpd rocksdb", ""),
    ]:
        with machine(tools, f"{names} {others}") as fresh:
            done = fresh.make_run()
            assert done.stdout == "serve --http auto\n" and fresh.installed == names.split(), (done, fresh.installed)
            assert fresh.make_run().stderr == ""


def test_make_run_starts_without_the_optional_libraries():
    with machine(APT, "libre2-dev libmicrohttpd12 librocksdb6.11") as old:
        done = old.make_run()
        assert done.stdout == "serve --http auto\n" and "optional" in done.stderr, done
        assert old.installed == ["libre2-dev", "libmicrohttpd12"]
    with machine({}, installed="libre2-dev", user=1000) as other:
        done = other.make_run()
        assert (done.returncode, done.stdout) == (0, "serve\n") and "libmicrohttpd" in done.stderr, done


def test_another_user_than_root_installs_by_sudo():
    with machine(APT | SUDO, DEBIAN_13, user=1000) as fresh:
        assert fresh.make_run().returncode == 0 and fresh.installed == DEBIAN_13.split()


def test_who_may_not_install_gets_the_command_for_root():
    for tools, command in [(APT, "apt-get install libre2-dev"), (DNF | {"sudo": "exit 1"}, "dnf install re2-devel")]:
        with machine(tools, DEBIAN_13, user=1000) as fresh:
            done = fresh.make_run()
            assert done.returncode and not done.stdout and f"As root, run: {command}\n" in done.stderr, done


def test_a_system_without_apt_and_dnf_gets_a_list():
    with machine({}) as other:
        done = other.run("scripts/install-dependencies")
        assert done.returncode == 1 and done.stderr.splitlines()[-1].split() == ["libre2-dev", "re2-devel", "re2/re2.h"], done


@pytest.mark.parametrize(("version", "is_enough"), [("5.10.1", False), ("6.2.3", False), ("6.3", True), ("6.10", True), ("7.0-dev", True)])
def test_an_old_swift_gets_one_sentence(version, is_enough):
    with machine({"swift": f"echo Swift version {version}"}, installed="libre2-dev") as other:
        done = other.run("scripts/install-dependencies")
        assert done.returncode == len(done.stderr.splitlines()) == done.stderr.count("needs Swift 6.3") == (not is_enough), done


@pytest.mark.parametrize("change", ["touch Sources/Log.swift", "rm Sources/Log.swift", "touch Package.swift", "rm .build/release-stamp"])
def test_make_run_takes_the_release_build_only_while_it_is_up_to_date(change):
    with machine({}, installed="libre2-dev") as built:
        write_program(built.home / ".build/release/strom", "echo release")
        (built.home / "Sources").mkdir()
        for second, name in enumerate(["Package.swift", "Sources/Log.swift", "Sources", ".build/release-stamp"]):
            (built.home / name).touch()
            os.utime(built.home / name, (second, second))
        assert built.make_run().stdout == "release\n"
        subprocess.run(change.split(), cwd=built.home, check=True)
        assert built.make_run().stdout == "serve\n"
