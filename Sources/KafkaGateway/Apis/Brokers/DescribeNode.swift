import ClusterBroker
import ClusterMetadata
import Configuration
package import KafkaMessages
package import KafkaProtocol
import Telemetry

/// DescribeNode (key 10060, Strom's own): the version, the alerts and the stray folders of the node that is asked.
///
/// It also has what commands need to plan moves: the modes of all nodes, the pinned topics and the limit of disks.
package enum DescribeNode: Api {
    package static let key = ApiKey.describeNode
    package static let versions: ClosedRange<Int16> = 0...0

    /// Of each kind so many alerts are sent; the others are only counted.
    static let maxAlerts = 20

    package static func begin(
        _ request: DescribeNodeRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        var response: DescribeNodeResponse = .init(
            nodeId: context.broker.nodeID, version: Version.number,
            nodesInMaintenance: context.image.nodes(listedBy: NodeMode.maintenanceSetting),
            leavingNodes: context.image.nodes(listedBy: NodeMode.leavingSetting),
            decommissionedNodes: context.image.decommissionedNodes)
        let lost = context.loop.lostVoters
        let brokers = context.image.brokers
        response.lostVoters = lost.keys.filter { brokers[$0]?.epoch == lost[$0] }.sorted()
        response.pinnedTopics = context.image.pinnedTopics
        response.disklessTopics = context.image.disklessTopics.map(\.id)
        response.maxDiskPercent = Int8(
            clamping: BalanceConfiguration.maxDiskPercent(
                cluster: context.image.overrides(of: .allBrokers),
                given: context.broker.configuration.layers.given))
        let strays = context.broker.core.strayFolders
        response.strayFolders = Array(strays.prefix(maxAlerts))
        response.strayCount = Int32(clamping: strays.count)
        response.suggestions = suggestions(of: context.broker.alerts)
        for kind in NodeAlert.Kind.allCases where !kind.isSuggestion {
            let alerts = context.broker.alerts.all(of: kind)
            guard !alerts.isEmpty else { continue }
            var entry: DescribeNodeResponse.Kinds = .init(
                name: kind.rawValue, count: Int32(clamping: alerts.count))
            entry.alerts = alerts.prefix(maxAlerts).map { alert in
                DescribeNodeResponse.Kinds.Alerts(
                    subject: alert.subject, problem: alert.problem, advice: alert.advice,
                    stopsWrites: alert.stopsWrites)
            }
            response.kinds.append(entry)
        }
        return .reply(context.reply(response))
    }

    /// Lists the suggestions, which have their own field because older versions report every other alert as a problem.
    private static func suggestions(of alerts: NodeAlerts) -> [DescribeNodeResponse.Suggestions] {
        NodeAlert.Kind.allCases.filter(\.isSuggestion)
            .flatMap { alerts.all(of: $0).prefix(maxAlerts) }
            .map { alert in
                DescribeNodeResponse.Suggestions(
                    kind: alert.kind.rawValue, problem: alert.problem, advice: alert.advice)
            }
    }
}
