package import Configuration
import Encoding
import KafkaClient
package import KafkaMessages
package import Security
package import TLS

/// The addresses and credentials with which a broker reaches the source cluster.
///
/// `strom mirror` sends the contents of keys, certificates and tokens, not their locations. So no request makes a
/// broker read a file or ask an identity provider. With a keytab that it was sent, the broker asks the KDC of its own
/// `krb5.conf`.
package typealias MirrorSource = DescribeProducersRequest.Mirror.Source

extension MirrorSource {
    /// How the broker logs in; nil if it does not.
    package var login: SaslCredentials? {
        get {
            guard let mechanism = SaslMechanism(rawValue: mechanism) else { return nil }
            var login = SaslCredentials(mechanism, user: user, password: password)
            login.extensions = Dictionary(extensions.map { ($0.name, $0.value) }) { $1 }
            guard mechanism == .gssapi else { return login }
            let keytab = Base64.bytes(password) ?? []
            return SaslCredentials(
                KerberosCredentials(
                    principal: user, keys: .sent(keytab), service: login.extensions["service"] ?? ""
                ))
        }
        set {
            mechanism = newValue?.mechanism.rawValue ?? ""
            user = newValue?.user ?? ""
            password = newValue?.password ?? ""
            if case .sent(let keytab) = newValue?.kerberos?.keys { password = Base64.text(keytab) }
            let service = newValue?.kerberos.map { ["service": $0.service] }
            extensions = (service ?? newValue?.extensions ?? [:]).map { name, value in
                Extensions(name: name, value: value)
            }
        }
    }

    /// Makes the broker use TLS; this reads the files.
    package mutating func encrypt(with given: TLSConfiguration) throws(TLSError) {
        let configuration = try given.inPEM()
        tls.oldestVersion = Int16(configuration.versions.lowerBound)
        tls.newestVersion = Int16(configuration.versions.upperBound)
        tls.cipherSuites = configuration.cipherSuites
        tls.checksHost = configuration.checksHost
        tls.checksServer = configuration.checksServer
        tls.key = try configuration.key?.bytes() ?? []
        tls.certificates = try configuration.certificates?.bytes() ?? []
        tls.trusted = try configuration.trusted.map { source throws(TLSError) in
            Tls.Trusted(content: try source.bytes())
        }
    }

    /// What ``encrypt(with:)`` was given; nil without TLS.
    var encryption: TLSConfiguration? {
        guard tls.newestVersion != 0 else { return nil }
        func source(_ bytes: [UInt8]) -> TLSConfiguration.Source? {
            bytes.isEmpty ? nil : .init("--from-config", .bytes(bytes))
        }
        var configuration = TLSConfiguration()
        let newest = tls.newestVersion > 12 ? 13 : 12
        configuration.versions = (tls.oldestVersion > 12 ? newest : 12)...newest
        configuration.cipherSuites = tls.cipherSuites
        configuration.checksHost = tls.checksHost
        configuration.checksServer = tls.checksServer
        configuration.key = source(tls.key)
        configuration.certificates = source(tls.certificates)
        configuration.keyPassword = tls.keyPassword
        configuration.trustPassword = tls.trustPassword
        configuration.trusted = tls.trusted.compactMap { source($0.content) }
        return configuration
    }

    /// Makes a client; `token` returns the newest token for OAUTHBEARER.
    func client(token: @escaping @Sendable () -> String) throws(ClientError) -> KafkaClient {
        var security = ClientSecurity()
        do throws(TLSError) {
            if let encryption { security.tls = try TLSContext(encryption, for: .client) }
        } catch {
            throw .notSecure(address: brokers, reason: error.sentence, nil)
        }
        let identity = ClientIdentity(
            id: String(clientId.prefix(255)), software: softwareName, version: softwareVersion,
            login: login, token: login?.mechanism == .oauthBearer ? token : nil)
        let client = KafkaClient(
            bootstrap: try BootstrapAddress.parse(brokers), identity: identity, security: security,
            timeoutMs: max(1, timeoutMs))
        // Quota waits are limited, because a sleeping thread does not notice that its job has ended.
        client.maxQuotaWaitMs = 10_000
        return client
    }
}
