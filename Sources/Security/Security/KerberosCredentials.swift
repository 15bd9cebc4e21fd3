/// How a client gets its Kerberos tickets.
package struct KerberosCredentials: Equatable, Sendable {
    /// Empty for the first one of the keytab, or that of the ticket cache.
    package let principal: String
    package let keys: Keys
    /// The first part of the brokers' principals.
    package let service: String

    /// The source of the principal's credentials.
    package enum Keys: Equatable, Sendable {
        /// The path of a keytab.
        case keytab(String)
        /// The content of a keytab that another program has read.
        case sent([UInt8])
        /// A cache that `kinit` has filled; empty for the user's default one.
        case ticketCache(String)
    }

    package init(principal: String, keys: Keys, service: String) {
        self.principal = principal
        self.keys = keys
        self.service = service
    }

    /// Reads the options of Java's `Krb5LoginModule`; `service` is `sasl.kerberos.service.name`.
    package init(options: [String: String], service: String?) throws(KerberosError) {
        if let service, let other = options["serviceName"], other != service {
            throw KerberosError(
                "has serviceName=\(other), but sasl.kerberos.service.name is \(service)")
        }
        self.service = service ?? options["serviceName"] ?? "kafka"
        principal = options["principal"].flatMap { $0 == "*" ? nil : $0 } ?? ""
        if options["useKeyTab"]?.lowercased() == "true" {
            guard let path = options["keyTab"], options["principal"]?.isEmpty == false else {
                throw KerberosError("needs the options keyTab and principal beside useKeyTab=true")
            }
            keys = .keytab(path.lowercased().hasPrefix("file:") ? String(path.dropFirst(5)) : path)
        } else if options["useTicketCache"]?.lowercased() == "true" {
            keys = .ticketCache(options["ticketCache"] ?? "")
        } else {
            throw KerberosError("needs useKeyTab=true or, for a client, useTicketCache=true")
        }
    }
}

/// How a listener checks Kerberos tickets.
package struct KerberosService: Equatable, Sendable {
    /// Whom the tickets must be for; empty for any principal of the keytab.
    package let principal: String
    package let keytab: String
    package let rules: KerberosRules

    package init(principal: String, keytab: String, rules: KerberosRules) {
        self.principal = principal
        self.keytab = keytab
        self.rules = rules
    }
}

/// Why a login by Kerberos fails, or cannot be set up.
package struct KerberosError: Error, Equatable, Sendable {
    package let reason: String

    package init(_ reason: String) { self.reason = reason }
}
