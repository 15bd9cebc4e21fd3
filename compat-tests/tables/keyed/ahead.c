// With LD_PRELOAD, it sets a program's wall clock SECONDS ahead, and leaves its other clocks alone.
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#ifndef SECONDS
#define SECONDS 2
#endif

int clock_gettime(clockid_t clock, struct timespec *time) {
    int result = (int)syscall(SYS_clock_gettime, clock, time);
    if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) {
        time->tv_sec += SECONDS;
    }
    return result;
}
