package import KafkaMessages
import KafkaProtocol
package import LogEngine

/// The fields that the share coordinator's requests, responses and records have in common.
///
/// A message that lacks one of them ignores what is set.
package protocol ShareStateFields {
    init()
    var stateEpoch: Int32 { get set }
    var leaderEpoch: Int32 { get set }
    var coordinatorEpoch: Int32 { get set }
    var rewindEpoch: Int32 { get set }
    var sequence: Int64 { get set }
    var startOffset: Int64 { get set }
    var deliveryCompleteCount: Int32 { get set }
    var batches: [StateBatch] { get set }
    var logEpochs: [EpochStart] { get set }
    var lossCount: Int32 { get set }
    var errorCode: Int16 { get set }
    var errorMessage: String? { get set }
}

extension ShareStateFields {
    package var stateEpoch: Int32 {
        get { 0 }
        set { _ = newValue }
    }

    package var leaderEpoch: Int32 {
        get { -1 }
        set { _ = newValue }
    }

    package var coordinatorEpoch: Int32 {
        get { -1 }
        set { _ = newValue }
    }

    package var rewindEpoch: Int32 {
        get { -1 }
        set { _ = newValue }
    }

    package var sequence: Int64 {
        get { -1 }
        set { _ = newValue }
    }

    package var startOffset: Int64 {
        get { -1 }
        set { _ = newValue }
    }

    package var deliveryCompleteCount: Int32 {
        get { -1 }
        set { _ = newValue }
    }

    package var batches: [StateBatch] {
        get { [] }
        set { _ = newValue }
    }

    package var logEpochs: [EpochStart] {
        get { [] }
        set { _ = newValue }
    }

    package var lossCount: Int32 {
        get { -1 }
        set { _ = newValue }
    }

    package var errorCode: Int16 {
        get { 0 }
        set { _ = newValue }
    }

    package var errorMessage: String? {
        get { nil }
        set { _ = newValue }
    }

    init(_ state: ShareState, leaderEpoch: Int32) {
        self.init()
        self.leaderEpoch = leaderEpoch
        stateEpoch = state.stateEpoch
        startOffset = state.startOffset
        deliveryCompleteCount = state.deliveryCompleteCount
        batches = state.batches
        lossCount = state.lossCount
        logEpochs = state.epochs.entries.map { entry in
            var start = EpochStart()
            start.epoch = entry.epoch.rawValue
            start.startOffset = entry.startOffset.rawValue
            return start
        }
    }

    var state: ShareState {
        var state = ShareState(
            stateEpoch: stateEpoch, startOffset: startOffset,
            deliveryCompleteCount: deliveryCompleteCount,
            batches: batches)
        state.epochs = EpochHistory(told: logEpochs)
        state.lossCount = lossCount
        return state
    }
}

extension EpochHistory {
    /// The newest ``ShareState/maxEpochs`` of those in a message.
    package init(told starts: [EpochStart]) {
        self.init()
        for start in starts.suffix(ShareState.maxEpochs) {
            assign(LeaderEpoch(rawValue: start.epoch), at: Offset(rawValue: start.startOffset))
        }
    }
}

extension ShareSnapshotValue: ShareStateFields {
    package var batches: [StateBatch] {
        get { stateBatches.map { $0.batch } }
        set { stateBatches = newValue.map { StateBatches($0) } }
    }
}

extension ShareUpdateValue: ShareStateFields {
    package var batches: [StateBatch] {
        get { stateBatches.map { $0.batch } }
        set { stateBatches = newValue.map { StateBatches($0) } }
    }
}

extension WriteShareGroupStateRequest.Topics.Partitions {
    package var batches: [StateBatch] {
        get { stateBatches.map { $0.batch } }
        set { stateBatches = newValue.map { StateBatches($0) } }
    }
}

extension ReadShareGroupStateResponse.Results.Partitions {
    package var batches: [StateBatch] {
        get { stateBatches.map { $0.batch } }
        set { stateBatches = newValue.map { StateBatches($0) } }
    }
}

/// A ``StateBatch`` in a message.
private protocol BatchFields {
    init()
    var firstOffset: Int64 { get set }
    var lastOffset: Int64 { get set }
    var deliveryState: Int8 { get set }
    var deliveryCount: Int16 { get set }
}

extension BatchFields {
    fileprivate init(_ batch: StateBatch) {
        self.init()
        firstOffset = batch.firstOffset
        lastOffset = batch.lastOffset
        deliveryState = batch.state.rawValue
        deliveryCount = batch.deliveryCount
    }

    /// A state that this version does not know counts as available, so that no record is skipped.
    fileprivate var batch: StateBatch {
        StateBatch(
            firstOffset: firstOffset, lastOffset: lastOffset,
            state: DeliveryState(rawValue: deliveryState) ?? .available,
            deliveryCount: deliveryCount)
    }
}

extension ShareSnapshotValue.StateBatches: BatchFields {}
extension ShareUpdateValue.StateBatches: BatchFields {}
extension WriteShareGroupStateRequest.Topics.Partitions.StateBatches: BatchFields {}
extension ReadShareGroupStateResponse.Results.Partitions.StateBatches: BatchFields {}
