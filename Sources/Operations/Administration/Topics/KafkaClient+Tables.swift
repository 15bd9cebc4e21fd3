import Configuration
package import KafkaClient
package import KafkaMessages
import KafkaProtocol
package import ServiceMessages

extension KafkaClient {
    /// Returns the warning about a new topic whose partitions nobody has chosen, if it is a merged table with only one.
    package func warningOfDefaultSize(of name: String, configs: [String]) -> String? {
        guard configs.contains(TopicSettings.mergeName), let topic = try? topic(name, fresh: true),
            topic.isMerged, topic.partitions.count == 1
        else { return nil }
        return
            "it has one partition, and a merged table cannot grow. If it will need more, give their number when you create it"
    }

    /// Asks the controller about a rescaling or a merged table, or has it act.
    package func control(
        _ action: TableAction, topic: String, partitionCount: Int32 = 0,
        keepingMovedKeys: Bool = false, onlyValidating: Bool = false
    ) throws(ClientError) -> ControlTableResponse {
        var request: ControlTableRequest = ControlTableRequest(action, topic: topic)
        request.partitionCount = partitionCount
        request.keepsMovedKeys = keepingMovedKeys
        request.validateOnly = onlyValidating
        return try retrying { () throws(ClientError) in
            let response: ControlTableResponse = try ask(request)
            guard response.errorCode != ErrorCode.unknownTopicOrPartition.rawValue else {
                throw .noSuchTopic(topic)
            }
            try check(response.errorCode, "topic \(topic)", response.errorMessage)
            return response
        }
    }
}

extension ControlTableResponse {
    /// Says how far a rescaling has come; nil if none is under way.
    package var rescalingProgress: String? {
        guard targetCount > 0 else { return nil }
        let known: [Partitions] = partitions.filter { $0.sourceEnd >= 0 }
        let total: Int64 = known.reduce(0) { $0 + $1.sourceEnd }
        let copied: Int64 = known.reduce(0) { $0 + min($1.committedEnd, $1.sourceEnd) }
        let state: String =
            if let failing = partitions.first(where: { $0.problem != nil }) {
                "partition \(failing.index) cannot copy: \(failing.problem ?? "")"
            } else if known.count < partitions.count {
                "waiting for the leaders of \(Count.of(partitions.count - known.count, "new partition"))"
            } else if phase == TopicScaling.Phase.closed.rawValue {
                "switching"
            } else if awaitsTransactions {
                "waiting for open transactions"
            } else {
                "\(total == 0 ? 100 : Int(100 * Double(copied) / Double(total)))% copied"
            }
        return "to \(targetCount) partitions: \(state)"
    }

    /// Whether open transactions keep a rescaling from its switch.
    package var awaitsTransactions: Bool {
        (isPutOff || phase == TopicScaling.Phase.draining.rawValue)
            && partitions.contains { !$0.isQuiet }
    }
}
