// Loaded into a broker by LD_PRELOAD: it is told that pages have PAGE bytes, and ends if it gives back a part of one.
// A kernel with such pages would zero the rest of that page too.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <err.h>
#include <stdint.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

long sysconf(int name) {
    __typeof__(sysconf) *real = dlsym(RTLD_NEXT, "sysconf");
    if (name == _SC_PHYS_PAGES)
        return real(name) * real(_SC_PAGESIZE) / PAGE;
    return name == _SC_PAGESIZE ? PAGE : real(name);
}

int getpagesize(void) { return PAGE; }

int madvise(void *start, size_t count, int advice) {
    Dl_info file;
    // Programs and libraries are still mapped by the real pages.
    if (dladdr((char *)start + count - 1, &file))
        return 0;
    if (advice == MADV_DONTNEED && ((uintptr_t)start % PAGE || count % PAGE))
        errx(1, "madvise gives back %zu bytes at %p, which are no whole pages", count, start);
    return (int)syscall(SYS_madvise, start, count, advice);
}
