import KafkaClient
import KafkaProtocol
import Security

/// Keeps what stands beside the records equal in both clusters: topics, offsets of groups, ACLs and quotas.
final class MirroredCluster {
    private let options: MirrorOptions
    private let source: KafkaClient
    private let target: KafkaClient
    private let board: MirrorBoard
    private var topics: MirroredTopics
    /// What was said once, and is not said again.
    private var notices: Set<String> = []

    init(
        _ options: MirrorOptions, from source: KafkaClient, to target: KafkaClient,
        board: MirrorBoard
    ) {
        self.options = options
        self.source = source
        self.target = target
        self.board = board
        topics = MirroredTopics(from: source, to: target)
    }

    /// The topics that should be copied, and were not at the last update.
    var leftOut: [String] { topics.leftOut }

    /// Copies what has changed.
    func update() throws {
        board.copy(try topics.update(options, tell))
        copyGroups()
        attempt("ACLs") { () throws(ClientError) in
            let present = Set(try target.acls(matching: .init()))
            let missing = try source.acls(matching: .init()).filter { !present.contains($0) }
            if !missing.isEmpty { try target.createAcls(missing) }
        }
        attempt("quotas") { () throws(ClientError) in
            let present = try target.quotas(of: [])
            for quota in try source.quotas(of: []) where !present.contains(quota) {
                try target.changeQuotas(of: quota.entity, quota.values.map { ($0.key, $0.value) })
            }
        }
    }

    private func copyGroups() {
        attempt("groups") { () throws(ClientError) in
            for group in try source.groups() {
                attempt("offsets of group \(group.id)") { () throws(ClientError) in
                    try copyOffsets(of: group.id)
                }
            }
        }
    }

    /// Copies offsets of records that were copied: a consumer must not start behind the end.
    private func copyOffsets(of group: String) throws(ClientError) {
        let present = try target.committedOffsets(of: group)
        let missing = try source.committedOffsets(of: group).compactMap { offset in
            board[PartitionName(offset.topic, offset.partition)].map { place in
                CommittedOffset(
                    topic: offset.topic, partition: offset.partition,
                    offset: min(offset.offset, place.next), metadata: offset.metadata)
            }
        }.filter { !present.contains($0) }
        if !missing.isEmpty { try target.commit(missing, for: group) }
    }

    /// Does what is not needed for the records; a failure is told once.
    private func attempt(_ subject: String, _ body: () throws(ClientError) -> Void) {
        do throws(ClientError) {
            try body()
        } catch .refused(.securityDisabled, _, _) {
            // Neither cluster needs ACLs without an authorizer.
        } catch {
            tell("\(subject) are not copied: \(error.message)")
        }
    }

    private func tell(_ sentence: String) {
        if notices.insert(sentence).inserted { Notice.print(sentence) }
    }
}
