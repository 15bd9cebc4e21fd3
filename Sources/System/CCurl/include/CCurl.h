#pragma once
// HTTP requests by libcurl behind C. The library is loaded when it is needed: nothing is linked.
#include <stddef.h>

#ifdef __cplusplus
extern "C" {
#endif

/// Whether requests can be made; why not in `problem`. Loads the library once.
int web_load(const char **problem);

/// The handle that dlopen(3) has returned for the library; null if it uses another library than OpenSSL for TLS.
void *web_library_with_openssl(void);

/// Keeps connections open between requests. It belongs to one thread at a time.
typedef struct web_session web_session;

/// Null without memory.
web_session *web_session_new(void);
void web_session_free(web_session *session);

/// How long a request may take.
typedef struct web_timeouts {
    long connect_ms;
    /// The request fails if hardly anything moves for so many seconds.
    long stall_seconds;
    /// The request fails if not a single byte moves for so many seconds. Both limits are off at 0.
    long silence_seconds;
    long total_ms;
} web_timeouts;

/// Why there is no reply.
enum {
    WEB_UNREACHABLE = -1,
    /// The certificate of the server is not trusted, or the file with authorities cannot be read.
    WEB_UNTRUSTED = -2,
    /// The body is larger than the room.
    WEB_TOO_LARGE = -3,
};

/// Makes a request, and returns the status of the reply or one of the negative numbers.
///
/// `headers` has lines such as `name: value`, with a newline after each. `body` is sent with PUT, POST and PATCH. The body of a
/// reply with a status below 300 goes to `room`, and `received` says how much it was.
int web_perform(web_session *session, web_timeouts timeouts, const char *method, const char *url,
                const char *headers, const void *body, size_t count, void *room, size_t size,
                size_t *received);

/// Trusts the authorities in this PEM file in later requests, not those that the system trusts. Null changes nothing.
void web_trust(web_session *session, const char *authorities);

/// Changes the context of OpenSSL with which libcurl is about to connect. Returns 0 if it cannot.
typedef int (*web_tls_setup)(void *ours, void *theirs);

/// Lets `setup` decide whom later requests trust. libcurl must use OpenSSL. `ours` must outlive the
/// session.
void web_use_tls(web_session *session, web_tls_setup setup, void *ours, int checks_server, int checks_host);

/// Whether later requests go to the server itself, even if there is a proxy.
void web_ignore_proxy(web_session *session, int is_ignored);

// These tell of the last request, and hold until the next one.

/// The lines of the reply's head.
const char *web_headers(const web_session *session);
/// The beginning of the body of a reply with a status of 300 or more.
const char *web_error_body(const web_session *session);
/// Why there is no reply, in the words of libcurl.
const char *web_problem(const web_session *session);

#ifdef __cplusplus
}
#endif
