/* Loaded into a broker by LD_PRELOAD. It concerns the files whose paths begin with $BAD_DRIVE. Their syncs wait while
   $BAD_DRIVE_STATE/hanging exists and fail while .../failing does; writes find no room while .../full does.
   While .../blocked exists, writes wait as well as syncs. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static bool is(const char *state, int file) {
    char name[PATH_MAX], path[PATH_MAX];
    snprintf(name, sizeof name, "%s/%s", getenv("BAD_DRIVE_STATE"), state);
    if (access(name, F_OK) != 0) return false;
    snprintf(name, sizeof name, "/proc/self/fd/%d", file);
    const char *prefix = getenv("BAD_DRIVE");
    return readlink(name, path, sizeof path) >= (ssize_t)strlen(prefix) && memcmp(path, prefix, strlen(prefix)) == 0;
}

static int refuse(int error) {
    errno = error;
    return -1;
}

static int sync_by(const char *function, int file) {
    while (is("hanging", file) || is("blocked", file)) usleep(10000);
    return is("failing", file) ? refuse(EIO) : ((int (*)(int))dlsym(RTLD_NEXT, function))(file);
}

int fdatasync(int file) { return sync_by("fdatasync", file); }

int fsync(int file) { return sync_by("fsync", file); }

ssize_t pwrite(int file, const void *bytes, size_t count, off_t offset) {
    while (is("blocked", file)) usleep(10000);
    if (is("full", file)) return refuse(ENOSPC);
    return ((ssize_t(*)(int, const void *, size_t, off_t))dlsym(RTLD_NEXT, "pwrite"))(file, bytes, count, offset);
}
