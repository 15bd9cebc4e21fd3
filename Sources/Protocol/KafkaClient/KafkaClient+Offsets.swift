import KafkaMessages
package import KafkaProtocol

/// A place in a partition that a broker looks up.
package enum OffsetQuery: Equatable, Sendable {
    /// The first record.
    case beginning
    /// After the last record that consumers see.
    case end
    /// The record with the largest timestamp.
    case newest
    /// The first record on the leader's own disk.
    case firstLocal
    /// The last record in remote storage.
    case lastTiered
    /// The first record that is still to be copied to remote storage.
    case firstPendingUpload
    /// The first record of this time or later, in milliseconds.
    case atOrAfter(Int64)

    /// The number on the wire, and the first version of the API that knows it.
    fileprivate var wire: (timestamp: Int64, version: Int16) {
        switch self {
        case .end: (-1, 1)
        case .beginning: (-2, 1)
        case .newest: (-3, 7)
        case .firstLocal: (-4, 8)
        case .lastTiered: (-5, 9)
        case .firstPendingUpload: (-6, 11)
        case .atOrAfter(let milliseconds): (milliseconds, 1)
        }
    }
}

/// A result of ListOffsets: an offset and its record's timestamp, which is -1 if the broker returns none.
package struct FoundOffset: Equatable, Sendable {
    package let offset: Offset
    package let timestamp: Int64
}

extension KafkaClient {
    /// Looks up a place in a partition; the end if no record is of that time or later.
    package func offset(
        _ query: OffsetQuery, topic name: String, partition index: Int32,
        isolation: IsolationLevel = .readUncommitted
    ) throws(ClientError) -> Offset {
        let partition = PartitionName(name, index)
        let found = try withLeader(of: index, topic: name) { broker, _ throws(ClientError) in
            try offsets(query, of: [partition], isolation: isolation, at: broker)[partition]
        }
        if let found { return found.offset }
        guard query != .end else {
            throw .refused(.unknownServerError, subject: "the end of \(partition)", message: nil)
        }
        return try offset(.end, topic: name, partition: index, isolation: isolation)
    }

    /// Looks up a place in many partitions, with one request for each leader.
    ///
    /// Partitions that have no leader or no such record are left out.
    package func offsets(
        _ query: OffsetQuery, of partitions: [PartitionName]
    ) throws(ClientError) -> [PartitionName: FoundOffset] {
        try offsets(query, of: partitions, isolation: .readUncommitted)
    }

    /// Looks up offsets in many partitions with an isolation level; the end for `readCommitted` is the last stable offset.
    package func offsets(
        _ query: OffsetQuery, of partitions: [PartitionName], isolation: IsolationLevel
    ) throws(ClientError) -> [PartitionName: FoundOffset] {
        try retrying { () throws(ClientError) in
            var found: [PartitionName: FoundOffset] = [:]
            for (leader, partitions) in try byLeader(partitions) {
                let told = try using(.broker(leader)) { broker throws(ClientError) in
                    try offsets(query, of: partitions, isolation: isolation, at: broker)
                }
                found.merge(told) { _, new in new }
            }
            return found
        }
    }

    private func byLeader(
        _ partitions: [PartitionName]
    ) throws(ClientError) -> [Int32: [PartitionName]] {
        guard !partitions.isEmpty else { return [:] }
        let names = Set(partitions.map(\.topic)).sorted()
        var leaders: [PartitionName: Int32] = [:]
        for topic in try metadata(of: names).topics {
            for partition in topic.partitions where partition.leaderId >= 0 {
                leaders[PartitionName(topic.name ?? "", partition.partitionIndex)] =
                    partition.leaderId
            }
        }
        return Dictionary(grouping: partitions.filter { leaders[$0] != nil }) { leaders[$0] ?? -1 }
    }

    /// Asks one leader; `skippingErrors` leaves out the partitions that it refuses.
    func offsets(
        _ query: OffsetQuery, of partitions: [PartitionName], isolation: IsolationLevel,
        at broker: BrokerConnection, skippingErrors: Bool = false
    ) throws(ClientError) -> [PartitionName: FoundOffset] {
        guard broker.version(of: ListOffsetsRequest.self) ?? 0 >= query.wire.version else {
            throw .notSupported(address: broker.address.description, api: .listOffsets)
        }
        var request = ListOffsetsRequest()
        // -1 identifies a consumer. A replica would also get offsets above the high watermark.
        request.replicaId = -1
        request.isolationLevel = isolation.rawValue
        request.topics = partitions.byTopic().map { group in
            var topic: ListOffsetsRequest.Topics = .init(name: group.topic)
            topic.partitions = group.partitions.map { index in
                ListOffsetsRequest.Topics.Partitions(
                    partitionIndex: index, timestamp: query.wire.timestamp)
            }
            return topic
        }
        var found: [PartitionName: FoundOffset] = [:]
        for topic in try broker.ask(request).topics {
            for result in topic.partitions where result.errorCode == 0 || !skippingErrors {
                let index = result.partitionIndex
                try check(result.errorCode, "partition \(index) of \(topic.name)", nil)
                guard result.offset >= 0 else { continue }
                found[PartitionName(topic.name, index)] = FoundOffset(
                    offset: Offset(rawValue: result.offset), timestamp: result.timestamp)
            }
        }
        return found
    }

    /// The timestamp of the first record at an offset or after it, in milliseconds.
    package func timestamp(
        at offset: Offset, topic name: String, partition index: Int32
    ) throws(ClientError) -> Int64? {
        let fetched = try fetch(
            topic: name, partition: index, from: offset, maxWaitMs: 0, maxBytes: 1)
        var found: Int64?
        _ = try fetched.forEachRecord { place, _ in
            found = place.timestamp
            return false
        }
        return found
    }
}
