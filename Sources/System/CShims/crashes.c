// The report of a crash. The heap may be damaged and locks may be held, so nothing here allocates.
#define _GNU_SOURCE
#include "CShims.h"

#include <dlfcn.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <link.h>
#include <pthread.h>
#include <signal.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>
#include <unwind.h>

enum { STACK_SIZE = 128 * 1024, MOST_FRAMES = 64, REPORT_SECONDS = 10 };

/// The linker puts this at the first byte of the program.
extern const ElfW(Ehdr) __ehdr_start;

static const int fatal_signals[] = {SIGSEGV, SIGBUS, SIGILL, SIGTRAP, SIGFPE, SIGABRT, SIGSYS, 0};

/// Empty while crashes are not reported.
static char version[32];
static bool is_json;
static pthread_key_t second_stack;
/// Swift's runtime and the sanitizers may have handlers too. They get the signal after the report.
static struct sigaction former[NSIG];
/// The handler runs on the thread that has crashed, so it finds that thread's job here.
static _Thread_local shims_job job;
/// Empty while traps are not noted.
static char notes_path[PATH_MAX];

// MARK: The line

/// A pipe takes so many bytes at once, whatever other threads write. The frames leave room for the end.
static char line[4096];
static size_t length;

__attribute__((format(printf, 1, 2))) static void add(const char *format, ...) {
    va_list values;
    va_start(values, format);
    vsnprintf(line + length, sizeof line - length, format, values);
    va_end(values);
    length = strlen(line);
}

/// Adds a name from outside, without the characters that would need quoting.
static void add_name(const char *name) {
    for (int index = 0; index < 60 && name[index]; index++)
        add("%c", name[index] > ' ' && name[index] <= '~' && !strchr("\"\\", name[index]) ? name[index] : '_');
}

/// Ends a field, and begins the next one.
static void add_field(const char *name) { add(is_json ? "\",\"%s\":\"" : " %s=", name); }

/// gmtime_r(3) takes a lock, and may read a file.
static void add_time(void) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    int days = (int)(now.tv_sec / 86400), seconds = (int)(now.tv_sec % 86400), year = 1970, month = 0;
    for (;;) {
        bool is_leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
        const int lengths[] = {31, 28 + is_leap, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
        if (days < lengths[month])
            break;
        days -= lengths[month];
        month = (month + 1) % 12;
        year += month == 0;
    }
    add("%d-%02d-%02dT%02d:%02d:%02d.%03ldZ", year, month + 1, days + 1, seconds / 3600, seconds / 60 % 60,
        seconds % 60, now.tv_nsec / 1000000);
}

/// Adds the id by which the program and its file of symbols belong together.
static void add_build_id(void) {
    const char *program = (const char *)&__ehdr_start;
    const ElfW(Phdr) *segments = (const ElfW(Phdr) *)(program + __ehdr_start.e_phoff);
    for (const ElfW(Phdr) *segment = segments; segment < segments + __ehdr_start.e_phnum; segment++)
        for (size_t offset = 0; segment->p_type == PT_NOTE && offset < segment->p_filesz;) {
            const ElfW(Nhdr) *note = (const ElfW(Nhdr) *)(program + segment->p_offset + offset);
            const unsigned char *bytes = (const unsigned char *)(note + 1) + (note->n_namesz + 3) / 4 * 4;
            for (size_t index = 0; note->n_type == NT_GNU_BUILD_ID && index < note->n_descsz; index++)
                add("%02x", bytes[index]);
            offset += sizeof *note + (note->n_namesz + 3) / 4 * 4 + (note->n_descsz + 3) / 4 * 4;
        }
}

/// Adds a frame as its file and the offset that addr2line(1) takes. The frames of the report itself are left out.
static _Unwind_Reason_Code add_frame(struct _Unwind_Context *frame, void *counter) {
    int *count = counter, was_interrupted = 0;
    const char *address = (const char *)_Unwind_GetIPInfo(frame, &was_interrupted);
    if (*count == 0 ? !was_interrupted : !address)
        return _URC_NO_REASON;
    // A return address may belong to the line behind the call.
    address -= !was_interrupted;
    Dl_info file;
    if (!dladdr(address, &file))
        file = (Dl_info){.dli_fname = "unknown"};
    add("%s", *count ? "," : "");
    add_name(file.dli_fbase == &__ehdr_start ? "strom" : basename(file.dli_fname));
    add("+0x%zx", (size_t)(address - (const char *)file.dli_fbase));
    return ++*count < MOST_FRAMES && length < sizeof line - 128 ? _URC_NO_REASON : _URC_END_OF_STACK;
}

// MARK: The handler

static void write_line(void) {
    add(is_json ? "\"}\n" : "\n");
    ssize_t written = write(STDERR_FILENO, line, length);
    (void)written;
}

