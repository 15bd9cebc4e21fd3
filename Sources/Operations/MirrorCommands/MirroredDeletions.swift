import Administration
import Bytes
import ClusterMetadata
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol

/// Gives copies the deleted rows of their originals, which the metadata has and no record shows.
///
/// A copy has the same offsets, but its own leader epochs and losses, so the runs are translated. They are read before the
/// ends of a checkpoint, and stored when the copy has reached those. So a replacement's old rows never go without its new ones.
struct MirroredDeletions {
    /// The deleted rows of an original, in the offsets of its present log.
    private struct Original {
        let rows: DeletedRows
        let offsets: [RangeSet<Int64>]
        /// Below these offsets the original forgets its runs, while the copy may still have their rows.
        let starts: [Int64]
        let ends: [Int64]
    }

    private let source: KafkaClient
    private let target: KafkaClient
    private var due: [String: Original] = [:]
    private var unread: [String: String] = [:]
    /// The revisions in both clusters at which a copy had the runs of its original.
    private var agreed: [String: [Int64]] = [:]

    init(from source: KafkaClient, to target: KafkaClient) {
        self.source = source
        self.target = target
    }

    /// Brings copies up to date at once, unless it `onlyCompares`, and returns a sentence for each that differs then.
    static func follow(
        _ topics: [String], from source: KafkaClient, to target: KafkaClient, onlyCompares: Bool
    ) -> [String] {
        var deletions: MirroredDeletions = MirroredDeletions(from: source, to: target)
        deletions.read(topics)
        let unsettled: [String] = deletions.due.filter { $1.rows.pending != nil }.keys.sorted().map
        {
            "rows of topic \($0) are being replaced in the other cluster"
        }
        return unsettled + Set(deletions.write(onlyCompares: onlyCompares).values).sorted()
    }

    /// Notes the deleted rows of the originals whose copies may differ; without any, that is one request to each cluster.
    mutating func read(_ topics: [String]) {
        due = [:]
        unread = [:]
        do {
            let revisions: [[String: Int64]] = try [source, target].map {
                try $0.deletionRevisions(of: topics)
            }
            for name in Set(revisions.flatMap(\.keys)).sorted()
            where agreed[name] != revisions.map({ $0[name] ?? 0 }) {
                do { due[name] = try original(name) } catch { unread[name] = gap(name, error) }
            }
        } catch {
            for name in topics { unread[name] = gap("any table", error) }
        }
    }

    /// Stores what was read, as far as the copies have its records, and returns a sentence for each copy that differs then.
    mutating func write(onlyCompares: Bool = false) -> [String: String] {
        var gaps: [String: String] = unread
        for (name, original) in exchange(&due, with: [:]).sorted(by: { $0.key < $1.key }) {
            do {
                if let revision = try store(original, of: name, onlyCompares: onlyCompares) {
                    agreed[name] = [original.rows.revision, revision]
                } else {
                    gaps[name] = "the copy of \(name) still has rows that its original has deleted"
                }
            } catch {
                gaps[name] = gap(name, error)
            }
        }
        return gaps
    }

    private func gap(_ name: String, _ error: any Error) -> String {
        "the deletions of rows of \(name) are not copied: \((error as? ClientError)?.message ?? "\(error)")"
    }

    private func original(_ name: String) throws -> Original {
        let rows: DeletedRows = try source.deletedRows(of: name)
        let leaders: TopicLeaders = try TopicLeaders(of: name, by: source)
        var offsets: [RangeSet<Int64>] = leaders.partitions.map { _ in RangeSet() }
        for layer in rows.runs.layers where leaders.partitions ~= layer.partition {
            var end: Offset = Offset(rawValue: layer.offsets.ranges.last?.upperBound ?? 0)
            if layer.lossCount != leaders.versions[Int(layer.partition)].lossCount {
                end = try source.restart(
                    from: end,
                    of: LogVersion(
                        epoch: LeaderEpoch(rawValue: layer.epoch), lossCount: layer.lossCount),
                    in: PartitionName(name, layer.partition))
            }
            offsets[Int(layer.partition)].formUnion(
                layer.offsets.intersection(RangeSet(0..<end.rawValue)))
        }
        let logs: [Range<Offset>] = try leaders.writtenRanges()
        return Original(
            rows: rows, offsets: offsets, starts: logs.map(\.lowerBound.rawValue),
            ends: logs.map(\.upperBound.rawValue))
    }

