#pragma once
#include "wire.h"

#include <sys/resource.h>

// The time in the program and in the kernel together.
double cpu_seconds_of(const struct rusage *usage);

// An empty file in the directory that has no name.
int fresh_file(const char *directory);

// A socket that listens on a free port of loopback.
int listen_somewhere(struct sockaddr_in *address);

// Writes 2,000 records a second to a leader with two followers. Prints an object of JSON with their latencies, and with
// the CPU time and the voluntary context switches of the three processes for a record.
void print_copies(const char *directory, int is_synced, double seconds);
