import Commands
import KafkaClient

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
    private lazy var groups: MirroredGroups = MirroredGroups(
        from: source, to: target, overview: overview
    ) { [unowned self] in notify($0) }
    private var otherLosses: [String] = []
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

    /// The ways in which the new cluster was more open than the old one at the last update, and what it lacked.
    var gaps: [String] { groups.losses + topics.gaps + otherLosses }

    /// Copies what has changed; with `isLast`, the groups are to get the positions that they have now.
    func update(isLast: Bool = false) throws {
        overview.copy(try topics.update(options, notify), leavingOut: topics.leftOut.count)
        otherLosses = try protections.copy() + otherGaps + options.hiddenTopics(in: source)
        try groups.update(afresh: isLast)
        gaps.forEach(notify)
    }

    /// Copies the positions of the groups if their records are copied, and returns whether none wait any more.
    func completeGroups() throws -> Bool {
        defer { gaps.forEach(notify) }
        return try groups.writeIfDue()
    }

    private func notify(_ sentence: String) {
        if printedNotices.insert(sentence).inserted { Notice.print(sentence) }
    }
}
