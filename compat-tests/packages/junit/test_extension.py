"""The extension for JUnit, with the system's JUnit and Spring, and Kafka's Java client. Its cases are in ./cases."""

import re
import shutil
import subprocess
import tarfile
import zipfile
from contextlib import contextmanager, suppress
from pathlib import Path
from platform import machine

import build
import pytest
from lib import jars
from lib.cluster import until
from lib.programs import install, passes
from lib.strom import ROOT, binary

CASES = Path(__file__).with_name("cases")
OTHERS = ["junit-jupiter-engine", "junit-platform-engine", "junit-platform-launcher", "slf4j-api", "slf4j-nop"]
SPRING = [*build.SPRING, *(build.SYSTEM_JARS / f"{name}.jar" for name in ("spring3-aop", "spring3-expression", "commons-logging"))]


def libraries():
    return [*build.JUNIT, *(build.SYSTEM_JARS / f"{name}.jar" for name in OTHERS), build.kafka()]


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    """A folder with the compiled cases, the jar `bare/strom-junit.jar`, and `full/strom-junit.jar` with a program."""
    install("junit5", "libspring-test-java", "libspring-context-java", "libslf4j-java")
    folder = tmp_path_factory.mktemp("junit")
    # To pack the real program takes long. This one calls it through a file that stands for the libraries.
    files = {"bin/strom": '#!/bin/sh\n. "${0%/*}/../lib/strom/library"\n', "lib/strom/library": f'exec {Path(binary()).resolve()} "$@"\n',
             "share/doc/strom/third-party-licenses": "", "share/man/man1/strom.1": ""}
    for name, text in files.items():
        (folder / "prefix" / name).parent.mkdir(parents=True)
        (folder / "prefix" / name).write_text(text)
    (folder / "full").mkdir()
    for name in f"strom-1.0.0-linux-{machine()}", "strom-1.0.0-linux-other":
        with tarfile.open(folder / f"full/{name}.tar.gz", "w:gz") as tarball:
            tarball.add(folder / "prefix", name)
    for name in "bare", "full":
        passes("packaging/junit-jar", folder / name)
    (folder / "OrdersTest.java").write_text(re.search(r"```java\n(.*?)```", Path(ROOT, "docs/how-to/junit.md").read_text(), re.S)[1])
    class_path = build.class_path([folder / "bare/strom-junit.jar", *libraries(), *SPRING])
    passes("javac", "-J-XX:TieredStopAtLevel=1", "--release", "11", "-cp", class_path, "-d", folder, folder / "OrdersTest.java", *CASES.iterdir())
    return folder


@contextmanager
def jvm(class_path, folder):
    """Gives the process, and a function that runs a line of Run.java. Its PATH is `folder/bin`, which has no `strom`."""
    for name in "bin", "tmp":
        (folder / name).mkdir()
    for name in "grep", "sleep", "rm":
        (folder / "bin" / name).symlink_to(shutil.which(name))
    command = [shutil.which("java"), *jars.JAVA[1:], f"-Djava.io.tmpdir={folder}/tmp", "-Djunit.jupiter.execution.timeout.default=120",
               "-cp", build.class_path([*class_path, *libraries()]), "Run"]
    # A broker that took this variable for its setting would not start.
    environment = {"PATH": f"{folder}/bin", "KAFKA_NUM_PARTITIONS": "none"}
    with subprocess.Popen(command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as java:
        def run(line):
            print(line, file=java.stdin, flush=True)
            return list(iter(lambda: java.stdout.readline().strip(), ""))

        try:
            yield java, run
        finally:
            java.kill()


def broker_states(folder):
    """The state of each broker with its data below a folder: T is stopped by a signal."""
    states = []
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if f"--data-dir={folder}/".encode() in (process / "cmdline").read_bytes():
                states.append((process / "stat").read_text().rpartition(")")[2].split()[0])
    return states


def test_the_manuals_example_and_the_cases_pass_with_the_program_of_the_jar(built, tmp_path):
    with zipfile.ZipFile(built / "full/strom-junit.jar") as jar, zipfile.ZipFile(jar.open("strom/junit/linux-other.zip")) as packed:
        assert sorted(packed.namelist()) == ["bin/strom", "lib/strom/library", "share/doc/strom/third-party-licenses"]
    with jvm([built, built / "full/strom-junit.jar", *SPRING], tmp_path) as (_, run):
        for name, count in ("OrdersTest", 1), ("OneBroker", 9), ("ThreeBrokers", 1), ("Application", 5), ("WithUsers", 1):
            results = run(name)
            assert [line for line in results if not line.endswith(": passed")] == []
            assert len(results) == count
        assert "num.partitons is not a setting" in run("Misspelled")[0]
        asserts, forgets, meets, of_the_class = run("Failing")
        assert re.search("no tea.*Broker 1 at .* has logged: .*testing", asserts)
        assert "`Produce error=INVALID_RECORD` never fired" in forgets and meets.endswith(": passed")
        assert "`OffsetCommit hold` never fired" in of_the_class
        assert not broker_states(tmp_path) and not list(tmp_path.glob("tmp/*/broker-*"))
        for name in "First", "Different", "Equal", "AfterDirty":
            assert run(f"WithSpring${name}") == ["theTestAndTheApplicationHaveOneBroker(Strom): passed"], name
        assert len(broker_states(tmp_path)) == 2


def test_without_spring_it_takes_the_program_of_the_path_and_a_killed_jvm_leaves_nothing(built, tmp_path):
    with jvm([built, built / "bare/strom-junit.jar"], tmp_path) as (java, run):
        run("os.name=Mac OS X")
        assert re.search("Strom does not run on Mac OS X.*Testcontainers", run("OrdersTest")[0])
        run("os.name=Linux")
        assert "there is no `strom` on the PATH" in run("OrdersTest")[0]
        program = tmp_path / "bin/strom"
        program.write_text("#!/bin/sh\necho GLIBC_2.34 not found >&2; exit 1\n")
        program.chmod(0o755)
        assert re.search("does not run on this system.*Testcontainers.*GLIBC_2.34 not found", run("OrdersTest")[0])
        program.unlink()
        program.symlink_to(Path(binary()).resolve())

        assert run("Abandoned") == ["paused"]
        assert sorted(state == "T" for state in broker_states(tmp_path)) == [False, True]
        java.kill()
        until(lambda: not broker_states(tmp_path) and not list(tmp_path.glob("tmp/*")), "the brokers and their data are gone", 120, pause=0.1)
