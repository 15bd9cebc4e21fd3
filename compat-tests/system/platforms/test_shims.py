"""The C shims compile, and what they declare agrees with their libraries' real headers."""

import re
import tempfile

import pytest

from system.platforms.compiler import SOURCES
from system.platforms.declarations import Declarations, difference
from system.platforms.libraries import LIBRARIES

pytestmark = pytest.mark.occasional
INCLUDES = [f"-I{folder}" for folder in SOURCES.glob("C*/include")]
WARNINGS = ["-Wall", "-Werror"]


def compiled(target, *words, source=None):
    with tempfile.NamedTemporaryFile(suffix=".so") as output:
        target.clang("-g", "-shared", "-fPIC", "-nostdlib", "-fuse-ld=lld", *words, "-o", output.name, source=source)
        return Declarations(output.name)


def symbol(library, member, text):
    """A member whose name is not its function's stands behind that name in the shim's list."""
    named = re.search(rf'"(\w+)", &\w+\.{member}\b', text)
    return named[1] if named else library.prefix + member


def real_declarations(target, library, symbols, constants):
    """Has the compiler compare the constants, and gives the types of the library's functions."""
    lines = [f"#include <{header}>" for header in library.headers.split()]
    for ours, theirs in library.real_names():
        values = {value for name, value in constants if name == ours}
        assert values, f"{library.shim} has no constant {ours}"
        lines += [f'_Static_assert(({theirs}) == {value}, "{ours} of {library.shim}");' for value in values]
    lines += ["struct {", *(f"__typeof__({name}) *real_{member};" for member, name in symbols.items()), "} real;"]
    return compiled(target, "-w", "-xc", "-", source="\n".join(lines)).functions("real")


def differences(target, library):
    files = sorted((SOURCES / library.shim).glob("*.c"))
    shim = compiled(target, *WARNINGS, *INCLUDES, "-fno-eliminate-unused-debug-types", *files)
    ours = shim.functions(library.table)
    assert ours, f"{library.shim} has no table {library.table}"
    text = "".join(file.read_text() for file in files)
    symbols = {member: symbol(library, member, text) for member in ours}
    theirs = real_declarations(target, library, symbols, shim.constants())
    return [f"{symbols[name]}: {found}" for name in ours if (found := difference(ours[name], theirs[f"real_{name}"]))]


def test_loaded_libraries_are_declared_as_in_their_headers(target):
    found = [line for library in LIBRARIES for line in differences(target, library)]
    assert not found, "\n".join(["", *found])


def test_the_other_shims_compile(target):
    loading = {library.shim for library in LIBRARIES}
    files = [file for pattern in ("C*/*.c", "C*/*.cc", "C*/shim.h") for file in SOURCES.glob(pattern)]
    target.clang("-fsyntax-only", *WARNINGS, *INCLUDES, *(file for file in files if file.parent.name not in loading))
