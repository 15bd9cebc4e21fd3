// The least that three copies of a record take: a leader and two followers, each a process, that fetch as Kafka's do.
// A record is 1 KiB without any format. Each process appends it to its log, and if records are synced, to a journal
// that was written in advance. The leader syncs on a second thread, while the followers fetch.
// As in Strom, a log is written back in small pieces, and is synced before the journal overwrites its records.
#include "ceilings.h"

#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/wait.h>

enum { RECORD = 1024, BLOCK = 4096, PIECE = 64 << 10, JOURNAL = 32 << 20 };
enum { MOST = 256, FOLLOWERS = 2, INTERVAL_NS = 500000 };

// The files of one process. `journal` is -1 if records are not synced.
struct replica {
    int log, journal;
    uint8_t *records;
    size_t journal_position;
    off_t written_back;
};

// What the leader's two threads share. All counts are of records.
struct leader {
    struct replica replica;
    _Atomic uint64_t appended, synced;
    int work, done;
};

struct usage {
    double cpu_seconds, switches;
};

static uint64_t least(uint64_t a, uint64_t b) { return a < b ? a : b; }

static struct replica open_replica(const char *directory, int is_synced) {
    struct replica replica = {fresh_file(directory), -1, aligned_alloc(BLOCK, MOST * RECORD), 0, 0};
    if (!replica.records)
        die("out of memory");
    memset(replica.records, 'x', MOST * RECORD);
    if (!is_synced)
        return replica;
    replica.journal = fresh_file(directory);
    fcntl(replica.journal, F_SETFL, O_DIRECT);
    for (off_t at = 0; at < JOURNAL; at += MOST * RECORD) {
        if (pwrite(replica.journal, replica.records, MOST * RECORD, at) < 0)
            die("pwrite: %s", strerror(errno));
    }
    if (fdatasync(replica.journal))
        die("fdatasync: %s", strerror(errno));
    return replica;
}

static void append(const struct replica *replica, uint64_t count) {
    if (write(replica->log, replica->records, count * RECORD) < 0)
        die("write: %s", strerror(errno));
}

static void sync_journal(struct replica *replica, uint64_t count) {
    size_t size = (count * RECORD + BLOCK - 1) / BLOCK * BLOCK;
    if (replica->journal_position + size > JOURNAL) {
        if (fdatasync(replica->log))
            die("the log: %s", strerror(errno));
        replica->journal_position = 0;
    }
    if (pwrite(replica->journal, replica->records, size, (off_t)replica->journal_position) < 0 ||
        fdatasync(replica->journal))
        die("the journal: %s", strerror(errno));
    replica->journal_position += size;
}

// Otherwise the kernel would write the records of many seconds at once, and the journal would wait for all of them.
static void write_back(struct replica *replica, uint64_t records) {
    off_t size = (off_t)(records * RECORD / PIECE * PIECE) - replica->written_back;
    if (size > 0 && sync_file_range(replica->log, replica->written_back, size, SYNC_FILE_RANGE_WRITE))
        die("sync_file_range: %s", strerror(errno));
    replica->written_back += size;
}

// How many records have arrived, after waiting for one.
static uint64_t receive_records(int fd, uint8_t *records) {
    ssize_t size = recv(fd, records, MOST * RECORD, 0);
    if (size <= 0)
        _exit(0);
    size_t missing = (RECORD - (size_t)size % RECORD) % RECORD;
    receive_all(fd, records + size, missing, 0);
    return ((size_t)size + missing) / RECORD;
}

// A fetch is the number of records that the follower has.
static void follow(int leader, struct replica replica) {
    for (uint64_t end = 0;;) {
        send_all(leader, &end, sizeof end);
        if (replica.journal >= 0)
            write_back(&replica, end);
        uint64_t count = receive_records(leader, replica.records);
        append(&replica, count);
        if (replica.journal >= 0)
            sync_journal(&replica, count);
        end += count;
    }
}

static void *sync_for_leader(void *shared) {
    struct leader *leader = shared;
    for (eventfd_t calls; eventfd_read(leader->work, &calls) == 0;) {
        while (leader->synced < leader->appended) {
            uint64_t count = least(leader->appended - leader->synced, MOST);
            sync_journal(&leader->replica, count);
            leader->synced += count;
            eventfd_write(leader->done, 1);
            write_back(&leader->replica, leader->synced);
        }
    }
    return NULL;
}

