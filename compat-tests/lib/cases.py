"""Runs cases one after the other: each has a time-out, a failure does not hide the rest, and no case is an error."""

import contextlib
import functools
import time
import traceback
from collections.abc import Callable, Sequence
from types import ModuleType

from .timing import time_out


def run_cases(cases: Sequence[tuple[str, Callable[[], object]]], seconds: int = 600) -> int:
    """Takes pairs of a title and a function that passes by returning. Returns the exit status."""
    failed = []
    for title, case in cases:
        begun = time.monotonic()
        try:
            with time_out(seconds):
                case()
            print(f"PASS {title} ({time.monotonic() - begun:.1f} s)", flush=True)
        except Exception:
            failed.append(title)
            print(f"FAIL {title}\n{traceback.format_exc()}", flush=True)
    for title in failed:
        print(f"failed: {title}")
    print(f"{len(cases) - len(failed)} passed, {len(failed)} failed" if cases else "no case is selected", flush=True)
    return 0 if cases and not failed else 1


def run_modules(modules: Sequence[ModuleType], part: str = "") -> int:
    """Runs the functions `test_*` that have `part` in their names, each with the `world()` of its module."""
    with contextlib.ExitStack() as running:

        @functools.cache
        def world(module):
            running.close()
            return running.enter_context(module.world())

        return run_cases([
            (name.removeprefix("test_").replace("_", " "), lambda case=case, module=module: case(world(module)))
            for module in modules
            for name, case in vars(module).items()
            if name.startswith("test_") and part in f"{module.__name__}.{name}"
        ])
