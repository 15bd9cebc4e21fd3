#pragma once
// libmicrohttpd behind C: loaded when a server is asked for, since it brings GnuTLS with it.
#include <stddef.h>

#ifdef __cplusplus
extern "C" {
#endif

/// A server on one socket, with a thread of its own.
typedef struct http_server http_server;
/// An answer that is being made.
typedef struct http_reply http_reply;

/// A header, or an argument of the query.
typedef struct {
    const char *name;
    const char *value;
} http_field;

typedef struct {
    http_field *items;
    size_t count;
} http_fields;

/// What a request has before its body. Percent signs are not decoded, so that `%2F` differs from a slash.
typedef struct {
    const char *method;
    const char *path;
    http_fields query;
    http_fields headers;
} http_head;

/// The steps of a request, on the server's thread. What `begin` returns is passed to the others.
typedef struct {
    /// The head is valid during the call.
    void *(*begin)(void *context, http_head head);
    /// Brings the next piece of the body.
    void (*receive)(void *exchange, const void *bytes, size_t count);
    /// Follows the last piece. What it does not fill is answered with 500.
    void (*answer)(void *exchange, http_reply *reply);
    /// Comes last, also if the client has left or the server stops.
    void (*end)(void *exchange);
} http_handler;

/// Whether a server could be started; why not in `problem`. What it loads is loaded once.
int http_load(const char **problem);

/// Serves the connections of a listening socket, which is the server's from now on, whatever comes.
/// With a private key and its certificates, both PEM, it speaks HTTPS as GnuTLS's `priorities` allow. Null where
/// that cannot be, with why in `problem`.
http_server *http_start(int listener, unsigned connections, http_handler handler, void *context,
                        const char *key, const char *certificates, const char *priorities,
                        const char **problem);

/// Takes no more connections; when it returns nobody is being answered.
void http_stop(http_server *server);

/// Fills an answer; the bytes are copied, and so is the type (of 63 letters at most).
void http_fill(http_reply *reply, unsigned status, const char *type, const void *bytes,
               size_t count);

#ifdef __cplusplus
}
#endif