// An acknowledgement is the number of records that all three have.
static void lead(int producer, const int *followers, struct replica replica) {
    static struct leader leader;
    leader = (struct leader){replica, 0, 0, eventfd(0, 0), eventfd(0, 0)};
    pthread_t thread;
    if (replica.journal >= 0 && pthread_create(&thread, NULL, sync_for_leader, &leader))
        die("no thread");
    struct pollfd ready[FOLLOWERS + 2] = {[FOLLOWERS] = {producer, POLLIN, 0}, {leader.done, POLLIN, 0}};
    for (int i = 0; i < FOLLOWERS; i++)
        ready[i] = (struct pollfd){followers[i], POLLIN, 0};
    uint64_t copied[FOLLOWERS] = {0}, sent[FOLLOWERS] = {0}, acknowledged = 0;
    while (poll(ready, FOLLOWERS + 2, -1) > 0) {
        if (ready[FOLLOWERS].revents) {
            uint64_t count = receive_records(producer, replica.records);
            append(&replica, count);
            leader.appended += count;
            if (replica.journal >= 0)
                eventfd_write(leader.work, 1);
        }
        eventfd_t rounds;
        if (ready[FOLLOWERS + 1].revents)
            eventfd_read(leader.done, &rounds);
        uint64_t committed = replica.journal >= 0 ? leader.synced : leader.appended;
        for (int i = 0; i < FOLLOWERS; i++) {
            if (ready[i].revents)
                receive_all(followers[i], &copied[i], sizeof copied[i], 0);
            committed = least(committed, copied[i]);
            if (copied[i] < sent[i] || sent[i] == leader.appended)
                continue;
            uint64_t count = least(leader.appended - sent[i], MOST);
            send_all(followers[i], replica.records, count * RECORD);
            sent[i] += count;
        }
        if (committed > acknowledged)
            send_all(producer, &committed, sizeof committed);
        acknowledged = committed;
    }
}

// Sends a record every INTERVAL_NS. Its latency counts from the moment at which it was due.
static void produce(int leader, double *latencies, uint64_t count) {
    static const uint8_t record[RECORD];
    // Otherwise the kernel may wake the producer 50 µs late. The program `load` does the same.
    prctl(PR_SET_TIMERSLACK, 1);
    uint64_t start = now_ns(), sent = 0, acknowledged = 0;
    while (acknowledged < count) {
        uint64_t now = now_ns(), due = start + sent * INTERVAL_NS;
        if (sent < count && due <= now) {
            send_all(leader, record, RECORD);
            sent++;
            continue;
        }
        struct pollfd answer = {leader, POLLIN, 0};
        struct timespec pause = {0, (long)(due - now)};
        if (ppoll(&answer, 1, sent < count ? &pause : NULL, NULL) <= 0)
            continue;
        uint64_t committed;
        receive_all(leader, &committed, sizeof committed, 0);
        for (now = now_ns(); acknowledged < committed; acknowledged++)
            latencies[acknowledged] = (double)(now - start - acknowledged * INTERVAL_NS) / 1e3;
    }
}

// Both ends of a TCP connection on loopback.
static void connect_ends(int *near, int *far) {
    struct sockaddr_in address;
    int listener = listen_somewhere(&address), one = 1;
    *near = socket(AF_INET, SOCK_STREAM, 0);
    if (connect(*near, (void *)&address, sizeof address))
        die("connect: %s", strerror(errno));
    *far = accept(listener, NULL, NULL);
    setsockopt(*near, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
    setsockopt(*far, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
    close(listener);
}

// Returns what the three processes have used together.
static struct usage replicate(const char *directory, int is_synced, double *latencies, uint64_t count) {
    int near[FOLLOWERS + 1], far[FOLLOWERS + 1];
    pid_t children[FOLLOWERS + 1];
    fflush(stdout);
    for (int i = 0; i <= FOLLOWERS; i++) {
        connect_ends(&near[i], &far[i]);
        struct replica replica = open_replica(directory, is_synced);
        if ((children[i] = fork()) < 0)
            die("fork: %s", strerror(errno));
        if (children[i] == 0) {
            prctl(PR_SET_PDEATHSIG, SIGKILL);
            if (i < FOLLOWERS)
                follow(far[i], replica);
            lead(far[i], near, replica);
            _exit(1);
        }
        close(far[i]);
        close(replica.log);
        if (is_synced)
            close(replica.journal);
        free(replica.records);
    }
    produce(near[FOLLOWERS], latencies, count);
    struct usage all = {0, 0};
    for (int i = FOLLOWERS; i >= 0; i--) {
        struct rusage one;
        kill(children[i], SIGKILL);
        if (wait4(children[i], NULL, 0, &one) < 0)
            die("wait4: %s", strerror(errno));
        all.cpu_seconds += cpu_seconds_of(&one);
        all.switches += (double)one.ru_nvcsw;
        close(near[i]);
    }
    return all;
}

void print_copies(const char *directory, int is_synced, double seconds) {
    uint64_t count = (uint64_t)(seconds * 1e9 / INTERVAL_NS) + 1;
    double *latencies = calloc(count, sizeof *latencies);
    if (!latencies)
        die("out of memory");
    struct usage all = replicate(directory, is_synced, latencies, count);
    printf("{\"p50_us\": %.0f, \"p99_us\": %.0f, \"p999_us\": %.0f, \"cpu_us\": %.1f, \"switches\": %.2f}",
           quantile(latencies, count, 0.5), quantile(latencies, count, 0.99), quantile(latencies, count, 0.999),
           all.cpu_seconds * 1e6 / (double)count, all.switches / (double)count);
    free(latencies);
}
