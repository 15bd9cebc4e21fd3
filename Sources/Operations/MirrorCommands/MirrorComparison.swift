import Administration
import Bytes
import ClusterMetadata
import Commands
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Mirroring
import Syscalls

/// Finds for `strom mirror finish` what the lengths of the copies do not show.
///
/// Its methods return a sentence for each gap, and throw where only `--force` may open the topics.
struct MirrorComparison {
    let source: KafkaClient
    let target: KafkaClient

    /// Compares the offsets of groups in these partitions.
    func offsets(in partitions: [PartitionName]) -> MirrorGaps {
        var gaps: MirrorGaps = MirrorGaps()
        guard !partitions.isEmpty else { return gaps }
        do {
            try source.requireCoordinators(
                in: TopicName.consumerOffsets,
                or: "the groups of the old cluster cannot all be compared")
        } catch {
            gaps.losses.append((error as? Failure)?.sentence ?? "groups are not compared: \(error)")
        }
        let topics: Set<String> = Set(partitions.map(\.topic))
        gaps.add(or: "offsets of groups are not compared") { () throws(ClientError) in
            let ends = try target.offsets(.end, of: partitions)
            var found: MirrorGaps = MirrorGaps()
            var copied: [String: [PartitionName: Offset]] = [:]
            let originals: [MirroredOffsets] = MirroredOffsets.read(
                try source.groups(), in: topics.contains, from: source, noting: &found)
            found.add(
                MirroredOffsets.follow(
                    originals, in: target, end: { ends[$0]?.offset }, copied: &copied,
                    commits: false))
            return found
        }
        return gaps
    }

    /// Compares the share groups of these topics.
    func queues(of topics: [String]) -> MirrorGaps {
        let queues = MirroredQueues(
            source: source, target: target, includes: Set(topics).contains, overview: nil)
        var gaps: MirrorGaps = MirrorGaps()
        gaps.add(or: "share groups are not compared") { () throws(ClientError) in
            var found: MirrorGaps = MirrorGaps()
            for stored in queues.read(try source.groups(), noting: &found) {
                found.add(or: "share group \(stored.group) is not compared") {
                    () throws(ClientError) in
                    var copied: [PartitionName: QueueState] = [:]
                    return try queues.follow(stored, copied: &copied)
                }
            }
            return found
        }
        return gaps
    }

    /// Names the settings in which these copies would behave differently from their originals.
    func settings(of topics: [String], _ standby: StandbyState) -> [String] {
        MirrorSide.gaps(or: "the settings of topics are not compared") { () throws(ClientError) in
            let listed: [String: MetadataResponse.Topics] = try source.topicsByName()
            let own: [MetadataResponse.Topics] = topics.compactMap { listed[$0] }.filter {
                !$0.isMergeInput
            }
            let names: [String] = own.compactMap(\.name)
            let originals: ConfigBatch = try ConfigBatch(nil, of: names, in: source, .old)
            let copies: ConfigBatch = try ConfigBatch(nil, of: names, in: target, .new)
            let ofTables: [String: [String]] = try MirroredTable.gaps(
                of: own, originals: originals, copies: copies, in: source, standby,
                copiesSchemas: true
            ).sentences
            var gaps: [String] = own.compactMap(MirroredTopics.warning(aboutMovedKeysOf:))
            for topic in names {
                gaps += ofTables[topic] ?? []
                let changes = try MirroredSettings(
                    originals.of(topic), of: topic, level: standby.level
                ) {
                    _ in
                }
                .changes(from: copies.of(topic)).filter { $0.value != nil }
                guard !changes.isEmpty else { continue }
                gaps.append(
                    "topic \(topic) differs from its original in \(changes.map { ImpliedValues.setting(of: $0.key) }.joined(separator: ", ")); "
                        + "`strom mirror` copies settings")
            }
            return gaps
        }
    }

    /// Looks for the last batch of each original in its copy, which may have new records if it is opened.
    func records(of copies: [MirrorOpener.Copy]) throws(Failure) -> [String] {
        let opened = Set(copies.filter { !$0.mark.isClosed }.map(\.name))
        let lacking: [PartitionName]
        do {
            lacking = try lackingLastBatch(among: copies, opened: opened)
        } catch {
            return ["the last records are not compared: \(error.message)"]
        }
        if let partition = lacking.first(where: { !opened.contains($0.topic) }) {
            throw Failure(
                "the copy of \(partition) ends with other records than the original",
                advice: "Delete the copy, and copy it again. --force opens it as it is.")
        }
        return lacking.map {
            "the original of \($0) has records that cannot be copied, because the copy is already open"
        }
    }

