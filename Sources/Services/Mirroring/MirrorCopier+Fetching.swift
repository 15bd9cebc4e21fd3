import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import LogEngine
import Scheduling
import Syscalls
import Telemetry

/// The requests to the other cluster.
extension MirrorCopier {
    /// How long a partition is paused that has no new records, and one that has failed.
    static let backoffMs: (idle: Int64, failed: Int64) = (500, 1000)
    /// How long an append waits for descriptors; syncs that free them take far less.
    private static let maxDescriptorWaitMs: Int64 = 5000

    /// Where and when a response was asked for.
    struct Origin {
        let client: KafkaClient
        let leader: Int32
        let time: Instant
    }

    /// Fetches the next batches of the partitions, and appends them.
    func fetch(_ copies: [Copy], maxBytes: Int) {
        let client: KafkaClient
        do throws(ClientError) {
            client = try connect(assignment.source)
        } catch {
            return fail(copies, error)
        }
        findLeaders(of: copies.filter { originals[$0.key]?.leader == nil }, client)
        let byLeader = Dictionary(grouping: copies) { originals[$0.key]?.leader }
        for case (let leader?, let copies) in byLeader {
            do throws(ClientError) {
                let origin: Origin = Origin(
                    client: client, leader: leader, time: broker.core.clock())
                var fetched = try client.fetchBatches(
                    copies.map(\.position), maxBytes: maxBytes / byLeader.count + 1, at: leader)
                schemas.isFresh = false
                let byteCount = fetched.frame.capacity
                memory.enter(byteCount)
                defer { memory.enter(-byteCount) }
                for copy in copies {
                    try awaitDescriptors(for: copy)
                    take(copy, from: &fetched, origin)
                }
            } catch {
                // Paused partitions would not notice that their leader has restarted.
                for (key, original) in originals where original.leader == leader {
                    originals[key]?.isCompared = false
                }
                fail(copies, error)
            }
        }
    }

    /// Waits until another log may open its files.
    private func awaitDescriptors(for copy: Copy) throws(ClientError) {
        let start = broker.core.clock()
        while !broker.disks.descriptors.relieve() {
            guard broker.core.clock().milliseconds(since: start) < Self.maxDescriptorWaitMs else {
                throw copy.refusal(
                    .kafkaStorageError, "Too many files are open; raise the limit (ulimit -n).")
            }
            Thread.sleep(milliseconds: 2)
        }
    }

    private func connect(_ settings: MirrorSource) throws(ClientError) -> KafkaClient {
        if let source { return source }
        let client = try settings.client { [job, broker] in
            job.assignment(at: broker.core.clock())?.source.password ?? ""
        }
        source = client
        return client
    }

    private func findLeaders(of copies: [Copy], _ client: KafkaClient) {
        guard !copies.isEmpty else { return }
        var topics: [String: MetadataResponse.Topics] = [:]
        do throws(ClientError) {
            let names = Set(copies.map(\.position.partition.topic))
            for topic in try client.metadata(of: Array(names)).topics {
                topics[topic.name ?? ""] = topic
            }
        } catch {
            return fail(copies, error)
        }
        let leaders = topics.mapValues { topic in
            Dictionary(topic.partitions.map { ($0.partitionIndex, $0.leaderId) }) { $1 }
        }
        for copy in copies {
            let partition = copy.position.partition
            do throws(ClientError) {
                try copy.check(topics[partition.topic])
                guard let leader = leaders[partition.topic]?[partition.index], leader >= 0 else {
                    throw .noLeader(topic: partition.topic, partition: partition.index)
                }
                originals[copy.key]?.leader = leader
            } catch {
                fail([copy], error)
            }
        }
    }

