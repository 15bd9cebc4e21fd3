import ClusterBroker
import ClusterMetadata
import ClusterPeers
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Security
import Syscalls
import TLS

/// Who calls the API, and from where.
struct Caller: Equatable {
    let principal: Principal
    let address: IPAddress

    /// Whether both have the same permissions, which two logins of a user can differ in.
    static func == (one: Caller, other: Caller) -> Bool {
        one.principal == other.principal && one.principal.groups == other.principal.groups
            && one.address == other.address
    }
}

extension Caller {
    /// The caller for a broker's own work, which is the first of `super.users`; nil if ACLs apply and there is none.
    init?(ownOf broker: BrokerCore) {
        let users: Set<ExactName>? = broker.configuration.authorization?.superUsers
        let own: Principal? =
            users == nil ? .anonymous : users?.map(\.wrappedValue).min().flatMap(Principal.init)
        guard let own else { return nil }
        self.init(principal: own, address: .loopback4)
    }
}

/// Makes connections that have the caller's principal and address.
///
/// The local broker is reached through a socket pair. At other nodes this broker logs in as itself, and then names the
/// caller with ActForClient.
struct CallerDialer: BrokerDialer {
    let caller: Caller
    let broker: BrokerCore
    let access: ApiTransport
    let version: String

    /// The client id of all calls, which quotas can name.
    static let clientID: String = "strom-api"
    /// How long a call retries an operation, which bounds how long it occupies a thread.
    private static let timeoutMs: Int32 = 15_000
    /// If a quota demands a longer wait, the call fails with 429 and frees its thread.
    private static let maxQuotaWaitMs: Int64 = 1500

    /// A client that has no connection yet.
    func client() -> KafkaClient {
        let client = KafkaClient(
            bootstrap: [.inside], identity: identity(nil), timeoutMs: Self.timeoutMs, dialer: self)
        client.maxWaitMs = Int64(Self.timeoutMs)
        client.maxQuotaWaitMs = Self.maxQuotaWaitMs
        return client
    }

    private func identity(_ login: SaslCredentials?) -> ClientIdentity {
        ClientIdentity(id: Self.clientID, software: "strom", version: version, login: login)
    }

    /// Returns the id of the broker at an address; only the local broker can be registered without a host.
    private func node(at address: BootstrapAddress) -> Int32? {
        var found: Int32?
        for node in broker.image.brokers.values {
            guard let endpoint = node.endpoint(named: broker.configuration.brokerListenerName)
            else { continue }
            if endpoint.host == address.host, endpoint.port == address.port { return node.id }
            if endpoint.host.isEmpty, node.id == broker.nodeID { found = node.id }
        }
        return found
    }

    func isOwn(_ address: BootstrapAddress) -> Bool {
        address == .inside || node(at: address) == broker.nodeID
    }

    func connectToOwn() throws(Errno) -> Socket {
        try access.connect(caller.principal, caller.address)
    }

    /// Returns the login and TLS settings for a node, which is a controller if no broker has its address.
    func credentials(for address: BootstrapAddress) -> (ClientIdentity, ClientSecurity) {
        let peers = access.peers
        let isBroker = node(at: address) != nil
        return (
            identity(peers.logins.login(for: isBroker ? .verification : .controller)),
            ClientSecurity(tls: (isBroker ? peers.brokers : peers.quorum)?.renewed(now: .now()))
        )
    }

    func introduce(_ connection: BrokerConnection) throws(ClientError) {
        // An older node lacks ActForClient. Without an authorizer that is harmless, since the broker's own login then
        // grants nothing that the caller lacks.
        if !connection.offers(ActForClientRequest.self), broker.configuration.authorization == nil {
            return
        }
        let request: ActForClientRequest = .init(
            principalType: caller.principal.type, principalName: caller.principal.name,
            clientHostAddress: caller.address.bytes, groups: caller.principal.groups.encoded)
        let code = ErrorCode(rawValue: try connection.ask(request).errorCode)
        guard code != .none else { return }
        throw .loginFailed(
            address: connection.address.description,
            reason: "it does not let this broker act for a client (\(code))")
    }
}
