#pragma once
// What we need of <microhttpd.h> (the ABI of libmicrohttpd.so.12) and of its GnuTLS, so that nothing has to be
// installed to build a broker.
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

struct MHD_Daemon;
struct MHD_Connection;
struct MHD_Response;

typedef int (*access_handler)(void *context, struct MHD_Connection *connection, const char *url, const char *method,
                              const char *version, const char *upload, size_t *upload_size, void **request);
typedef int (*field_handler)(void *context, int kind, const char *name, const char *value);
typedef ssize_t (*content_reader)(void *context, uint64_t position, char *room, size_t size);

typedef union {
    int descriptor;
    void *pointer;
} connection_info;

typedef struct {
    unsigned char *bytes;
    unsigned size;
} gnutls_datum;

enum { TLS = 2, INTERNAL_POLLING_THREAD = 8, POLL = 64, ITC = 1024, SUSPEND_RESUME = 8192 };
enum {
    OPTION_END = 0,
    OPTION_CONNECTION_LIMIT = 2,
    OPTION_CONNECTION_TIMEOUT = 3,
    OPTION_NOTIFY_COMPLETED = 4,
    OPTION_HTTPS_KEY = 8,
    OPTION_HTTPS_CERTIFICATES = 9,
    OPTION_HTTPS_PRIORITIES = 11,
    OPTION_LISTEN_SOCKET = 12,
    OPTION_UNESCAPE = 16,
    OPTION_NOTIFY_CONNECTION = 27
};
enum { INFO_ADDRESS = 2, INFO_TLS_SESSION = 3, INFO_DESCRIPTOR = 6, INFO_CONTEXT = 7 };
enum { CONNECTION_STARTED = 0 };
enum { PERSISTENT = 0 };
enum { HEADER_KIND = 1, QUERY_KIND = 8 };
enum { CERTIFICATE_REQUESTED = 1, CERTIFICATE_CREDENTIALS = 1, PEM_FORMAT = 1 };
enum { TLS_AGAIN = -28, TLS_INTERRUPTED = -52 };

/// The functions of the library, once it is loaded; set before any server is, and never again.
extern struct microhttpd {
    struct MHD_Daemon *(*start)(unsigned flags, uint16_t port, void *accept, void *accept_context,
                                access_handler handler, void *context, ...);
    void (*stop)(struct MHD_Daemon *daemon);
    struct MHD_Response *(*response)(size_t size, void *buffer, int mode);
    struct MHD_Response *(*stream)(uint64_t size, size_t block, content_reader reader, void *context,
                                   void (*release)(void *));
    int (*header)(struct MHD_Response *response, const char *name, const char *value);
    int (*queue)(struct MHD_Connection *connection, unsigned status, struct MHD_Response *response);
    void (*destroy)(struct MHD_Response *response);
    int (*fields)(struct MHD_Connection *connection, int kind, field_handler handler, void *context);
    const connection_info *(*info)(struct MHD_Connection *connection, int kind, ...);
    void (*suspend)(struct MHD_Connection *connection);
    void (*resume)(struct MHD_Connection *connection);
    /// These are GnuTLS's, and null if the library was built without it.
    void (*ask_for_certificate)(void *session, int how);
    const gnutls_datum *(*certificates)(void *session, unsigned *count);
    int (*make_credentials)(void **credentials);
    void (*free_credentials)(void *credentials);
    int (*set_key)(void *credentials, const gnutls_datum *certificates, const gnutls_datum *key, int format);
    int (*use_credentials)(void *session, int kind, void *credentials);
    ssize_t (*send)(void *session, const void *bytes, size_t count);
} mhd;
