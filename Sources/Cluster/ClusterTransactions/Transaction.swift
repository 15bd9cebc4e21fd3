package import ClusterCoordination
package import KafkaProtocol
package import LogEngine
package import Syscalls

/// A coordinator's state for one transactional id: its producer, and its open or last transaction.
///
/// It is a pure state machine. The coordinator applies a request to a copy, writes the resulting state as a record, and
/// discards the copy if the append fails.
///
/// - `Transaction+Producers`: a producer begins an incarnation (InitProducerId)
/// - `Transaction+Partitions`: what the transaction writes to
/// - `Transaction+Ending`: commit and abort, by the producer and by time
package struct Transaction: Sendable, Equatable {
    package internal(set) var state = State.empty
    package internal(set) var producerID: ProducerID
    /// The producer epoch; -1 until the first InitProducerId.
    package internal(set) var epoch = ProducerEpoch.none
    /// The producer id before this one, by which a repeated request is known when epochs ran out.
    var previousProducerID = ProducerID.none
    /// The producer id for the time after the transaction that is being ended.
    var nextProducerID = ProducerID.none
    /// The previous epoch if the producer itself asked to raise it; it is not stored in the log.
    var lastEpoch = ProducerEpoch.none
    package internal(set) var timeoutMs: Int32
    package internal(set) var partitions: Set<TopicPartition> = []
    /// When the first partition was added; nil where nothing was begun.
    package internal(set) var startTime: Timestamp?
    /// When the open transaction times out; it is not stored in the log.
    var deadline: Instant?
    /// When the open transaction was prepared for a two-phase commit.
    package internal(set) var preparedTime: Timestamp?
    /// When anything changed last: an idle id is forgotten after a while.
    package internal(set) var updateTime: Timestamp
    /// The `transaction.version` that the producer uses; from 2 on, each transaction has its own epoch.
    package internal(set) var clientVersion: Int16 = 0

    /// Creates the state of a new transactional id.
    package init(producerID: ProducerID, timeoutMs: Int32, now: Timestamp) {
        self.producerID = producerID
        self.timeoutMs = timeoutMs
        updateTime = now
    }

    package typealias State = TransactionState

    /// The producer as it is now.
    package var identity: ProducerIdentity { ProducerIdentity(id: producerID, epoch: epoch) }

    /// Whether the outcome is decided, but the markers are not all written yet.
    package var isEnding: Bool { state == .prepareCommit || state == .prepareAbort }

    /// Whether the open transaction is prepared, so that neither its timeout nor its own producer aborts it.
    ///
    /// The other system of the two-phase commit may have committed, and clients abort unasked, as Java's does in `close`.
    var isPrepared: Bool { preparedTime != nil }

    /// From which `transaction.version` on the epoch rises with each transaction (KIP-890).
    static let versionWithEpochs: Int16 = 2
}
