import ClusterBroker
import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import ServiceToolkit

extension LakeCommands {
    /// Hands a deletion to the committer, and waits half of the request's time; a response without reports means that it goes on.
    func delete(from table: LakeTable, _ request: AskLakeRequest) async throws -> AskLakeResponse {
        let image = lake.broker.image
        if let refusal = Self.refusal(toDeleteFrom: table, in: image) {
            throw LakeError(.invalidRequest, refusal)
        }
        let node: Int32 = image.committer(of: table)
        let waitMs = Int64(request.timeoutMs) / 2
        if node != lake.broker.nodeID, !request.isForwarded {
            return try await forward(request, to: node, withinMs: waitMs)
        }
        guard node == lake.broker.nodeID, let committer = committers.committer(of: table, in: lake)
        else {
            throw LakeError.transient("the table has no committer that is ready")
        }
        if try committer.erasures.add(request.deletion, to: table.name, in: lake) {
            // Maintenance follows each sync.
            lake.runner.start { _ = try await committer.flush() }
        }
        var result: AskLakeResponse?
        try await lake.runner.wait(during: lake.runner.next(waitMs)) {
            result = result ?? committer.erasures.result(of: request.deletion.id)
            return result != nil
        }
        if result == nil, let fault = committer.lastFault, fault.isRetriable { throw fault }
        return result ?? AskLakeResponse()
    }

    private static func refusal(toDeleteFrom table: LakeTable, in image: MetadataImage) -> String? {
        if table.history != nil {
            return "a history loses rows only with its table, \(table.baseName)"
        }
        if table.state != .active {
            return "the table belongs to the cluster from which this one was restored"
        }
        return nil
    }
}
