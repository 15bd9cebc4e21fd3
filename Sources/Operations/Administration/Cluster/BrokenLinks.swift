import KafkaMessages
import Telemetry

/// Which nodes get no answer from which brokers, by their own alerts.
///
/// The command may reach every node while they do not reach each other, so only they can tell.
struct BrokenLinks {
    /// For each node, the running brokers that do not answer it.
    private let silent: [Int32: Set<Int32>]
    private let running: Set<Int32>

    /// `running` are the brokers that are not down; one that is explains its links by itself.
    init(_ responses: [DescribeNodeResponse], running: Set<Int32>) {
        self.running = running
        silent = responses.reduce(into: [:]) { silent, response in
            silent[response.nodeId] = running.intersection(
                response.kinds.flatMap { kind in kind.alerts.compactMap(kind.silentBroker) })
        }
    }

    /// Whether the requests of a node to a broker get no answer.
    func isBroken(from node: Int32, to broker: Int32) -> Bool {
        silent[node]?.contains(broker) == true
    }

    /// The partitions that commit nothing, because a follower in sync cannot fetch: topic and number.
    func stalledPartitions(in metadata: MetadataResponse) -> [String] {
        metadata.topics.flatMap { topic in
            topic.partitions.filter { partition in
                partition.isrNodes.contains { isBroken(from: $0, to: partition.leaderId) }
            }.map { "\(topic.name ?? ""):\($0.partitionIndex)" }
        }
    }

    /// One problem for each node that reaches no broker, and one for each broker that others do not reach.
    var problems: [ClusterProblem] {
        let kind: String = NodeAlert.Kind.brokenLink.rawValue
        let suspects: [Int32] = silent.filter { node, brokers in
            brokers.count > 1 && brokers == running.subtracting([node])
        }.keys.sorted()
        let ofSuspects: [ClusterProblem] = suspects.map { node in
            ClusterProblem(
                node: node, sentence: "node \(node) gets no answer from any other broker",
                advice: "Check the network and the firewall of node \(node).", kind: kind)
        }
        return ofSuspects
            + running.sorted().compactMap { broker in
                let nodes: [String] = silent.keys.sorted().filter {
                    isBroken(from: $0, to: broker) && !suspects.contains($0)
                }.map { "\($0)" }
                guard let last = nodes.last else { return nil }
                let who: String =
                    nodes.count == 1
                    ? "node \(last) gets"
                    : "nodes \(nodes.dropLast().joined(separator: ", ")) and \(last) get"
                return ClusterProblem(
                    node: broker, sentence: "\(who) no answer from node \(broker)",
                    advice: "Check the network and the firewalls between them, and that "
                        + "advertised.listeners of node \(broker) has an address that they reach.",
                    kind: kind)
            }
    }
}

extension DescribeNodeResponse.Kinds {
    /// The broker that does not answer, if that is what an alert of this kind says.
    func silentBroker(in alert: Alerts) -> Int32? {
        name == NodeAlert.Kind.brokenLink.rawValue ? Int32(alert.subject) : nil
    }
}
