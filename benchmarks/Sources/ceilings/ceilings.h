#pragma once
#include "wire.h"

// An empty file in the directory that has no name.
int fresh_file(const char *directory);

// A socket that listens on a free port of loopback.
int listen_somewhere(struct sockaddr_in *address);

// Writes `count` records to a leader with two followers, 2,000 a second, and notes the microseconds of each.
void replicate(const char *directory, int is_synced, double *latencies, uint64_t count);
