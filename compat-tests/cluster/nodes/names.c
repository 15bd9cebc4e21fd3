/* Loaded into a broker by LD_PRELOAD: names that end in .test have the addresses that the file $NAMES gives them. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
    __typeof__(getaddrinfo) *real = dlsym(RTLD_NEXT, "getaddrinfo");
    if (!name || !strstr(name, ".test"))
        return real(name, service, hints, found);
    char host[64], address[64];
    int result = EAI_NONAME;
    FILE *names = fopen(getenv("NAMES"), "re");
    while (names && result && fscanf(names, "%63s %63s", host, address) == 2)
        if (!strcmp(host, name))
            result = real(address, service, hints, found);
    if (names)
        fclose(names);
    return result;
}
