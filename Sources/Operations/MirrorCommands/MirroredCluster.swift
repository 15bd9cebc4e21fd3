import Bytes
import Commands
import KafkaClient
import KafkaMessages
import Mirroring
import Syscalls

/// Copies everything but the records to the new cluster, and stores a checkpoint when those have arrived too.
///
/// Each update compares the two clusters and changes what differs, so it can be repeated at any time.
final class MirroredCluster {
    private let options: MirrorOptions
    private let source: KafkaClient
    private let target: KafkaClient
    private let overview: MirrorOverview
    private var fed: FedCopies
    private var topics: MirroredTopics
    private let protections: MirroredProtections
    private let groups: MirroredGroups
    private var deletions: MirroredDeletions
    private var deletionGaps: [String: String] = [:]
    private var findings: MirrorCheckpoints.Findings
    private var storesEntries: Bool = false
    private var pending: PendingCheckpoint?
    /// Whether the latest checkpoint was dropped, because a cluster could not be asked for a while.
    private(set) var wasInterrupted: Bool = false
    /// When the latest update began, and the latest checkpoint.
    private var began: (update: Instant, checkpoint: Instant) = (.now(), .now())
    private var groupGaps: MirroredGroups.Gaps = MirroredGroups.Gaps()
    private var exposure: MirroredProtections.Exposure = MirroredProtections.Exposure()
    private var quotaGaps: MirrorGaps = MirrorGaps()
    /// The gaps for which new copies are refused: weaker protection, and records that are missing or outdated.
    private var refusals: [String] = []
    /// The gaps that only a restart of the new cluster can close, so they are computed once.
    private lazy var otherGaps = protections.otherGaps()
    /// The notices that were printed, so that each appears only once.
    private var printedNotices: Set<String> = []

    private static let updateMs: Int64 = 5000
    /// After so long, a notice says which partition the checkpoint waits for.
    private static let noticeMs: Int64 = 30_000

    init(
        _ options: MirrorOptions, from source: KafkaClient, to target: KafkaClient,
        overview: MirrorOverview
    ) {
        self.options = options
        self.source = source
        self.target = target
        self.overview = overview
        fed = FedCopies(target: target)
        topics = MirroredTopics(from: source, to: target, deletionDelayMs: overview.deletionDelayMs)
        deletions = MirroredDeletions(from: source, to: target)
        protections = MirroredProtections(source: source, target: target)
        groups = MirroredGroups(
            from: source, to: target, overview: overview, includes: options.includes)
        var random: SystemRandomNumberGenerator = SystemRandomNumberGenerator()
        findings = .init(
            run: "\(Uuid.random(using: &random))", source: .init(id: "", address: options.from),
            includes: options.includes)
    }

    /// The topics that should be copied, and are not.
    var leftOut: [String] { Set(topics.leftOut).union(overview.stopped.keys).sorted() }

    /// The gaps for which the brokers raise the alert `unsafeCopy`.
    var risks: [String] { refusals + exposure.revoked }

    /// The ways in which the new cluster was more open than the old one at the last update, and what it lacked.
    var gaps: [String] {
        risks + groupGaps.offsets.losses + groupGaps.queues.losses + topics.gaps + quotaGaps.losses
            + Set(deletionGaps.values).sorted()
    }

    /// Whether it is time for an update, or for the next checkpoint after one that took long.
    var isDue: Bool {
        Instant.now().milliseconds(since: pending == nil ? began.checkpoint : began.update)
            >= Self.updateMs
    }

