#pragma once
// What Swift's Glibc module leaves out. The header stays free of _GNU_SOURCE, which would give
// <sys/select.h> another shape here than in the Glibc module; GNU calls are wrapped in CShims.c.
#include <stddef.h>
#include <stdint.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>
#include <sys/types.h>
#include <sys/uio.h>

/// An IP address with its port. `family` is 4, 6, or 0 where there is none; `bytes` is in network
/// order, the first four for version 4; `port` is in the host's order.
struct shims_address {
    uint8_t bytes[16];
    uint32_t scope;
    uint16_t port;
    uint8_t family;
};

// Files.

/// open(2) with O_CLOEXEC. A file that is written gets O_NOATIME: each read after a write would change its inode.
int shims_open(const char *path, int flags, unsigned mode);
/// Sets or clears O_DIRECT; returns whether it was set, or -1.
int shims_set_direct(int file, int is_direct);
/// fallocate(2) with FALLOC_FL_KEEP_SIZE.
int shims_reserve(int file, int64_t offset, int64_t count);
/// sync_file_range(2) with SYNC_FILE_RANGE_WRITE over the whole file.
int shims_start_write_back(int file);
/// Takes the fcntl(2) lock of the whole file for this open file (F_OFD_SETLK), where there is such.
int shims_lock(int file);
/// Total bytes of the file system under `path`, and those an ordinary user may still take; the largest
/// number for both where the file system has no limit.
int shims_space(const char *path, int64_t *total, int64_t *available);
/// 1: a directory; 0: something else; -1: an error.
int shims_is_directory(const char *path);
/// RLIMIT_FSIZE. After the call a write beyond it fails with EFBIG; before, it ends the process (SIGXFSZ).
int64_t shims_largest_file(void);

/// prctl(2) with PR_SET_DUMPABLE and 0.
int shims_forbid_dumps(void);

// Sockets. All are made close-on-exec.

/// A stream socket of the address's family, non-blocking where `wait` is 0.
int shims_socket(const struct shims_address *address, int wait);
/// Binds with SO_REUSEADDR, and with IPV6_V6ONLY where `only` is set.
int shims_bind(int socket, const struct shims_address *address, int only);
int shims_connect(int socket, const struct shims_address *address);
/// accept4(2) with SOCK_NONBLOCK | SOCK_CLOEXEC.
int shims_accept(int listener, struct shims_address *peer);
int shims_local_address(int socket, struct shims_address *address);
int shims_peer_address(int socket, struct shims_address *address);
/// The addresses that a name has: their number, or -1 with the resolver's words in `problem`.
int shims_resolve(const char *host, struct shims_address *addresses, int capacity,
                  const char **problem);
/// Parses the text of an address; 0 where it is none.
int shims_parse_address(const char *text, struct shims_address *address);
/// Writes the text of an address without its port.
void shims_format_address(const struct shims_address *address, char text[64]);
int shims_set_no_delay(int socket);
/// Makes the kernel probe a silent peer (SO_KEEPALIVE): first after `idle` seconds, then every
/// `interval` seconds, `probes` times. Where the system's own values are smaller, they stay.
int shims_set_keep_alive(int socket, int idle, int interval, int probes);
/// The three values in force, in that order; 0 for the first where the peer is not probed.
int shims_keep_alive(int socket, int values[3]);
int shims_set_send_buffer(int socket, int bytes);
int shims_set_receive_buffer(int socket, int bytes);
/// Bytes of the kernel's buffers.
int shims_send_buffer(int socket);
int shims_receive_buffer(int socket);
/// Makes reads and writes give up with EAGAIN after so many milliseconds.
int shims_set_timeout(int socket, int milliseconds);
/// SO_ERROR: 0, or why a connect that was under way failed.
int shims_socket_error(int socket);
/// send(2) with MSG_NOSIGNAL, and MSG_MORE where `more` is set.
ssize_t shims_send(int socket, const void *bytes, size_t count, int more);
/// sendmsg(2) of the vectors with MSG_NOSIGNAL, and MSG_MORE where `more` is set.
ssize_t shims_send_vectors(int socket, const struct iovec *vectors, int count, int more);
ssize_t shims_send_file(int socket, int file, int64_t offset, size_t count);
/// A datagram to the unix socket `path` (a leading `@` is the abstract name space).
int shims_notify(const char *path, const char *text);

