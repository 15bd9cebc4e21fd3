import KafkaClient
import KafkaMessages
import KafkaProtocol

/// Keeps what stands beside the records equal in both clusters: topics, groups, ACLs and quotas.
final class MirroredCluster {
    private let options: MirrorOptions
    private let source: KafkaClient
    private let target: KafkaClient
    private let board: MirrorOverview
    private var topics: MirroredTopics
    private let protections: MirroredProtections
    /// The ways in which the new cluster was more open than the old one at the last update, and what share groups lacked.
    private(set) var gaps: [String] = []
    /// Those of them that only a restart changes.
    private lazy var otherGaps = protections.otherGaps()
    /// What was said once, and is not said again.
    private var brokerLog: Set<String> = []

    init(
        _ options: MirrorOptions, from source: KafkaClient, to target: KafkaClient,
        board: MirrorOverview
    ) {
        self.options = options
        self.source = source
        self.target = target
        self.board = board
        topics = MirroredTopics(from: source, to: target)
        protections = MirroredProtections(source: source, target: target)
    }

    /// The topics that should be copied, and were not at the last update.
    var leftOut: [String] { topics.leftOut }

    /// Copies what has changed.
    func update() throws {
        board.copy(try topics.update(options, tell))
        gaps = copyGroups() + protections.copy() + otherGaps
        gaps.forEach(tell)
    }

    /// Returns what share groups lack.
    private func copyGroups() -> [String] {
        var groups: [GroupListing] = []
        attempt("groups") { () throws(ClientError) in groups = try source.groups() }
        let queues = MirroredQueues(
            source: source, target: target, topics: Set(board.topics.map(\.name)), board: board)
        for group in groups where !group.isShare {
            attempt("offsets of group \(group.id)") { () throws(ClientError) in
                guard try copyOffsets(of: group.id), group.type == "streams" else { return }
                queues.updateSettings(of: group.id).forEach(tell)
            }
        }
        return queues.update(groups)
    }

    /// Copies offsets of records that were copied: a consumer must not start behind the end.
    ///
    /// - Returns: whether the group has any.
    private func copyOffsets(of group: String) throws(ClientError) -> Bool {
        let originals = try MirrorSide.old.needing("DESCRIBE on group \(group)") {
            () throws(ClientError) in try source.committedOffsets(of: group)
        }
        let wanted = originals.compactMap { offset in
            board[PartitionName(offset.topic, offset.partition)].map { place in
                CommittedOffset(
                    topic: offset.topic, partition: offset.partition,
                    offset: min(offset.offset, place.next), metadata: offset.metadata)
            }
        }
        guard !wanted.isEmpty else { return false }
        try MirrorSide.new.needing("READ on group \(group) and on its topics") {
            () throws(ClientError) in
            let present = try target.committedOffsets(of: group)
            let missing = wanted.filter { !present.contains($0) }
            if !missing.isEmpty { try target.commit(missing, for: group) }
        }
        return true
    }

    /// Does what is not needed for the records; a failure is told once.
    private func attempt(_ subject: String, _ body: () throws(ClientError) -> Void) {
        do throws(ClientError) {
            try body()
        } catch {
            tell("\(subject) are not copied: \(error.message)")
        }
    }

    private func tell(_ sentence: String) {
        if brokerLog.insert(sentence).inserted { Notice.print(sentence) }
    }
}
