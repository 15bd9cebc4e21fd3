#define _GNU_SOURCE
#include "CShims.h"
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <link.h>
#include <malloc.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

// Files.

int shims_open(const char *path, int flags, unsigned mode) {
    if (flags & O_RDWR) {
        // Only the file's owner may ask for it.
        int file = open(path, flags | O_CLOEXEC | O_NOATIME, (mode_t)mode);
        if (file >= 0 || errno != EPERM) return file;
    }
    return open(path, flags | O_CLOEXEC, (mode_t)mode);
}

int shims_set_direct(int file, int is_direct) {
    int flags = fcntl(file, F_GETFL);
    if (flags < 0 || fcntl(file, F_SETFL, is_direct ? flags | O_DIRECT : flags & ~O_DIRECT) < 0) return -1;
    return (flags & O_DIRECT) != 0;
}

int shims_reserve(int file, int64_t offset, int64_t count) {
    return fallocate(file, FALLOC_FL_KEEP_SIZE, offset, count);
}

int shims_start_write_back(int file) {
    return sync_file_range(file, 0, 0, SYNC_FILE_RANGE_WRITE);
}

int shims_lock(int file) {
    struct flock whole = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    // Sandboxes that play the kernel may not have this kind.
    return fcntl(file, F_OFD_SETLK, &whole) == 0 || errno == EINVAL ? 0 : -1;
}

int shims_space(const char *path, int64_t *total, int64_t *available) {
    struct statvfs space;
    if (statvfs(path, &space) != 0) return -1;
    // A tmpfs without a size has no blocks, and takes what memory there is.
    if (space.f_blocks == 0) {
        *total = *available = INT64_MAX;
        return 0;
    }
    *total = (int64_t)space.f_blocks * (int64_t)space.f_frsize;
    *available = (int64_t)space.f_bavail * (int64_t)space.f_frsize;
    return 0;
}

int shims_is_directory(const char *path) {
    struct stat status;
    if (stat(path, &status) != 0) return -1;
    return S_ISDIR(status.st_mode);
}

int64_t shims_largest_file(void) {
    signal(SIGXFSZ, SIG_IGN);
    struct rlimit limit;
    if (getrlimit(RLIMIT_FSIZE, &limit) != 0 || limit.rlim_cur > INT64_MAX) return INT64_MAX;
    return (int64_t)limit.rlim_cur;
}

// Sockets.

union any_address {
    struct sockaddr base;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
    struct sockaddr_storage room;
};

static socklen_t to_system(const struct shims_address *from, union any_address *to) {
    memset(to, 0, sizeof *to);
    if (from->family == 6) {
        to->v6.sin6_family = AF_INET6;
        to->v6.sin6_port = htons(from->port);
        to->v6.sin6_scope_id = from->scope;
        memcpy(&to->v6.sin6_addr, from->bytes, 16);
        return sizeof to->v6;
    }
    to->v4.sin_family = AF_INET;
    to->v4.sin_port = htons(from->port);
    memcpy(&to->v4.sin_addr, from->bytes, 4);
    return sizeof to->v4;
}

// An IPv4 address that came over an IPv6 socket is told as what it is.
static void from_system(const union any_address *from, struct shims_address *to) {
    memset(to, 0, sizeof *to);
    if (from->base.sa_family == AF_INET) {
        to->family = 4;
        to->port = ntohs(from->v4.sin_port);
        memcpy(to->bytes, &from->v4.sin_addr, 4);
    } else if (from->base.sa_family == AF_INET6) {
        to->port = ntohs(from->v6.sin6_port);
        if (IN6_IS_ADDR_V4MAPPED(&from->v6.sin6_addr)) {
            to->family = 4;
            memcpy(to->bytes, from->v6.sin6_addr.s6_addr + 12, 4);
        } else {
            to->family = 6;
            to->scope = from->v6.sin6_scope_id;
            memcpy(to->bytes, &from->v6.sin6_addr, 16);
        }
    }
}

int shims_socket(const struct shims_address *address, int wait) {
    return socket(address->family == 6 ? AF_INET6 : AF_INET,
                  SOCK_STREAM | SOCK_CLOEXEC | (wait ? 0 : SOCK_NONBLOCK), 0);
}

int shims_bind(int socket, const struct shims_address *address, int only) {
    int on = 1;
    setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    if (address->family == 6) setsockopt(socket, IPPROTO_IPV6, IPV6_V6ONLY, &only, sizeof only);
    union any_address system;
    socklen_t length = to_system(address, &system);
    return bind(socket, &system.base, length);
}

int shims_connect(int socket, const struct shims_address *address) {
    union any_address system;
    socklen_t length = to_system(address, &system);
    return connect(socket, &system.base, length);
}