    /// Copies what has changed, and begins a checkpoint unless one is waiting; `afresh` drops that one.
    func update(afresh: Bool = false) throws {
        if afresh { pending = nil }
        began = (.now(), pending == nil ? .now() : began.checkpoint)
        let time: Timestamp = .now()
        findings.source = .init(id: try source.clusterID(), address: options.from)
        let standby: StandbyState = try StandbyState(target)
        try source.checkIsNoStandby(of: target)
        try standby.checkNoFailover(from: source, id: findings.source.id, options, fed: fed.names)
        fed.names = standby.copies.keys.filter(options.includes)
        storesEntries = standby.storesEntries
        if !storesEntries {
            let reason: String = standby.refusal?.message ?? "that needs `strom cluster upgrade`"
            notify(
                "no checkpoint is stored, and no removal of an ACL or a quota is copied: \(reason)")
        }
        // The ACLs come first, so that no copy is ever without them.
        exposure = protections.copyAcls(from: findings.source.id, standby, fed)
        exposure.general += otherGaps
        let hidden: [String] = try options.hiddenTopics(in: source)
        // The positions come before the topics, so that the checkpoint waits for every topic that has their output.
        let positions: MirroredGroups.Positions? = pending == nil ? groups.read() : nil
        let copies: [MirrorOverview.Topic] = try topics.update(
            options, standby, fed, from: findings.source, notify
        ) { [exposure] name, isFirst in
            // A mirror that has begun would only miss more if it refused new topics for hidden ones.
            exposure.gaps(of: [name]) + (isFirst ? hidden : [])
        }
        fed.names = copies.map(\.name)
        refusals = exposure.gaps(of: copies.map(\.name) + topics.refused) + hidden + topics.outdated
        overview.gap = options.acceptGaps ? "" : risks.joined(separator: "; ")
        overview.copy(copies, leavingOut: topics.leftOut.count)
        quotaGaps = protections.copyQuotas(from: findings.source.id, standby, fed)
        if let positions {
            if findings.previous == nil { groupGaps = positions.gaps }
            deletions.read(copies.map(\.name))
            pending = PendingCheckpoint(
                at: time, positions, isWhole: !exposure.isInterrupted && !quotaGaps.isInterrupted,
                topics: copies, originals: topics.originals)
        }
        try store(nil)
    }

    /// Writes the positions and stores the checkpoint if their records are copied; returns whether none waits any more.
    func completeCheckpoint() throws(ClientError) -> Bool {
        if let late = try pending?.firstLate(from: source, to: target, overview) {
            if Instant.now().milliseconds(since: began.checkpoint) >= Self.noticeMs {
                notify("the checkpoint and the offsets of groups wait for the records of \(late)")
            }
            return false
        }
        guard let checkpoint = pending.take() else { return true }
        try fed.checkAreClosed()
        groupGaps = groups.write(checkpoint.positions)
        deletionGaps = deletions.write()
        wasInterrupted = !checkpoint.isWhole || groupGaps.isInterrupted
        guard !wasInterrupted else { return true }
        try store((checkpoint.time, checkpoint.completed.subtracting(deletionGaps.keys)))
        findings.previous = (checkpoint.time, checkpoint.originals)
        overview.checkpoint = checkpoint.time
        return true
    }

    /// Stores what is copied and what is not, and the checkpoint of the topics that have `completed` it.
    private func store(_ completed: (time: Timestamp, topics: Set<String>)?) throws(ClientError) {
        guard storesEntries else { return }
        findings.topics = topics.findings
        for (name, failure) in overview.stopped where findings.topics[name]?.state == .waiting {
            findings.topics[name]?.state = .stopped
            findings.topics[name]?.reason = "topic \(name) cannot be copied: \(failure)"
        }
        findings.gaps[.risks] = refusals
        findings.gaps[.settings] =
            topics.gaps + quotaGaps.losses + quotaGaps.doubts + exposure.doubts
            + Set(deletionGaps.values).sorted()
        if !groupGaps.isInterrupted {
            findings.gaps[.offsets] = groupGaps.offsets.losses + groupGaps.offsets.doubts
            findings.gaps[.queues] = groupGaps.queues.losses + groupGaps.queues.doubts
        }
        do throws(ClientError) {
            let stored: MirrorCheckpoints = MirrorCheckpoints(try target.mirrorEntries())
            for step in stored.changes(for: findings, completed: completed) {
                try target.store(step)
            }
        } catch {
            guard error.isLasting else { throw error }
            notify("no checkpoint is stored: \(error.message)")
        }
    }

    /// Prints the gaps that it has not printed yet.
    func notifyOfGaps() {
        (gaps + groupGaps.offsets.doubts + groupGaps.queues.doubts + quotaGaps.doubts
            + exposure.doubts).forEach(notify)
        for name in topics.refused {
            notify("topic \(name) is not copied because of that gap; --accept-gaps copies it")
        }
    }

    private func notify(_ sentence: String) {
        if printedNotices.insert(sentence).inserted { Notice.print(sentence) }
    }
}

extension KafkaClient {
    /// The id of the cluster that answers now.
    func clusterID() throws(ClientError) -> String { try metadata(of: []).clusterId ?? "" }
}
