"""What a process and the machine have used, from /proc, and what lies between two looks at it."""
import os, time

TICKS = os.sysconf("SC_CLK_TCK")
KERNEL_THREAD = 0x00200000


def _read(path):
    with open(path, encoding="ascii", errors="replace") as file:
        return file.read()


def _stat(pid):
    """The fields of /proc/PID/stat from the third on."""
    return _read(f"/proc/{pid}/stat").rpartition(")")[2].split()


def _named(text):
    return {line.split(":")[0]: line.split(":")[1].split()[0] for line in text.splitlines() if ":" in line and line.split(":")[1].strip()}


def _threads(pid):
    for thread in os.listdir(f"/proc/{pid}/task"):
        try:
            yield _named(_read(f"/proc/{pid}/task/{thread}/status")), _read(f"/proc/{pid}/task/{thread}/schedstat")
        except (FileNotFoundError, ProcessLookupError):
            pass


def cpu_seconds(pid):
    """CPU of a process: by ticks as the kernel sums them up, or exactly by thread; whichever is more (threads may have ended)."""
    fields = _stat(pid)
    exact = 0
    for thread in os.listdir(f"/proc/{pid}/task"):
        try:
            exact += int(_read(f"/proc/{pid}/task/{thread}/schedstat").split()[0])
        except (FileNotFoundError, ProcessLookupError):
            pass
    return (int(fields[11]) + int(fields[12])) / TICKS, exact / 1e9


def cpu_clock(pid: int) -> float:
    """Seconds on the CPU clock of a process, which Linux numbers so. Unlike /proc, it is exact for threads that have ended."""
    return time.clock_gettime(~pid << 3 | 2)


def write_calls(pid: int) -> int:
    return int(_named(_read(f"/proc/{pid}/io"))["syscw"])


def await_rest(pids: list[int], seconds: float = 30, step: float = 0.5) -> None:
    """Waits until these processes use less than a tenth of a core each for a step, or the seconds are over."""
    until = time.monotonic() + seconds
    while time.monotonic() < until:
        before = sum(map(cpu_clock, pids))
        time.sleep(step)
        if sum(map(cpu_clock, pids)) - before < step / 10 * len(pids):
            return


def memory(pid):
    """In MiB: resident now and at its highest, and what of it is not shared, or its share of it."""
    status = _named(_read(f"/proc/{pid}/status"))
    if "VmRSS" not in status:
        raise RuntimeError(f"process {pid} has ended")
    found = {"rss_mib": int(status["VmRSS"]) / 1024, "peak_mib": int(status["VmHWM"]) / 1024}
    try:
        found["pss_mib"] = int(_named(_read(f"/proc/{pid}/smaps_rollup"))["Pss"]) / 1024
    except OSError:
        pass
    return found


def forget_peak(pid):
    """Has the highest resident memory count from now on, where that is allowed."""
    try:
        with open(f"/proc/{pid}/clear_refs", "w", encoding="ascii") as file:
            file.write("5")
    except OSError:
        pass


def _machine():
    """The seconds that were busy and stolen, and how many threads were started. Linux does not count those for a process."""
    lines: dict[str, list[str]] = {name: rest for name, *rest in map(str.split, _read("/proc/stat").splitlines())}
    user, nice, system, _, _, irq, soft, steal = map(int, lines["cpu"][:8])
    return (user + nice + system + irq + soft) / TICKS, steal / TICKS, int(lines["processes"][0])


def _others(known):
    """CPU of all programs but these and this one: what else runs on the machine, the kernel's own threads apart."""
    total = 0
    for pid in filter(str.isdigit, os.listdir("/proc")):
        if int(pid) in known or int(pid) == os.getpid():
            continue
        try:
            fields = _stat(pid)
        except OSError:
            continue
        if not int(fields[6]) & KERNEL_THREAD:
            total += int(fields[11]) + int(fields[12])
    return total / TICKS


def _process(pid):
    fields = _stat(pid)
    voluntary = involuntary = 0
    for status, _ in _threads(pid):
        voluntary += int(status["voluntary_ctxt_switches"])
        involuntary += int(status["nonvoluntary_ctxt_switches"])
    try:
        moved = _named(_read(f"/proc/{pid}/io"))
    except OSError:
        moved = {}
    return {"minor": int(fields[7]), "major": int(fields[9]), "voluntary": voluntary, "involuntary": involuntary,
            "written": int(moved.get("write_bytes", 0)), "read": int(moved.get("read_bytes", 0))}


def total(figures):
    """The sum of each figure, of several processes."""
    return {name: sum(each.get(name, 0) for each in figures) for name in figures[0]}


def look(pids, load=()):
    """What a broker, or a list of them together, and the machine have used until now; `load` are the processes that load them."""
    pids = pids if isinstance(pids, list) else [pids]
    used = total([_process(pid) for pid in pids])
    busy, stolen, threads = _machine()
    return {"time": time.monotonic(), "cpu": tuple(map(sum, zip(*map(cpu_seconds, pids)))), **used, "busy": busy, "stolen": stolen,
            "threads": threads, "others": _others({*pids, *load})}


def between(before, after):
    """What was used from one look to the other."""
    less = lambda name: after[name] - before[name]
    return {"seconds": less("time"), "broker_cpu_seconds": max(b - a for a, b in zip(before["cpu"], after["cpu"])),
            "busy_seconds": less("busy"), "stolen_seconds": less("stolen"), "others_seconds": max(less("others"), 0),
            "minor_faults": less("minor"), "major_faults": less("major"), "voluntary_switches": less("voluntary"),
            "involuntary_switches": less("involuntary"), "block_bytes": less("written"), "read_bytes": less("read"),
            "threads_per_second": less("threads") / less("time")}
