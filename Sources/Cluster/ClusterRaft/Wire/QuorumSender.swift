package import Bytes
import ClusterMetadata
import KafkaMessages
import KafkaProtocol

/// What a node of Strom says about itself in a tag of its requests; Apache Kafka and older builds skip it.
package struct QuorumSender: Equatable, Sendable {
    package let node: Int32
    package let incarnation: Uuid
    package let history: MetadataHistory
}

/// The tag with a ``QuorumSender``.
package protocol SenderFields {
    var nodeId: Int32 { get set }
    var incarnation: Uuid { get set }
    var birthId: Uuid { get set }
    var birthOffset: Int64 { get set }
    var committedEnd: Int64 { get set }
    /// -1 if the last committed batch is not known.
    var committedEpoch: Int32 { get set }
    var committedChecksum: Int32 { get set }
    init()
}

/// A request with that tag.
package protocol RequestWithSender {
    associatedtype Sender: SenderFields
    var sender: Sender { get set }
}

extension QuorumRequest where Self: RequestWithSender {
    package var quorumSender: QuorumSender? {
        get {
            guard !sender.incarnation.isZero else { return nil }
            let last = MetadataHistory.Batch(
                epoch: LeaderEpoch(rawValue: sender.committedEpoch),
                checksum: UInt32(bitPattern: sender.committedChecksum))
            return QuorumSender(
                node: sender.nodeId, incarnation: sender.incarnation,
                history: MetadataHistory(
                    birth: ClusterIncarnation(id: sender.birthId, offset: sender.birthOffset),
                    end: Offset(rawValue: sender.committedEnd),
                    last: sender.committedEpoch < 0 ? nil : last))
        }
        set {
            sender = Sender()
            guard let newValue else { return }
            let history = newValue.history
            sender.nodeId = newValue.node
            sender.incarnation = newValue.incarnation
            sender.birthId = history.birth?.id ?? .zero
            sender.birthOffset = history.birth?.offset.rawValue ?? 0
            sender.committedEnd = history.end.rawValue
            sender.committedEpoch = history.last?.epoch.rawValue ?? -1
            sender.committedChecksum = Int32(bitPattern: history.last?.checksum ?? 0)
        }
    }
}

/// Changes of the voters come from clients too, and have no such tag.
extension QuorumRequest {
    package var quorumSender: QuorumSender? {
        get { nil }
        set {}
    }
}

extension BeginQuorumEpochRequest: RequestWithSender {}
extension BeginQuorumEpochRequest.Sender: SenderFields {}
extension EndQuorumEpochRequest: RequestWithSender {}
extension EndQuorumEpochRequest.Sender: SenderFields {}
extension FetchRequest: RequestWithSender {}
extension FetchRequest.Sender: SenderFields {}
extension FetchSnapshotRequest: RequestWithSender {}
extension FetchSnapshotRequest.Sender: SenderFields {}
extension UpdateRaftVoterRequest: RequestWithSender {}
extension UpdateRaftVoterRequest.Sender: SenderFields {}
extension VoteRequest: RequestWithSender {}
extension VoteRequest.Sender: SenderFields {}
