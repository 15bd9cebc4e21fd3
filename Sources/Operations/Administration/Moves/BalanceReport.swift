import Bytes
import Encoding
package import KafkaClient
import KafkaMessages

/// What a cluster's balancer does.
package struct BalanceReport {
    private let response: DescribeBalanceResponse

    /// Nil if the balancer is off, or the cluster has none.
    package init?(by client: KafkaClient, withPlan: Bool = false) throws(ClientError) {
        let request: DescribeBalanceRequest = .init(includePlan: withPlan)
        do throws(ClientError) {
            response = try client.ask(request)
        } catch {
            guard case .notSupported = error else { throw error }
            return nil
        }
        guard response.errorCode == 0, response.state != "off" else { return nil }
    }

    /// Such as `paused: node 3 is down`.
    package var sentence: String { "\(response.state): \(response.detail)" }

    var json: JSON {
        .object([("state", .string(response.state)), ("detail", .string(response.detail))])
    }

    /// The rest of the balancer's plan, for the topics that the client may see; nil if it has no plan.
    package func plan(by client: KafkaClient) throws -> MovePlan? {
        guard response.hasPlan else { return nil }
        var names: [Uuid: String] = [:]
        for topic in try client.metadata(of: nil).topics { names[topic.topicId] = topic.name }
        let steps = response.steps.compactMap { step in
            names[step.topicId].map { topic in
                MovePlan.Step(
                    partition: PartitionName(topic, step.partition), from: step.replicas,
                    to: step.newReplicas, bytes: step.sizeBytes)
            }
        }
        return MovePlan(
            steps: steps.sorted { $0.partition < $1.partition },
            isUnderWay: response.state == "moving" && !steps.isEmpty)
    }
}