int shims_accept(int listener, struct shims_address *peer) {
    union any_address system;
    memset(&system, 0, sizeof system);
    socklen_t length = sizeof system;
    int accepted = accept4(listener, &system.base, &length, SOCK_NONBLOCK | SOCK_CLOEXEC);
    from_system(&system, peer);
    return accepted;
}

int shims_local_address(int socket, struct shims_address *address) {
    union any_address system;
    memset(&system, 0, sizeof system);
    socklen_t length = sizeof system;
    if (getsockname(socket, &system.base, &length) != 0) return -1;
    from_system(&system, address);
    return 0;
}

int shims_peer_address(int socket, struct shims_address *address) {
    union any_address system;
    memset(&system, 0, sizeof system);
    socklen_t length = sizeof system;
    if (getpeername(socket, &system.base, &length) != 0) return -1;
    from_system(&system, address);
    return 0;
}

int shims_resolve(const char *host, struct shims_address *addresses, int capacity,
                  const char **problem) {
    struct addrinfo hints;
    memset(&hints, 0, sizeof hints);
    hints.ai_socktype = SOCK_STREAM;
    struct addrinfo *found = 0;
    int code = getaddrinfo(host, 0, &hints, &found);
    if (code != 0) {
        *problem = code == EAI_SYSTEM ? strerror(errno) : gai_strerror(code);
        return -1;
    }
    int count = 0;
    for (struct addrinfo *each = found; each && count < capacity; each = each->ai_next) {
        union any_address system;
        memset(&system, 0, sizeof system);
        memcpy(&system, each->ai_addr, each->ai_addrlen);
        from_system(&system, &addresses[count]);
        if (addresses[count].family) count++;
    }
    freeaddrinfo(found);
    return count;
}

int shims_parse_address(const char *text, struct shims_address *address) {
    memset(address, 0, sizeof *address);
    if (inet_pton(AF_INET, text, address->bytes) == 1) {
        address->family = 4;
    } else if (inet_pton(AF_INET6, text, address->bytes) == 1) {
        address->family = 6;
    }
    return address->family != 0;
}

void shims_format_address(const struct shims_address *address, char text[64]) {
    if (!inet_ntop(address->family == 6 ? AF_INET6 : AF_INET, address->bytes, text, 64)) {
        text[0] = 0;
    }
}

int shims_set_no_delay(int socket) {
    int on = 1;
    return setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
}

static int lower(int socket, int option, int most) {
    int value;
    socklen_t length = sizeof value;
    if (getsockopt(socket, IPPROTO_TCP, option, &value, &length) == 0 && value <= most) return 0;
    return setsockopt(socket, IPPROTO_TCP, option, &most, sizeof most);
}

int shims_set_keep_alive(int socket, int idle, int interval, int probes) {
    int on = 1;
    if (setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on) != 0) return -1;
    if (lower(socket, TCP_KEEPIDLE, idle) != 0 || lower(socket, TCP_KEEPINTVL, interval) != 0) {
        return -1;
    }
    return lower(socket, TCP_KEEPCNT, probes);
}

int shims_keep_alive(int socket, int values[3]) {
    int is_on;
    socklen_t length = sizeof is_on;
    if (getsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &is_on, &length) != 0) return -1;
    static const int options[3] = {TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT};
    for (int i = 0; i < 3; i++) {
        length = sizeof values[i];
        if (getsockopt(socket, IPPROTO_TCP, options[i], &values[i], &length) != 0) return -1;
    }
    if (!is_on) values[0] = 0;
    return 0;
}

int shims_set_send_buffer(int socket, int bytes) {
    return setsockopt(socket, SOL_SOCKET, SO_SNDBUF, &bytes, sizeof bytes);
}

int shims_set_receive_buffer(int socket, int bytes) {
    return setsockopt(socket, SOL_SOCKET, SO_RCVBUF, &bytes, sizeof bytes);
}

static int buffer_size(int socket, int option) {
    int bytes;
    socklen_t length = sizeof bytes;
    return getsockopt(socket, SOL_SOCKET, option, &bytes, &length) == 0 ? bytes : -1;
}

int shims_send_buffer(int socket) { return buffer_size(socket, SO_SNDBUF); }

int shims_receive_buffer(int socket) { return buffer_size(socket, SO_RCVBUF); }

int shims_set_timeout(int socket, int milliseconds) {
    struct timeval time = {milliseconds / 1000, milliseconds % 1000 * 1000};
    int result = setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &time, sizeof time);
    return result != 0 ? result : setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &time, sizeof time);
}

int shims_socket_error(int socket) {
    int error = 0;
    socklen_t length = sizeof error;
    return getsockopt(socket, SOL_SOCKET, SO_ERROR, &error, &length) != 0 ? errno : error;
}

