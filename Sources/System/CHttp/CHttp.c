#include "CHttp.h"
#include "connections.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { TIMEOUT_SECONDS = 30 };
/// The library takes so many connections more while others close to make room for them.
enum { SPARE_CONNECTIONS = 16 };
enum { STREAM_BLOCK = 16 << 10 };

struct http_server {
    struct MHD_Daemon *daemon;
    http_handler handler;
    void *context;
    bool uses_tls, asks_for_certificate;
    /// Null until the key of the start is replaced.
    http_credentials *credentials;
    http_connections connections;
};

// MARK: Waiting

/// Follows a step that has no result yet. Returns whether the step is to be asked again at once.
static bool asks_again(http_connection *connection) {
    http_suspension suspension = http_connection_suspend(connection);
    if (suspension == STOPPING) connection->handler->give_up(connection->exchange);
    return suspension != SUSPENDED;
}

// MARK: Answers

struct http_reply {
    http_connection *connection;
    unsigned status;
    /// Null without memory.
    struct MHD_Response *response;
};

static void set_reply(http_reply *reply, unsigned status, const char *type,
                      struct MHD_Response *response) {
    reply->status = status;
    reply->response = response;
    if (!response) return;
    mhd.header(response, "Content-Type", type);
}

void http_fill(http_reply *reply, unsigned status, const char *type, const void *bytes,
               size_t count) {
    set_reply(reply, status, type, mhd.response(count, (void *)bytes, PERSISTENT));
}

static ssize_t read_stream(void *context, uint64_t position, char *room, size_t size) {
    (void)position;
    http_connection *connection = context;
    long count;
    do count = connection->handler->read(connection->exchange, room, size);
    while (count == HTTP_LATER && asks_again(connection));
    return count;
}

void http_stream(http_reply *reply, unsigned status, const char *type, uint64_t size) {
    set_reply(reply, status, type,
              mhd.stream(size, STREAM_BLOCK, read_stream, reply->connection, NULL));
}

void http_add_header(http_reply *reply, const char *name, const char *value) {
    if (reply->response) mhd.header(reply->response, name, value);
}

static int answer(http_connection *connection) {
    http_reply reply = {connection, 0, NULL};
    while (!connection->handler->answer(connection->exchange, &reply))
        if (!asks_again(connection)) return 1;
    if (!reply.response) return 0;
    int result = mhd.queue(connection->library, reply.status, reply.response);
    mhd.destroy(reply.response);
    return result;
}

// MARK: Requests

static int add_field(void *context, int kind, const char *name, const char *value) {
    (void)kind;
    http_fields *fields = context;
    fields->items[fields->count++] = (http_field){name ? name : "", value ? value : ""};
    return 1;
}

/// Lists the fields of a kind; `items` is null without memory. The library's buffer bounds their number.
static http_fields list_fields(struct MHD_Connection *connection, int kind) {
    size_t count = (size_t)mhd.fields(connection, kind, NULL, NULL);
    http_fields fields = {calloc(count + 1, sizeof(http_field)), 0};
    if (fields.items) mhd.fields(connection, kind, add_field, &fields);
    return fields;
}

/// The certificates of a client, one after the other; null if it has sent none.
static unsigned char *copy_certificates(struct MHD_Connection *connection, size_t *size) {
    unsigned count = 0;
    const gnutls_datum *all =
        mhd.certificates(mhd.info(connection, INFO_TLS_SESSION)->pointer, &count);
    size_t total = 0;
    for (unsigned i = 0; all && i < count; i++) total += all[i].size;
    unsigned char *bytes = total ? malloc(total) : NULL;
    for (unsigned i = 0; bytes && i < count; i++) {
        memcpy(bytes + *size, all[i].bytes, all[i].size);
        *size += all[i].size;
    }
    return bytes;
}

static void *begin(const http_server *server, http_connection *connection, const char *method,
                   const char *path) {
    struct MHD_Connection *library = connection->library;
    size_t size = 0;
    unsigned char *chain = server->asks_for_certificate ? copy_certificates(library, &size) : NULL;
    http_head head = {method, path, list_fields(library, QUERY_KIND),
                      list_fields(library, HEADER_KIND), connection->peer, chain, size};
    http_connection_use(connection);
    connection->takes_body = false;
    if (head.query.items && head.headers.items)
        connection->exchange = server->handler.begin(server->context, connection, head);
    free(head.query.items);
    free(head.headers.items);
    free(chain);
    return connection->exchange;
}

static void complete(void *context, struct MHD_Connection *library, void **request, int reason) {
    (void)context, (void)library, (void)reason;
    http_connection *connection = *request;
    if (!connection) return;
    connection->handler->end(connection->exchange);
    *request = connection->exchange = NULL;
    http_connection_use(connection);
}

static size_t keep_escapes(void *context, struct MHD_Connection *connection, char *text) {
    (void)context, (void)connection;
    return strlen(text);
}

