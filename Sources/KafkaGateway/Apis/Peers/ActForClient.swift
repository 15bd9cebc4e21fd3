import ClusterBroker
import Configuration
package import KafkaMessages
package import KafkaProtocol
import Security
import Syscalls

/// ActForClient (key 10068, Strom's own): the further requests of this connection are those of a client that has logged
/// in at another broker's HTTP API.
///
/// It trusts that broker as Envelope does, and only at the listeners between nodes.
package enum ActForClient: Api {
    package static let key: ApiKey = .actForClient
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: ActForClientRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let connection = context.connection
        let isBetweenNodes =
            connection.isForControllers
            || connection.listener == context.broker.configuration.brokerListenerName
        guard isBetweenNodes, !connection.isForwarded, connection.relay == nil,
            let address = IPAddress(bytes: request.clientHostAddress)
        else { return .reply(context.reply(ActForClientResponse(.invalidRequest))) }
        connection.act(
            for: Principal(
                type: request.principalType, name: request.principalName,
                groups: UserGroups(encoded: request.groups)),
            at: address)
        return .reply(context.reply(ActForClientResponse()))
    }
}
