import ClusterController
import ClusterMetadata
import ClusterRaft
import Configuration
import Raft
import Scheduling
import Syscalls
import Telemetry

/// Makes the active controller hold out silent and slow brokers; `Controller+Holds` decides.
extension BrokerCore {
    /// Whether a silent broker can lose its partitions before its session ends.
    var holdsOutBrokers: Bool {
        configuration.membership.silenceTimeoutMs != nil && image.canHoldOut
    }

    /// Acts on what this node and the brokers have seen of each other, if it is the controller; it does not wait.
    package func reviewHolds() {
        quorum.decisions.add(mayWait: false) { [weak self] in self?.decideOnHolds() }
    }

    private func decideOnHolds() {
        guard controller.isActive, controller.hasHoldsToReview else { return }
        let now: Instant = clock()
        // What cannot be written now is tried again in the next round.
        let changes: [(broker: Int32, reason: HoldReason?)]? = try? controller.reviewHolds(
            silent: member.peerReport(at: now).silent, at: now, now: quorum.wallTime)
        for (id, reason) in changes ?? [] {
            switch reason {
            case .silent:
                brokerLog.log.warning(
                    "a broker is silent; others take over from it where they can",
                    ["broker": "\(id)"])
            case .slow:
                brokerLog.log.warning(
                    "a broker is slow; others lead in its place where they can",
                    ["broker": "\(id)"])
            case nil: brokerLog.log.info("a broker is held out no more", ["broker": "\(id)"])
            }
        }
        let brokers: [Int32: BrokerImage] = image.brokers
        guard brokers[nodeID]?.heldOut == .slow,
            handOverQuorum(toAble: { brokers[$0]?.heldOut == nil })
        else { return }
        brokerLog.log.warning("this broker is slow; another voter becomes the controller")
    }

    /// Resigns as the leader of the quorum if a majority of the voters, without this one, is able to go on.
    ///
    /// - Returns: whether it resigns.
    func handOverQuorum(toAble isAble: (Int32) -> Bool) -> Bool {
        let voters: [Int32] = quorum.state.withLock { $0.node.voters.ids.map(\.rawValue) }
        guard 2 * voters.count(where: { $0 != nodeID && isAble($0) }) > voters.count else {
            return false
        }
        quorum.step(.appendRefused, mayWait: false)
        return quorum.state.withLock { $0.node.epochStart == nil }
    }
}
