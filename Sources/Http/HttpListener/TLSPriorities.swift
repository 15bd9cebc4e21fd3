package import Configuration

/// Translates a listener's TLS versions and cipher suites for GnuTLS, which libmicrohttpd uses.
package struct TLSPriorities: Sendable, CustomStringConvertible {
    /// A priority string of GnuTLS.
    package let description: String
    /// The suites that it allows although the settings do not list them, by their standard names.
    package let unlistedSuites: [String]

    /// Parts of the names of Java and OpenSSL without their separators, and GnuTLS's name; the first match counts.
    private static let ciphers = [
        ("AES128GCM", "AES-128-GCM"), ("AES256GCM", "AES-256-GCM"),
        ("CHACHA20", "CHACHA20-POLY1305"), ("AES128CCM8", "AES-128-CCM-8"),
        ("AES256CCM8", "AES-256-CCM-8"), ("AES128CCM", "AES-128-CCM"), ("AES256CCM", "AES-256-CCM"),
        ("AES128", "AES-128-CBC"), ("AES256", "AES-256-CBC"),
    ]
    private static let exchanges = [
        ("ECDHEECDSA", "ECDHE-ECDSA"), ("ECDHERSA", "ECDHE-RSA"), ("DHERSA", "DHE-RSA"),
        ("TLSRSA", "RSA"), ("AES", "RSA"),
    ]

    /// A cipher suite in GnuTLS's words; those of TLS 1.3 have no key exchange.
    private struct Suite: Equatable {
        var exchange: String?
        let cipher: String

        var isBlock: Bool { cipher.hasSuffix("CBC") }

        /// Whether the standards combine these parts.
        var exists: Bool {
            switch exchange {
            case nil: !isBlock && !cipher.hasPrefix("AES-256-CCM")
            case "RSA": !cipher.hasPrefix("CHACHA20")
            case "ECDHE-RSA": !cipher.contains("CCM")
            default: true
            }
        }

        /// GnuTLS uses CBC only with SHA-1 unless it is told otherwise.
        var standardName: String {
            let hash: String =
                isBlock
                ? "-SHA"
                : cipher == "AES-256-GCM"
                    ? "-SHA384" : cipher.contains("CCM") && exchange != nil ? "" : "-SHA256"
            let name: String = "TLS-" + (exchange.map { "\($0)-WITH-" } ?? "") + cipher + hash
            return String(name.map { $0 == "-" ? "_" : $0 })
        }
    }

    /// GnuTLS takes no list of suites: it gets their ciphers and key exchanges, and combines them freely.
    package init(_ configuration: TLSConfiguration) {
        let names: [String] = configuration.cipherSuites
        let older: [String] = names.filter(Self.isOlder)
        let versions: [Int] = configuration.versions.filter { version in
            names.isEmpty || (version == 12 ? !older.isEmpty : older.count < names.count)
        }
        let ciphers: [String] = Self.distinct(names.compactMap(Self.cipher))
        let exchanges: [String] = Self.distinct(older.compactMap(Self.exchange))
        var words = ["NORMAL", "-VERS-ALL"] + versions.reversed().map { "+VERS-TLS1.\($0 - 10)" }
        if !names.isEmpty { words += ["-CIPHER-ALL"] + ciphers.map { "+\($0)" } }
        if !older.isEmpty { words += ["-KX-ALL"] + exchanges.map { "+\($0)" } }
        description = words.joined(separator: ":")

        let allowed: [Suite] = versions.flatMap { version in
            ciphers.flatMap { cipher in
                version == 12
                    ? exchanges.map { Suite(exchange: $0, cipher: cipher) }
                    : [Suite(cipher: cipher)]
            }
        }
        let listed: [Suite] = names.compactMap(Self.suite)
        unlistedSuites = allowed.filter { $0.exists && !listed.contains($0) }.map(\.standardName)
    }

    /// Whether a suite is one of TLS 1.2.
    private static func isOlder(_ name: String) -> Bool {
        !name.hasPrefix("TLS_") || name.contains("_WITH_")
    }

    /// Nil if GnuTLS does not offer it.
    private static func suite(_ name: String) -> Suite? {
        guard var suite = cipher(of: name).map({ Suite(cipher: $0) }) else { return nil }
        guard isOlder(name) else { return suite }
        suite.exchange = exchange(of: name)
        return suite.exchange == nil || suite.isBlock && !name.hasSuffix("SHA") ? nil : suite
    }

    private static func cipher(of name: String) -> String? {
        let letters: String = name.filter { $0 != "_" && $0 != "-" }
        return ciphers.first { letters.contains($0.0) }?.1
    }

    private static func exchange(of name: String) -> String? {
        let letters: String = name.filter { $0 != "_" && $0 != "-" }
        return exchanges.first { letters.hasPrefix($0.0) || letters.hasPrefix("TLS\($0.0)") }?.1
    }

    private static func distinct(_ words: [String]) -> [String] {
        var seen: Set<String> = []
        return words.filter { seen.insert($0).inserted }
    }
}
