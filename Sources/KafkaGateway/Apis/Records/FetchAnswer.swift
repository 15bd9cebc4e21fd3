import ClusterReplication
import KafkaMessages
import KafkaProtocol
import LogEngine

extension FetchResponse.Responses.Partitions.AbortedTransactions {
    fileprivate init(_ transaction: AbortedTransaction) {
        self.init()
        producerId = transaction.producerID.rawValue
        firstOffset = transaction.firstOffset.rawValue
    }
}

/// Builds a Fetch response, one partition at a time.
///
/// Records are not copied into the response. It holds only their sizes, and the file ranges in `slices` are spliced in
/// when the response is sent.
struct FetchAnswer {
    private var response: FetchResponse = FetchResponse()
    /// The records of the partitions, in their order.
    private var slices: [FileSlice] = []
    private let context: RequestContext
    private let partitionCount: Int
    private var topic: RequestedTopic?

    /// `partitionCount` is the room that the first topic gets at once.
    init(_ context: RequestContext, sessionID: Int32, partitionCount: Int = 0) {
        self.context = context
        self.partitionCount = partitionCount
        response.sessionId = sessionID
    }

    /// Encodes the response, and gives its arrays back to the loop.
    mutating func reply() -> Reply {
        let reply: Reply = context.reply(response, slices: slices)
        let loop: LoopContext = context.loop
        for index in response.responses.indices.reversed() {
            loop.fetchArrays.partitions.giveBack(&response.responses[index].partitions)
        }
        loop.fetchArrays.topics.giveBack(&response.responses)
        return reply
    }

    mutating func add(
        _ part: FetchReading.Part, of target: FetchTarget, _ limits: FetchReading.Limits
    ) {
        if topic != target.topic { begin(target.topic) }
        var entry = FetchResponse.Responses.Partitions()
        entry.partitionIndex = target.partition
        entry.errorCode = part.error.rawValue
        entry.highWatermark = part.result.highWatermark.rawValue
        entry.lastStableOffset = part.result.lastStableOffset.rawValue
        entry.preferredReadReplica = part.preferredReplica ?? -1
        entry.logStartOffset = part.result.logStartOffset.rawValue
        entry.abortedTransactions = aborted(in: part, limits)
        if let end = part.result.divergingEpoch {
            entry.divergingEpoch.epoch = end.epoch.rawValue
            entry.divergingEpoch.endOffset = end.endOffset.rawValue
        }
        if limits.replicaID >= 0 {
            entry.purge.endOffset = part.result.purge.end.rawValue
            entry.purge.digest = part.result.purge.digest
        }
        entry.records = .empty
        if let slice = part.result.slice, slice.count > 0 {
            entry.records = .spliced(byteCount: slice.count)
            slices.append(slice)
            context.loop.count(
                slice.count, of: context.connection, in: try? context.loop.find(target.topic).get(),
                areRead: true)
            if limits.replicaID < 0 {
                context.loop.sample(
                    .init(bytesOut: Int64(slice.count)), of: context.connection,
                    in: try? context.loop.find(target.topic).get(), target.partition)
            }
        }
        if context.version >= 16, part.error != .none, !part.isNudge,
            let leader = context.leader(
                after: part.error, target.topic, target.partition,
                addingTo: &response.nodeEndpoints)
        {
            entry.currentLeader.leaderId = leader.id
            entry.currentLeader.leaderEpoch = leader.epoch.rawValue
        }
        response.responses[response.responses.count - 1].partitions.append(entry)
    }

    /// Adds partitions that are at their ends.
    mutating func add(
        idle positions: Range<Int>, of partitions: FetchedPartitions,
        _ limits: FetchReading.Limits
    ) {
        let all: [FetchTarget] = partitions.targets
        let targets: Span<FetchTarget> = all.span
        let isCommitted: Bool = limits.isolation == .readCommitted
        for position in positions {
            if topic != targets[position].topic { begin(targets[position].topic) }
            var entry: FetchResponse.Responses.Partitions = FetchResponse.Responses.Partitions()
            if !isCommitted { entry.abortedTransactions = nil }
            let ends: FetchedPartitions.Ends = partitions.ends(at: position)
            entry.partitionIndex = targets[position].partition
            entry.highWatermark = ends.highWatermark.rawValue
            entry.lastStableOffset = ends.lastStableOffset.rawValue
            entry.logStartOffset = ends.logStartOffset.rawValue
            response.responses[response.responses.count - 1].partitions.append(entry)
        }
    }

    /// Gives the partition that was added last these records in the place of its slice.
    mutating func replaceLastRecords(with bytes: [UInt8]) {
        let topic: Int = response.responses.count - 1
        let partition: Int = response.responses[topic].partitions.count - 1
        response.responses[topic].partitions[partition].records = .bytes(bytes)
        slices.removeLast()
    }

    /// The aborted transactions: null for read_uncommitted (F-7) and after most errors, as in Apache Kafka.
    private func aborted(
        in part: FetchReading.Part, _ limits: FetchReading.Limits
    ) -> [FetchResponse.Responses.Partitions.AbortedTransactions]? {
        switch part.error {
        case .none where limits.isolation == .readCommitted: part.result.aborted.map { .init($0) }
        case .unknownTopicOrPartition, .unknownTopicId: []
        default: nil
        }
    }

    private mutating func begin(_ topic: RequestedTopic) {
        self.topic = topic
        var entry = FetchResponse.Responses()
        switch topic {
        case .name(let name): entry.topic = name
        case .id(let id): entry.topicId = id
        }
        entry.partitions = context.loop.fetchArrays.partitions.take()
        if response.responses.isEmpty {
            response.responses = context.loop.fetchArrays.topics.take()
            entry.partitions.reserveCapacity(partitionCount)
        }
        response.responses.append(entry)
    }
}