ssize_t shims_send(int socket, const void *bytes, size_t count, int more) {
    return send(socket, bytes, count, MSG_NOSIGNAL | (more ? MSG_MORE : 0));
}

ssize_t shims_send_vectors(int socket, const struct iovec *vectors, int count, int more) {
    struct msghdr message;
    memset(&message, 0, sizeof message);
    message.msg_iov = (struct iovec *)vectors;
    message.msg_iovlen = (size_t)count;
    return sendmsg(socket, &message, MSG_NOSIGNAL | (more ? MSG_MORE : 0));
}

ssize_t shims_send_file(int socket, int file, int64_t offset, size_t count) {
    off_t position = offset;
    return sendfile(socket, file, &position, count);
}

int shims_notify(const char *path, const char *text) {
    struct sockaddr_un address;
    size_t length = strlen(path);
    if (length == 0 || length >= sizeof address.sun_path) {
        errno = EINVAL;
        return -1;
    }
    memset(&address, 0, sizeof address);
    address.sun_family = AF_UNIX;
    memcpy(address.sun_path, path, length);
    if (path[0] == '@') address.sun_path[0] = 0;
    int descriptor = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (descriptor < 0) return -1;
    socklen_t size = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + length);
    ssize_t sent =
        sendto(descriptor, text, strlen(text), MSG_NOSIGNAL, (struct sockaddr *)&address, size);
    int error = errno;
    close(descriptor);
    errno = error;
    return sent < 0 ? -1 : 0;
}

// The process.

extern char **environ;

char **shims_environment(void) { return environ; }

static int argument_count;
static char **argument_values;

// glibc hands the arguments to constructors. The place behind `environ`, where Swift looks for them,
// is lost once a library has called setenv(3).
__attribute__((constructor)) static void keep_arguments(int count, char **values) {
    argument_count = count;
    argument_values = values;
}

int shims_argument_count(void) { return argument_count; }

const char *shims_argument(int index) { return argument_values[index]; }

void shims_begin_anew(void) { execv("/proc/self/exe", (char *const *)argument_values); }

int shims_forbid_dumps(void) { return prctl(PR_SET_DUMPABLE, 0L, 0L, 0L, 0L); }

int shims_random(void *bytes, size_t count) {
    uint8_t *next = bytes;
    while (count > 0) {
        ssize_t got = getrandom(next, count, 0);
        if (got < 0 && errno == EINTR) continue;
        if (got < 0) return -1;
        next += got;
        count -= (size_t)got;
    }
    return 0;
}

int64_t shims_raise_open_files(void) {
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return 1024;
    struct rlimit raised = {limit.rlim_max, limit.rlim_max};
    if (setrlimit(RLIMIT_NOFILE, &raised) == 0) limit = raised;
    return limit.rlim_cur > INT32_MAX ? INT32_MAX : (int64_t)limit.rlim_cur;
}

int shims_processors(void) {
    cpu_set_t set;
    if (sched_getaffinity(0, sizeof set, &set) == 0) return CPU_COUNT(&set);
    long online = sysconf(_SC_NPROCESSORS_ONLN);
    return online < 1 ? 1 : (int)online;
}

void shims_separate_large_blocks(void) {
    // Set once, the thresholds are fixed: glibc would raise them with each large block that is freed,
    // and keep in its heaps what a few large requests had taken.
    mallopt(M_MMAP_THRESHOLD, 256 << 10);
    mallopt(M_TRIM_THRESHOLD, 2 << 20);
}

void *shims_resize(void *block, size_t count) {
    void *found = realloc(block, count);
    if (!found) abort();
    return found;
}

void shims_free(void *block) { free(block); }

void shims_trim_memory(void) { malloc_trim(0); }

// Only what is mapped from files and cannot be written: the page cache has it, and a fault brings
// back what is used again.
static int forget_read_only(struct dl_phdr_info *object, size_t size, void *nothing) {
    (void)size, (void)nothing;
    uintptr_t page = (uintptr_t)sysconf(_SC_PAGESIZE);
    for (int i = 0; i < object->dlpi_phnum; i++) {
        const ElfW(Phdr) *segment = &object->dlpi_phdr[i];
        if (segment->p_type != PT_LOAD || segment->p_flags & PF_W) continue;
        uintptr_t start = (object->dlpi_addr + segment->p_vaddr) & ~(page - 1);
        uintptr_t end = object->dlpi_addr + segment->p_vaddr + segment->p_filesz;
        madvise((void *)start, end - start, MADV_DONTNEED);
    }
    return 0;
}

// The release's linker defines these. Swift marks its constants as writable, so they are in no such segment.
extern const char strom_constants_start[] __attribute__((weak)), strom_constants_end[] __attribute__((weak));

