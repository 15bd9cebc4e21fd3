import CHttp

/// How a server of HTTPS shows itself, and what it asks of clients.
package struct HttpIdentity: Sendable {
    /// A private key and its certificates, both in PEM and without a password.
    package struct Key: Equatable, Sendable {
        let key: String
        let certificates: String

        package init(key: String, certificates: String) {
            (self.key, self.certificates) = (key, certificates)
        }

        /// Whether a server that runs could take it; GnuTLS knows fewer curves than OpenSSL.
        package var isUsable: Bool { unsafe http_accepts_key(key, certificates) }
    }

    let priorities: TLSPriorities
    let asksForCertificate: Bool
    let key: @Sendable () -> Key

    /// Clients that are asked for a certificate need not have one.
    ///
    /// `key` is asked before each handshake.
    package init(
        priorities: TLSPriorities, asksForCertificate: Bool, key: @escaping @Sendable () -> Key
    ) {
        (self.priorities, self.asksForCertificate) = (priorities, asksForCertificate)
        self.key = key
    }
}
