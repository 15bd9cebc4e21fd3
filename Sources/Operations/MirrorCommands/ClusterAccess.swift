import Administration
import Commands
import Configuration
import Encoding
import KafkaClient
import KafkaMessages
import Mirroring
import Security
import Syscalls
import UserInput

/// How to reach a cluster: each thread makes a client of its own.
struct ClusterAccess: Sendable {
    let timeoutMs: Int32
    private let brokers: [BootstrapAddress]
    private let identity: ClientIdentity
    private let security: ClientSecurity
    private var source = MirrorSource()

    init(_ brokers: String, properties: ClientProperties, timeoutMs: Int32) throws {
        self.brokers = try BootstrapAddress.parse(brokers)
        identity = try properties.clientIdentity(defaultID: "strom-mirror", at: brokers)
        security = try properties.read { try $0.security() }
        self.timeoutMs = timeoutMs
        source.brokers = brokers
        source.timeoutMs = timeoutMs
        source.clientId = identity.id
        source.softwareName = identity.software
        source.softwareVersion = identity.version
        source.login = identity.login
        if security.tls != nil { try source.encrypt(with: try properties.tlsConfiguration()) }
    }

    func client() -> KafkaClient {
        KafkaClient(
            bootstrap: brokers, identity: identity, security: security, timeoutMs: timeoutMs)
    }

    /// Connects to the old cluster, and returns a client that prints a notice while it waits.
    ///
    /// - Throws: a failure whose advice names the options for that cluster.
    func connected() throws(Failure) -> KafkaClient {
        let client = client()
        client.whileWaiting = { Notice.print($0) }
        do {
            _ = try client.metadata(of: [])
        } catch {
            let advice = Failure(error).advice?.replacing("--command-config", with: "--from-config")
                .replacing("--bootstrap", with: "--from")
            throw Failure(error.message, advice: advice)
        }
        return client
    }

    /// Returns the addresses and credentials that are sent to the copying brokers, with a token that is valid now.
    func forBrokers() throws(ClientError) -> MirrorSource {
        var source = source
        do throws(TokenError) {
            if let token = identity.token { source.password = try token() }
        } catch {
            throw .loginFailed(address: source.brokers, reason: error.reason)
        }
        if let kerberos = identity.login?.kerberos { source.login = try withKeys(kerberos) }
        return source
    }

    /// The login with the content of its keytab, since brokers read no file for a request.
    private func withKeys(_ login: KerberosCredentials) throws(ClientError) -> SaslCredentials {
        // In Base64 it must fit into a string of the protocol.
        guard case .keytab(let path) = login.keys,
            let keytab = try? InputLimit.credentials.contents(of: path),
            keytab.count <= 24_000
        else {
            throw .loginFailed(
                address: source.brokers,
                reason:
                    "the brokers that copy need a readable keytab of at most 24 kB; they cannot use a ticket cache"
            )
        }
        return SaslCredentials(
            KerberosCredentials(
                principal: login.principal, keys: .sent(keytab), service: login.service))
    }
}

extension ClientOptions {
    /// Returns the connection settings, from which each thread can make its own client.
    func access() throws -> ClusterAccess {
        let properties = try properties()
        return try ClusterAccess(
            brokers(properties), properties: properties,
            timeoutMs: Int32(timeout.milliseconds))
    }
}
