package import KafkaClient
package import KafkaMessages

/// What a broker says of a partition when `strom mirror finish` asks; nothing unless it leads.
package enum CopyState: Int8, Sendable {
    /// It refuses producers, or copied transactions still hold up its readers.
    case closed = 1
    case open = 2
}

/// One round of the wait for the leaders of topics that were opened for producers.
///
/// The controller's answer to the change of the setting does not say that the leaders have applied it. So every broker
/// is asked, since a late one may still take itself for a leader that refuses producers.
package struct MirrorOpening: Sendable {
    private let partitions: [PartitionName]
    private var states: [PartitionName: CopyState] = [:]

    package init(of partitions: [PartitionName]) {
        self.partitions = partitions
    }

    /// The request that each broker gets.
    package var request: DescribeProducersRequest {
        var request: DescribeProducersRequest = DescribeProducersRequest(partitions)
        request.describesCopies = true
        return request
    }

    /// Takes the answer of a broker.
    package mutating func note(_ response: DescribeProducersResponse) {
        for topic in response.topics {
            for entry in topic.partitions {
                let name: PartitionName = PartitionName(topic.name, entry.partitionIndex)
                guard states[name] != .closed, let state = CopyState(rawValue: entry.copyState)
                else { continue }
                states[name] = state
            }
        }
    }

    /// The first partition that no leader has opened, or that another still keeps closed.
    package var firstClosed: PartitionName? { partitions.first { states[$0] != .open } }
}
