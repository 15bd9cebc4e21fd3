"""The extras of the Python package, with the oldest and the newest libraries that they admit."""

import sys
from pathlib import Path

import pytest
import tomllib
from lib.programs import passes
from lib.strom import ROOT
from packaging.requirements import Requirement

EXTRAS = tomllib.loads(Path(ROOT, "packaging/python/pyproject.toml").read_text())["project"]["optional-dependencies"]
#: The tests that use each extra.
USES = {
    "tables": ["web/api/row_cases/test_python_access.py"],
    "sql": ["web/api/row_cases/test_python_writes.py"],
    "lake": ["services/lake/table_cases/test_package.py"],
    "lance": ["services/lake/table_cases/test_lance.py", "-m", "long", "-k", "compaction or erasure"],
}


def bounds(requirement):
    return {each.operator: each.version for each in Requirement(requirement).specifier}


def test_each_library_has_both_bounds():
    assert set(EXTRAS) == set(USES)
    assert [each for extra in EXTRAS.values() for each in extra if set(bounds(each)) != {">=", "<"}] == []


def works_with(extra, requirements, folder):
    passes(sys.executable, "-m", "pip", "install", "--quiet", "--no-compile", "--target", folder, *requirements)
    file, *options = USES[extra]
    passes(sys.executable, "-m", "pytest", f"compat-tests/{file}", *options, PYTHONPATH=str(folder))


@pytest.mark.parametrize("extra", ["sql", *(pytest.param(name, marks=pytest.mark.long) for name in ("tables", "lake", "lance"))])
def test_an_extra_works_with_its_oldest_libraries(extra, tmp_path):
    works_with(extra, [f"{Requirement(each).name}=={bounds(each)['>=']}" for each in EXTRAS[extra]], tmp_path)


@pytest.mark.long
@pytest.mark.parametrize("extra", USES)
def test_an_extra_works_with_its_newest_libraries(extra, tmp_path):
    works_with(extra, EXTRAS[extra], tmp_path)
