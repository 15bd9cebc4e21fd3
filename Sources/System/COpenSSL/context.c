#define _GNU_SOURCE
#include "COpenSSL.h"
#include "openssl.h"

#include <stdlib.h>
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

static int64_t seconds_of(const ASN1_TIME *time) {
    struct tm parts = {0};
    return openssl.ASN1_TIME_to_tm(time, &parts) ? timegm(&parts) : 0;
}

int64_t tls_expiry(const X509 *certificate) {
    return certificate ? seconds_of(openssl.X509_get0_notAfter(certificate)) : 0;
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

static int occurrences(const char *bytes, size_t count, const char *text) {
    int number = 0;
    const char *end = bytes + count;
    for (; (bytes = memmem(bytes, (size_t)(end - bytes), text, strlen(text))); bytes++) number++;
    return number;
}

/// Whether a PEM text has more blocks of a kind than were read. OpenSSL skips some damaged ones, and stops at others.
#define HAS_MORE(bytes, count, kind, number) \
    (occurrences(bytes, count, "BEGIN " kind "-") > (number) || \
     occurrences(bytes, count, "END " kind "-") > (number))

static void free_certificates(STACK *all) {
    openssl.OPENSSL_sk_pop_free(all, (void (*)(void *))openssl.X509_free);
}

/// All certificates of a PEM text; null if one of them is damaged.
static STACK *read_certificates(const void *bytes, size_t count) {
    STACK *all = openssl.OPENSSL_sk_new_null();
    if (!count) return all;
    BIO *stream = openssl.BIO_new_mem_buf(bytes, (int)count);
    X509 *next;
    while (all && stream && (next = openssl.PEM_read_bio_X509(stream, NULL, give_password, NULL)))
        openssl.OPENSSL_sk_push(all, next);
    openssl.BIO_free(stream);
    openssl.ERR_clear_error();
    if (!HAS_MORE(bytes, count, "CERTIFICATE", openssl.OPENSSL_sk_num(all))) return all;
    free_certificates(all);
    return NULL;
}

struct tls_identity {
    EVP_PKEY *key;
    /// Owns the certificates to which the other two point.
    STACK *all;
    X509 *own;
    STACK *chain;
};

void tls_identity_free(tls_identity *identity) {
    if (!identity) return;
    openssl.EVP_PKEY_free(identity->key);
    free_certificates(identity->all);
    openssl.OPENSSL_sk_free(identity->chain);
    free(identity);
}

static EVP_PKEY *decoded_key(const void *bytes, size_t count, const char *password) {
    BIO *stream = openssl.BIO_new_mem_buf(bytes, (int)count);
    EVP_PKEY *key = openssl.PEM_read_bio_PrivateKey(stream, NULL, give_password, (void *)password);
    openssl.BIO_free(stream);
    return key;
}

static tls_flaw read_key(tls_identity *identity, const void *bytes, size_t count,
                         const char *password) {
    if (!contains(bytes, count, "PRIVATE KEY-----")) return TLS_NO_KEY;
    openssl.ERR_clear_error();
    if ((identity->key = decoded_key(bytes, count, password))) return TLS_FINE;
    if (!contains(bytes, count, "ENCRYPTED")) return TLS_REFUSED;
    if (!password) return TLS_WRONG_KEY_PASSWORD;
    tls_load_old_ciphers();
    identity->key = decoded_key(bytes, count, password);
    return identity->key ? TLS_FINE : tls_decryption_flaw(TLS_WRONG_KEY_PASSWORD);
}

/// Of the certificates that have signed this one, the one that ends last; null for one that has signed itself.
static X509 *issuer_of(X509 *subject, const STACK *all) {
    if (!openssl.X509_check_issued(subject, subject)) return NULL;
    X509 *found = NULL;
    for (int i = 0; i < openssl.OPENSSL_sk_num(all); i++) {
        X509 *next = openssl.OPENSSL_sk_value(all, i);
        if (openssl.X509_check_issued(next, subject)) continue;
        if (!found || tls_expiry(next) > tls_expiry(found)) found = next;
    }
    return found;
}

tls_term tls_shortest_term(const void *bytes, size_t count) {
    STACK *all = read_certificates(bytes, count);
    X509 *next = all ? openssl.OPENSSL_sk_value(all, 0) : NULL;
    tls_term term = {0};
    // Authorities may have signed each other, so the steps are counted.
    for (int i = 0; next && i < openssl.OPENSSL_sk_num(all); i++, next = issuer_of(next, all)) {
        if (i > 0 && tls_expiry(next) >= term.end) continue;
        term = (tls_term){seconds_of(openssl.X509_getm_notBefore(next)), tls_expiry(next), i > 0};
    }
    free_certificates(all);
    return term;
}

/// Finds the certificate that belongs to the key, and those that are sent with it.
static tls_flaw read_chain(tls_identity *identity, const void *bytes, size_t size,
                           int only_issuers) {
    STACK *all = identity->all = read_certificates(bytes, size);
    if (!all) return TLS_DAMAGED;
    int count = openssl.OPENSSL_sk_num(all);
    for (int i = 0; !identity->own && i < count; i++) {
        X509 *next = openssl.OPENSSL_sk_value(all, i);
        if (openssl.X509_check_private_key(next, identity->key)) identity->own = next;
    }
    if (!identity->own) return count ? TLS_OTHER_KEY : TLS_NO_CERTIFICATE;
    identity->chain = openssl.OPENSSL_sk_new_null();
    X509 *next = identity->own;
    for (int i = 0; next && i < count; i++) {
        next = only_issuers ? issuer_of(next, all) : openssl.OPENSSL_sk_value(all, i);
        if (next && next != identity->own) openssl.OPENSSL_sk_push(identity->chain, next);
    }
    return TLS_FINE;
}

tls_flaw tls_identity_new(const void *key, size_t key_count, const void *chain, size_t chain_count,
                          const char *password, int only_issuers, tls_identity **result) {
    tls_identity *identity = calloc(1, sizeof *identity);
    tls_flaw flaw = identity ? read_key(identity, key, key_count, password) : TLS_REFUSED;
    if (flaw == TLS_FINE) flaw = read_chain(identity, chain, chain_count, only_issuers);
    if (flaw != TLS_FINE) tls_identity_free(identity);
    *result = flaw == TLS_FINE ? identity : NULL;
    return flaw;
}

int tls_identity_algorithm(const tls_identity *identity) {
    return openssl.EVP_PKEY_get_base_id(identity->key);
}

int tls_identity_has_expired(const tls_identity *identity) {
    return tls_expiry(identity->own) < time(NULL);
}

tls_flaw tls_identify(tls_context *context, const tls_identity *identity) {
    openssl.ERR_clear_error();
    int is_used =
        openssl.SSL_CTX_use_cert_and_key(context, identity->own, identity->key, identity->chain, 1);
    return is_used ? TLS_FINE : TLS_REFUSED;
}

/// Adds the revocation lists of a PEM text; from then on certificates are checked against them.
///
/// Returns their number, or -1 if one of them is damaged.
static int revoke(X509_STORE *store, const void *bytes, size_t count) {
    if (!count || !contains(bytes, count, "X509 CRL-")) return 0;
    BIO *stream = openssl.BIO_new_mem_buf(bytes, (int)count);
    int number = 0;
    X509_CRL *list;
    while ((list = openssl.PEM_read_bio_X509_CRL(stream, NULL, give_password, NULL))) {
        number += openssl.X509_STORE_add_crl(store, list);
        openssl.X509_CRL_free(list);
    }
    openssl.BIO_free(stream);
    openssl.ERR_clear_error();
    openssl.X509_STORE_set_flags(store, CRL_CHECK | CRL_CHECK_ALL);
    return HAS_MORE(bytes, count, "X509 CRL", number) ? -1 : number;
}

tls_flaw tls_trust(tls_context *context, const void *bytes, size_t count) {
    X509_STORE *store = openssl.SSL_CTX_get_cert_store(context);
    STACK *all = read_certificates(bytes, count);
    if (!all) return TLS_DAMAGED;
    int number = openssl.OPENSSL_sk_num(all), is_added = 1;
    for (int i = 0; i < number; i++)
        is_added &= openssl.X509_STORE_add_cert(store, openssl.OPENSSL_sk_value(all, i));
    free_certificates(all);
    if (!is_added) return TLS_REFUSED;
    int lists = revoke(store, bytes, count);
    return lists < 0 ? TLS_DAMAGED : number || lists ? TLS_FINE : TLS_NO_CERTIFICATE;
}

size_t tls_client_subject(const tls_context *context, const void *chain, size_t count, void *room,
                          size_t size) {
    STACK *all = openssl.OPENSSL_sk_new_null();
    const unsigned char *rest = chain, *end = rest + count;
    int is_whole = all != NULL;
    while (is_whole && rest < end) {
        X509 *next = openssl.d2i_X509(NULL, &rest, end - rest);
        is_whole = next && openssl.OPENSSL_sk_push(all, next);
        if (!is_whole) openssl.X509_free(next);
    }
    X509 *own = is_whole ? openssl.OPENSSL_sk_value(all, 0) : NULL;
    X509_STORE_CTX *check = openssl.X509_STORE_CTX_new();
    size_t written = 0;
    if (own && check &&
        openssl.X509_STORE_CTX_init(check, openssl.SSL_CTX_get_cert_store(context), own, all) &&
        openssl.X509_STORE_CTX_set_default(check, "ssl_client")) {
        openssl.X509_STORE_CTX_set_verify_cb(check, verify);
        openssl.X509_VERIFY_PARAM_set_auth_level(openssl.X509_STORE_CTX_get0_param(check),
                                                 openssl.SSL_CTX_get_security_level(context));
        if (openssl.X509_verify_cert(check) > 0) written = tls_subject(own, room, size);
    }
    openssl.X509_STORE_CTX_free(check);
    free_certificates(all);
    openssl.ERR_clear_error();
    return written;
}