// Memory.

/// realloc(3), and malloc(3) for NULL; where there is no memory the process ends. Of a large block that
/// grows, pages change their addresses instead of bytes their place.
void *shims_resize(void *block, size_t count);
void shims_free(void *block);

// The process.

char **shims_environment(void);
int shims_argument_count(void);
/// The argument at `index`, from 0, as it was given.
const char *shims_argument(int index);
/// Runs the program of this process anew with its arguments; returns only if that fails.
void shims_begin_anew(void);
int shims_random(void *bytes, size_t count);
/// Raises RLIMIT_NOFILE to its hard limit, and returns what holds then.
int64_t shims_raise_open_files(void);
/// The processors that this process may run on.
int shims_processors(void);
/// Maps each large block separately, so that it returns to the system when it is freed.
void shims_separate_large_blocks(void);
/// Gives freed memory back to the system.
void shims_trim_memory(void);
/// Lets go of the pages of code and constants that were mapped in; what is used again comes back.
void shims_forget_code(void);
/// Makes writes to a closed socket fail with EPIPE instead of ending the process.
void shims_ignore_broken_pipes(void);
/// The next SIGTERM or SIGINT ends the process at once, even the first process of a container.
/// SIGHUP does nothing.
void shims_end_at_next_signal(void);
/// A descriptor that can be read when one of the three has arrived. It is written to at any time: never
/// close it.
int shims_signal_descriptor(void);
/// The number of the signal that has arrived, or -1. SIGTERM and SIGINT hide SIGHUP.
int shims_signal_read(int descriptor);
/// Waits until the descriptor can be read: 1, or 0 after so many milliseconds (-1: for ever).
int shims_wait_readable(int descriptor, int milliseconds);
int shims_wait_writable(int descriptor, int milliseconds);
/// Names the calling thread; `name` has at most 15 bytes.
int shims_set_thread_name(const char *name);
/// Lowers the priority of the calling thread.
void shims_give_way(void);

// Other programs.

/// Runs a command of /bin/sh without input, and writes its output to `room`. Returns the exit code, or 128 plus the
/// number of a signal. After so many milliseconds (ETIMEDOUT), or with a full room (EFBIG), it ends the command and returns -1.
int shims_run(const char *command, int milliseconds, void *room, size_t size, size_t *count);

// Crashes.

/// From now on a crash writes a line of the log with a backtrace to standard error, before its signal ends the process.
void shims_report_crashes(const char *version);
/// Makes that line a JSON object.
void shims_report_crashes_as_json(void);
/// Gives the calling thread a second stack for the report, which an overflow of the first one needs. It may be repeated.
void shims_watch_stack(void);

/// The job that a thread works on, and its topic; the name is empty if there is none.
typedef struct {
    char name[16];
    char topic[250];
    uint64_t topic_id[2];
} shims_job;
/// Names the job of the calling thread for the report, and returns the one before.
shims_job shims_begin_job(const char *name, const char *topic, uint64_t id_high, uint64_t id_low);
/// Gives the calling thread the job that `shims_begin_job` has returned.
void shims_end_job(shims_job outer);
/// From now on a trap in a job appends a line to this file. Call it before any job begins.
void shims_note_traps(const char *path);

// Text.

/// strptime(3) into a `struct tm`; returns how many bytes it has read, or -1.
ssize_t shims_parse_time(const char *text, const char *format, void *fields);
/// wcswidth(3) in the locale C.UTF-8, whatever the user's is.
int shims_text_width(const uint32_t *scalars, size_t count);

// Checksums.

/// CRC-32C of the bytes, going on from `crc`, that of the bytes before them (0 for none).
uint32_t shims_crc32c(uint32_t crc, const void *bytes, size_t count);
/// How many ways of computing it this processor has; the last one is the fastest.
int shims_crc32c_kernels(void);
/// The same, computed in one of these ways; number 0 is the table that works everywhere.
uint32_t shims_crc32c_by(int number, uint32_t crc, const void *bytes, size_t count);
