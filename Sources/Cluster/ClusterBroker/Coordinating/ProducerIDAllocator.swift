import ClusterController
import ClusterMetadata
import ClusterRaft
import KafkaMessages
package import KafkaProtocol
package import Syscalls

/// Gives ids to producers, from blocks that it gets from the controller.
package final class ProducerIDAllocator: Sendable {
    private let core: BrokerCore
    private let producerIDs = ProducerIDs()

    init(_ core: BrokerCore) {
        self.core = core
    }

    /// Gives an id to a producer (I-9).
    ///
    /// - Returns: nil where the next block of ids is not on the disk yet: the client asks again.
    package func nextProducerID(now: Timestamp) -> ProducerID? {
        let image = core.image
        if let grant = producerIDs.pending {
            let isDecided = grant.offset <= image.offset
            let isKept = core.quorum.hasKept(grant.offset, from: grant.epoch)
            if isDecided || !isKept { producerIDs.endWait(for: grant, isKept: isKept) }
        }
        switch producerIDs.take(from: image.firstProducerID(core.configuration)) {
        case .id(let id): return ProducerID(rawValue: id)
        case .lastOfMany(let id):
            askForProducerIDs(now: now)
            return ProducerID(rawValue: id)
        case .none:
            askForProducerIDs(now: now)
            return nil
        case .wait: return nil
        }
    }

    func askForProducerIDs(now: Timestamp) {
        guard core.controller.isActive else { return requestProducerIDs() }
        do throws(ClusterError) {
            let block = try core.controller.allocateProducerIDs(
                for: core.nodeID, epoch: core.epoch, now: now)
            // If this decision is lost in a controller change, the new controller assigns the same block again.
            let decided = core.quorum.epoch(ofDecisionAt: block.offset)
            producerIDs.give(
                decided == nil ? nil : block.value,
                by: decided.map { ProducerIDs.Grant(offset: block.offset, epoch: $0) })
        } catch {
            producerIDs.give(nil)
        }
    }

    /// Gets the next block of producer ids.
    private func requestProducerIDs() {
        let request: AllocateProducerIdsRequest = .init(
            brokerId: core.nodeID, brokerEpoch: core.epoch)
        core.member.ask(request, of: core.quorum) { [weak self] result in
            let response = try? result.get()
            // The controller answers when the block is committed.
            let first = response.flatMap { $0.errorCode == 0 ? $0.producerIdStart : nil }
            self?.producerIDs.give(first)
        }
    }
}
