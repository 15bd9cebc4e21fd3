#pragma once
// TLS by OpenSSL 3 behind C. The library is loaded when TLS is asked for: nothing is linked, and a broker without TLS
// does not pay for it.
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/// Whether TLS can be used; why not in `problem`. Loads the library once.
int tls_load(const char **problem);

// MARK: Contexts

/// What all connections of a listener or of a client share: certificates, versions, ciphers.
///
/// It can be used by all threads once it is complete.
typedef struct ssl_ctx_st tls_context;

/// Why a file or a setting cannot be used.
typedef enum tls_flaw {
    TLS_FINE,
    TLS_UNKNOWN_FORMAT,
    /// A certificate or a revocation list in it cannot be read.
    TLS_DAMAGED,
    TLS_NO_KEY,
    TLS_NO_CERTIFICATE,
    /// The password is wrong, or missing.
    TLS_WRONG_PASSWORD,
    /// The same for the password of a private key.
    TLS_WRONG_KEY_PASSWORD,
    /// OpenSSL lacks the algorithm that protects it, so the password cannot be judged.
    TLS_UNKNOWN_CIPHER,
    /// No certificate belongs to the private key.
    TLS_OTHER_KEY,
    /// OpenSSL cannot read it, or refuses to use it; see `tls_reason`.
    TLS_REFUSED,
} tls_flaw;

/// A context for servers or for clients; null without memory.
tls_context *tls_context_new(int is_server);
void tls_context_free(tls_context *context);

/// Which entries of PKCS#12 are read.
typedef enum {
    TLS_WITH_KEYS,
    TLS_WITHOUT_KEYS,
    /// Without keys, and without the certificates that Java would not trust.
    TLS_TRUSTED_BY_JAVA,
} tls_entries;

/// Returns entries of PKCS#12 in PEM, to be freed with `tls_free_text`.
///
/// The passwords may be null; that of the store then stands for that of the keys.
tls_flaw tls_open_pkcs12(const void *bytes, size_t count, const char *password,
                         const char *key_password, tls_entries entries, char **pem);

/// A private key with its certificate, and the certificates that are sent with that one.
typedef struct tls_identity tls_identity;

/// Reads a key and its certificates from PEM, in one text or in two; `password` may be null.
///
/// The certificates may stand in any order. With `only_issuers`, those are left out that have not signed the key's own,
/// directly or through others.
tls_flaw tls_identity_new(const void *key, size_t key_count, const void *chain, size_t chain_count,
                          const char *password, int only_issuers, tls_identity **identity);
void tls_identity_free(tls_identity *identity);

/// A number for the algorithm of the key. A context has room for one key of each.
int tls_identity_algorithm(const tls_identity *identity);

/// Whether the certificate has expired.
int tls_identity_has_expired(const tls_identity *identity);

/// Gives a context a key. The last one is that of `tls_own_expiry` and `tls_export`.
tls_flaw tls_identify(tls_context *context, const tls_identity *identity);

/// Trusts the certificates of a PEM text, and takes revocation lists that stand among them.
tls_flaw tls_trust(tls_context *context, const void *bytes, size_t count);

/// Runs a handshake of the two in memory, without a check of the host. Returns why that fails, or null.
const char *tls_try_handshake(tls_context *server, tls_context *client);

/// Trusts what the system trusts.
void tls_trust_system(tls_context *context);

/// Sets the TLS versions, such as 12 for 1.2.
void tls_set_versions(tls_context *context, int oldest, int newest);

/// Sets the ciphers of TLS 1.2 and of TLS 1.3, in OpenSSL's names separated by colons. Returns 0 if it knows none.
int tls_set_ciphers(tls_context *context, const char *older, const char *newer);

/// OpenSSL's name of a cipher that has this name in Java and in the RFCs; null if it does not know it.
const char *tls_cipher_name(const char *standard_name);

/// Asks clients for a certificate, and refuses those without one if `is_required`.
void tls_ask_for_certificate(tls_context *context, int is_required);

/// Does not check the certificate of servers.
void tls_trust_all(tls_context *context);

/// When the certificate of this side expires, in seconds since 1970; 0 if there is none.
int64_t tls_own_expiry(const tls_context *context);

/// When a certificate becomes valid and when it expires, in seconds since 1970.
typedef struct {
    int64_t start, end;
    int is_of_authority;
} tls_term;

/// The term that ends first, of the first certificate in a PEM text and its authorities there; zeros without one.
tls_term tls_shortest_term(const void *bytes, size_t count);

/// Writes the subject of this side's certificate in DER if it fits, and returns its size; 0 if there is none.
size_t tls_own_subject(const tls_context *context, void *room, size_t size);

/// Verifies a client's certificates (DER, its own first) as a handshake would. Writes the subject in DER if it fits,
/// and returns its size; 0 if the client is not trusted.
size_t tls_client_subject(const tls_context *context, const void *chain, size_t count, void *room,
                          size_t size);

/// The private key and the certificates of this side in PEM, each freed with `tls_free_text`. Returns 0 without them.
int tls_export(const tls_context *context, char **key, char **certificates);

/// The last error of this thread, in OpenSSL's words.
const char *tls_reason(void);

// MARK: Sessions

/// TLS on one socket; it belongs to one thread at a time.
typedef struct tls_session tls_session;

/// What comes instead of a number of bytes.
enum {
    /// Go on when the socket can be read.
    TLS_WAIT_TO_READ = -1,
    /// Go on when the socket can be written.
    TLS_WAIT_TO_WRITE = -2,
    /// The connection is of no use any more; see `tls_failure_of`.
    TLS_FAILED = -3,
};

