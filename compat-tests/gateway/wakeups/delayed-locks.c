// With LD_PRELOAD, a thread sleeps after some of its unlocks, as it may on a busy machine. That widens the gaps
// between two critical sections, in which other threads can change what the first one has seen.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <stdint.h>
#include <unistd.h>

// A delay is long enough for another thread to finish a sync, and rare enough for a test to end.
enum { delay_microseconds = 2000, unlocks_per_delay = 100 };

int pthread_mutex_unlock(pthread_mutex_t *mutex) {
    static int (*unlock)(pthread_mutex_t *);
    static __thread uint64_t chance;
    if (!unlock) {
        unlock = dlsym(RTLD_NEXT, "pthread_mutex_unlock");
    }
    int result = unlock(mutex);
    int error = errno;
    chance = chance * 6364136223846793005u + ((uintptr_t)&chance | 1);
    if ((chance >> 33) % unlocks_per_delay == 0) {
        usleep(delay_microseconds);
    }
    errno = error;
    return result;
}
