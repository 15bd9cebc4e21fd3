package import KafkaMessages
import KafkaProtocol
import Security
import Syscalls

/// A blocking Kafka client, which sends requests to any broker, to the controller, or to a partition's leader.
///
/// It keeps the connections that it has opened and the metadata that it has seen. An operation that fails with a
/// retriable error is repeated with fresh metadata until ``timeoutMs`` have passed. The extensions add the operations,
/// one file for each subject.
///
/// It works with Strom and with Apache Kafka, and belongs to one thread.
package final class KafkaClient {
    let bootstrap: [BootstrapAddress]
    let identity: ClientIdentity
    let security: ClientSecurity
    /// Nil unless the client runs inside a broker.
    private let dialer: (any BrokerDialer)?
    /// How long an operation is repeated while it fails with retriable errors.
    let timeoutMs: Int32
    /// How long one request waits for its answer, so that there is time left to ask again.
    ///
    /// Only connections that are made later follow a change.
    package var answerTimeoutMs: Int32
    private var connections: [BootstrapAddress: BrokerConnection] = [:]
    private var brokers: [Int32: BootstrapAddress] = [:]
    private var topics: [String: MetadataResponse.Topics] = [:]
    private var layouts: [String: TopicLayout] = [:]
    /// Gives a topic as the client's own broker has it; the cluster is asked if this or its result is nil.
    package var ownLayout: ((_ topic: String) -> TopicLayout?)?
    /// The addresses where a broker has answered before.
    private var reached: Set<String> = []
    /// How often a connection to each address has failed.
    private var failures: [BootstrapAddress: Int] = [:]
    /// The operation that is under way.
    var operation: Operation?
    /// The API of the latest request, which tells the permission that a refusal is about.
    private(set) var latestApi: ApiKey?
    /// Receives a description of what an operation waits for, if that takes a while.
    package var whileWaiting: (String) -> Void = { _ in }
    /// Whether nobody needs the results any more; operations then fail instead of beginning, repeating or waiting.
    package var isAbandoned: () -> Bool = { false }
    /// The limit of each ``wait()``; nil for none.
    package var maxWaitMs: Int64?
    /// Called once if a quota of the cluster makes this client wait for long; it is given the milliseconds.
    package var onThrottle: ((Int64) -> Void)?
    /// If a quota asks for a longer wait, requests fail instead.
    package var maxQuotaWaitMs: Int64 = 3_600_000

    /// Nothing is connected yet.
    package init(
        bootstrap: [BootstrapAddress], identity: ClientIdentity,
        security: ClientSecurity = ClientSecurity(), timeoutMs: Int32 = 30_000,
        dialer: (any BrokerDialer)? = nil
    ) {
        self.dialer = dialer
        self.bootstrap = bootstrap
        self.identity = identity
        self.security = security
        self.timeoutMs = timeoutMs
        answerTimeoutMs = max(timeoutMs / 2, min(timeoutMs, 5000))
    }

    /// Whether the client has a login.
    package var logsIn: Bool { identity.login != nil }

    /// The name with which it logs in; nil without a login.
    package var user: String? { identity.login?.user }

    /// Whether policies of Amazon's IAM say what it may do.
    package var usesIam: Bool { identity.usesIam }

    /// Whether its connections are encrypted.
    package var usesTLS: Bool { security.tls != nil }

    /// For how many more milliseconds a quota keeps a broker from reading this client's requests.
    package var quotaRemainingMs: Int64 { connections.values.map(\.quotaRemainingMs).max() ?? 0 }

    /// Forgets all that it knows of the cluster, and keeps only the connections that are still open.
    package func forget() {
        brokers = [:]
        topics = [:]
        layouts = [:]
        reached = []
        failures = [:]
        for (address, connection) in connections where connection.isClosed {
            connections[address] = nil
        }
    }

    /// The receiver of a request.
    package enum Destination {
        case anyBroker
        case controller
        case broker(Int32)
    }

    /// The connection to a broker.
    package func connection(
        to destination: Destination = .anyBroker
    ) throws(ClientError) -> BrokerConnection {
        if case .broker(let id) = destination, let known = brokers[id] {
            return try connection(at: known)
        }
        let first = try anyConnection()
        guard !first.isControllerListener else { return try connection(to: destination, by: first) }
        switch destination {
        case .anyBroker: return first
        case .broker(let id): return try connection(toBroker: id)
        // A change and the reading after it go to the same broker, which so knows of the change.
        case .controller where dialer != nil: return first
        case .controller:
            // A broker of KRaft names any broker, which passes the request on.
            let id = try metadata(of: []).controllerId
            return brokers[id] == nil ? try anyConnection() : try connection(toBroker: id)
        }
    }

    /// The connection to a controller: to the node that is named, or else to the active one (KIP-919).
    private func connection(
        to destination: Destination, by first: BrokerConnection
    ) throws(ClientError) -> BrokerConnection {
        let cluster = try using(first) { first throws(ClientError) in try first.cluster() }
        func address(of id: Int32) -> BootstrapAddress? {
            cluster.brokers.first { $0.brokerId == id }?.address
        }
        if case .broker(let id) = destination, let address = address(of: id) {
            return try connection(at: address)
        }
        // If the active one is out of reach, the first passes the request on, or says that it does not lead.
        return address(of: cluster.controllerId).flatMap { try? connection(at: $0) } ?? first
    }

    /// Whether the addresses that this client was given are those of controllers.
    package func isAtControllers() throws(ClientError) -> Bool {
        try retrying { () throws(ClientError) in try anyConnection().isControllerListener }
    }

    /// Sends a request and waits for the answer; repeats it if the connection fails.
    package func ask<Request: RequestMessage>(
        _ request: Request, of destination: Destination = .anyBroker, atMost limit: Int16 = .max
    ) throws(ClientError) -> Request.Response {
        try retrying { () throws(ClientError) in
            try using(destination) { broker throws(ClientError) in
                try broker.ask(request, atMost: limit)
            }
        }
    }

    /// Sends many requests, which are pipelined, and returns the answers in their order.
    func ask<Request: RequestMessage>(
        each requests: [Request], of destination: Destination = .anyBroker,
        atMost limit: Int16 = .max
    ) throws(ClientError) -> [Request.Response] {
        guard !requests.isEmpty else { return [] }
        return try retrying { () throws(ClientError) in
            try using(destination) { broker throws(ClientError) in
                try broker.ask(each: requests, atMost: limit)
            }
        }
    }

    /// Calls `body` with a connection, and closes the connection if it has failed.
    package func using<Result: ~Copyable>(
        _ destination: Destination, _ body: (BrokerConnection) throws(ClientError) -> Result
    ) throws(ClientError) -> Result {
        try using(try connection(to: destination), body)
    }

    func using<Result: ~Copyable>(
        _ connection: BrokerConnection, _ body: (BrokerConnection) throws(ClientError) -> Result
    ) throws(ClientError) -> Result {
        try waitForQuota(of: connection)
        do throws(ClientError) {
            return try body(connection)
        } catch {
            switch error {
            case .connectionLost, .timedOut, .malformedAnswer, .notSecure:
                connections[connection.address] = nil
                failures[connection.address, default: 0] += 1
            default: break
            }
            throw error
        }
    }

    /// The metadata of topics, of all for nil; it also updates the addresses of the brokers.
    package func metadata(
        of names: [String]?, creating: Bool = false
    ) throws(ClientError) -> MetadataResponse {
        var request: MetadataRequest = .init(
            allowAutoTopicCreation: creating, includeLossCounts: true)
        request.topics = names.map { names in
            names.map { name in
                MetadataRequest.Topics(name: name)
            }
        }
        let response = try ask(request)
        for broker in response.brokers {
            brokers[broker.nodeId] = BootstrapAddress(
                host: broker.host, port: UInt16(clamping: broker.port))
        }
        for topic in response.topics where topic.errorCode == 0 {
            guard let name = topic.name else { continue }
            topics[name] = topic
            layouts[name] = nil
        }
        return response
    }

    /// One topic with its partitions; `fresh` asks the cluster even if the topic is known.
    ///
    /// - Throws: the broker's error for the topic, once it does not pass by itself.
    package func topic(
        _ name: String, creating: Bool = false, fresh: Bool = false
    ) throws(ClientError) -> MetadataResponse.Topics {
        if !fresh, let known = topics[name] { return known }
        return try retrying { () throws(ClientError) in
            guard let topic = try metadata(of: [name], creating: creating).topics.first else {
                throw .noSuchTopic(name)
            }
            let code = ErrorCode(rawValue: topic.errorCode)
            guard creating || code != .unknownTopicOrPartition else { throw .noSuchTopic(name) }
            guard code == .none else {
                let isMissing = code == .unknownTopicOrPartition
                let denial: String? =
                    creating && code == .topicAuthorizationFailed
                    ? "no ACL allows DESCRIBE on the topic, or CREATE if it is new"
                    : ApiKey.metadata.denial(code)
                throw .refused(
                    code, subject: "topic \(name)",
                    message: isMissing ? "the broker has not created it" : denial)
            }
            return topic
        }
    }

    /// The leaders of a topic's partitions; `fresh` asks again even if they are known.
    package func layout(of name: String, fresh: Bool = false) throws(ClientError) -> TopicLayout {
        if !fresh, let known = layouts[name] { return known }
        var own: TopicLayout?
        if let ownLayout, fresh || topics[name] == nil {
            // This answer names the brokers that can be reached, and waits for a failover that is under way.
            let live: [Int32] = try metadata(of: []).brokers.map(\.nodeId)
            own = ownLayout(name)
            if let leaders = own?.leaders {
                own?.leaders = PartitionValues(count: leaders.count) {
                    live.contains(leaders[$0]) ? leaders[$0] : -1
                }
                topics[name] = nil
            }
        }
        let layout: TopicLayout =
            if let own { own } else { TopicLayout(try topic(name, fresh: fresh)) }
        layouts[name] = layout
        return layout
    }

    /// Calls `body` with the leader of a partition, and repeats it with new metadata after a retriable error.
    package func withLeader<Result: ~Copyable>(
        of partition: Int32, topic name: String,
        _ body: (BrokerConnection, TopicLayout) throws(ClientError) -> Result
    ) throws(ClientError) -> Result {
        var isFresh = false
        return try retrying { () throws(ClientError) in
            let topic = try layout(of: name, fresh: isFresh)
            isFresh = true
            guard topic.leaders.indices.contains(Int(partition)) else {
                throw .refused(
                    .invalidPartitions, subject: "partition \(partition) of \(name)",
                    message: "the topic has \(topic.leaders.count) partitions")
            }
            let leader: Int32 = topic.leaders[Int(partition)]
            // A leader that has just died may still be named, though it is no broker any more.
            guard brokers[leader] != nil else {
                throw .noLeader(topic: name, partition: partition)
            }
            return try using(.broker(leader)) { broker throws(ClientError) in
                try body(broker, topic)
            }
        }
    }

    /// Whether a retry may succeed: another broker may take over, or one that has answered before may be restarting.
    package func canRetry(_ error: ClientError) -> Bool {
        switch error {
        case .notReachable(let address, _), .noSuchAddress(let address, _):
            reached.contains(address) || (!reached.isEmpty && brokers.count > 1)
        // Inside a broker, other calls need the thread.
        case .refused(.throttlingQuotaExceeded, _, _) where dialer != nil: false
        default: error.isRetriable
        }
    }

    /// Any broker: the addresses that were given first, then those that metadata has named since.
    ///
    /// A node may take connections and serve no clients, so one whose connection has failed comes later.
    private func anyConnection() throws(ClientError) -> BrokerConnection {
        guard dialer == nil else { return try connection(at: .inside) }
        if let known = connections.values.first { return known }
        let others = brokers.sorted { $0.key < $1.key }.map(\.value)
        var failure: ClientError?
        let addresses = bootstrap + others.filter { !bootstrap.contains($0) }
        for address in addresses.sorted(by: { failures[$0] ?? 0 < failures[$1] ?? 0 }) {
            do throws(ClientError) {
                return try connection(at: address)
            } catch {
                // One that may come back is worth waiting for, whatever the others say.
                if !(failure.map(canRetry) ?? false) { failure = error }
            }
        }
        throw failure ?? .notReachable(address: "", reason: "no address is given")
    }

    private func connection(toBroker id: Int32) throws(ClientError) -> BrokerConnection {
        if brokers[id] == nil { _ = try metadata(of: []) }
        guard let address = brokers[id] else {
            throw .refused(
                .brokerNotAvailable, subject: "broker \(id)",
                message: "the cluster has no such broker")
        }
        return try connection(at: address)
    }

    private func connection(at address: BootstrapAddress) throws(ClientError) -> BrokerConnection {
        let address = dialer?.isOwn(address) == true ? .inside : address
        if let known = connections[address], Instant.now() < known.renewal { return known }
        let made = try connect(to: address, timeoutMs: answerTimeoutMs) { [weak self] in
            self?.operation?.wait
        }
        made.onSend = { [weak self] in self?.latestApi = $0 }
        connections[address] = made
        reached.insert(address.description)
        return made
    }

    /// A new connection, which the client does not keep.
    func connect(
        to address: BootstrapAddress, timeoutMs: Int32, wait: @escaping () -> Wait? = { nil }
    ) throws(ClientError) -> BrokerConnection {
        if let dialer, dialer.isOwn(address) {
            return try BrokerConnection(
                to: address, as: identity, timeoutMs: timeoutMs, inside: dialer, wait: wait)
        }
        let (identity, security) = dialer?.credentials(for: address) ?? (identity, security)
        let made = try BrokerConnection(
            to: address, as: identity, security: security, timeoutMs: timeoutMs, wait: wait)
        try dialer?.introduce(made)
        return made
    }
}
