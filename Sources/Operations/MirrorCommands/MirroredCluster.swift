import Commands
import KafkaClient
import KafkaMessages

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
    private var quotaLosses: [String] = []
    /// The gaps for which new copies are refused: weaker protection, and records that are missing or outdated.
    private(set) var risks: [String] = []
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
    var gaps: [String] { risks + groups.losses + topics.gaps + quotaLosses }

    /// Copies what has changed; with `isLast`, the groups are to get the positions that they have now.
    func update(isLast: Bool = false) throws {
        // The ACLs come first, so that no copy is ever without them.
        var exposure: MirroredProtections.Exposure = protections.copyAcls()
        exposure.general += otherGaps
        let hidden: [String] = try options.hiddenTopics(in: source)
        let copies: [MirrorOverview.Topic] = try topics.update(options, notify) { name, isFirst in
            // A mirror that has begun would only miss more if it refused new topics for hidden ones.
            exposure.gaps(of: [name]) + (isFirst ? hidden : [])
        }
        risks =
            exposure.gaps(of: copies.map(\.name) + topics.refused) + hidden + topics.outdated
        overview.gap = options.acceptGaps ? "" : risks.joined(separator: "; ")
        overview.copy(copies, leavingOut: topics.leftOut.count)
        quotaLosses = protections.copyQuotas()
        try groups.update(afresh: isLast)
    }

    /// Prints the gaps that it has not printed yet.
    func notifyOfGaps() {
        gaps.forEach(notify)
        for name in topics.refused {
            notify("topic \(name) is not copied because of that gap; --accept-gaps copies it")
        }
    }

    /// Copies the positions of the groups if their records are copied, and returns whether none wait any more.
    func completeGroups() throws -> Bool {
        try groups.writeIfDue()
    }

    private func notify(_ sentence: String) {
        if printedNotices.insert(sentence).inserted { Notice.print(sentence) }
    }
}
