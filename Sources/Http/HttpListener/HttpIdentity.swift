import CHttp

/// The certificate and TLS settings of an HTTPS server.
package struct HttpIdentity: Sendable {
    /// A private key and its certificates, both in PEM and without a password.
    package struct Key: Equatable, Sendable {
        let key: String
        let certificates: String

        package init(key: String, certificates: String) {
            self.key = key
            self.certificates = certificates
        }

        /// Whether a server that runs could take it; GnuTLS knows fewer curves than OpenSSL.
        package var isUsable: Bool { unsafe http_accepts_key(key, certificates) }
    }

    let priorities: TLSPriorities
    let asksForCertificate: Bool
    let key: @Sendable () -> Key

    /// Creates an identity; a client that is asked for a certificate may still connect without one.
    ///
    /// `key` is asked before each handshake.
    package init(
        priorities: TLSPriorities, asksForCertificate: Bool, key: @escaping @Sendable () -> Key
    ) {
        self.priorities = priorities
        self.asksForCertificate = asksForCertificate
        self.key = key
    }
}
