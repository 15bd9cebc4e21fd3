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
    var response = FetchResponse()
    /// The records of the partitions, in their order.
    private(set) var slices: [FileSlice] = []
    private let context: RequestContext
    private var topic: RequestedTopic?

    init(_ context: RequestContext) {
        self.context = context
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
        }
        if context.version >= 16,
            let leader = context.leader(
                after: part.error, target.topic, target.partition,
                addingTo: &response.nodeEndpoints)
        {
            entry.currentLeader.leaderId = leader.id
            entry.currentLeader.leaderEpoch = leader.epoch.rawValue
        }
        response.responses[response.responses.count - 1].partitions.append(entry)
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
        response.responses.append(entry)
    }
}
