import ClusterBroker
import ClusterMetadata
import Scheduling
import SchemaRegistry
import ServiceToolkit

/// Answers requests that change nothing, from this broker's copy.
///
/// A schema by its id is answered at once. Every other request waits until the copy has caught up. If that fails, the copy
/// still answers with what it has, but never says that something does not exist.
struct RegistryReader: Sendable {
    let runner: ServiceRunner
    let copy: RegistryCopy
    let catchUp: CatchUp
    /// Answers lists from a snapshot of the copy, so that no other request waits for them.
    let lists: WorkQueue

    /// How long a read waits for a leader, which is enough for an ordinary failover.
    private static let timeoutMs: Int64 = 5000

    /// Answers a request for a schema by id or GUID from the copy, on any thread; nil if the request must be queued.
    func answerAtOnce(_ request: RegistryRequest, _ permissions: RoutePermissions)
        -> RegistryResponse?
    {
        let segments = request.segments
        guard request.method == "GET", segments.count == 3, segments[0] == "schemas",
            segments[1] == "ids" || segments[1] == "guids",
            !request.query.contains(where: { $0.name == "format" && !$0.value.isEmpty })
        else { return nil }
        return copy.useIfFree { known(request, permissions, in: &$0) }
    }

    /// Answers after catching up; its first step may run on any thread.
    func answer(_ request: RegistryRequest, _ permissions: RoutePermissions) async throws
        -> RegistryResponse
    {
        try await runner.retrying(
            during: runner.next(Self.timeoutMs), { try await attempt(request, permissions).get() },
            orElse: { $0 })
    }

    private func attempt(_ request: RegistryRequest, _ permissions: RoutePermissions) async throws
        -> Result<RegistryResponse, RegistryFailure>
    {
        try await runner.result { done in
            catchUp.then { failure in
                if let failure {
                    let answer = copy.use { known(request, permissions, in: &$0) }
                    done(answer.map { .success($0) } ?? .failure(failure))
                } else if case let merged = MergedSubject(of: request, in: runner.broker.image),
                    request.isList || merged != nil
                {
                    lists.add { [snapshot = copy.use { $0.registry }] in
                        var registry: Registry = snapshot
                        let answer: RegistryResponse = Self.audited(
                            request, permissions, in: &registry)
                        done(.success(merged?.amending(answer, by: registry) ?? answer))
                    }
                } else {
                    done(
                        .success(copy.use { Self.audited(request, permissions, in: &$0.registry) }))
                }
            }
        }
    }

    /// Answers from a copy that has caught up, and writes the missing right of a refusal to the audit log.
    private static func audited(
        _ request: RegistryRequest, _ permissions: RoutePermissions, in registry: inout Registry
    ) -> RegistryResponse {
        var lacking: RegistryPermission?
        let answer = registry.answer(request) { permission in
            guard !permissions.shows(permission) else { return true }
            lacking = permission
            return false
        }
        if answer.status == 403, let lacking {
            _ = Change.RequiredPermission(lacking).isGranted(by: permissions)
        }
        return answer
    }

    /// Returns the answer if the copy may give it without having caught up.
    private func known(
        _ request: RegistryRequest, _ permissions: RoutePermissions,
        in contents: inout RegistryCopy.Contents
    ) -> RegistryResponse? {
        guard contents.isServable(of: runner.broker.image.topics[SchemasTopic.name]?.id) else {
            return nil
        }
        let answer = contents.registry.answer(request, allowing: permissions.shows)
        // A 403 is not final either: the id may also belong to a newer subject that the client may see.
        return answer.isMiss || answer.status == 403 ? nil : answer
    }
}

extension RoutePermissions {
    /// Whether the client has a permission; it filters the results of reads, and writes no audit log.
    fileprivate func shows(_ permission: RegistryPermission) -> Bool {
        permission.topic.map { shows(permission.operation, onTopic: $0) }
            ?? showsOnCluster(permission.operation)
    }
}
