import Administration
import Commands
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls

/// The checks before copies are opened: no record, position of a group, setting or protection may be missing.
///
/// They change nothing. `--strict` and `--accept-gaps` decide which gaps they throw for.
struct MirrorReadiness {
    private let mirror: MirrorOptions
    private let target: KafkaClient
    private let comparison: MirrorComparison?
    private let isForced: Bool
    /// The settings that each topic is to get when it is opened.
    private(set) var settings: [String: [(key: String, value: String?)]] = [:]
    private var protections: [String] = []
    private var offsets: MirrorGaps = MirrorGaps()
    private var queues: MirrorGaps = MirrorGaps()
    private var records: [String] = []
    private var torn: [String] = []

    private static let copying: String = "`strom mirror --until-caught-up` with the same options"

    /// Compares the copies with their originals; `source` is nil if the other cluster does not answer.
    init(
        of copies: [MirrorOpener.Copy], _ mirror: MirrorOptions, source: KafkaClient?,
        target: KafkaClient, isForced: Bool
    ) throws {
        self.mirror = mirror
        self.target = target
        self.isForced = isForced
        comparison = source.map { MirrorComparison(source: $0, target: target) }
        // The topics that an interrupted run has opened may have new records and offsets.
        let closed = copies.filter(\.mark.isClosed)
        let names = closed.map(\.name)
        if let source, !isForced, !closed.isEmpty {
            try checkTopics(names, source, target)
            try check(closed.flatMap(\.partitions), source, target)
        }
        records = isForced ? [] : try comparison?.records(of: copies) ?? []
        let validation = source.map { MirroredValidation(of: names, source: $0, target: target) }
        settings = validation?.settings ?? [:]
        offsets = comparison?.offsets(in: closed.flatMap(\.partitions)) ?? MirrorGaps()
        protections =
            source.map {
                MirroredProtections(source: $0, target: target).gaps(of: copies.map(\.name))
            } ?? [
                "the old cluster does not answer, so its ACLs, quotas and schema validation are not compared"
            ]
        protections += validation?.gaps ?? []
        protections += comparison?.settings(of: names) ?? []
        queues = comparison?.queues(of: names) ?? MirrorGaps()
        let hidden: [String] = MirrorSide.gaps(or: "hidden topics are not looked for") {
            () throws(ClientError) in
            guard let source else { return [] }
            return try mirror.hiddenTopics(in: source)
        }
        let ofClosed: [String] =
            closed.isEmpty ? [] : protections + offsets.losses + queues.losses + hidden
        try mirror.check(gaps: records + ofClosed, refused: !isForced)
        try target.requireClusterVersion()
        for warning in hidden + offsets.doubts { Notice.print(warning) }
    }

    /// The last check, of the transactional producers of the copies, whose open transactions are about to be aborted.
    mutating func confirm(_ producers: [ActiveProducer]) throws {
        if isForced {
            torn = TornTransactions(target: target, producers: producers).find()
        } else {
            let open = producers.filter { $0.transactionStart != nil }
            records += try comparison?.transactions(of: open) ?? []
        }
        try mirror.check(gaps: records, refused: !isForced)
    }

    /// What the copies lack, under the keys of `finish --json`.
    var gaps: [(key: String, sentences: [String])] {
        [
            ("missingProtections", protections),
            ("missingInShareGroups", queues.losses + queues.doubts),
            ("missingOffsets", offsets.losses), ("missingRecords", records),
            ("tornTransactions", torn),
        ]
    }

    /// Refuses if the other cluster has topics or partitions without a copy, or lacks the original of one.
    private func checkTopics(_ copies: [String], _ source: KafkaClient, _ target: KafkaClient)
        throws
    {
        let present = try target.topicsByName()
        let originals = try source.topicsByName()
        if let name = mirror.topics.first(where: { originals[$0] == nil && mirror.includes($0) }) {
            try MirrorSide.old.checkMissing(name, in: source)
            throw Failure(
                "the other cluster has no topic \(name)",
                advice: "Check the name. --force opens a copy whose original is gone.")
        }
        if let name = copies.first(where: { originals[$0] == nil }) {
            try MirrorSide.old.checkMissing(name, in: source)
            throw Failure(
                "the other cluster has no topic \(name)",
                advice: "If it is copied from a third cluster, add --exclude \(name). "
                    + "If its original is gone, name only it, and add --force.")
        }
        for (name, topic) in originals.sorted(by: { $0.key < $1.key })
        where !topic.isInternal && mirror.includes(name) {
            guard let copy = present[name] else {
                try MirrorSide.new.checkMissing(name, in: target)
                throw Failure(
                    "topic \(name) is not copied",
                    advice: "Run \(Self.copying), or leave it out with --exclude \(name).")
            }
            guard let mark = try MirrorMark(of: name, in: target) else {
                throw Failure(
                    "topic \(name) exists here, and is no copy",
                    advice: "If it was opened before, leave it out with --exclude \(name). "
                        + "Otherwise delete it, and run \(Self.copying).")
            }
            guard mark.isOf(topic.topicId) else {
                throw Failure(
                    "topic \(name) was created again in the other cluster",
                    advice: "Delete the copy, and run \(Self.copying).")
            }
            if let problem = MirroredTopics.rescaling(of: topic, after: copy) {
                throw Failure(problem, advice: "Delete the copy, and run \(Self.copying).")
            }
            guard copy.partitions.count >= topic.partitions.count else {
                throw Failure(
                    "topic \(name) has partitions that are not copied",
                    advice: "Run \(Self.copying).")
            }
        }
    }

    private func check(
        _ partitions: [PartitionName], _ source: KafkaClient, _ target: KafkaClient
    ) throws {
        let ends = try source.offsets(.end, of: partitions)
        let copied = try target.offsets(.end, of: partitions)
        let starts = try source.offsets(.beginning, of: partitions)
        var missing = 0
        var isBehind = false
        for partition in partitions {
            let end = ends[partition]?.offset ?? .zero
            let copy = copied[partition]?.offset ?? .zero
            guard ends[partition] != nil, copy <= end else {
                throw Failure(
                    ends[partition] == nil
                        ? "partition \(partition) has no leader in the other cluster"
                        : "the copy of \(partition) is longer than the original: it ends at \(copy), not \(end)",
                    advice: "Check the topic in both clusters. --force opens the copy as it is.")
            }
            isBehind = isBehind || copy < end
            missing += max(copy, min(starts[partition]?.offset ?? copy, end)).distance(to: end)
        }
        guard !isBehind else {
            let what = missing == 0 ? "the end of a partition" : Count.of(missing, "record")
            throw Failure(
                "\(what) of the other cluster \(missing > 1 ? "are" : "is") not copied",
                advice: "Stop its producers, and run \(Self.copying).")
        }
    }
}

extension MirrorOptions {
    /// The copied topics that are to be opened.
    func copies(in target: KafkaClient) throws(ClientError) -> [MirrorOpener.Copy] {
        var found: [MirrorOpener.Copy] = []
        for topic in try target.metadata(of: nil).topics {
            guard let name = topic.name, includes(name),
                let mark = try MirrorMark(of: name, in: target)
            else { continue }
            let partitions = topic.partitions.map { PartitionName(name, $0.partitionIndex) }
            found.append(MirrorOpener.Copy(name: name, partitions: partitions, mark: mark))
        }
        return found
    }
}