    private func lackingLastBatch(
        among copies: [MirrorOpener.Copy], opened: Set<String>
    ) throws(ClientError) -> [PartitionName] {
        let topics = try source.topicsByName()
        let partitions = copies.flatMap { copy -> [PartitionName] in
            guard let topic = topics[copy.name], copy.mark.isOf(topic.topicId) else { return [] }
            return topic.partitions.map { PartitionName(copy.name, $0.partitionIndex) }
        }
        // Each cluster writes its own markers for the transactions that were open when a copy was opened.
        let originals = try MirrorSide.old.needing("READ on the topics") { () throws(ClientError) in
            try source.batches(
                before: source.offsets(.end, of: partitions).mapValues(\.offset),
                passingAbortsIn: opened)
        }
        let ends = try target.offsets(.end, of: partitions)
        let reached = originals.mapValues(\.nextOffset).filter { $1 <= ends[$0]?.offset ?? .zero }
        let copied = try target.batches(before: reached)
        return originals.filter {
            reached[$0] == nil ? opened.contains($0.topic) : copied[$0]?.contradicts($1) == true
        }.keys.sorted()
    }

    /// Refuses to abort copied transactions that the other cluster has promised to commit.
    func transactions(of open: [ActiveProducer]) throws(Failure) -> [String] {
        guard !open.isEmpty else { return [] }
        var filter = TransactionFilter()
        filter.producerIDs = Array(Set(open.map(\.id)))
        let listed: [TransactionListing]
        do {
            listed = try source.transactions(filter)
        } catch .notSupported {
            // Kafka before 3.0 neither lists nor prepares transactions.
            return []
        } catch {
            return ["open transactions may be prepared in the old cluster: \(error.message)"]
        }
        let committing = TransactionState.prepareCommit.name
        if let first = listed.first(where: { $0.preparedTimeMs != nil || $0.state == committing }) {
            throw Failure(
                "the transaction of \(first.id) is prepared in the other cluster, and would be aborted here",
                advice:
                    "Commit or abort it there, and run `strom mirror` again. --force aborts it here."
            )
        }
        if listed.count < filter.producerIDs.count {
            Notice.print(
                "the old cluster does not say whether some open transactions are prepared; "
                    + "the user may lack DESCRIBE on their transactional IDs")
        }
        return []
    }
}

extension KafkaClient {
    /// The headers of the batches that hold the offset before each end, unless they were deleted.
    ///
    /// In the topics of `passingAbortsIn`, abort markers give way to the batch before them.
    func batches(
        before ends: [PartitionName: Offset], passingAbortsIn topics: Set<String> = []
    ) throws(ClientError) -> [PartitionName: RecordBatchHeader] {
        var pending = ends.filter { $1 > .zero }.mapValues { $0.advanced(by: -1) }
        var found: [PartitionName: RecordBatchHeader] = [:]
        var stalled: [PartitionName: Offset] = [:]
        while let (first, offset) = pending.min(by: { $0.key < $1.key }) {
            let asked = pending
            try BrokerPoll(self, topics: nil).visitLeaders(of: asked.keys.sorted()) {
                leader, names in
                let fetched = try fetchBatches(
                    names.map { .init($0, topicID: .zero, offset: asked[$0] ?? .zero) },
                    maxBytes: 16 << 20, at: leader)
                for (name, part) in fetched.parts {
                    if part.code == .offsetOutOfRange { pending[name] = nil }
                    guard !part.batches.isEmpty else { continue }
                    let bytes = fetched.frame.bytes.extracting(part.batches)
                    let batch = try RecordBatch(atFrontOf: bytes)
                    guard let offset = pending.removeValue(forKey: name),
                        batch.header.baseOffset <= offset
                    else { continue }
                    if topics.contains(name.topic), batch.header.abortsTransaction(bytes) {
                        pending[name] = offset.advanced(by: -1)
                    } else {
                        found[name] = batch.header
                    }
                }
            }
            guard pending == asked else { continue }
            guard stalled != asked else {
                throw .refused(
                    .unknownServerError, subject: "\(first)", message: "It cannot be read.")
            }
            stalled = asked
            // A fetch of one partition throws its error, and waits for its leader and for the tier.
            let alone = try fetch(
                topic: first.topic, partition: first.index, from: offset, maxWaitMs: 3000,
                maxBytes: 1)
            if alone.isEmpty { pending[first] = nil }
        }
        return found
    }
}
