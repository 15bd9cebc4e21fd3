import Commands
import KafkaClient
import KafkaMessages
import KafkaProtocol

/// Copies everything but the records to the new cluster: topics, groups, ACLs and quotas.
///
/// Each update compares the two clusters and changes what differs, so it can be repeated at any time.
final class MirroredCluster {
    private let options: MirrorOptions
    private let source: KafkaClient
    private let target: KafkaClient
    private let overview: MirrorOverview
    private var topics: MirroredTopics
    private let protections: MirroredProtections
    /// The ways in which the new cluster was more open than the old one at the last update, and what share groups lacked.
    private(set) var gaps: [String] = []
    /// The gaps that only a restart of the new cluster can close, so they are computed once.
    private lazy var otherGaps = protections.otherGaps()
    /// The notices that were printed, so that each appears only once.
    private var printedNotices: Set<String> = []

    init(
        _ options: MirrorOptions, from source: KafkaClient, to target: KafkaClient,
        overview: MirrorOverview
    ) {
        self.options = options
        self.source = source
        self.target = target
        self.overview = overview
        topics = MirroredTopics(from: source, to: target)
        protections = MirroredProtections(source: source, target: target)
    }

    /// The topics that should be copied, and were not at the last update.
    var leftOut: [String] { topics.leftOut }

    /// Copies what has changed.
    func update() throws {
        overview.copy(try topics.update(options, notify))
        gaps = try copyGroups() + protections.copy() + otherGaps + options.hiddenTopics(in: source)
        gaps.forEach(notify)
    }

    /// Copies the offsets and state of all groups, and returns a sentence for each gap that remains in a share group.
    private func copyGroups() -> [String] {
        var groups: [GroupListing] = []
        attempt("groups") { () throws(ClientError) in groups = try source.groups() }
        let queues = MirroredQueues(
            source: source, target: target, topics: Set(overview.topics.map(\.name)),
            overview: overview)
        for group in groups where !group.isShare {
            attempt("offsets of group \(group.id)") { () throws(ClientError) in
                guard try copyOffsets(of: group.id), group.type == "streams" else { return }
                queues.updateSettings(of: group.id).forEach(notify)
            }
        }
        let found: MirroredQueues.Gaps = queues.update(groups)
        found.doubts.forEach(notify)
        return found.losses
    }

    /// Copies a group's offsets, capped at the end of the copy so that no consumer starts beyond it.
    ///
    /// - Returns: whether the group has offsets in copied topics.
    private func copyOffsets(of group: String) throws(ClientError) -> Bool {
        let originals = try MirrorSide.old.needing("DESCRIBE on group \(group)") {
            () throws(ClientError) in try source.committedOffsets(of: group)
        }
        let wanted = originals.compactMap { offset in
            overview[PartitionName(offset.topic, offset.partition)].map { place in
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

    /// Runs a step that the records do not depend on, and prints its failure once.
    private func attempt(_ subject: String, _ body: () throws(ClientError) -> Void) {
        do throws(ClientError) {
            try body()
        } catch {
            notify("\(subject) are not copied: \(error.message)")
        }
    }

    private func notify(_ sentence: String) {
        if printedNotices.insert(sentence).inserted { Notice.print(sentence) }
    }
}
