package import Configuration
package import KafkaClient
import KafkaMessages
import KafkaProtocol

extension KafkaClient {
    /// The nodes that are not active; none in a cluster that has no modes.
    package func nodeModes() throws(ClientError) -> [Int32: NodeMode] {
        try describedNode()?.modes ?? [:]
    }

    /// The ids with which nodes were decommissioned.
    package func decommissionedNodes() throws(ClientError) -> [Int32] {
        try describedNode()?.decommissionedNodes ?? []
    }

    private func describedNode() throws(ClientError) -> DescribeNodeResponse? {
        do throws(ClientError) {
            let response = try ask(DescribeNodeRequest(), of: .controller)
            try check(response.errorCode, "cluster", nil)
            return response
        } catch {
            guard case .notSupported = error else { throw error }
            return nil
        }
    }
}

extension DescribeNodeResponse {
    /// The nodes that are not active.
    var modes: [Int32: NodeMode] {
        var modes: [Int32: NodeMode] = [:]
        for node in nodesInMaintenance { modes[node] = .maintenance }
        for node in leavingNodes { modes[node] = .leaving }
        return modes
    }
}
