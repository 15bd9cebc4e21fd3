import ClusterBroker
package import KafkaMessages
package import KafkaProtocol

/// LocateNodes (key 10040, Strom's own): a node that misses a voter says where it is, and asks where the others are.
package enum LocateNodes: Api {
    package static let key = ApiKey.locateNodes
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: LocateNodesRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        .reply(context.reply(context.broker.quorumServer.answer(request)))
    }
}