static void write_report(int number, const siginfo_t *details) {
    add("%s", is_json ? "{\"time\":\"" : "");
    add_time();
    add(is_json ? "\",\"level\":\"error\",\"part\":\"crash\",\"message\":\"%s" : " ERROR crash: %s",
        "the program has crashed");
    add_field("signal");
    add("SIG%s", sigabbrev_np(number));
    // A signal that a process has sent has no address.
    if (details->si_code > 0) {
        add_field("address");
        add("0x%zx", (size_t)details->si_addr);
    }
    char thread[16] = "";
    prctl(PR_GET_NAME, thread);
    add_field("thread");
    add_name(thread);
    if (job.name[0]) {
        add_field("job");
        add_name(job.name);
        // The name of a topic needs no quoting, and must not be cut.
        add_field("topic");
        add("%s", job.topic);
    }
    add_field("version");
    add_name(version);
    add_field("build");
    add_build_id();
    add_field("backtrace");
    int count = 0;
    _Unwind_Backtrace(add_frame, &count);
    write_line();
}

/// Notes a trap in a job for the next start. The page cache outlives the process, so the file needs no sync.
static void write_note(const siginfo_t *details) {
    // The kernel sends the signal for a faulty instruction, and the process itself that of abort(3).
    bool is_trap = details->si_code > 0 || details->si_pid == getpid();
    if (!is_trap || !job.name[0] || !notes_path[0])
        return;
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    char note[128];
    snprintf(note, sizeof note, "%" PRId64 " %s %s %" PRIx64 " %" PRIx64 "\n",
             (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000, version, job.name, job.topic_id[0], job.topic_id[1]);
    int file = open(notes_path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0644);
    if (file < 0)
        return;
    ssize_t written = write(file, note, strlen(note));
    (void)written;
    close(file);
}

static void take_crash(int number, siginfo_t *details, void *context) {
    static _Atomic pid_t reporter;
    static int first_number;
    pid_t first_thread = 0;
    if (atomic_compare_exchange_strong(&reporter, &first_thread, gettid())) {
        first_number = number;
        // The process must end also if nobody reads standard error.
        signal(SIGALRM, SIG_DFL);
        alarm(REPORT_SECONDS);
        // The note comes first, because the walk of a damaged stack may crash.
        write_note(details);
        write_report(number, details);
        alarm(0);
    } else if (first_thread == gettid()) {
        // The walk has crashed on a damaged stack. The frames up to there are still of use.
        write_line();
    } else {
        // Another thread reports its crash, and then ends the process.
        sleep(REPORT_SECONDS);
    }
    for (const int *fatal = fatal_signals; *fatal; fatal++)
        sigaction(*fatal, &former[*fatal], NULL);
    // The signal is blocked until the return, so that a core dump shows the place of the crash.
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, first_number);
    pthread_sigmask(SIG_BLOCK, &set, NULL);
    raise(first_number);
}

static void free_stack(void *stack) {
    sigaltstack(&(stack_t){.ss_flags = SS_DISABLE}, NULL);
    munmap(stack, STACK_SIZE);
}

void shims_watch_stack(void) {
    if (!version[0] || pthread_getspecific(second_stack))
        return;
    // Its pages take no memory until a crash.
    // cppcheck-suppress invalidFunctionArg ; an anonymous mapping has no file
    void *stack = mmap(NULL, STACK_SIZE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK, -1, 0);
    if (stack == MAP_FAILED)
        return;
    sigaltstack(&(stack_t){.ss_sp = stack, .ss_size = STACK_SIZE}, NULL);
    pthread_setspecific(second_stack, stack);
}

void shims_report_crashes(const char *program_version) {
    if (pthread_key_create(&second_stack, free_stack))
        return;
    snprintf(version, sizeof version, "%s", program_version);
    shims_watch_stack();
    struct sigaction action = {.sa_sigaction = take_crash, .sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER};
    for (const int *fatal = fatal_signals; *fatal; fatal++)
        sigaction(*fatal, &action, &former[*fatal]);
}

void shims_report_crashes_as_json(void) { is_json = true; }

// MARK: Jobs

shims_job shims_begin_job(const char *name, const char *topic, uint64_t id_high, uint64_t id_low) {
    shims_job outer = job;
    job = (shims_job){.topic_id = {id_high, id_low}};
    memcpy(job.name, name, strnlen(name, sizeof job.name - 1));
    memcpy(job.topic, topic, strnlen(topic, sizeof job.topic - 1));
    return outer;
}

void shims_end_job(shims_job outer) { job = outer; }

void shims_note_traps(const char *path) { snprintf(notes_path, sizeof notes_path, "%s", path); }
