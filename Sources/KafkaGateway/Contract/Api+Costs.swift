import ClusterMetadata
package import KafkaMessages

// What a decoded request says about the time that it will take.

// MARK: - Small requests that may take long

extension ListOffsets {
    /// A search by time reads and decompresses records, and so may the backlog of a reader.
    package static func isSlow(_ request: ListOffsetsRequest) -> Bool {
        request.topics.contains { topic in
            topic.partitions.contains { isByTime($0) || !$0.readerOffsets.isEmpty }
        }
    }
}

extension OffsetFetch {
    /// A null list of topics asks for all offsets of a group.
    package static func isSlow(_ request: OffsetFetchRequest) -> Bool {
        request.topics == nil || request.groups.contains { $0.topics == nil }
    }
}

extension ListTransactions {
    /// Only the question of a broker for ending transactions is quick, and it has no pattern to compile.
    package static func isSlow(_ request: ListTransactionsRequest) -> Bool {
        request.endingIn.isEmpty || request.transactionalIdPattern != nil
    }
}

extension DescribeQuorum {
    /// Each mention of the metadata log is answered with all nodes.
    package static func isSlow(_ request: DescribeQuorumRequest) -> Bool {
        request.topics.mentions(\.partitions.count) > 2
    }
}

// MARK: - Requests that cannot leave their loop

extension MetadataImage {
    /// So many mentions take a loop some 100 ms at worst.
    static let spareMentions: Int = 25_000

    /// The most topics and partitions that a request on a loop may name.
    ///
    /// It grows with the cluster, so that a client can always name all that there is. A fetch may also list each of
    /// them as one to forget.
    var maxMentions: Int {
        topics.all.reduce(Self.spareMentions) { $0 + 2 * (1 + $1.allPartitions.count) }
    }
}

extension Sequence {
    /// Counts the topics of a request and their partitions.
    fileprivate func mentions(_ partitionCount: (Element) -> Int) -> Int {
        reduce(0) { $0 + 1 + partitionCount($1) }
    }
}

extension Produce {
    package static func mentionCount(of request: ProduceRequest) -> Int {
        request.topicData.mentions(\.partitionData.count)
    }
}

extension Fetch {
    package static func mentionCount(of request: FetchRequest) -> Int {
        request.topics.mentions(\.partitions.count)
            + request.forgottenTopicsData.mentions(\.partitions.count)
    }
}

extension Metadata {
    package static func mentionCount(of request: MetadataRequest) -> Int {
        request.topics?.count ?? 0
    }
}

extension TxnOffsetCommit {
    package static func mentionCount(of request: TxnOffsetCommitRequest) -> Int {
        request.topics.mentions(\.partitions.count)
    }
}

extension ShareFetch {
    package static func mentionCount(of request: ShareFetchRequest) -> Int {
        request.topics.mentions(\.partitions.count)
            + request.forgottenTopicsData.mentions(\.partitions.count)
    }
}

extension ShareAcknowledge {
    package static func mentionCount(of request: ShareAcknowledgeRequest) -> Int {
        request.topics.mentions(\.partitions.count)
    }
}