// Only the loader could have written a constant. Such a page would no longer be the file's, and must stay.
static void forget_constants(void) {
    enum { IS_PRESENT = 63, IS_SWAPPED = 62, IS_OF_FILE = 61 };
    uintptr_t page = (uintptr_t)sysconf(_SC_PAGESIZE);
    uintptr_t first = ((uintptr_t)strom_constants_start + page - 1) / page, end = (uintptr_t)strom_constants_end / page;
    if (first >= end) return;
    size_t size = (end - first) * sizeof(uint64_t);
    uint64_t *entries = malloc(size);
    int map = open("/proc/self/pagemap", O_RDONLY | O_CLOEXEC);
    bool is_clean = entries && pread(map, entries, size, (off_t)(first * sizeof *entries)) == (ssize_t)size;
    for (size_t i = 0; is_clean && i < end - first; i++)
        is_clean = entries[i] >> IS_OF_FILE & 1 || !(entries[i] >> IS_PRESENT & 1 || entries[i] >> IS_SWAPPED & 1);
    if (is_clean) madvise((void *)(first * page), (end - first) * page, MADV_DONTNEED);
    if (map >= 0) close(map);
    free(entries);
}

void shims_forget_code(void) {
    dl_iterate_phdr(forget_read_only, 0);
    forget_constants();
}

void shims_ignore_broken_pipes(void) { signal(SIGPIPE, SIG_IGN); }

// Where signals are reported. With -1, SIGTERM and SIGINT end the process and SIGHUP does nothing.
static _Atomic int signal_descriptor = -1;
// The last SIGTERM or SIGINT, or 0. Both are atomic, because any thread may run the handler.
static _Atomic int last_signal = 0;

static void take_signal(int number) {
    int descriptor = signal_descriptor;
    if (descriptor < 0) {
        if (number == SIGHUP) return;
        signal(number, SIG_DFL);
        raise(number);
        // The kernel spares the first process of a container.
        _exit(128 + number);
    }
    int error = errno;
    uint64_t one = 1;
    if (number != SIGHUP) last_signal = number;
    ssize_t written = write(descriptor, &one, sizeof one);
    (void)written;
    errno = error;
}

static void take_signals(int descriptor) {
    last_signal = 0;
    signal_descriptor = descriptor;
    struct sigaction action;
    memset(&action, 0, sizeof action);
    action.sa_handler = take_signal;
    action.sa_flags = SA_RESTART | SA_NODEFER;
    // Whoever started us may have blocked them.
    sigset_t set;
    sigemptyset(&set);
    const int numbers[] = {SIGTERM, SIGINT, SIGHUP};
    for (int index = 0; index < 3; index++) {
        sigaction(numbers[index], &action, 0);
        sigaddset(&set, numbers[index]);
    }
    pthread_sigmask(SIG_UNBLOCK, &set, 0);
}

void shims_end_at_next_signal(void) { take_signals(-1); }

int shims_signal_descriptor(void) {
    int descriptor = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    if (descriptor >= 0) take_signals(descriptor);
    return descriptor;
}

int shims_signal_read(int descriptor) {
    uint64_t count;
    if (read(descriptor, &count, sizeof count) != sizeof count) return -1;
    if (last_signal) return (int)last_signal;
    return SIGHUP;
}

static int wait_for(int descriptor, short events, int milliseconds) {
    struct pollfd entry = {descriptor, events, 0};
    return poll(&entry, 1, milliseconds);
}

int shims_wait_readable(int descriptor, int milliseconds) {
    return wait_for(descriptor, POLLIN, milliseconds);
}

int shims_wait_writable(int descriptor, int milliseconds) {
    return wait_for(descriptor, POLLOUT, milliseconds);
}

int shims_set_thread_name(const char *name) { return pthread_setname_np(pthread_self(), name); }

// From Linux 6.12 on, a thread that wakes up takes the processor at once only from one with a longer slice.
void shims_give_way(void) {
    enum { STEP = 10, LONGEST_SLICE_NS = 100 * 1000 * 1000 };
    // It counts from the main thread, because a thread inherits the niceness of the one that starts it.
    int niceness = nice(getpriority(PRIO_PROCESS, (id_t)getpid()) + STEP - getpriority(PRIO_PROCESS, 0));
    // sched_setattr(2), for which glibc 2.36 has no function.
    struct {
        uint32_t size, policy;
        uint64_t flags;
        int32_t niceness;
        uint32_t priority;
        uint64_t runtime, deadline, period;
    } wish = {sizeof wish, SCHED_BATCH, 0, niceness, 0, LONGEST_SLICE_NS, 0, 0};
    syscall(SYS_sched_setattr, 0, &wish, 0);
}
