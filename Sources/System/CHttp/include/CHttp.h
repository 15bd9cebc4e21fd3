#pragma once
// libmicrohttpd behind C: loaded when a server is asked for, since it brings GnuTLS with it.
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/// A server on one socket, with a thread of its own.
typedef struct http_server http_server;
/// The connection of a client.
typedef struct http_connection http_connection;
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
    /// The client's IP address, as text.
    const char *peer;
    /// The client's certificates in DER, its own first. It has the key of that one; nothing else was checked.
    const unsigned char *certificates;
    size_t certificates_size;
} http_head;

/// What `converse` returns, and `read` in the place of a size.
enum { HTTP_MORE = 1, HTTP_LATER = 0, HTTP_END = -1, HTTP_BROKEN = -2 };

/// The steps of a request, on the server's thread. What `begin` returns is passed to the others.
///
/// A step that has no result yet suspends the connection, and is asked again after `http_wake`.
typedef struct {
    /// A connection was opened (1) or closed (-1).
    void (*count)(void *context, int change);
    /// A handshake is about to begin; it may call `http_replace_key`.
    void (*renew)(void *context, http_server *server);
    /// The head is valid during the call.
    void *(*begin)(void *context, http_connection *connection, http_head head);
    /// Whether the body may come.
    bool (*takes_body)(void *exchange);
    /// Whether the answer comes in the place of `100 Continue`; the connection then ends behind it.
    bool (*skips_body)(void *exchange);
    /// Whether `converse` takes the place of `receive` and `answer`.
    bool (*is_duplex)(void *exchange);
    /// Brings new bytes of the body, if there are any, and answers by `http_send`. `HTTP_END` closes the connection.
    long (*converse)(void *exchange, http_connection *connection, const void *bytes, size_t count, bool is_last);
    /// Brings the next piece of the body. Returns false to have the connection closed.
    bool (*receive)(void *exchange, const void *bytes, size_t count);
    /// Follows the last piece. Returns whether it has filled the reply.
    bool (*answer)(void *exchange, http_reply *reply);
    /// Writes the next bytes of a streamed answer, and returns how many.
    long (*read)(void *exchange, void *room, size_t size);
    /// The server stops: from now on each step must have a result.
    void (*give_up)(void *exchange);
    /// Comes last, also if the client has left or the server stops.
    void (*end)(void *exchange);
} http_handler;

/// Whether a server could be started; why not in `problem`. What it loads is loaded once.
int http_load(const char **problem);

/// Serves the connections of a listening socket, which is the server's from now on, whatever comes.
/// With a private key and its certificates, both PEM, it speaks HTTPS as GnuTLS's `priorities` allow; clients that it
/// asks for a certificate need not have one. Null where that cannot be, with why in `problem`.
///
/// Beyond `connections`, each new one closes the one that has gone longest without a request and is not suspended.
http_server *http_start(int listener, unsigned connections, http_handler handler, void *context,
                        const char *key, const char *certificates, const char *priorities,
                        bool asks_for_certificate, const char **problem);

/// Whether GnuTLS can use a key and its certificates, both PEM; the library must be loaded.
bool http_accepts_key(const char *key, const char *certificates);

/// Gives new connections such a key; only `renew` may call it. False if the old one stays.
bool http_replace_key(http_server *server, const char *key, const char *certificates);

/// Ends the suspended requests, and takes no more connections; when it returns nobody is being answered.
void http_stop(http_server *server);

/// Fills an answer; the type is copied, and the bytes must stay until the exchange has ended.
void http_fill(http_reply *reply, unsigned status, const char *type, const void *bytes,
               size_t count);

/// Fills an answer whose bytes come from `read`; with the size `UINT64_MAX` they are sent in chunks.
void http_stream(http_reply *reply, unsigned status, const char *type, uint64_t size);

/// Adds a header to an answer that is filled; both texts are copied.
void http_add_header(http_reply *reply, const char *name, const char *value);

/// Writes past the library, which answers only after the whole body; only `converse` may call it.
/// Returns how many bytes were taken, `HTTP_LATER` or `HTTP_BROKEN`. The next call must begin with the rest.
long http_send(http_connection *connection, const void *bytes, size_t count);

/// Whether the socket has more unread bytes than the framing of chunks and of TLS takes.
bool http_has_input(http_connection *connection);

/// Keeps a connection for `http_wake`, until `http_release`; both may be called on any thread.
void http_retain(http_connection *connection);
void http_release(http_connection *connection);

/// Has the step that waits asked again; for any thread, also after the connection has closed or its server has stopped.
void http_wake(http_connection *connection);

/// Whether the client has closed its side, which the library does not notice on a suspended connection; for any thread.
bool http_has_left(http_connection *connection);

#ifdef __cplusplus
}
#endif
