import COpenSSL
package import Configuration
package import Security
package import Syscalls

/// The keys, trusted certificates and settings that all TLS connections of a listener or a client share.
@safe package final class TLSContext: @unchecked Sendable {
    /// OpenSSL's context.
    ///
    /// The class is safe to share between threads, because OpenSSL locks the context and nothing changes after the
    /// initializer.
    let pointer: OpaquePointer
    /// Whether a client checks the host in the server's certificate.
    let checksHost: Bool
    /// How a client's name comes from its certificate.
    package let principals: PrincipalMapping
    /// The entries of the key store that are not used: they have expired, or an earlier one has the same algorithm.
    package private(set) var unusedKeys: [String] = []
    /// How many of the trusted certificates Java would skip.
    package private(set) var skippedByJava: Int = 0

    /// The certificate that ends first, of this side's own and those of its authorities; nil without one.
    package private(set) var term: CertificateTerm?

    /// Which side of a connection uses the context.
    package enum Side: Sendable {
        case server
        case client
    }

    /// Reads the keys and certificates; loads OpenSSL if that has not been done.
    package init(_ configuration: TLSConfiguration, for side: Side) throws(TLSError) {
        try Self.load()
        guard let pointer = unsafe tls_context_new(side == .server ? 1 : 0) else {
            throw TLSError(nil, "OpenSSL has no memory")
        }
        unsafe self.pointer = pointer
        checksHost = configuration.checksHost
        principals = try Self.principals(configuration.principalRules)
        try identify(configuration)
        let trusted: String = try trust(configuration, side)
        term = IssuedCertificate(of: self).flatMap {
            CertificateTerm(shortestIn: $0.certificate + trusted)
        }
        try choose(configuration)
    }

    deinit {
        unsafe tls_context_free(pointer)
    }

    /// Loads OpenSSL, so that a program knows before it starts whether it can use TLS.
    package static func load() throws(TLSError) {
        var problem: UnsafePointer<CChar>? = nil
        guard unsafe tls_load(&problem) == 0 else { return }
        throw TLSError(
            nil, "TLS cannot be used: " + (unsafe problem.map { unsafe String(cString: $0) } ?? ""))
    }

    /// When the certificate of this side expires, in seconds since 1970; nil without one.
    package var expiry: Int64? {
        let expiry = unsafe tls_own_expiry(pointer)
        return expiry == 0 ? nil : expiry
    }

    /// How long the certificate of this side is still valid; negative if it has expired, nil without one.
    package func secondsLeft(at time: Timestamp) -> Int64? {
        expiry.map { $0 - time.rawValue / 1000 }
    }

    private static func principals(
        _ rules: TLSConfiguration.Source?
    ) throws(TLSError) -> PrincipalMapping {
        guard let rules, case .text(let text) = rules.content else { return .whole }
        do {
            return try PrincipalMapping(text)
        } catch {
            throw TLSError(
                rules.setting, "the rule cannot be read: \(error.text)",
                advice:
                    "A rule is DEFAULT or RULE:pattern/replacement/, with L or U behind it for small or "
                    + "capital letters. RE2 reads the pattern, which has no look-ahead.")
        }
    }

    /// Uses one key of each algorithm: the first in the store.
    ///
    /// Expired certificates count only if there are no others.
    private func identify(_ configuration: TLSConfiguration) throws(TLSError) {
        guard let source = configuration.key else { return }
        let keys = try KeyStore(source).identities(configuration).map { identity throws(TLSError) in
            try CertifiedKey(identity, in: source)
        }
        let valid = keys.filter { !$0.hasExpired }
        var chosen: [CertifiedKey] = []
        for key in valid.isEmpty ? keys : valid
        where !chosen.contains(where: { $0.algorithm == key.algorithm }) {
            chosen.append(key)
        }
        unusedKeys = keys.filter { key in !chosen.contains { $0 === key } }.compactMap(\.alias)
        for key in chosen.reversed() {
            let flaw = unsafe tls_identify(pointer, key.pointer)
            guard flaw == TLS_FINE else { throw TLSError(flaw, in: source, entry: key.alias) }
        }
    }

    /// Returns the trusted certificates as PEM.
    private func trust(_ configuration: TLSConfiguration, _ side: Side) throws(TLSError) -> String {
        var all: String = ""
        for source in configuration.trusted {
            let store = try KeyStore(source)
            let password = configuration.trustPassword
            let text = try store.trusted(password: password)
            all += String(decoding: text, as: UTF8.self) + "\n"
            skippedByJava += try store.countSkippedByJava(of: text, password: password)
            let flaw = unsafe tls_trust(pointer, text, text.count)
            guard flaw == TLS_FINE else { throw TLSError(flaw, in: source) }
        }
        if configuration.trusted.isEmpty, side == .client { unsafe tls_trust_system(pointer) }
        if side == .client, !configuration.checksServer { unsafe tls_trust_all(pointer) }
        if side == .server, configuration.clientAuthentication != .none {
            let isRequired = configuration.clientAuthentication == .required
            unsafe tls_ask_for_certificate(pointer, isRequired ? 1 : 0)
        }
        return all
    }

    /// Chooses versions and ciphers.
    ///
    /// OpenSSL takes the cipher suites of TLS 1.3 in a separate list. A version without a listed suite is disabled.
    private func choose(_ configuration: TLSConfiguration) throws(TLSError) {
        var oldest = configuration.versions.lowerBound
        var newest = configuration.versions.upperBound
        if !configuration.cipherSuites.isEmpty {
            var names: [String] = []
            for suite in configuration.cipherSuites {
                guard let name = unsafe tls_cipher_name(suite) else {
                    throw TLSError(
                        configuration.cipherSetting,
                        "OpenSSL does not know the cipher suite \(suite)",
                        advice: "`openssl ciphers -stdname` shows all names.")
                }
                names.append(unsafe String(cString: name))
            }
            let newer = names.filter { $0.hasPrefix("TLS_") }
            let older = names.filter { !$0.hasPrefix("TLS_") }
            if newer.isEmpty { newest = min(newest, 12) }
            if older.isEmpty { oldest = max(oldest, 13) }
            let isUsable = unsafe tls_set_ciphers(
                pointer, older.joined(separator: ":"), newer.joined(separator: ":"))
            guard isUsable != 0, oldest <= newest else {
                throw TLSError(
                    configuration.cipherSetting,
                    "no cipher suite of the list can be used with the TLS versions that are allowed"
                )
            }
        }
        unsafe tls_set_versions(pointer, Int32(oldest), Int32(newest))
    }
}
