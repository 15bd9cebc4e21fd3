import Administration
import Bytes
import ClusterMetadata
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Mirroring

/// Decides which topics of an old primary can become copies of the new primary's as they are.
///
/// A topic matches if no partition exceeds its fork, and the last batch of each is the one that the new primary has
/// there. It must also have deleted nothing that the new primary has, because no mirror brings that back. What cannot be
/// proved, as after compaction or retention, counts as a difference.
struct ForkComparison {
    /// The result for one topic of the old primary.
    struct Verdict {
        let topic: MetadataResponse.Topics
        /// Nil if it matches.
        var difference: String?
        /// For each partition, the offsets from which the new primary may lack its records.
        var forks: [Int32: (stable: Offset, end: Offset)] = [:]

        var name: String { topic.name ?? "" }
    }

    let old: KafkaClient
    let new: KafkaClient
    /// The topics of the new primary, and the forks of those that were copies of the old one's.
    let originals: [String: MetadataResponse.Topics]
    let forks: [String: SwitchedCluster.Fork]

    /// Compares topics that are no copies, and returns the verdicts by name.
    func verdicts(on topics: [MetadataResponse.Topics]) throws(ClientError) -> [Verdict] {
        let partitions: [PartitionName] = topics.flatMap(\.partitionNames)
        let starts: [PartitionName: Offset] = try old.allOffsets(.beginning, of: partitions)
        let ends: [PartitionName: Offset] = try old.allOffsets(.end, of: partitions)
        var shared: [PartitionName: Offset] = [:]
        for topic in topics {
            guard let fork = forks[topic.name ?? ""] else { continue }
            for name in topic.partitionNames {
                let end: Offset = min(ends[name] ?? .zero, fork.end(of: name.index))
                if end > starts[name] ?? .zero { shared[name] = end }
            }
        }
        let (ours, theirs) = (try old.batches(before: shared), try new.batches(before: shared))
        let copied: [MetadataResponse.Topics] = topics.filter { forks[$0.name ?? ""] != nil }
        let emptied: Set<PartitionName> = try deletions(in: copied)
        let found: [Verdict] = topics.map { topic in
            guard let fork = forks[topic.name ?? ""], let original = originals[fork.name] else {
                let exists: Bool = originals[topic.name ?? ""] != nil
                return Verdict(
                    topic: topic,
                    difference: exists
                        ? "the new primary's topic is not known to come from this one"
                        : "the new primary has no such topic")
            }
            var verdict: Verdict = Verdict(topic: topic)
            var reasons: [String] = []
            for name in topic.partitionNames {
                let end: Offset = fork.end(of: name.index)
                if let theirs = theirs[name], ours[name]?.contradicts(theirs) == true {
                    reasons.insert("\(name) has other records before its fork", at: 0)
                    continue
                }
                verdict.forks[name.index] = (fork.stableEnd(of: name.index), end)
                if let own = ends[name], own > end {
                    reasons.append("\(name) ends at \(own), behind its fork at \(end)")
                } else if emptied.contains(name) {
                    reasons.append("\(name) has deleted records or rows that the new primary has")
                } else if shared[name] != nil, !Self.areEqual(ours[name], theirs[name]) {
                    reasons.append(
                        "the last batch of \(name) was compacted or deleted in one cluster")
                }
            }
            if topic.partitions.count > fork.ends.count {
                reasons.append("it has more partitions than were copied")
            } else if MirroredTopics.rescaling(of: original, after: topic) != nil {
                reasons.append("it was rescaled in the new primary")
            }
            verdict.difference = reasons.first
            return verdict
        }
        return Self.withMergedTablesTogether(found).sorted { $0.name < $1.name }
    }

    /// Returns the partitions in which only the old primary has deleted records, or rows of a table.
    private func deletions(in topics: [MetadataResponse.Topics]) throws(ClientError)
        -> Set<PartitionName>
    {
        let partitions: [PartitionName] = topics.flatMap(\.partitionNames)
        var found: Set<PartitionName> = Set(
            try MirrorComparison(source: new, target: old).lackingFirstRecords(
                in: partitions, trustsSizes: false))
        let starts: [PartitionName: FoundOffset] = try new.offsets(.beginning, of: partitions)
        for name in try old.deletionRevisions(of: topics.compactMap(\.name)).keys {
            let theirs: OffsetRuns = try new.deletedRows(of: name).runs
            for layer in try old.deletedRows(of: name).runs.layers {
                let partition: PartitionName = PartitionName(name, layer.partition)
                let own: RangeSet<Int64> = layer.offsets.subtracting(
                    theirs.offsets(of: layer.partition))
                // The new primary may have forgotten the runs below its start.
                if let last = own.ranges.last,
                    last.upperBound > starts[partition]?.offset.rawValue ?? 0
                {
                    found.insert(partition)
                }
            }
        }
        return found
    }

    /// A batch without records proves nothing, because the mirror makes such batches up.
    private static func areEqual(_ first: RecordBatchHeader?, _ second: RecordBatchHeader?) -> Bool
    {
        guard let first, let second else { return false }
        return first.recordCount > 0 && first.baseOffset == second.baseOffset
            && first.checksum == second.checksum
    }

    /// A merged table and its input are deleted and copied only together.
    private static func withMergedTablesTogether(_ verdicts: [Verdict]) -> [Verdict] {
        let differing: Set<String> = Set(
            verdicts.filter { $0.difference != nil }.map(\.topic.writtenName))
        return verdicts.map { verdict in
            var verdict: Verdict = verdict
            if verdict.difference == nil, differing.contains(verdict.topic.writtenName) {
                verdict.difference =
                    verdict.topic.isMerged ? "its input differs" : "its table differs"
            }
            return verdict
        }
    }
}

extension ControlSwitchResponse.Forks {
    /// Zero for a partition that was not copied.
    func end(of partition: Int32) -> Offset { Self.offset(of: partition, in: ends) }

    func stableEnd(of partition: Int32) -> Offset { Self.offset(of: partition, in: stableEnds) }

    private static func offset(of partition: Int32, in offsets: [Int64]) -> Offset {
        offsets.indices.contains(Int(partition)) ? Offset(rawValue: offsets[Int(partition)]) : .zero
    }
}

extension MetadataResponse.Topics {
    var partitionNames: [PartitionName] {
        partitions.map { PartitionName(name ?? "", $0.partitionIndex) }
    }
}

extension KafkaClient {
    /// Returns an offset for each of the partitions, and waits for those that have no leader.
    func allOffsets(
        _ query: OffsetQuery, of partitions: [PartitionName],
        isolation: IsolationLevel = .readUncommitted
    ) throws(ClientError) -> [PartitionName: Offset] {
        try retrying { () throws(ClientError) in
            let found = try offsets(query, of: partitions, isolation: isolation)
            if let missing = partitions.first(where: { found[$0] == nil }) {
                throw .noLeader(topic: missing.topic, partition: missing.index)
            }
            return found.mapValues(\.offset)
        }
    }
}
