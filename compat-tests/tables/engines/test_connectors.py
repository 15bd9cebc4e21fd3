"""The unit tests of the connectors, which are in their folders `src/test`."""

import re
from pathlib import Path

import build
from lib.programs import install, passes

from .jvms import OPTIONS

# Its manifest names the jar of Hamcrest.
JUNIT = Path("/usr/share/java/junit4.jar")


def test_the_unit_tests_of_the_connectors_pass(tmp_path):
    install("junit4")
    folders, libraries = [build.HERE / "common", build.HERE / "flink"], [JUNIT, build.kafka(), *build.flink()]
    build.compile_java(folders, tmp_path, libraries)
    names = [".".join(file.relative_to(tmp_path).with_suffix("").parts) for file in sorted(tmp_path.rglob("*Test.class"))]
    output = passes("java", *OPTIONS, "-cp", build.class_path([tmp_path, build.HERE / "common/src/test/resources", *libraries]), "org.junit.runner.JUnitCore", *names)
    assert re.search(r"OK \([1-9]", output)
