/* Loaded into a broker by LD_PRELOAD. Its data directory seems to be alone on a disk of $SMALL_DISK_BYTES. */
#define _GNU_SOURCE
#include <ftw.h>
#include <stdlib.h>
#include <sys/statvfs.h>

static _Thread_local unsigned long used;

static int add(const char *path, const struct stat *file, int kind) {
    (void)path;
    if (kind != FTW_NS)
        used += (unsigned long)file->st_blocks * 512;
    return 0;
}

int statvfs(const char *path, struct statvfs *space) {
    const char *setting = getenv("SMALL_DISK_BYTES");
    unsigned long total = setting ? strtoul(setting, NULL, 10) : 0;
    used = 0;
    ftw(path, add, 8);
    unsigned long left = used < total ? total - used : 0;
    *space = (struct statvfs){.f_bsize = 1, .f_frsize = 1, .f_blocks = total, .f_bfree = left, .f_bavail = left};
    return 0;
}