    /// Returns the copy's revision if it has all runs of the original.
    private func store(_ original: Original, of name: String, onlyCompares: Bool) throws -> Int64? {
        let leaders: TopicLeaders = try TopicLeaders(of: name, by: target)
        let ends: [Int64] = try leaders.writtenRanges().map(\.upperBound.rawValue)
        let present: DeletedRows = try target.deletedRows(of: name)
        var isWhole: Bool = original.offsets.dropFirst(ends.count).allSatisfy(\.isEmpty)
        var differs: Bool = false
        var layers: [OffsetRuns.Layer] = []
        for (index, wanted) in zip(leaders.partitions, original.offsets) {
            let version: LogVersion = leaders.versions[Int(index)]
            // After a failover, other records would get the offsets that the copy lacks.
            let copied: RangeSet<Int64> = wanted.intersection(RangeSet(0..<ends[Int(index)]))
            let offsets: RangeSet<Int64> = present.runs.offsets(of: index)
                .intersection(RangeSet(0..<original.starts[Int(index)])).union(copied)
            isWhole = isWhole && copied == wanted
            differs =
                differs || offsets != present.runs.offsets(of: index)
                || offsets != present.runs.offsets(of: index, lossCount: version.lossCount)
            layers.append(
                OffsetRuns.Layer(
                    partition: index, epoch: version.epoch.rawValue, lossCount: version.lossCount,
                    offsets))
        }
        guard differs else { return isWhole ? present.revision : nil }
        let hasNewRows: Bool = original.rows.lastNewRows.layers.allSatisfy { layer in
            let (index, first): (Int, Int64) = (
                Int(layer.partition), layer.offsets.ranges[0].lowerBound
            )
            return first < ends.dropFirst(index).first ?? 0 || first >= original.ends[index]
        }
        guard hasNewRows, !onlyCompares else { return nil }
        var new: DeletedRows = present.with(OffsetRuns(layers))
        if !new.fits { new.forget { original.starts[Int($0)] } }
        let answer: IncrementalAlterConfigsResponse = try target.ask(
            IncrementalAlterConfigsRequest(storing: new, of: name, id: leaders.id))
        for result in answer.responses {
            try target.check(result.errorCode, "topic \(name)", result.errorMessage)
        }
        guard try target.deletedRows(of: name).runs.offsetCount == new.runs.offsetCount else {
            return nil
        }
        return isWhole ? new.revision : nil
    }
}

extension TopicLeaders {
    /// The offsets of each partition, with those of open transactions.
    fileprivate func writtenRanges() throws -> [Range<Offset>] {
        let found: [Int32: Result<Range<Offset>, ClientError>] = ranges(
            of: Array(partitions), .readUncommitted)
        return try partitions.map { try found[$0]?.get() ?? Offset.zero..<Offset.zero }
    }
}

extension KafkaClient {
    /// Returns the revision of the deleted rows for each of the topics that has had some.
    func deletionRevisions(of topics: [String]) throws(ClientError) -> [String: Int64] {
        try configs([DeletedRows.revisionName], ofTopics: topics).compactMapValues {
            $0.first { $0.name == DeletedRows.revisionName }?.value.flatMap { Int64($0) }
        }
    }

    /// Asks any broker for the deleted rows of a topic.
    func deletedRows(of topic: String) throws(ClientError) -> DeletedRows {
        let response: DescribeTableResponse = try ask(
            DescribeTableRequest(topic: topic, asksForDeletions: true))
        try check(response.errorCode, "topic \(topic)", response.errorMessage)
        return DeletedRows(bytes: response.deletions) ?? DeletedRows()
    }
}
