package import Bytes
package import LogEngine

/// A partition as one share group consumes it (KIP-932).
package struct SharePartitionKey: Hashable, Sendable {
    package let groupID: String
    package let topicID: Uuid
    package let partition: Int32

    package init(groupID: String, topicID: Uuid, partition: Int32) {
        self.groupID = groupID
        self.topicID = topicID
        self.partition = partition
    }
}

/// How far the delivery of a record has come, numbered as on the wire.
package enum DeliveryState: Int8, Sendable {
    case available = 0
    case acquired = 1
    case acknowledged = 2
    /// Given up, and its dead letter is due (KIP-1191).
    case archiving = 3
    case archived = 4

    /// Whether the record needs nothing more.
    package var isFinished: Bool { self == .acknowledged || self == .archived }
}

/// Adjacent records in the same state; both offsets are included.
package struct StateBatch: Equatable, Sendable {
    package var firstOffset: Int64
    package var lastOffset: Int64
    package var state: DeliveryState
    package var deliveryCount: Int16

    package init(firstOffset: Int64, lastOffset: Int64, state: DeliveryState, deliveryCount: Int16)
    {
        self.firstOffset = firstOffset
        self.lastOffset = lastOffset
        self.state = state
        self.deliveryCount = deliveryCount
    }
}

/// What is stored of a share partition, or a change of it.
package struct ShareState: Equatable, Sendable {
    /// Grows when the state is set anew; writes of an older epoch are refused.
    package var stateEpoch: Int32
    /// All records before it are finished; -1 if the group has no position yet, or a write leaves it as it is.
    package var startOffset: Int64
    /// How many records from the start offset on are finished; -1 if that is not known.
    package var deliveryCompleteCount: Int32
    /// A read gives them in order and without overlaps; a write names only those that changed.
    package var batches: [StateBatch]
    /// The newest epochs of the log that the offsets belong to; empty if no leader has told them, or a write leaves them as they are.
    package var epochs: EpochHistory = EpochHistory()
    /// The count of losses of that log; -1 if the cluster did not count them, or a write leaves it as it is.
    package var lossCount: Int32 = -1

    /// How many ``epochs`` are stored.
    package static let maxEpochs: Int = 32

    package init(
        stateEpoch: Int32 = 0, startOffset: Int64 = -1, deliveryCompleteCount: Int32 = -1,
        batches: [StateBatch] = []
    ) {
        self.stateEpoch = stateEpoch
        self.startOffset = startOffset
        self.deliveryCompleteCount = deliveryCompleteCount
        self.batches = batches
    }
}
