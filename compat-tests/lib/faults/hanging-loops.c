/* Loaded into a broker by LD_PRELOAD: its event loops stand still while the file $HANGING_LOOPS exists.
   They hold no lock meanwhile, so all other threads go on. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <unistd.h>

typedef int (*Wait)(int, struct epoll_event *, int, int);

static int is_event_loop(void) {
    char name[16] = "";
    prctl(PR_GET_NAME, name);
    return strncmp(name, "loop-", strlen("loop-")) == 0;
}

int epoll_wait(int set, struct epoll_event *events, int count, int milliseconds) {
    const char *flag = getenv("HANGING_LOOPS");
    while (flag && access(flag, F_OK) == 0 && is_event_loop()) {
        usleep(10000);
    }
    return ((Wait)dlsym(RTLD_NEXT, "epoll_wait"))(set, events, count, milliseconds);
}
