"""Keeps free memory from being handed back to the hypervisor.

A virtual machine may report free blocks of 2 MiB to its host, which takes them away within seconds. The next use of such a page
is a fault in the host, and the guest counts it as CPU time of whoever writes: five times the cost of the write itself.
"""

import mmap

# Half of the smallest block that Linux reports.
BLOCK = 1 << 20


def keep_backed(size: int) -> mmap.mmap:
    """Touches `size` bytes and frees all but one page of each block.

    While the mapping lives, the freed pieces are too small to be reported, and the kernel uses them before larger ones.
    """
    mapping = mmap.mmap(-1, size, flags=mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS | mmap.MAP_POPULATE)
    for start in range(0, size, BLOCK):
        mapping.madvise(mmap.MADV_DONTNEED, start + mmap.PAGESIZE, BLOCK - mmap.PAGESIZE)
    return mapping
