import Administration
import ClusterBroker
import Configuration
import KafkaClient
import KafkaMessages
import Mirroring
import Security
import Server
import TLS
import Text

/// How to reach a cluster: each thread makes a client of its own.
struct ClusterAccess: Sendable {
    let timeoutMs: Int32
    private let brokers: [BootstrapAddress]
    private let identity: ClientIdentity
    private let security: ClientSecurity
    private var source = MirrorSource()

    init(_ brokers: String, properties: ClientProperties, timeoutMs: Int32) throws {
        self.brokers = try BootstrapAddress.parse(brokers)
        let (login, tokens) = try properties.read { try $0.identity() }
        identity = ClientIdentity(
            id: properties["client.id"] ?? "strom-mirror", software: Version.software,
            version: Version.number, login: login, token: tokens?.forClient)
        security = try properties.read { try $0.security() }
        self.timeoutMs = timeoutMs
        (source.brokers, source.timeoutMs, source.clientId) = (brokers, timeoutMs, identity.id)
        (source.softwareName, source.softwareVersion) = (identity.software, identity.version)
        source.login = login
        if security.tls != nil { try source.encrypt(with: try properties.tlsConfiguration()) }
    }

    func client() -> KafkaClient {
        KafkaClient(
            bootstrap: brokers, identity: identity, security: security, timeoutMs: timeoutMs)
    }

    /// A client of the old cluster that says what it waits for, and has reached a broker.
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

    /// The same access for brokers, with a token that is valid now.
    func forBrokers() throws(ClientError) -> MirrorSource {
        var source = source
        do throws(TokenFlaw) {
            if let token = identity.token { source.password = try token() }
        } catch {
            throw .loginFailed(address: source.brokers, reason: error.reason)
        }
        return source
    }
}

extension ClientOptions {
    /// The same cluster for several threads.
    func access() throws -> ClusterAccess {
        let properties = try properties()
        return try ClusterAccess(
            brokers(properties), properties: properties,
            timeoutMs: Int32(timeout.milliseconds))
    }
}