/// Why a session failed.
typedef enum tls_cause {
    /// `code` is an errno.
    TLS_SYSTEM,
    /// The other side closed the connection in the middle of a handshake.
    TLS_CLOSED,
    /// The other side sent an alert; `code` is its number.
    TLS_ALERT,
    /// The certificate of the other side is not valid; `code` is OpenSSL's X509_V_ERR_….
    TLS_CERTIFICATE,
    /// The other side does not speak TLS.
    TLS_PLAIN,
    /// The other side sent no certificate.
    TLS_MISSING_CERTIFICATE,
    /// The two sides have no version or no cipher in common.
    TLS_NOTHING_IN_COMMON,
    /// All else; `text` has OpenSSL's words.
    TLS_OTHER,
} tls_cause;

typedef struct tls_failure {
    tls_cause cause;
    int code;
    char text[160];
} tls_failure;

/// A session on an open socket, which stays the caller's; null without memory.
///
/// `host` is null for the server's side. For the client's it is the name or the address that the server's certificate
/// must have if `checks_host`.
tls_session *tls_session_new(tls_context *context, int descriptor, const char *host,
                             int checks_host);
void tls_session_free(tls_session *session);

/// Lets the kernel encrypt what is sent, if it can and knows the cipher; to be called before the
/// handshake.
void tls_offer_to_kernel(tls_session *session);

/// Whether the kernel encrypts what is written to the socket; known when the handshake is complete.
int tls_kernel_encrypts(const tls_session *session);

/// Whether a write to the socket would have to wait.
int tls_is_full(const tls_session *session);

/// Takes the handshake as far as it goes. Returns 1 when it is complete.
int tls_shake_hands(tls_session *session);

/// Reads until the room is full, or nothing more is there. Returns 0 when the other side sends no more.
ptrdiff_t tls_read(tls_session *session, void *room, size_t count);

/// Whether bytes may lie in the session that the socket knows nothing of any more.
int tls_holds_more(const tls_session *session);

/// Writes as much as goes without waiting, and returns how much that was.
///
/// After TLS_WAIT_TO_WRITE the next call must begin with the same bytes. With `more`, more follows at once.
ptrdiff_t tls_write(tls_session *session, const void *bytes, size_t count, int more);

/// Tells the other side that nothing more comes.
void tls_end(tls_session *session);

/// Why the last call failed.
const tls_failure *tls_failure_of(const tls_session *session);

/// Copies the subject of the other side's certificate (DER). Returns its size, or 0 if there is no certificate.
size_t tls_peer_subject(const tls_session *session, void *room, size_t size);

/// When the other side's certificate expires, in seconds since 1970; 0 if it has sent none.
int64_t tls_peer_expiry(const tls_session *session);

/// Copies the hosts for which the other side's certificate is valid, with commas between them. Returns 0 if it has none.
int tls_peer_hosts(const tls_session *session, char *room, size_t size);

/// The version, such as TLSv1.3.
const char *tls_version(const tls_session *session);

// MARK: Signatures

/// A public key; all threads can use it.
typedef struct evp_pkey_st tls_key;

/// Reads a public key in DER; null if it is none.
tls_key *tls_key_new(const void *bytes, size_t count);
void tls_key_free(tls_key *key);

/// Whether the owner of the key has signed the message.
///
/// `hash_bits` is the size of the SHA-2 hash: 256, 384 or 512; 0 for EdDSA. `is_pss` is for RSA keys, and chooses the padding PSS
/// with a salt as long as the hash.
int tls_verify(tls_key *key, int hash_bits, int is_pss, const void *message, size_t count,
               const void *signature, size_t signature_count);

/// Signs with SHA-256 and a private key in PEM. Returns the size of the signature; 0 if the key cannot be used.
size_t tls_sign(const char *key, const void *message, size_t count, unsigned char *room, size_t size);

// MARK: Connections of other libraries

/// Whether the library with this handle of dlopen(3) uses the OpenSSL that we have loaded.
int tls_is_used_by(void *library);

/// Whether the context checks the certificates of servers.
int tls_checks_server(const tls_context *context);

/// Gives a context of another library the trust, certificate, versions and ciphers of ours. Returns 0 if OpenSSL refuses.
int tls_lend(tls_context *ours, void *theirs);

// MARK: Hashes

/// Writes the SHA-256 of the bytes to a room of 32 bytes. Returns 0 if OpenSSL refuses.
int tls_sha256(const void *bytes, size_t count, unsigned char *room);

/// The same for MD5, which some buckets ask for, and a room of 16 bytes.
int tls_md5(const void *bytes, size_t count, unsigned char *room);

/// The same for SHA-1, which JKS uses, and a room of 20 bytes. The room is unchanged if OpenSSL refuses.
void tls_sha1(const void *bytes, size_t count, unsigned char *room);

// MARK: New certificates

/// What a new certificate says.
typedef struct tls_request {
    /// The name, one part a line, the largest first: `O=Example`, `CN=broker1`.
    const char *subject;
    /// Other names and addresses: `DNS:broker1,IP:10.0.0.1`; may be empty.
    const char *names;
    int is_authority;
    /// How long it is valid. It has expired if this is negative.
    int days;
} tls_request;

/// Creates a key and a certificate in PEM, signed by the issuer, or by itself if that is null.
///
/// Returns 0 if OpenSSL refuses; see `tls_reason`. Both texts are freed with `tls_free_text`.
int tls_issue(const tls_request *request, const char *issuer, const char *issuer_key,
              char **certificate, char **key);
void tls_free_text(char *text);

#ifdef __cplusplus
}
#endif
