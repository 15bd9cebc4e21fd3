#include "CCurl.h"
#include "CLoader.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

// What we need of <curl/curl.h> (the ABI of libcurl.so.4), so that nothing has to be installed to build a broker.

typedef void CURL;
struct curl_slist;

enum { INIT_ALL = 3, HTTP_AND_HTTPS = 3, HTTP_1_1 = 2, TLS_1_2 = 6, RESPONSE_CODE = 0x200002 };
enum { LONG = 0, POINTER = 10000, FUNCTION = 20000, OFFSET = 30000 };
enum {
    WRITEDATA = POINTER + 1, URL = POINTER + 2, READDATA = POINTER + 9, ERRORBUFFER = POINTER + 10,
    HTTPHEADER = POINTER + 23, HEADERDATA = POINTER + 29, CUSTOMREQUEST = POINTER + 36,
    CAINFO = POINTER + 65, SEEKDATA = POINTER + 168, NOPROXY = POINTER + 177,
    CAPATH = POINTER + 97, SSL_CTX_DATA = POINTER + 109, SSL_CTX_FUNCTION = FUNCTION + 108,
    SSLVERSION = LONG + 32, SSL_VERIFYPEER = LONG + 64, SSL_VERIFYHOST = LONG + 81,
    WRITEFUNCTION = FUNCTION + 11, READFUNCTION = FUNCTION + 12, HEADERFUNCTION = FUNCTION + 79,
    SEEKFUNCTION = FUNCTION + 167, XFERINFOFUNCTION = FUNCTION + 219, XFERINFODATA = POINTER + 57,
    NOPROGRESS = LONG + 43,
    LOW_SPEED_LIMIT = LONG + 19, LOW_SPEED_TIME = LONG + 20, NOBODY = LONG + 44, UPLOAD = LONG + 46,
    HTTP_VERSION = LONG + 84, BUFFERSIZE = LONG + 98, NOSIGNAL = LONG + 99, TIMEOUT_MS = LONG + 155,
    CONNECTTIMEOUT_MS = LONG + 156, PROTOCOLS = LONG + 181, PATH_AS_IS = LONG + 234,
    UPLOAD_BUFFERSIZE = LONG + 280, INFILESIZE_LARGE = OFFSET + 115,
};
enum { OK = 0, WRITE_ERROR = 23, ABORTED_BY_CALLBACK = 42, SSL_CIPHER = 59, PEER_FAILED_VERIFICATION = 60,
       CACERT_BADFILE = 77, ISSUER_ERROR = 83 };

/// The functions of the library, once it is loaded; set before any session exists, and never again.
static struct {
    int (*global_init)(long flags);
    const char *(*version)(void);
    CURL *(*init)(void);
    void (*reset)(CURL *handle);
    void (*cleanup)(CURL *handle);
    int (*setopt)(CURL *handle, int option, ...);
    int (*perform)(CURL *handle);
    const char *(*strerror)(int code);
    struct curl_slist *(*append)(struct curl_slist *list, const char *text);
    void (*free_all)(struct curl_slist *list);
} curl;
static void *handle_with_openssl;

static const char *start(void *handle) {
    if (curl.global_init(INIT_ALL)) return "it does not start";
    if (strstr(curl.version(), " OpenSSL/")) handle_with_openssl = handle;
    return NULL;
}

static struct shared_library library = {
    .title = "libcurl",
    .debian = "libcurl4",
    .rhel = "libcurl",
    .files = (const char *const[]){"libcurl.so.4", "libcurl-gnutls.so.4", NULL},
    .functions = (const struct library_function[]){
        {"curl_global_init", &curl.global_init}, {"curl_easy_init", &curl.init},
        {"curl_easy_reset", &curl.reset}, {"curl_easy_cleanup", &curl.cleanup},
        {"curl_easy_setopt", &curl.setopt}, {"curl_easy_perform", &curl.perform},
        {"curl_easy_strerror", &curl.strerror}, {"curl_slist_append", &curl.append},
        {"curl_slist_free_all", &curl.free_all}, {"curl_version", &curl.version}, {NULL},
    },
    .start = start,
};

int web_load(const char **problem) { return library_load(&library, problem); }

void *web_library_with_openssl(void) { return handle_with_openssl; }

enum { TEXT = 8192 };

