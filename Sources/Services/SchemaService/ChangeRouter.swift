import ClusterBroker
import ClusterMetadata
import ClusterPeers
import KafkaMessages
import KafkaProtocol
import SchemaRegistry
import ServiceToolkit

/// Takes the changes of this broker's clients to the leader of `_schemas`, and has the topic created for the first.
struct ChangeRouter: Sendable {
    let runner: ServiceRunner
    let copy: RegistryCopy
    let catchUp: CatchUp
    let decider: ChangeDecider

    /// Extra time for a forwarded change, so that the leader's own timeout response can still arrive.
    private static let graceMs: Int64 = 1000
    /// How long the image may take to show a new topic, and the pause before the controller is asked again.
    private static let creationMs: Int64 = 500

    private static let unknownOutcome = RegistryResponse.timedOut(
        "The leader of _schemas has not confirmed the change; it may still take effect")

    /// Has a change decided, and repeats that after transient errors until the change's time is up.
    ///
    /// `permissions` are those of the client, which only this broker can judge.
    func route(_ change: Change, _ permissions: RoutePermissions) async throws -> RegistryResponse {
        var judged = change
        return try await runner.retrying(
            during: change.time, { try await attempt(&judged, permissions) }, orElse: { $0 })
    }

    private func attempt(_ change: inout Change, _ permissions: RoutePermissions) async throws
        -> RegistryResponse
    {
        while true {
            guard let leader = SchemasLog(on: runner.broker)?.partition.leader else {
                if let answer = try await beginWithoutTopic(&change, permissions) { return answer }
                continue
            }
            switch try await outcome(of: change, at: leader) {
            case .answered(let answer):
                if answer.status < 300 {
                    // The client must be able to read its own write from this broker.
                    copy.use { $0.changes.acknowledged += 1 }
                    catchUp.refresh()
                }
                return answer
            case .needs(let needed): throw judge(needed, for: &change, permissions)
            case .notLeader: throw RegistryFailure.noLeader
            case .unknown:
                // A second DELETE would be refused, or delete the next version.
                throw RegistryFailure(
                    Self.unknownOutcome, isRetriable: change.request.method != "DELETE")
            }
        }
    }

    private func outcome(of change: Change, at leader: Int32) async throws -> Change.Outcome {
        guard leader >= 0 else { return .notLeader }
        guard leader != runner.broker.nodeID else { return try await decider.decide(change) }
        let request = change.forwarded(at: runner.now)
        let result = try await runner.ask(
            leader, request, timeoutMs: Int64(request.timeoutMs) + Self.graceMs)
        switch result {
        case .failure(.disconnected), .failure(.timedOut), .failure(.malformed): return .unknown
        case .success(let response) where response.errorCode == ErrorCode.requestTimedOut.rawValue:
            return .unknown
        default: return Change.Outcome(try RegistryFailure.check(result, from: leader))
        }
    }

    /// Adds the verdicts on some permissions to a change, and returns the transient error that causes the next attempt.
    private func judge(
        _ needed: [Change.RequiredPermission], for change: inout Change,
        _ permissions: RoutePermissions
    )
        -> RegistryFailure
    {
        for permission in needed where change.permissions[permission] == nil {
            change.permissions[permission] = permission.isGranted(by: permissions)
        }
        return .transient(.timedOut("The permissions for the change were not settled in time"))
    }

    // MARK: The first change

    private var hasTopic: Bool { runner.broker.image.topics[SchemasTopic.name] != nil }

    /// Answers a change for which the empty registry has nothing to write, or returns nil once the topic exists.
    private func beginWithoutTopic(_ change: inout Change, _ permissions: RoutePermissions)
        async throws
        -> RegistryResponse?
    {
        if let failure = try await runner.result(of: { catchUp.then($0) }) { throw failure }
        guard !hasTopic, !copy.figures.hasTopic else { return nil }
        let (decision, needed) = copy.use { change.decision(of: &$0.registry) }
        guard needed.isEmpty else { throw judge(needed, for: &change, permissions) }
        guard !decision.batches.isEmpty else { return decision.answer }
        let refusal = try await runner.result { runner.broker.createSchemasTopic($0) }
        if try await runner.wait(during: runner.next(Self.creationMs), until: { hasTopic }) {
            return nil
        }
        let reason = refusal ?? "this broker does not see it yet"
        throw RegistryFailure.transient(
            .storeFailed("The topic _schemas cannot be created: \(reason)"))
    }
}
