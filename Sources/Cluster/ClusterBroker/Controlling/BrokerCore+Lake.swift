package import ClusterController
import ClusterMetadata
import KafkaMessages
import KafkaProtocol

/// What the controller has said to a ``LakeChange``.
package enum LakeVerdict: Sendable, Equatable {
    /// The change takes effect once a metadata image shows it. It can still be lost if the controller changes.
    case accepted
    case refused(String)
    /// It may come into force or not; only the images tell.
    case unknown
}

extension BrokerCore {
    /// Asks the controller, once, to change a table; `done` is called once, on any thread.
    ///
    /// On the controller's node it waits for a write to the metadata log.
    package func alterLake(_ change: LakeChange, _ done: @escaping @Sendable (LakeVerdict) -> Void)
    {
        guard controller.isActive else {
            return askController(change.request(of: nodeID, epoch: epoch)) { response in
                guard let response, response.errorCode != ErrorCode.requestTimedOut.rawValue,
                    response.errorCode != ErrorCode.notController.rawValue
                else { return done(.unknown) }
                let reason = response.errorMessage ?? "\(ErrorCode(rawValue: response.errorCode))"
                done(response.errorCode == 0 ? .accepted : .refused(reason))
            }
        }
        do throws(ClusterError) {
            let decision = try controller.alterLake(
                change, for: nodeID, epoch: epoch, now: wallTime)
            done(decision.value.map { .refused($0.message) } ?? .accepted)
        } catch {
            done(error == .notController ? .unknown : .refused(error.message))
        }
    }
}
