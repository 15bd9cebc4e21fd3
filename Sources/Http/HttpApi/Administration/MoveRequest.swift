import Administration
import ClusterBroker
import ClusterMetadata
import KafkaClient
import KafkaMessages

/// Reads where a call wants partitions to be, and checks that against the cluster.
struct MoveRequest {
    let call: ApiCall

    /// The plan for the body's goal.
    func plan() throws -> MovePlan {
        let body = try call.object("goal", "brokers", "topics", "replicas")
        let goal = try body["goal"].word(["rebalance", "drain", "replicate", "place"])
        guard call.showsAllTopics || goal == "replicate" || goal == "place" else {
            throw ApiError(403, because: .hiddenTopics)
        }
        try call.hold(rows: call.broker.image.topics.all.reduce(0) { $0 + $1.allPartitions.count })
        guard goal != "rebalance" else {
            _ = try body.object(["goal"])
            return try MovePlan.balancing(by: call.client, or: { try .present(by: call.client) })
        }
        var layout = try ClusterLayout.present(by: call.client)
        switch goal {
        case "drain":
            try layout.drain(body.object(["goal", "brokers"])["brokers"].ids(), by: call.client)
        case "replicate":
            let count = try body.object(["goal", "topics", "replicas"])["replicas"].integer(
                from: 1, to: Int64(Int16.max))
            layout = try layout.moving(
                layout.replicated(call.partitions(body["topics"].selections()), times: Int(count)))
        default:
            let brokers = try brokers(
                body.object(["goal", "topics", "brokers"])["brokers"], among: registered())
            var targets: [PartitionName: [Int32]?] = [:]
            for partition in try call.partitions(body["topics"].selections()) {
                targets[partition] = brokers
            }
            layout = layout.moving(targets)
        }
        return MovePlan(layout)
    }

    /// The new replicas in the steps of a plan, which must still fit the cluster.
    func targets(of steps: BodyValue) throws -> [PartitionName: [Int32]?] {
        let known = try registered()
        var present: [PartitionName: [Int32]] = [:]
        for topic in try call.client.metadata(of: nil).topics {
            for partition in topic.partitions {
                present[PartitionName(topic.name ?? "", partition.partitionIndex)] =
                    partition.replicaNodes
            }
        }
        var targets: [PartitionName: [Int32]?] = [:]
        for item in try steps.items() {
            let step = try item.object([
                "topic", "partition", "replicas", "newReplicas", "bytesToCopy",
            ])
            let name = try PartitionName(step["topic"].name(), step["partition"].id())
            _ = try step["bytesToCopy"].given?.integer(from: 0)
            guard
                try targets.updateValue(brokers(step["newReplicas"], among: known), forKey: name)
                    == nil
            else {
                throw steps.invalid("has \(name) twice")
            }
            guard let replicas = present[name] else {
                throw ApiError(404, "partition \(name) does not exist")
            }
            if let expected = try step["replicas"].given?.ids(), expected != replicas {
                throw ApiError(
                    409, "\(name) has the replicas \(replicas.commaSeparated) by now",
                    advice: "Make a new plan.")
            }
        }
        return targets
    }

    private func registered() throws -> [Int32] {
        try call.client.cluster().brokers.map(\.brokerId)
    }

    private func brokers(_ value: BodyValue, among known: [Int32]) throws -> [Int32] {
        let ids = try value.ids()
        for id in ids where !known.contains(id) {
            throw value.invalid("names \(id), which is no broker")
        }
        return ids
    }
}
