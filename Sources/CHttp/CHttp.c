#include "CHttp.h"

#include <dlfcn.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

// What we need of <microhttpd.h> (the ABI of libmicrohttpd.so.12), so that nothing has to be
// installed to build a broker.

struct MHD_Daemon;
struct MHD_Connection;
struct MHD_Response;

typedef int (*access_handler)(void *context, struct MHD_Connection *connection, const char *url,
                              const char *method, const char *version, const char *upload,
                              size_t *upload_size, void **request);
typedef int (*field_handler)(void *context, int kind, const char *name, const char *value);

enum { TLS = 2, INTERNAL_POLLING_THREAD = 8, POLL = 64, ITC = 1024 };
enum { OPTION_END = 0, OPTION_CONNECTION_LIMIT = 2, OPTION_CONNECTION_TIMEOUT = 3,
       OPTION_NOTIFY_COMPLETED = 4,
       OPTION_HTTPS_KEY = 8, OPTION_HTTPS_CERTIFICATES = 9, OPTION_HTTPS_PRIORITIES = 11,
       OPTION_LISTEN_SOCKET = 12, OPTION_UNESCAPE = 16 };
enum { MUST_FREE = 1 };
enum { HEADER_KIND = 1, QUERY_KIND = 8 };
enum { UNAUTHORIZED = 401 };
enum { TIMEOUT_SECONDS = 30 };

/// The functions of the library, once it is loaded; set before any server is, and never again.
static struct {
    struct MHD_Daemon *(*start)(unsigned flags, uint16_t port, void *accept, void *accept_context,
                                access_handler handler, void *context, ...);
    void (*stop)(struct MHD_Daemon *daemon);
    struct MHD_Response *(*response)(size_t size, void *buffer, int mode);
    int (*header)(struct MHD_Response *response, const char *name, const char *value);
    int (*queue)(struct MHD_Connection *connection, unsigned status, struct MHD_Response *response);
    void (*destroy)(struct MHD_Response *response);
    int (*fields)(struct MHD_Connection *connection, int kind, field_handler handler,
                  void *context);
} mhd;

struct http_server {
    struct MHD_Daemon *daemon;
    http_handler handler;
    void *context;
};

struct http_reply {
    unsigned status;
    char type[64];
    void *body;
    size_t count;
};

void http_fill(http_reply *reply, unsigned status, const char *type, const void *bytes,
               size_t count) {
    void *body = malloc(count ? count : 1);
    if (!body) return;
    if (count) memcpy(body, bytes, count);
    free(reply->body);
    *reply = (http_reply){status, "", body, count};
    strncpy(reply->type, type, sizeof reply->type - 1);
}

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

static void *begin(const http_server *server, struct MHD_Connection *connection,
                   const char *method, const char *path) {
    http_head head = {method, path, list_fields(connection, QUERY_KIND),
                      list_fields(connection, HEADER_KIND)};
    void *exchange =
        head.query.items && head.headers.items ? server->handler.begin(server->context, head) : NULL;
    free(head.query.items);
    free(head.headers.items);
    return exchange;
}

static void complete(void *context, struct MHD_Connection *connection, void **request, int reason) {
    (void)connection, (void)reason;
    const http_server *server = context;
    if (*request) server->handler.end(*request);
    *request = NULL;
}

static size_t keep_escapes(void *context, struct MHD_Connection *connection, char *text) {
    (void)context, (void)connection;
    return strlen(text);
}

static int handle(void *context, struct MHD_Connection *connection, const char *url,
                  const char *method, const char *version, const char *upload,
                  size_t *upload_size, void **request) {
    (void)version;
    const http_server *server = context;
    // The first call brings the head, the next ones the body, and the last one nothing.
    if (!*request) return (*request = begin(server, connection, method, url)) != NULL;
    if (*upload_size) {
        server->handler.receive(*request, upload, *upload_size);
        *upload_size = 0;
        return 1;
    }
    http_reply reply = {500, "text/plain", NULL, 0};
    server->handler.answer(*request, &reply);
    if (!reply.body && !(reply.body = malloc(1))) return 0;
    struct MHD_Response *response = mhd.response(reply.count, reply.body, MUST_FREE);
    if (!response) return free(reply.body), 0;
    mhd.header(response, "Content-Type", reply.type);
    if (reply.status == UNAUTHORIZED)
        mhd.header(response, "WWW-Authenticate", "Basic realm=\"strom\", charset=\"UTF-8\"");
    int result = mhd.queue(connection, reply.status, response);
    mhd.destroy(response);
    return result;
}

static void load(void) {
    void *library = dlopen("libmicrohttpd.so.12", RTLD_NOW | RTLD_LOCAL);
    if (!library) return;
    *(void **)&mhd.start = dlsym(library, "MHD_start_daemon");
    *(void **)&mhd.stop = dlsym(library, "MHD_stop_daemon");
    *(void **)&mhd.response = dlsym(library, "MHD_create_response_from_buffer");
    *(void **)&mhd.header = dlsym(library, "MHD_add_response_header");
    *(void **)&mhd.queue = dlsym(library, "MHD_queue_response");
    *(void **)&mhd.destroy = dlsym(library, "MHD_destroy_response");
    *(void **)&mhd.fields = dlsym(library, "MHD_get_connection_values");
}

int http_load(const char **problem) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, load);
    if (mhd.start && mhd.stop && mhd.response && mhd.header && mhd.queue && mhd.destroy &&
        mhd.fields)
        return 1;
    *problem = "libmicrohttpd.so.12 cannot be loaded";
    return 0;
}

http_server *http_start(int listener, unsigned connections, http_handler handler, void *context,
                        const char *key, const char *certificates, const char *priorities,
                        const char **problem) {
    http_server *server = calloc(1, sizeof *server);
    if (!server) {
        *problem = "there is no memory for it";
    } else if (http_load(problem)) {
        server->handler = handler;
        server->context = context;
        // Not with epoll: there the library misses the end of a client that comes together with a part of
        // a request, and keeps its place until the time is up.
        server->daemon = mhd.start(
            INTERNAL_POLLING_THREAD | POLL | ITC | (key ? TLS : 0), 0, NULL, NULL, handle, server,
            OPTION_LISTEN_SOCKET, listener, OPTION_CONNECTION_LIMIT, connections,
            OPTION_CONNECTION_TIMEOUT, (unsigned)TIMEOUT_SECONDS,
            OPTION_NOTIFY_COMPLETED, complete, server, OPTION_UNESCAPE, keep_escapes, NULL,
            // What follows the end is not read.
            key ? OPTION_HTTPS_KEY : OPTION_END, key, OPTION_HTTPS_CERTIFICATES, certificates,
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
    mhd.stop(server->daemon);
    free(server);
}
