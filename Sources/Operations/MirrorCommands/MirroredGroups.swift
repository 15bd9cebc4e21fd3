import ClusterMetadata
import KafkaClient
import KafkaMessages
import KafkaProtocol

/// Reads the positions of all groups in the old cluster, and later writes them in the new one.
final class MirroredGroups {
    /// The positions of one moment.
    struct Positions {
        var offsets: [MirroredOffsets] = []
        var queues: [MirroredQueues.Stored] = []
        /// The settings of the streams groups.
        var settings: [String: [MirroredSettings.Config]] = [:]
        /// What could not be read.
        var gaps: Gaps = Gaps()
    }

    /// What share groups lack, and what the others do.
    struct Gaps {
        var offsets: MirrorGaps = MirrorGaps()
        var queues: MirrorGaps = MirrorGaps()

        var isInterrupted: Bool { offsets.isInterrupted || queues.isInterrupted }
    }

    private let source: KafkaClient
    private let target: KafkaClient
    private let overview: MirrorOverview
    private let queues: MirroredQueues
    /// The positions that this command has last put or found in the new cluster, by group.
    private var copiedOffsets: [String: [PartitionName: Offset]] = [:]
    private var copiedStates: [String: [PartitionName: QueueState]] = [:]

    /// `includes` says whether a topic is to be copied.
    init(
        from source: KafkaClient, to target: KafkaClient, overview: MirrorOverview,
        includes: @escaping (String) -> Bool
    ) {
        self.source = source
        self.target = target
        self.overview = overview
        queues = MirroredQueues(
            source: source, target: target, includes: includes, overview: overview)
    }

    /// Reads the positions with a number of round trips that does not depend on the number of groups.
    func read() -> Positions {
        var positions: Positions = Positions()
        var groups: [GroupListing] = []
        var gaps: MirrorGaps = MirrorGaps()
        gaps.add(or: "groups are not copied") { () throws(ClientError) in
            // The offsets of a transaction that was acknowledged become visible only with its marker.
            _ = try source.awaitCommits()
            groups = try source.groups()
            var found: MirrorGaps = MirrorGaps()
            positions.offsets = MirroredOffsets.read(
                groups, in: queues.includes, from: source, noting: &found)
            let streams: Set<String> = Set(groups.filter { $0.type == "streams" }.map(\.id))
            let configured: [String] = positions.offsets.map(\.group).filter(streams.contains)
            let settings: [String: [MirroredSettings.Config]] = try source.configs(
                ofGroups: configured)
            for group in configured { positions.settings[group] = settings[group] ?? [] }
            if try !source.hasCoordinators(in: TopicName.consumerOffsets) {
                found.losses.append("some groups are not copied while their coordinator is offline")
                found.isInterrupted = true
            }
            return found
        }
        positions.gaps.offsets = gaps
        positions.queues = queues.read(groups, noting: &positions.gaps.queues)
        return positions
    }

    /// Writes positions whose records are copied, and returns what the groups lack afterwards.
    func write(_ positions: Positions) -> Gaps {
        var gaps: Gaps = positions.gaps
        let topics: Set<String> = Set(overview.topics.map(\.name))
        gaps.offsets.add(
            MirroredOffsets.follow(
                positions.offsets, in: target, end: { [overview] in overview[$0]?.next },
                copied: &copiedOffsets))
        for offsets in positions.offsets
        where offsets.originals.contains(where: { topics.contains($0.topic) }) {
            guard let settings = positions.settings[offsets.group] else { continue }
            gaps.offsets.doubts += queues.updateSettings(of: offsets.group, to: settings)
        }
        var own: MirrorGaps = MirrorGaps()
        for stored in positions.queues where !stored.topics.isDisjoint(with: topics) {
            own.add(or: "the state of share group \(stored.group) is not copied") {
                () throws(ClientError) in
                try queues.follow(stored, copied: &copiedStates[stored.group, default: [:]])
            }
        }
        gaps.queues.add(own)
        return gaps
    }
}
