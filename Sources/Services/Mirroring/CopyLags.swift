import ClusterMetadata
import Configuration
import Encoding
import Syscalls
import Telemetry

/// The metrics and alerts of the copies that this broker leads, whether or not a command feeds them.
///
/// They come from the stored checkpoints, so they outlast restarts and leaders. A running job only adds the cause.
struct CopyLags: Sendable {
    /// What a running job knows of a partition.
    struct Feed {
        /// Nil while the original's end is not known.
        var offsets: Int64?
        var failure: String?
    }

    /// A closed copy, as the metadata has it.
    struct Copy {
        let name: String
        /// The partitions that this broker leads.
        let led: [PartitionKey]
        var entry: MirrorCheckpoints.Topic?
        var isProtected: Bool = false
        /// The input of a merged table is opened with it.
        var input: String?
        var isInput: Bool = false

        /// Whether this broker is the one that reports what concerns the whole topic.
        var isReported: Bool { led.first?.partition == 0 }
    }

    private struct Partition {
        /// When a job last fed it without an error.
        var fedAt: Instant
        var offsets: Int64 = 0
        var feed: Feed?
    }

    private var copies: [Copy] = []
    private var partitions: [PartitionKey: Partition] = [:]
    /// Nil at a feature level that stores none.
    private var checkpoints: MirrorCheckpoints?

    /// Long enough for a restart of the command, and for an election in the other cluster.
    private static let maxAgeMs: Int64 = 60_000

    static let lagSeconds: Metric = Metric(
        "strom_mirror_lag_seconds", .gauge, by: "topic",
        help:
            "Age of the checkpoint of a copy that this broker leads: the cluster has all records and offsets that are older. It is infinite before the first checkpoint."
    )
    static let lagOffsets: Metric = Metric(
        "strom_mirror_lag_offsets", .gauge, by: "topic",
        help: "Offsets that those copies lacked when their originals last answered.")

    /// Takes the copies of an image, and what the jobs of the broker `node` know of them.
    mutating func update(
        _ image: MetadataImage, on node: Int32, feeds: [PartitionKey: Feed], at now: Instant
    ) {
        let stored: MirrorCheckpoints = MirrorCheckpoints(image.mirrorEntries)
        let copies: [Copy] = image.topics.all.filter(\.definition.isMirror).map { topic in
            let led: [PartitionKey] = topic.partitions.enumerated().filter { $1.leader == node }
                .map { PartitionKey(topic: topic.id, partition: Int32($0.offset)) }
            return Copy(
                name: topic.name, led: led,
                entry: stored.topic(
                    topic.name, .init(id: topic.id, lossCounts: topic.partitions.map(\.lossCount))),
                isProtected: image.overrides(of: .topic(topic.name))[TopicSettings.protectionName]
                    == "true",
                input: image.input(of: topic.name)?.name,
                isInput: image.mergedTable(of: topic.name) != nil)
        }
        update(
            copies, image.clusterVersion >= ConfigResource.mirrorLevel ? stored : nil, feeds: feeds,
            at: now)
    }

    mutating func update(
        _ copies: [Copy], _ checkpoints: MirrorCheckpoints?, feeds: [PartitionKey: Feed],
        at now: Instant
    ) {
        self.copies = copies.sorted { $0.name < $1.name }
        self.checkpoints = checkpoints
        partitions = copies.flatMap(\.led).reduce(into: [:]) { [partitions] led, key in
            var partition: Partition = partitions[key] ?? Partition(fedAt: now)
            partition.feed = feeds[key]
            partition.offsets = feeds[key]?.offsets ?? partition.offsets
            if let feed = feeds[key], feed.failure == nil { partition.fedAt = now }
            led[key] = partition
        }
    }

    /// Writes both metrics; a copy whose original is gone has nothing to catch up with.
    func write(to page: inout MetricsPage, at time: Timestamp) {
        let led: [Copy] = copies.filter { !$0.led.isEmpty && $0.entry?.state != .gone }
        page.begin(Self.lagSeconds)
        for copy in led where checkpoints != nil {
            if let checkpoint = copy.entry?.time {
                page.sample(copy.name, value: max(0, time.milliseconds(since: checkpoint)) / 1000)
            } else {
                page.sample(copy.name, number: .infinity)
            }
        }
        page.begin(Self.lagOffsets)
        for copy in led {
            page.sample(
                copy.name, value: copy.led.reduce(0) { $0 &+ (partitions[$1]?.offsets ?? 0) })
        }
    }

