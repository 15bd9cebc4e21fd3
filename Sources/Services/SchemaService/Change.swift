import ClusterBroker
import KafkaMessages
import KafkaProtocol
import SchemaRegistry
import Security
import Syscalls

/// A request that may change the registry, on its way to the leader of `_schemas`.
///
/// The broker that has the client's connection judges its permissions, so they are audited once and need no login elsewhere.
struct Change: Sendable {
    /// An operation on a topic, or with nil on the cluster.
    struct RequiredPermission: Hashable, Sendable {
        let operation: AclOperation
        let topic: String?
    }

    /// What becomes of a change at the leader.
    enum Outcome: Sendable {
        case answered(RegistryResponse)
        /// Nothing was done: the decision depends on these permissions.
        case needs([RequiredPermission])
        /// Nothing was done.
        case notLeader
        /// Its records were appended, and nobody knows whether they will be committed.
        case unknown
    }

    let request: RegistryRequest
    /// The permissions that are judged so far, and whether the client has them.
    var permissions: [RequiredPermission: Bool]
    let time: Range<Instant>

    /// How long a change may take.
    static let timeoutMs: Int64 = 15_000

    /// Decides the change without applying it; the decision counts only if no further permissions are needed.
    func decision(of registry: inout Registry) -> (Registry.Decision, needed: [RequiredPermission])
    {
        var needed: [RequiredPermission] = []
        let decision = registry.decide(request) { asked in
            if let isGranted = permissions[RequiredPermission(asked)] { return isGranted }
            needed.append(RequiredPermission(asked))
            return true
        }
        return (decision, needed)
    }
}

extension Change.RequiredPermission {
    init(_ permission: RegistryPermission) {
        self.init(operation: permission.operation, topic: permission.topic)
    }

    fileprivate init?(operation: Int8, topic: String?) {
        guard let known = AclOperation(rawValue: operation) else { return nil }
        self.init(operation: known, topic: topic)
    }

    /// Asks the ACLs, and writes the audit log.
    func isGranted(by permissions: RoutePermissions) -> Bool {
        topic.map { permissions.allows(operation, onTopic: $0) }
            ?? permissions.allowsOnCluster(operation)
    }
}

// MARK: - Between brokers

extension Change {
    init(_ asked: AskRegistryRequest, at now: Instant) {
        request = RegistryRequest(
            method: asked.method, segments: asked.segments,
            query: asked.query.map { (name: $0.name, value: $0.value) }, body: asked.body)
        permissions = [:]
        for entry in asked.rights {
            guard
                let permission = RequiredPermission(operation: entry.operation, topic: entry.topic)
            else {
                continue
            }
            permissions[permission] = entry.isGranted
        }
        time =
            now..<now.advanced(byMilliseconds: min(max(Int64(asked.timeoutMs), 0), Self.timeoutMs))
    }

    func forwarded(at now: Instant) -> AskRegistryRequest {
        var asked = AskRegistryRequest(.change)
        asked.timeoutMs = Int32(clamping: time.upperBound.milliseconds(since: now))
        asked.method = request.method
        asked.segments = request.segments
        asked.body = request.body
        asked.query = request.query.map { name, value in
            AskRegistryRequest.Query(name: name, value: value)
        }
        asked.rights = permissions.map { permission, isGranted in
            AskRegistryRequest.Rights(
                operation: permission.operation.rawValue, topic: permission.topic,
                isGranted: isGranted)
        }
        return asked
    }
}

extension Change.Outcome {
    /// Reads a response without an error code.
    init(_ response: AskRegistryResponse) {
        let needed = response.rights.compactMap {
            Change.RequiredPermission(operation: $0.operation, topic: $0.topic)
        }
        self =
            needed.isEmpty
            ? .answered(RegistryResponse(status: Int(response.status), body: response.body))
            : .needs(needed)
    }

    var response: AskRegistryResponse {
        var response = AskRegistryResponse()
        switch self {
        case .answered(let answer):
            response.status = Int16(clamping: answer.status)
            response.body = answer.body
        case .needs(let permissions):
            response.rights = permissions.map { permission in
                AskRegistryResponse.Rights(
                    operation: permission.operation.rawValue, topic: permission.topic)
            }
        case .notLeader: return AskRegistryResponse(refusing: .notLeaderOrFollower)
        case .unknown: return AskRegistryResponse(refusing: .requestTimedOut)
        }
        return response
    }
}