    /// Takes what the other cluster has answered for a partition.
    private func take(_ copy: Copy, from fetched: inout FetchedBatches, _ origin: Origin) {
        do throws(ClientError) {
            guard var part = fetched.parts[copy.position.partition] else {
                if fetched.isThrottled { return }
                throw copy.refusal(.unknownServerError, "The other cluster has left it out.")
            }
            guard part.code != .offsetOutOfRange else {
                return try passDeleted(copy, origin.client)
            }
            guard part.code == .none else { throw copy.refusal(part.code) }
            if part.end == copy.position.offset, part.end < copy.status.endOffset {
                throw copy.refusalAsLonger
            }
            if let first = RecordBatchHeader(fetched.frame.bytes.extracting(part.batches)) {
                guard try continues(copy, with: first) else { return }
                precondition(
                    originals[copy.key]?.isCompared == true,
                    "a copy grows before its last batch was compared")
                if first.lastOffset < copy.status.endOffset {
                    part.batches.removeFirst(first.byteCount)
                    job.throttle.take(first.byteCount)
                }
            }
            let size: Int = try describedSize(
                of: fetched.frame.bytes.extracting(part.batches), endingBefore: part.end,
                for: copy, origin)
            guard size > 0 || part.batches.isEmpty else { return hold(part, of: copy, origin) }
            part.batches = part.batches.prefix(size)
            guard let spared = try passGaps(before: part, fetched.frame.bytes, of: copy, origin)
            else { return }
            try append(part, in: &fetched.frame, to: copy, sparing: spared)
            // Without batches it waits only if no other partition has filled the response.
            if part.batches.isEmpty, part.end <= copy.position.offset || fetched.isEmpty {
                pause(copy, forMs: Self.backoffMs.idle)
            }
            note(part, of: copy, origin)
        } catch {
            fail([copy], error)
        }
    }

    /// Whether a response that begins with `first` continues the copy; false if a later fetch has to tell.
    private func continues(_ copy: Copy, with first: RecordBatchHeader) throws(ClientError) -> Bool
    {
        let epoch = originals[copy.key]?.epoch ?? first.leaderEpoch
        guard copy.position.offset < copy.status.endOffset else {
            originals[copy.key]?.epoch = first.leaderEpoch
            originals[copy.key]?.isCompared = epoch == first.leaderEpoch
            return epoch == first.leaderEpoch
        }
        guard try copy.compareLastBatch(with: first) else {
            pause(copy, forMs: Self.backoffMs.idle)
            return false
        }
        originals[copy.key]?.epoch = epoch
        originals[copy.key]?.isCompared = true
        return true
    }

    /// Leaves batches for a later fetch, because this cluster may lack their schemas.
    private func hold(_ part: FetchedBatches.Part, of copy: Copy, _ origin: Origin) {
        job.throttle.take(part.batches.count)
        note(part, of: copy, origin)
        guard originals[copy.key]?.schemas.isOverdue(at: origin.time) == true else {
            return pause(copy, forMs: Self.backoffMs.idle)
        }
        originals[copy.key]?.failure =
            copy.refusal(
                .requestTimedOut,
                "Its records wait for their schemas, because \(SchemasTopic.name) is not up to date in this cluster."
            ).message
        pause(copy, forMs: Self.backoffMs.failed)
    }

    private func append(
        _ part: FetchedBatches.Part, in frame: inout ByteBuffer, to copy: Copy,
        sparing spared: Set<ProducerID>
    ) throws(ClientError) {
        let start = copy.position.offset
        let epoch = copy.status.leaderEpoch
        let now = broker.core.wallTime
        precondition(copy.status.isLeader, "a follower copies from the other cluster")
        precondition(
            start <= max(copy.status.endOffset, originals[copy.key]?.start ?? .zero),
            "a copy skips records that the other cluster has not deleted")
        guard !part.batches.isEmpty || part.end == start && copy.status.endOffset < start else {
            return
        }
        var bytes = frame.mutableBytes
        do throws(ReplicaError) {
            try copy.replica.append(
                mirrored: &bytes, at: part.batches, from: start, sparing: spared, in: epoch,
                now: now)
        } catch {
            throw copy.refusal(error)
        }
        job.count(part.batches.count)
    }

    private func note(_ part: FetchedBatches.Part, of copy: Copy, _ origin: Origin) {
        guard var original = originals[copy.key] else { return }
        if copy.status.endOffset == .zero || copy.replica.status.endOffset >= part.end {
            original.clearance = GapClearance(since: origin.time, leader: origin.leader)
        }
        original.start = max(original.start, part.start)
        original.end = part.end
        original.failure = nil
        original.awaited = copy.status.endOffset
        originals[copy.key] = original
    }