    /// The alerts of the kinds `staleCopy` and `differingCopy`.
    func alerts(at now: Instant, _ time: Timestamp) -> [NodeAlert] {
        var alerts: [NodeAlert] = []
        var runs: Set<String> = []
        for copy in copies {
            if let entry = copy.entry, !entry.isCopied {
                if copy.isReported, !copy.isInput { alerts.append(alert(ofStopped: copy, entry)) }
                continue
            }
            if isStale(copy, at: now, time) { alerts.append(alert(ofStale: copy)) }
            if let entry = copy.entry, runs.insert(entry.run).inserted, copy.isReported {
                alerts += self.alerts(ofRun: entry.run, from: entry.source.address)
            }
        }
        return alerts
    }

    /// A first copy may take hours, so one without a checkpoint is stale only if nothing arrives.
    private func isStale(_ copy: Copy, at now: Instant, _ time: Timestamp) -> Bool {
        copy.led.contains { key in
            let ageMs: Int64? = copy.entry?.time.map { time.milliseconds(since: $0) }
            return ageMs ?? now.milliseconds(since: partitions[key]?.fedAt ?? now) >= Self.maxAgeMs
        }
    }

    private func alert(ofStale copy: Copy) -> NodeAlert {
        let feeds: [Feed] = copy.led.compactMap { partitions[$0]?.feed }
        let from: String = copy.entry?.source.address.shellWord ?? "HOST:PORT"
        let (problem, remedy): (String, String) =
            if let failure = feeds.compactMap(\.failure).min() {
                ("cannot be copied: \(failure)", "Remove that cause.")
            } else if feeds.isEmpty {
                ("is a copy that no mirror feeds", "Start the mirror again.")
            } else {
                ("lags behind its original", "The output of the mirror says what it waits for.")
            }
        return NodeAlert(
            .staleCopy, subject: copy.name,
            problem: "topic \(copy.name) \(problem)\(Self.words(for: copy.entry?.time))",
            advice:
                "\(remedy) `strom mirror finish --force --dry-run --from \(from)` says what a failover would lose."
        )
    }

    private func alert(ofStopped copy: Copy, _ entry: MirrorCheckpoints.Topic) -> NodeAlert {
        let unprotecting: String =
            "`strom config delete --topic=\(copy.name) \(TopicSettings.protectionName)` and "
        let deleting: String =
            (copy.isProtected ? unprotecting : "") + "`\(commandLine("topic delete", copy.name))`"
        guard entry.state == .gone else {
            return NodeAlert(
                .staleCopy, subject: copy.name, problem: entry.reason + Self.words(for: entry.time),
                advice: (entry.state == .replaced ? "" : "Remove that cause if you can. ")
                    + "After \(deleting), the mirror copies the topic anew.")
        }
        let opening: String = commandLine(
            "mirror finish", names: [copy.name] + [copy.input].compactMap { $0 },
            options: " --force --from \(entry.source.address.shellWord)")
        return NodeAlert(
            .differingCopy, subject: copy.name,
            problem: "\(entry.reason), so a failover leaves its copy closed",
            advice: "Delete the copy with \(deleting), or open it with `\(opening)`.")
    }

    /// The topics that a run has no copy of, and what else it could not copy.
    private func alerts(ofRun run: String, from address: String) -> [NodeAlert] {
        guard let checkpoints else { return [] }
        var alerts: [NodeAlert] = checkpoints.topics(leftOutBy: run).map { entry in
            NodeAlert(
                .staleCopy, subject: entry.name, problem: entry.reason,
                advice:
                    "A failover would lose the topic. Remove that cause, or give the mirror the option --exclude \(entry.name)."
            )
        }
        let gaps: [String] = [.offsets, .queues, .settings].flatMap {
            checkpoints.gaps($0, of: run)
        }
        guard !gaps.isEmpty else { return alerts }
        alerts.append(
            NodeAlert(
                .differingCopy, subject: "the mirror of \(address)",
                problem:
                    "the mirror of \(address) differs from it: \(gaps.joined(separator: "; "))",
                advice:
                    "A failover would keep these differences. A group that you delete here is copied anew."
            ))
        return alerts
    }

    private static func words(for checkpoint: Timestamp?) -> String {
        checkpoint.map { "; its checkpoint is \($0.iso8601)" } ?? "; it has no checkpoint"
    }
}
