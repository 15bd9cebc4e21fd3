#define _GNU_SOURCE
#include "COpenSSL.h"
#include "openssl.h"

#include <string.h>
#include <time.h>

enum { CTRL_MODE = 33, CTRL_SET_READ_AHEAD = 41, CTRL_SET_SESSION_CACHE = 44,
       CTRL_SET_OLDEST = 123, CTRL_SET_NEWEST = 124 };
enum { MODE_PARTIAL_WRITE = 1, MODE_MOVING_BUFFER = 2, MODE_RELEASE_BUFFERS = 16 };
enum { VERIFY_PEER = 1, VERIFY_REQUIRED = 2 };
enum { CRL_CHECK = 0x4, CRL_CHECK_ALL = 0x8, PARTIAL_CHAIN = 0x80000 };
enum { NO_CRL = 3 };
static const uint64_t IGNORE_UNEXPECTED_END = 1 << 7, NO_COMPRESSION = 1 << 17,
                      SERVER_CHOOSES_CIPHER = 1 << 22, NO_RENEGOTIATION = 1 << 30;

/// An authority without a revocation list has revoked nothing.
static int verify(int is_valid, X509_STORE_CTX *check) {
    if (is_valid || openssl.X509_STORE_CTX_get_error(check) != NO_CRL) return is_valid;
    openssl.X509_STORE_CTX_set_error(check, 0);
    return 1;
}

tls_context *tls_context_new(int is_server) {
    openssl.ERR_clear_error();
    SSL_CTX *context =
        openssl.SSL_CTX_new(is_server ? openssl.TLS_server_method() : openssl.TLS_client_method());
    if (!context) return NULL;
    openssl.SSL_CTX_ctrl(context, CTRL_MODE,
                         MODE_PARTIAL_WRITE | MODE_MOVING_BUFFER | MODE_RELEASE_BUFFERS, NULL);
    openssl.SSL_CTX_ctrl(context, CTRL_SET_READ_AHEAD, 1, NULL);
    // Clients keep their sessions themselves (tickets): here they would take memory for each.
    openssl.SSL_CTX_ctrl(context, CTRL_SET_SESSION_CACHE, 0, NULL);
    openssl.SSL_CTX_set_num_tickets(context, 1);
    if (is_server) tls_limit_tickets(context);
    openssl.SSL_CTX_set_session_id_context(context, (const unsigned char *)"strom", 5);
    // Many clients just close the socket. Frames have a size, so none can be cut short unnoticed.
    openssl.SSL_CTX_set_options(context, IGNORE_UNEXPECTED_END | NO_COMPRESSION |
                                             SERVER_CHOOSES_CIPHER | NO_RENEGOTIATION);
    tls_set_versions(context, 12, 13);
    // As in Java, each trusted certificate is the end of a chain, also one that another authority has signed.
    openssl.X509_STORE_set_flags(openssl.SSL_CTX_get_cert_store(context), PARTIAL_CHAIN);
    openssl.SSL_CTX_set_verify(context, is_server ? 0 : VERIFY_PEER, verify);
    return context;
}

void tls_context_free(tls_context *context) { openssl.SSL_CTX_free(context); }

void tls_set_versions(tls_context *context, int oldest, int newest) {
    openssl.SSL_CTX_ctrl(context, CTRL_SET_OLDEST, 0x0301 + oldest - 10, NULL);
    openssl.SSL_CTX_ctrl(context, CTRL_SET_NEWEST, 0x0301 + newest - 10, NULL);
}

void tls_ask_for_certificate(tls_context *context, int is_required) {
    openssl.SSL_CTX_set_verify(context, VERIFY_PEER | (is_required ? VERIFY_REQUIRED : 0), verify);
}

void tls_trust_all(tls_context *context) { openssl.SSL_CTX_set_verify(context, 0, NULL); }

void tls_trust_system(tls_context *context) { openssl.SSL_CTX_set_default_verify_paths(context); }

int64_t tls_expiry(const X509 *certificate) {
    struct tm parts = {0};
    if (!certificate ||
        !openssl.ASN1_TIME_to_tm(openssl.X509_get0_notAfter(certificate), &parts))
        return 0;
    return timegm(&parts);
}

int64_t tls_own_expiry(const tls_context *context) {
    return tls_expiry(openssl.SSL_CTX_get0_certificate(context));
}

size_t tls_subject(const X509 *certificate, void *room, size_t size) {
    if (!certificate) return 0;
    X509_NAME *name = openssl.X509_get_subject_name(certificate);
    int count = openssl.i2d_X509_NAME(name, NULL);
    unsigned char *end = room;
    if (count > 0 && (size_t)count <= size) openssl.i2d_X509_NAME(name, &end);
    return count > 0 ? (size_t)count : 0;
}

