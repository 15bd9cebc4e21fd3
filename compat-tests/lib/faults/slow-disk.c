/* Loaded into a broker by LD_PRELOAD: each sync takes longer by as many microseconds as the file $SLOW_DISK says.
   While that number is negative, no sync returns. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

static volatile const int *delay;

__attribute__((constructor)) static void begin(void) {
    int file = open(getenv("SLOW_DISK"), O_RDONLY | O_CLOEXEC);
    delay = mmap(NULL, sizeof *delay, PROT_READ, MAP_SHARED, file, 0);
    close(file);
}

static void linger(void) {
    int microseconds;
    while ((microseconds = *delay) < 0) usleep(10000);
    usleep(microseconds);
}

int fdatasync(int file) {
    linger();
    return ((int (*)(int))dlsym(RTLD_NEXT, "fdatasync"))(file);
}

int fsync(int file) {
    linger();
    return ((int (*)(int))dlsym(RTLD_NEXT, "fsync"))(file);
}