struct web_session {
    CURL *handle;
    int status;
    char headers[TEXT], error_body[TEXT], problem[256];
    char *room;
    size_t size, count;
    const char *body;
    size_t body_count, sent;
    /// How many bytes the request has moved, and the second in which it moved the last.
    int64_t moved;
    long moved_at, silence_seconds;
    char *authorities;
    int ignores_proxy;
    web_tls_setup tls_setup;
    void *tls;
    int checks_server, checks_host;
};

web_session *web_session_new(void) {
    web_session *session = calloc(1, sizeof *session);
    if (session && (session->handle = curl.init())) return session;
    free(session);
    return NULL;
}

void web_session_free(web_session *session) {
    curl.cleanup(session->handle);
    free(session->authorities);
    free(session);
}

void web_trust(web_session *session, const char *authorities) {
    if (authorities && !session->authorities) session->authorities = strdup(authorities);
}

void web_use_tls(web_session *session, web_tls_setup setup, void *ours, int checks_server, int checks_host) {
    session->tls_setup = setup;
    session->tls = ours;
    session->checks_server = checks_server;
    session->checks_host = checks_host;
}

void web_ignore_proxy(web_session *session, int is_ignored) { session->ignores_proxy = is_ignored; }

const char *web_headers(const web_session *session) { return session->headers; }
const char *web_error_body(const web_session *session) { return session->error_body; }
const char *web_problem(const web_session *session) { return session->problem; }

// MARK: What libcurl calls

/// Appends what fits into a text of TEXT bytes.
static void append(char *text, const char *bytes, size_t count) {
    size_t end = strlen(text), left = TEXT - 1 - end;
    memcpy(text + end, bytes, count < left ? count : left);
    text[end + (count < left ? count : left)] = 0;
}

static size_t take_header(char *bytes, size_t size, size_t number, void *context) {
    web_session *session = context;
    size_t count = size * number;
    // A reply begins anew after 100 Continue, and after that of a proxy.
    if (count > 5 && !memcmp(bytes, "HTTP/", 5)) {
        const char *space = memchr(bytes, ' ', count);
        session->status = space ? atoi(space) : 0;
        session->headers[0] = 0;
    }
    append(session->headers, bytes, count);
    return count;
}

static size_t take_body(char *bytes, size_t size, size_t number, void *context) {
    web_session *session = context;
    size_t count = size * number;
    if (session->status >= 300) {
        append(session->error_body, bytes, count);
    } else {
        if (count > session->size - session->count) return 0;
        memcpy(session->room + session->count, bytes, count);
        session->count += count;
    }
    return count;
}

static size_t give_body(char *room, size_t size, size_t number, void *context) {
    web_session *session = context;
    size_t left = session->body_count - session->sent, count = size * number;
    if (count > left) count = left;
    if (count) memcpy(room, session->body + session->sent, count);
    session->sent += count;
    return count;
}

static int seek_body(void *context, int64_t offset, int origin) {
    web_session *session = context;
    if (origin != SEEK_SET || offset < 0 || (size_t)offset > session->body_count) return 1;
    session->sent = (size_t)offset;
    return 0;
}

static long seconds(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec;
}

/// Ends a request that has been silent for too long; libcurl's own limit cannot be below one byte a second.
static int watch_silence(void *context, int64_t to_receive, int64_t received, int64_t to_send, int64_t sent) {
    (void)to_receive, (void)to_send;
    web_session *session = context;
    if (received + sent != session->moved) {
        session->moved = received + sent;
        session->moved_at = seconds();
    }
    return seconds() - session->moved_at > session->silence_seconds;
}

static int set_up_tls(CURL *handle, void *theirs, void *context) {
    (void)handle;
    web_session *session = context;
    return session->tls_setup(session->tls, theirs) ? OK : SSL_CIPHER;
}

// MARK: Requests

static struct curl_slist *list_headers(const char *lines) {
    // Without it, libcurl waits up to a second for "100 Continue" before it sends a body.
    struct curl_slist *list = curl.append(NULL, "Expect:");
    for (const char *end; (end = strchr(lines, '\n')); lines = end + 1) {
        char *line = strndup(lines, (size_t)(end - lines));
        if (line) list = curl.append(list, line);
        free(line);
    }
    return list;
}