size_t tls_own_subject(const tls_context *context, void *room, size_t size) {
    return tls_subject(openssl.SSL_CTX_get0_certificate(context), room, size);
}

// MARK: Ciphers

int tls_set_ciphers(tls_context *context, const char *older, const char *newer) {
    openssl.ERR_clear_error();
    if (!openssl.SSL_CTX_set_ciphersuites(context, newer)) return 0;
    return !*older || openssl.SSL_CTX_set_cipher_list(context, older);
}

const char *tls_cipher_name(const char *standard_name) {
    SSL_CTX *all = openssl.SSL_CTX_new(openssl.TLS_server_method());
    if (!all) return NULL;
    openssl.SSL_CTX_set_cipher_list(all, "ALL:@SECLEVEL=0");
    STACK *ciphers = openssl.SSL_CTX_get_ciphers(all);
    const char *name = NULL;
    for (int i = 0; !name && i < openssl.OPENSSL_sk_num(ciphers); i++) {
        const SSL_CIPHER *cipher = openssl.OPENSSL_sk_value(ciphers, i);
        const char *own = openssl.SSL_CIPHER_get_name(cipher);
        const char *standard = openssl.SSL_CIPHER_standard_name(cipher);
        if (!strcmp(own, standard_name) || (standard && !strcmp(standard, standard_name)))
            name = own;
    }
    openssl.SSL_CTX_free(all);
    return name;
}

// MARK: Keys and certificates

/// Gives a password to OpenSSL, which must not ask for one at the terminal.
static int give_password(char *room, int size, int is_writing, void *context) {
    (void)is_writing;
    const char *password = context;
    size_t count = password ? strlen(password) : 0;
    if (!count || count > (size_t)size) return -1;
    memcpy(room, password, count);
    return (int)count;
}

static int contains(const void *bytes, size_t count, const char *text) {
    return memmem(bytes, count, text, strlen(text)) != NULL;
}

static int is_pem(const void *bytes, size_t count) { return contains(bytes, count, "-----BEGIN "); }

static int is_der(const unsigned char *bytes, size_t count) { return count > 4 && bytes[0] == 0x30; }

static tls_flaw unknown_format(const unsigned char *bytes, size_t count) {
    static const unsigned char jks[] = {0xfe, 0xed, 0xfe, 0xed}, jceks[] = {0xce, 0xce, 0xce, 0xce};
    int is_java = count > 4 && (!memcmp(bytes, jks, 4) || !memcmp(bytes, jceks, 4));
    return is_java ? TLS_JAVA_FORMAT : TLS_UNKNOWN_FORMAT;
}

/// All certificates of a PEM text.
static STACK *read_certificates(const void *bytes, size_t count) {
    STACK *all = openssl.OPENSSL_sk_new_null();
    BIO *stream = openssl.BIO_new_mem_buf(bytes, (int)count);
    X509 *next;
    while (all && stream && (next = openssl.PEM_read_bio_X509(stream, NULL, give_password, NULL)))
        openssl.OPENSSL_sk_push(all, next);
    openssl.BIO_free(stream);
    openssl.ERR_clear_error();
    return all;
}

static void free_certificates(STACK *all) {
    openssl.OPENSSL_sk_pop_free(all, (void (*)(void *))openssl.X509_free);
}

/// What a key store or two PEM texts hold.
struct identity {
    EVP_PKEY *key;
    /// The one that comes with the key in PKCS#12; null in PEM.
    X509 *certificate;
    STACK *others;
};

static void free_identity(struct identity *identity) {
    openssl.EVP_PKEY_free(identity->key);
    openssl.X509_free(identity->certificate);
    free_certificates(identity->others);
}

/// Reads PKCS#12, also with the old algorithms of Java 8, for which OpenSSL has a provider of its own.
static tls_flaw read_pkcs12(const unsigned char *bytes, size_t count, const char *password,
                            struct identity *identity) {
    enum { LIBRARY = 35, WRONG_MAC = 113 };
    openssl.ERR_clear_error();
    PKCS12 *store = openssl.d2i_PKCS12(NULL, &bytes, (long)count);
    if (!store) return TLS_UNKNOWN_FORMAT;
    int is_read = openssl.PKCS12_parse(store, password, &identity->key, &identity->certificate,
                                       &identity->others);
    unsigned long error = openssl.ERR_peek_error();
    int is_wrong = (error >> 23 & 0xff) == LIBRARY && (error & 0x7fffff) == WRONG_MAC;
    if (!is_read && !is_wrong && openssl.OSSL_PROVIDER_load(NULL, "legacy") &&
        openssl.OSSL_PROVIDER_load(NULL, "default")) {
        openssl.ERR_clear_error();
        is_read = openssl.PKCS12_parse(store, password, &identity->key, &identity->certificate,
                                       &identity->others);
    }
    openssl.PKCS12_free(store);
    return is_read ? TLS_FINE : is_wrong ? TLS_WRONG_PASSWORD : TLS_REFUSED;
}

