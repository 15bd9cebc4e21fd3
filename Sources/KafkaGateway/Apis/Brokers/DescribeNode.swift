import ClusterAlerts
import ClusterBroker
import ClusterMetadata
import Configuration
package import KafkaMessages
package import KafkaProtocol

/// DescribeNode (key 10060, Strom's own): the version and the alerts of the node that is asked, and the modes of all.
package enum DescribeNode: Api {
    package static let key = ApiKey.describeNode
    package static let versions: ClosedRange<Int16> = 0...0

    /// Of each kind so many alerts are sent; the others are only counted.
    static let mostAlerts = 20

    package static func begin(
        _ request: DescribeNodeRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        var response = DescribeNodeResponse()
        response.nodeId = context.broker.nodeID
        response.version = Version.number
        response.nodesInMaintenance = context.image.nodes(listedBy: NodeMode.maintenanceSetting)
        response.leavingNodes = context.image.nodes(listedBy: NodeMode.leavingSetting)
        response.decommissionedNodes = context.image.decommissionedNodes
        for kind in NodeAlert.Kind.allCases {
            let alerts = context.broker.alerts.all(of: kind)
            guard !alerts.isEmpty else { continue }
            var entry = DescribeNodeResponse.Kinds()
            entry.name = kind.rawValue
            entry.count = Int32(clamping: alerts.count)
            entry.alerts = alerts.prefix(mostAlerts).map { alert in
                var told = DescribeNodeResponse.Kinds.Alerts()
                told.subject = alert.subject
                told.problem = alert.problem
                told.advice = alert.advice
                told.stopsWrites = alert.stopsWrites
                return told
            }
            response.kinds.append(entry)
        }
        return .reply(context.reply(response))
    }
}