static void prepare_tls(web_session *session) {
    CURL *handle = session->handle;
    curl.setopt(handle, SSLVERSION, (long)TLS_1_2);
    if (session->authorities) curl.setopt(handle, CAINFO, session->authorities);
    if (!session->tls_setup) return;
    curl.setopt(handle, SSL_CTX_FUNCTION, set_up_tls);
    curl.setopt(handle, SSL_CTX_DATA, session);
    curl.setopt(handle, SSL_VERIFYPEER, (long)session->checks_server);
    curl.setopt(handle, SSL_VERIFYHOST, session->checks_host ? 2L : 0L);
    curl.setopt(handle, CAINFO, NULL);
    curl.setopt(handle, CAPATH, NULL);
}

static void prepare(web_session *session, web_timeouts timeouts, const char *method, const char *url) {
    enum { BUFFER = 512 * 1024 };
    CURL *handle = session->handle;
    curl.reset(handle);
    curl.setopt(handle, URL, url);
    curl.setopt(handle, CUSTOMREQUEST, method);
    curl.setopt(handle, PATH_AS_IS, 1L);
    curl.setopt(handle, PROTOCOLS, (long)HTTP_AND_HTTPS);
    curl.setopt(handle, HTTP_VERSION, (long)HTTP_1_1);
    curl.setopt(handle, NOSIGNAL, 1L);
    curl.setopt(handle, BUFFERSIZE, (long)BUFFER);
    curl.setopt(handle, CONNECTTIMEOUT_MS, timeouts.connect_ms);
    curl.setopt(handle, TIMEOUT_MS, timeouts.total_ms);
    curl.setopt(handle, LOW_SPEED_LIMIT, 1000L);
    curl.setopt(handle, LOW_SPEED_TIME, timeouts.stall_seconds);
    session->silence_seconds = timeouts.silence_seconds;
    session->moved = -1;
    curl.setopt(handle, NOPROGRESS, (long)!timeouts.silence_seconds);
    curl.setopt(handle, XFERINFOFUNCTION, watch_silence);
    curl.setopt(handle, XFERINFODATA, session);
    curl.setopt(handle, ERRORBUFFER, session->problem);
    curl.setopt(handle, HEADERFUNCTION, take_header);
    curl.setopt(handle, HEADERDATA, session);
    curl.setopt(handle, WRITEFUNCTION, take_body);
    curl.setopt(handle, WRITEDATA, session);
    prepare_tls(session);
    if (session->ignores_proxy) curl.setopt(handle, NOPROXY, "*");
    if (!strcmp(method, "HEAD")) curl.setopt(handle, NOBODY, 1L);
    if (strcmp(method, "PUT") && strcmp(method, "POST") && strcmp(method, "PATCH")) return;
    curl.setopt(handle, UPLOAD, 1L);
    curl.setopt(handle, UPLOAD_BUFFERSIZE, (long)BUFFER);
    curl.setopt(handle, INFILESIZE_LARGE, (int64_t)session->body_count);
    curl.setopt(handle, READFUNCTION, give_body);
    curl.setopt(handle, READDATA, session);
    curl.setopt(handle, SEEKFUNCTION, seek_body);
    curl.setopt(handle, SEEKDATA, session);
}

static int failure(const web_session *session, int code) {
    switch (code) {
    case SSL_CIPHER:
    case PEER_FAILED_VERIFICATION:
    case CACERT_BADFILE:
    case ISSUER_ERROR: return WEB_UNTRUSTED;
    case WRITE_ERROR: return session->status < 300 ? WEB_TOO_LARGE : WEB_UNREACHABLE;
    default: return WEB_UNREACHABLE;
    }
}

int web_perform(web_session *session, web_timeouts timeouts, const char *method, const char *url,
                const char *headers, const void *body, size_t count, void *room, size_t size,
                size_t *received) {
    session->status = 0;
    session->headers[0] = session->error_body[0] = session->problem[0] = 0;
    session->room = room;
    session->size = size;
    session->count = session->sent = 0;
    session->body = body;
    session->body_count = count;
    struct curl_slist *list = list_headers(headers);
    prepare(session, timeouts, method, url);
    curl.setopt(session->handle, HTTPHEADER, list);
    int code = curl.perform(session->handle);
    curl.free_all(list);
    *received = session->count;
    // A server may refuse a body before it has read it, and close the connection.
    if (code == OK || session->status >= 300) return session->status;
    if (code == ABORTED_BY_CALLBACK)
        snprintf(session->problem, sizeof session->problem, "the server is silent for %ld seconds",
                 timeouts.silence_seconds);
    if (!session->problem[0]) snprintf(session->problem, sizeof session->problem, "%s", curl.strerror(code));
    return failure(session, code);
}
