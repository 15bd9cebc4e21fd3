package import KafkaMessages

// A request names a topic or a group once, and then lists partitions with as few as four bytes each. A name may have
// 32 KiB, so an API that hashes it, or puts it into a record or an error message for each partition, could be made to
// handle gigabytes by a request of one megabyte. These APIs report that product, which is checked before they begin.

extension Sequence {
    /// Multiplies the length of each topic's name, and of the group's, by the number of the topic's partitions.
    fileprivate func nameBytes(
        group: String = "", _ topic: (Element) -> (name: String, partitionCount: Int)
    ) -> Int {
        reduce(0) { sum, element in
            let (name, count): (String, Int) = topic(element)
            return sum + (group.utf8.count + name.utf8.count) * count
        }
    }
}

extension Fetch {
    package static func repeatedNameBytes(of request: FetchRequest) -> Int {
        request.topics.nameBytes { ($0.topic, $0.partitions.count) }
            + request.forgottenTopicsData.nameBytes { ($0.topic, $0.partitions.count) }
    }
}

extension OffsetCommit {
    package static func repeatedNameBytes(of request: OffsetCommitRequest) -> Int {
        request.topics.nameBytes(group: request.groupId) { ($0.name, $0.partitions.count) }
    }
}

extension TxnOffsetCommit {
    package static func repeatedNameBytes(of request: TxnOffsetCommitRequest) -> Int {
        request.topics.nameBytes(group: request.groupId) { ($0.name, $0.partitions.count) }
    }
}

extension OffsetDelete {
    package static func repeatedNameBytes(of request: OffsetDeleteRequest) -> Int {
        request.topics.nameBytes(group: request.groupId) { ($0.name, $0.partitions.count) }
    }
}

extension OffsetFetch {
    package static func repeatedNameBytes(of request: OffsetFetchRequest) -> Int {
        let single: Int = (request.topics ?? []).nameBytes(group: request.groupId) {
            ($0.name, $0.partitionIndexes.count)
        }
        return request.groups.reduce(single) { sum, group in
            sum
                + (group.topics ?? []).nameBytes(group: group.groupId) {
                    ($0.name, $0.partitionIndexes.count)
                }
        }
    }
}

extension ElectLeaders {
    package static func repeatedNameBytes(of request: ElectLeadersRequest) -> Int {
        (request.topicPartitions ?? []).nameBytes { ($0.topic, $0.partitions.count) }
    }
}

extension AlterPartitionReassignments {
    package static func repeatedNameBytes(of request: AlterPartitionReassignmentsRequest) -> Int {
        request.topics.nameBytes { ($0.name, $0.partitions.count) }
    }
}

extension AlterReplicaLogDirs {
    package static func repeatedNameBytes(of request: AlterReplicaLogDirsRequest) -> Int {
        request.dirs.flatMap(\.topics).nameBytes { ($0.name, $0.partitions.count) }
    }
}

extension AddPartitionsToTxn {
    package static func repeatedNameBytes(of request: AddPartitionsToTxnRequest) -> Int {
        request.v3AndBelowTopics.nameBytes { ($0.name, $0.partitions.count) }
            + request.transactions.flatMap(\.topics).nameBytes { ($0.name, $0.partitions.count) }
    }
}

extension WriteTxnMarkers {
    package static func repeatedNameBytes(of request: WriteTxnMarkersRequest) -> Int {
        request.markers.flatMap(\.topics).nameBytes { ($0.name, $0.partitionIndexes.count) }
    }
}

extension ShareFetch {
    package static func repeatedNameBytes(of request: ShareFetchRequest) -> Int {
        request.topics.nameBytes(group: request.groupId ?? "") { ("", $0.partitions.count) }
    }
}

extension ShareAcknowledge {
    package static func repeatedNameBytes(of request: ShareAcknowledgeRequest) -> Int {
        request.topics.nameBytes(group: request.groupId ?? "") { ("", $0.partitions.count) }
    }
}

extension AlterShareGroupOffsets {
    package static func repeatedNameBytes(of request: AlterShareGroupOffsetsRequest) -> Int {
        request.topics.nameBytes(group: request.groupId) { ($0.topicName, $0.partitions.count) }
    }
}

extension DescribeShareGroupOffsets {
    package static func repeatedNameBytes(of request: DescribeShareGroupOffsetsRequest) -> Int {
        request.groups.reduce(0) { sum, group in
            sum
                + (group.topics ?? []).nameBytes(group: group.groupId) {
                    ($0.topicName, $0.partitions.count)
                }
        }
    }
}
