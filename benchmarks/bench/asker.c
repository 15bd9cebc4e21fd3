// The load of features/keys.py: 50 connections to a port of loopback, each with one request at a time.
//
//     asker redis|kafka|http PORT KEYS SECONDS LEAST_BYTES < request
//
// Each ten `#` in the request become a random number below KEYS. An answer must have LEAST_BYTES, so that an error or a
// miss does not count. It prints the requests a second, and their p99 in milliseconds.
// With 0 SECONDS, it asks for all keys in order, which fills a cache.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

enum { CONNECTIONS = 50, DIGITS = 10, ROOM = 1 << 17, BUCKETS = 1000000, BUCKETS_A_SECOND = 100000 };

struct connection {
    int socket;
    double sent;
    long count;
    char answer[ROOM];
};

static struct connection connections[CONNECTIONS];
static char request[ROOM], *places[ROOM / DIGITS + 1];
static long request_count, keys, asked, latencies[BUCKETS];
static double seconds;

static double now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec + time.tv_nsec / 1e9;
}

static void ask(struct connection *connection) {
    for (char **place = places; *place; place++)
        for (long digit = DIGITS, key = (seconds ? random() : asked++) % keys; digit--; key /= 10)
            (*place)[digit] = '0' + key % 10;
    connection->count = 0;
    connection->sent = now();
    if (write(connection->socket, request, request_count) != request_count)
        err(1, "write");
}

/// Reads what has come, and returns whether the answer is whole.
static int receive(struct connection *connection, char protocol) {
    char *answer = connection->answer;
    long more = read(connection->socket, answer + connection->count, ROOM - 1 - connection->count);
    if (more <= 0)
        errx(1, "the server has closed a connection");
    long count = connection->count += more;
    answer[count] = 0;
    if (protocol == 'k')
        return count >= 4 && count >= 4 + ntohl(*(uint32_t *)answer);
    const char *end = strstr(answer, protocol == 'r' ? "\r\n" : "\r\n\r\n");
    const char *length = strstr(answer, protocol == 'r' ? "$" : "Content-Length:");
    return end && length && answer + count >= end + 4 + atol(length + strcspn(length, "-0123456789"));
}

int main(int count, char **words) {
    if (count != 6)
        errx(2, "usage: asker redis|kafka|http PORT KEYS SECONDS LEAST_BYTES < request");
    keys = atol(words[3]);
    seconds = atof(words[4]);
    request_count = fread(request, 1, ROOM - DIGITS, stdin);
    for (long at = 0, found = 0; at < request_count; at++)
        if (strspn(request + at, "#") == DIGITS)
            places[found++] = request + at;
    srandom(getpid());
    struct sockaddr_in address = {AF_INET, htons(atoi(words[2])), {htonl(INADDR_LOOPBACK)}};
    int poller = epoll_create1(0);
    for (struct connection *each = connections; each < connections + CONNECTIONS; each++) {
        each->socket = socket(AF_INET, SOCK_STREAM, 0);
        if (connect(each->socket, (struct sockaddr *)&address, sizeof address))
            err(1, "connect");
        epoll_ctl(poller, EPOLL_CTL_ADD, each->socket, &(struct epoll_event){EPOLLIN, {each}});
        ask(each);
    }
    long answers = 0, least = atol(words[5]), open = CONNECTIONS;
    double begun = now(), end = begun + seconds;
    while (open) {
        struct epoll_event events[CONNECTIONS];
        int ready = epoll_wait(poller, events, CONNECTIONS, 60000);
        if (ready <= 0)
            errx(1, "no answer comes");
        while (ready--) {
            struct connection *each = events[ready].data.ptr;
            if (!receive(each, words[1][0]))
                continue;
            if (each->count < least || (words[1][0] == 'h' && strncmp(each->answer, "HTTP/1.1 200", 12)))
                errx(1, "a wrong answer of %ld bytes: %s", each->count, each->answer);
            long bucket = (now() - each->sent) * BUCKETS_A_SECOND;
            latencies[bucket < BUCKETS ? bucket : BUCKETS - 1]++;
            answers++;
            if (seconds ? now() < end : asked < keys)
                ask(each);
            else
                open--;
        }
    }
    long buckets = 0;
    for (long below = 0; below < answers * 0.99; buckets++)
        below += latencies[buckets];
    printf("%f %f\n", answers / (now() - begun), 1000.0 * buckets / BUCKETS_A_SECOND);
    return 0;
}
