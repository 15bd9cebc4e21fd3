import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaProtocol
import Syscalls
import Telemetry

extension ProduceRefusal {
    /// Names the client in the node's status, and once a minute in its log, if it must change how it writes.
    func report(at topic: TopicImage, in context: RequestContext) {
        let mistake: RefusedProducers.Mistake
        if code == .policyViolation, topic.definition.isMerged {
            mistake = .writesToMergedTable
        } else if isOfMisplacedKey {
            var fitting: [KeyPartitioner] = KeyPartitioner.allCases
            for case .misplaced(_, _, let own) in problems.map(\.reason) {
                fitting.removeAll { !own.contains($0) }
            }
            mistake = .usesOtherHash(fitting: fitting)
        } else if let misfit {
            mistake = .doesNotFitTable(reason: misfit)
        } else {
            return
        }
        let alert: NodeAlert = context.broker.refusedProducers.note(
            mistake, at: topic, clientID: context.header.clientID ?? "",
            host: "\(context.connection.peerAddress.ip)", now: context.loop.now)
        context.loop.warnings.warn(
            about:
                "refused producer \(topic.name) \(context.connection.peerAddress.ip) \(misfit ?? "")",
            now: context.loop.now, "\(alert.problem). \(alert.advice)")
    }
}
