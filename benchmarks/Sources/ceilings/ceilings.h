#pragma once
#include "wire.h"

struct cost {
    double seconds, cpu;
};

double cpu_seconds(void);

// An empty file in the directory that has no name.
int fresh_file(const char *directory);

// A socket that listens on a free port of loopback.
int listen_somewhere(struct sockaddr_in *address);

// Writes `count` records to a leader with two followers, 2,000 a second, and notes the microseconds of each.
void replicate(const char *directory, int is_synced, double *latencies, uint64_t count);

// A bare echo of 100 bytes: so many connections with so many frames in flight on each, for so many
// seconds. The server is on CPU 0 and costs what is told, its clients are on CPU 1. How many echoes.
uint64_t echo(int connections, int depth, int seconds, struct cost *cost);
