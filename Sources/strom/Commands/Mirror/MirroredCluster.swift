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
    /// The ways in which the new cluster was more open than the old one at the last update, and what groups lacked.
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

    /// Copies the offsets and state of all groups, and returns a sentence for each gap that remains.
    private func copyGroups() -> [String] {
        var groups: [GroupListing] = []
        var losses = MirrorSide.gaps(or: "groups are not copied") { () throws(ClientError) in
            groups = try source.groups()
            return []
        }
        let queues = MirroredQueues(
            source: source, target: target, topics: Set(overview.topics.map(\.name)),
            overview: overview)
        for group in groups where !group.isShare {
            losses += MirrorSide.gaps(or: "offsets of group \(group.id) are not copied") {
                () throws(ClientError) in
                let offsets = try MirroredOffsets(of: group.id, from: source, to: target) {
                    overview[$0]?.next
                }
                if group.type == "streams", !offsets.wanted.isEmpty {
                    queues.updateSettings(of: group.id).forEach(notify)
                }
                return try offsets.gaps(copying: true)
            }
        }
        let found: MirroredQueues.Gaps = queues.update(groups)
        found.doubts.forEach(notify)
        return losses + found.losses
    }

    private func notify(_ sentence: String) {
        if printedNotices.insert(sentence).inserted { Notice.print(sentence) }
    }
}
