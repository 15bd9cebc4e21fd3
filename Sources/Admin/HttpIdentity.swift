/// How a server of HTTPS shows itself, and what it asks of clients.
package struct HttpIdentity: Sendable {
    /// A private key and its certificates, both in PEM and without a password.
    package struct Key: Equatable, Sendable {
        let key: String
        let certificates: String

        package init(key: String, certificates: String) {
            (self.key, self.certificates) = (key, certificates)
        }
    }

    let priorities: TLSPriorities
    let asksForCertificate: Bool
    let key: @Sendable () -> Key
    let refuseKey: @Sendable () -> Void

    /// Clients that are asked for a certificate need not have one.
    ///
    /// `key` is asked before each handshake. If it gives another one that GnuTLS cannot use, the server keeps the old one
    /// and calls `refuseKey`.
    package init(
        priorities: TLSPriorities, asksForCertificate: Bool, key: @escaping @Sendable () -> Key,
        refuseKey: @escaping @Sendable () -> Void
    ) {
        (self.priorities, self.asksForCertificate) = (priorities, asksForCertificate)
        (self.key, self.refuseKey) = (key, refuseKey)
    }
}