    /// Goes on at the first record that the other cluster still has.
    private func passDeleted(_ copy: Copy, _ client: KafkaClient) throws(ClientError) {
        let topic = copy.position.partition.topic
        let index = copy.position.partition.index
        let start = try client.offset(.beginning, topic: topic, partition: index)
        // These requests name the topic, not its id.
        try copy.check(try client.topic(topic, fresh: true))
        guard start > copy.position.offset else { throw copy.refusalAsLonger }
        originals[copy.key]?.start = start
    }

    func fail(_ copies: [Copy], _ error: ClientError) {
        for copy in copies {
            originals[copy.key]?.leader = nil
            originals[copy.key]?.end = nil
            originals[copy.key]?.isCompared = false
            originals[copy.key]?.schemas = SchemaWait()
            originals[copy.key]?.failure = error.message
            pause(copy, forMs: Self.backoffMs.failed)
        }
    }

    func pause(_ copy: Copy, forMs milliseconds: Int64) {
        originals[copy.key]?.pausedUntil = broker.core.clock().advanced(
            byMilliseconds: milliseconds)
    }
}

extension MirrorCopier.Copy {
    func refusal(_ code: ErrorCode, _ message: String? = nil) -> ClientError {
        let partition = position.partition
        return .refused(
            code, subject: "partition \(partition.index) of \(partition.topic)", message: message)
    }

    fileprivate var refusalAsLonger: ClientError {
        refusal(
            .offsetOutOfRange,
            "The copy has more records than the other cluster. If the topic has lost records or was created again there, delete the copy."
        )
    }

    /// Throws if the other cluster's batch contradicts the copy's last one.
    ///
    /// - Returns: false while that one is not committed, or is being loaded from the tier.
    fileprivate func compareLastBatch(with original: RecordBatchHeader) throws(ClientError) -> Bool
    {
        var request = ReadRequest()
        request.maxBytes = 1
        let read = replica.read(at: position.offset, request)
        var differs = false
        do {
            if let error = read.error { throw error }
            try read.slice?.forEachHeader { header, _ in
                differs = header.contradicts(original)
                return false
            }
        } catch {
            throw refusal(.kafkaStorageError, "The copy cannot be read: \(error).")
        }
        guard !differs else {
            throw refusal(
                .offsetOutOfRange,
                "The other cluster has replaced records that were copied. Delete the copy to have it copied anew."
            )
        }
        return !read.awaitsTier && read.highWatermark > position.offset
    }

    /// The producers that have a transaction open in the copy.
    func openTransactions() throws(ClientError) -> [ProducerDescription] {
        do {
            return try replica.producers().filter { $0.transactionStart != nil }
        } catch {
            throw refusal(error)
        }
    }

    /// Says why the replica does not take records.
    func refusal(_ error: ReplicaError) -> ClientError {
        switch error {
        case .policyViolation: refusal(.policyViolation, "The topic is no copy any more.")
        case .notEnoughReplicas: refusal(.notEnoughReplicas, "Too few copies are in sync.")
        case .log(.full): refusal(.kafkaStorageError, "The disk is full.")
        case .log(.corruptBatch): refusal(.corruptMessage, "The other cluster has a damaged batch.")
        case .log(let error): refusal(.kafkaStorageError, "The copy cannot be written: \(error).")
        default: refusal(.notLeaderOrFollower, "The copy has another leader now.")
        }
    }

    /// Refuses a topic that the other cluster does not show, or that is a later one of the same name.
    fileprivate func check(_ topic: MetadataResponse.Topics?) throws(ClientError) {
        guard let topic else { throw .noSuchTopic(position.partition.topic) }
        guard topic.errorCode == 0 else { throw refusal(ErrorCode(rawValue: topic.errorCode)) }
        guard topic.topicId == position.topicID else {
            throw refusal(
                .inconsistentTopicId, "The topic has another ID in the other cluster now.")
        }
    }
}
