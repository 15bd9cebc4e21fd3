/// How a client logs in to brokers.
package struct SaslCredentials: Equatable, Sendable {
    package let mechanism: SaslMechanism
    package let user: String
    package let password: String
    /// What a client tells the broker beside its token (KIP-342).
    package var extensions: [String: String] = [:]
    /// Where the tickets of GSSAPI come from; nil for other mechanisms.
    package private(set) var kerberos: KerberosCredentials?

    package init(_ mechanism: SaslMechanism, user: String, password: String) {
        self.mechanism = mechanism
        self.user = user
        self.password = password
    }

    /// A login with a token of an identity provider, which names the user.
    package init(token: String, extensions: [String: String] = [:]) {
        self.init(.oauthBearer, user: "", password: token)
        self.extensions = extensions
    }

    /// A login with a Kerberos ticket.
    package init(_ kerberos: KerberosCredentials) {
        self.init(.gssapi, user: kerberos.principal, password: "")
        self.kerberos = kerberos
    }
}

/// The client's side of a login: the tokens that it sends, one after the other.
package struct SaslClient: Sendable {
    /// The first token.
    package let first: [UInt8]
    private var step: Step

    private enum Step {
        /// The client proves that it knows the password.
        case proof(ScramClient)
        /// The broker proves that it knows the user.
        case check(ScramClient)
        /// The broker says nothing if it accepts the token.
        case token
        /// The steps that are left of a login by Kerberos.
        case kerberos([KerberosStep])
        case complete
    }

    /// Answers a token of the broker with the help of the Kerberos library.
    package typealias KerberosStep = @Sendable ([UInt8]) throws(KerberosError) -> [UInt8]

    /// Begins a login by Kerberos.
    package init(ticket: [UInt8], then steps: [KerberosStep]) {
        first = ticket
        step = .kerberos(steps)
    }

    /// Begins a login with a password or a token.
    ///
    /// `random` are bytes that were never used before.
    package init(_ login: SaslCredentials, random: [UInt8]) {
        if login.mechanism == .oauthBearer {
            first = BearerMessage(token: login.password, extensions: login.extensions).message
            step = .token
        } else if let function = login.mechanism.scram?.function {
            let client = ScramClient(
                user: login.user, password: login.password, random: random, function)
            first = client.firstMessage
            step = .proof(client)
        } else {
            first = [0] + Array(login.user.utf8) + [0] + Array(login.password.utf8)
            step = .complete
        }
    }

    /// Returns the token that answers the broker's; nil if the client has logged in.
    package mutating func answer(
        _ token: [UInt8]
    ) throws(ScramClient.ServerProofError) -> [UInt8]? {
        switch step {
        case .proof(var client):
            let proof = try client.prove(to: token)
            step = .check(client)
            return proof
        case .check(let client):
            try client.check(token)
            step = .complete
            return nil
        case .token:
            step = .complete
            // A rejecting broker first sends an error message, and fails the login after this reply (RFC 7628).
            return token.isEmpty ? nil : [1]
        case .kerberos(let steps):
            step = .kerberos(Array(steps.dropFirst()))
            do throws(KerberosError) {
                return try steps.first?(token)
            } catch {
                throw ScramClient.ServerProofError(reason: error.reason)
            }
        case .complete: return nil
        }
    }
}