static tls_flaw read_pem(const void *key, size_t key_count, const void *chain, size_t chain_count,
                         const char *password, struct identity *identity) {
    if (!contains(key, key_count, "PRIVATE KEY-----")) return TLS_NO_KEY;
    openssl.ERR_clear_error();
    BIO *stream = openssl.BIO_new_mem_buf(key, (int)key_count);
    identity->key =
        openssl.PEM_read_bio_PrivateKey(stream, NULL, give_password, (void *)password);
    openssl.BIO_free(stream);
    if (!identity->key)
        return contains(key, key_count, "ENCRYPTED") ? TLS_WRONG_PASSWORD : TLS_REFUSED;
    identity->others = read_certificates(chain, chain_count);
    return TLS_FINE;
}

/// Uses the certificate that belongs to the key, and sends the others with it.
static tls_flaw use(SSL_CTX *context, const struct identity *identity) {
    if (!identity->key) return TLS_NO_KEY;
    X509 *own = identity->certificate;
    int count = identity->others ? openssl.OPENSSL_sk_num(identity->others) : 0;
    for (int i = 0; !own && i < count; i++) {
        X509 *next = openssl.OPENSSL_sk_value(identity->others, i);
        if (openssl.X509_check_private_key(next, identity->key)) own = next;
    }
    if (!own) return count ? TLS_OTHER_KEY : TLS_NO_CERTIFICATE;
    STACK *chain = openssl.OPENSSL_sk_new_null();
    for (int i = 0; i < count; i++) {
        X509 *next = openssl.OPENSSL_sk_value(identity->others, i);
        if (next != own) openssl.OPENSSL_sk_push(chain, next);
    }
    openssl.ERR_clear_error();
    int is_used = openssl.SSL_CTX_use_cert_and_key(context, own, identity->key, chain, 1);
    openssl.OPENSSL_sk_free(chain);
    return is_used ? TLS_FINE : TLS_REFUSED;
}

tls_flaw tls_identify(tls_context *context, const void *key, size_t key_count, const void *chain,
                      size_t chain_count, const char *password) {
    struct identity identity = {0};
    tls_flaw flaw;
    if (is_pem(key, key_count)) {
        flaw = read_pem(key, key_count, chain, chain_count, password, &identity);
    } else if (is_der(key, key_count)) {
        flaw = read_pkcs12(key, key_count, password, &identity);
    } else {
        flaw = unknown_format(key, key_count);
    }
    if (flaw == TLS_FINE) flaw = use(context, &identity);
    free_identity(&identity);
    return flaw;
}

/// Adds the revocation lists of a PEM text; from then on certificates are checked against them.
static tls_flaw revoke(X509_STORE *store, const void *bytes, size_t count) {
    if (!contains(bytes, count, "-----BEGIN X509 CRL-----")) return TLS_FINE;
    BIO *stream = openssl.BIO_new_mem_buf(bytes, (int)count);
    int number = 0;
    X509_CRL *list;
    while ((list = openssl.PEM_read_bio_X509_CRL(stream, NULL, give_password, NULL))) {
        number += openssl.X509_STORE_add_crl(store, list);
        openssl.X509_CRL_free(list);
    }
    openssl.BIO_free(stream);
    openssl.X509_STORE_set_flags(store, CRL_CHECK | CRL_CHECK_ALL);
    return number ? TLS_FINE : TLS_REFUSED;
}

tls_flaw tls_trust(tls_context *context, const void *bytes, size_t count, const char *password) {
    struct identity found = {0};
    tls_flaw flaw = TLS_FINE;
    X509_STORE *store = openssl.SSL_CTX_get_cert_store(context);
    if (is_pem(bytes, count)) {
        found.others = read_certificates(bytes, count);
        flaw = revoke(store, bytes, count);
    } else if (is_der(bytes, count)) {
        flaw = read_pkcs12(bytes, count, password, &found);
    } else {
        flaw = unknown_format(bytes, count);
    }
    int number = found.others ? openssl.OPENSSL_sk_num(found.others) : 0;
    for (int i = 0; flaw == TLS_FINE && i < number; i++)
        openssl.X509_STORE_add_cert(store, openssl.OPENSSL_sk_value(found.others, i));
    if (found.certificate) openssl.X509_STORE_add_cert(store, found.certificate), number++;
    free_identity(&found);
    int has_lists = is_pem(bytes, count) && contains(bytes, count, "-----BEGIN X509 CRL-----");
    return flaw != TLS_FINE ? flaw : number || has_lists ? TLS_FINE : TLS_NO_CERTIFICATE;
}
