#include "CHttp.h"
#include "microhttpd.h"

#include <dlfcn.h>
#include <pthread.h>

struct microhttpd mhd;
static bool is_loaded;

static void load(void) {
    void *library = dlopen("libmicrohttpd.so.12", RTLD_NOW | RTLD_LOCAL);
    if (!library)
        return;
#define FIND(member, name) (*(void **)&mhd.member = dlsym(library, name))
    is_loaded = FIND(start, "MHD_start_daemon") && FIND(stop, "MHD_stop_daemon") &&
                FIND(response, "MHD_create_response_from_buffer") &&
                FIND(stream, "MHD_create_response_from_callback") && FIND(header, "MHD_add_response_header") &&
                FIND(queue, "MHD_queue_response") && FIND(destroy, "MHD_destroy_response") &&
                FIND(fields, "MHD_get_connection_values") && FIND(info, "MHD_get_connection_info") &&
                FIND(suspend, "MHD_suspend_connection") && FIND(resume, "MHD_resume_connection");
    FIND(ask_for_certificate, "gnutls_certificate_server_set_request");
    FIND(certificates, "gnutls_certificate_get_peers");
    FIND(make_credentials, "gnutls_certificate_allocate_credentials");
    FIND(free_credentials, "gnutls_certificate_free_credentials");
    FIND(set_key, "gnutls_certificate_set_x509_key_mem");
    FIND(use_credentials, "gnutls_credentials_set");
#undef FIND
    // cppcheck-suppress resourceLeak ; the library stays loaded
}

int http_load(const char **problem) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, load);
    if (!is_loaded)
        *problem = "libmicrohttpd.so.12 cannot be loaded";
    return is_loaded;
}