/// A piece stays with the library while the step waits: after a wake, the library calls only if it has one.
static int converse(http_connection *connection, const char *piece, size_t *size) {
    long step;
    do {
        size_t old = connection->repeated;
        connection->repeated = *size;
        step = connection->handler->converse(connection->exchange, connection, *size ? piece + old : NULL, *size - old,
                                             !*size);
    } while (step == HTTP_LATER && asks_again(connection));
    if (step != HTTP_LATER)
        *size = connection->repeated = 0;
    return step != HTTP_END;
}

/// The first call brings the head, the next ones the body, and the last one nothing. A call that has suspended the
/// connection is repeated.
static int handle(void *context, struct MHD_Connection *library, const char *url,
                  const char *method, const char *version, const char *upload,
                  size_t *upload_size, void **request) {
    (void)version;
    http_connection *connection = mhd.info(library, INFO_CONTEXT)->pointer;
    if (!*request && !(connection && begin(context, connection, method, url))) return 0;
    *request = connection;
    if (!connection->takes_body) {
        do connection->takes_body = connection->handler->takes_body(connection->exchange);
        while (!connection->takes_body && asks_again(connection));
        bool is_over = connection->takes_body && connection->handler->skips_body(connection->exchange);
        return is_over ? answer(connection) : 1;
    }
    if (connection->handler->is_duplex(connection->exchange))
        return converse(connection, upload, upload_size);
    if (!*upload_size) return answer(connection);
    bool goes_on = connection->handler->receive(connection->exchange, upload, *upload_size);
    *upload_size = 0;
    return goes_on;
}

// MARK: Servers

bool http_accepts_key(const char *key, const char *certificates) {
    http_credentials *credentials = http_credentials_make(key, certificates);
    bool is_made = credentials != NULL;
    http_credentials_release(credentials);
    return is_made;
}

bool http_replace_key(http_server *server, const char *key, const char *certificates) {
    http_credentials *credentials = http_credentials_make(key, certificates);
    if (!credentials) return false;
    http_credentials_release(server->credentials);
    server->credentials = credentials;
    return true;
}

static void prepare_handshake(http_server *server, http_connection *connection) {
    void *session = mhd.info(connection->library, INFO_TLS_SESSION)->pointer;
    connection->session = session;
    server->handler.renew(server->context, server);
    if (server->credentials)
        connection->credentials = http_credentials_use(server->credentials, session);
    if (server->asks_for_certificate) mhd.ask_for_certificate(session, CERTIFICATE_REQUESTED);
}

static void notice(void *context, struct MHD_Connection *library, void **own, int event) {
    http_server *server = context;
    http_connection *connection = *own;
    if (event == CONNECTION_STARTED) {
        if (!(*own = connection = http_connection_open(&server->connections, library))) return;
        connection->handler = &server->handler;
        server->handler.count(server->context, 1);
        if (server->uses_tls) prepare_handshake(server, connection);
    } else if (connection) {
        http_credentials_release(connection->credentials);
        http_connection_close(connection);
        server->handler.count(server->context, -1);
    }
}

http_server *http_start(int listener, unsigned connections, http_handler handler, void *context,
                        const char *key, const char *certificates, const char *priorities,
                        bool asks_for_certificate, const char **problem) {
    http_server *server = calloc(1, sizeof *server);
    if (!server) {
        *problem = "there is no memory for it";
    } else if (http_load(problem)) {
        server->handler = handler;
        server->context = context;
        server->uses_tls = key != NULL;
        server->asks_for_certificate =
            key && asks_for_certificate && mhd.ask_for_certificate && mhd.certificates;
        server->connections.most = connections;
        TAILQ_INIT(&server->connections.open);
        // Not with epoll: there the library misses the end of a client that comes together with a part of
        // a request, and keeps its place until the time is up.
        server->daemon = mhd.start(
            INTERNAL_POLLING_THREAD | POLL | ITC | SUSPEND_RESUME | (key ? TLS : 0), 0, NULL,
            NULL, handle, server, OPTION_LISTEN_SOCKET, listener,
            OPTION_CONNECTION_LIMIT, connections + SPARE_CONNECTIONS,
            OPTION_CONNECTION_TIMEOUT, (unsigned)TIMEOUT_SECONDS,
            OPTION_NOTIFY_CONNECTION, notice, server,
            OPTION_NOTIFY_COMPLETED, complete, NULL, OPTION_UNESCAPE, keep_escapes, NULL,
            // What follows the end is not read.
            key ? OPTION_HTTPS_KEY : OPTION_END, key,
            OPTION_HTTPS_CERTIFICATES, certificates,
            OPTION_HTTPS_PRIORITIES, priorities, OPTION_END);
        if (server->daemon) return server;
        *problem = key ? "libmicrohttpd does not start with this certificate and these cipher suites"
                       : "libmicrohttpd does not start";
    }
    free(server);
    close(listener);
    return NULL;
}

void http_stop(http_server *server) {
    http_connections_stop(&server->connections);
    mhd.stop(server->daemon);
    http_credentials_release(server->credentials);
    free(server);
}
