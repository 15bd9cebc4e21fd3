import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterRaft
import Configuration
package import KafkaMessages
package import KafkaProtocol
import Syscalls

/// DescribeQuorum (key 55): the replicas of the metadata log, and their progress (KIP-595, KIP-836).
///
/// - v1: when each replica last fetched, and when it was last caught up
/// - v2: the voters' data directories and endpoints (KIP-853)
package enum DescribeQuorum: Api {
    package static let key = ApiKey.describeQuorum
    package static let versions: ClosedRange<Int16> = 0...2

    package static func isForController(_ request: DescribeQuorumRequest) -> Bool { true }

    typealias Partition = DescribeQuorumResponse.Topics.Partitions

    package static func begin(
        _ request: DescribeQuorumRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let quorum = context.broker.quorum.describe(now: context.loop.wallTime)
        var described = Partition(quorum)
        described.observers.removeAll {
            context.image.isDecommissioned($0.replicaId, directories: [$0.replicaDirectoryId])
        }
        // Static voters are known by their ids alone (KIP-853).
        for index in described.currentVoters.indices
        where context.broker.quorum.view.kraftVersion == 0 {
            described.currentVoters[index].replicaDirectoryId = .zero
        }
        var response = DescribeQuorumResponse()
        response.topics = request.topics.map { topic in
            var entry: DescribeQuorumResponse.Topics = .init(topicName: topic.topicName)
            entry.partitions = topic.partitions.map { partition in
                topic.topicName == TopicName.clusterMetadata && partition.partitionIndex == 0
                    ? described : unknown(partition.partitionIndex)
            }
            return entry
        }
        response.nodes = quorum.voters.compactMap { voter in
            let node: DescribeQuorumResponse.Nodes = .init(
                nodeId: voter.id, listeners: listeners(of: voter.id, in: quorum, context))
            return node.listeners.isEmpty ? nil : node
        }
        return .reply(context.reply(response))
    }

    private static func unknown(_ index: Int32) -> Partition {
        Partition(
            partitionIndex: index, errorCode: ErrorCode.unknownTopicOrPartition.rawValue,
            errorMessage: ClusterError.unknownTopic(name: nil).message)
    }

    private typealias Listener = DescribeQuorumResponse.Nodes.Listeners

    /// A voter's controller endpoints, regardless of the listener on which the request arrived.
    ///
    /// For a broker without a controller listener, it returns the broker's address on this client's listener.
    private static func listeners(
        of voter: Int32, in quorum: QuorumDescription, _ context: RequestContext
    ) -> [Listener] {
        func listener(_ name: String, _ host: String, _ port: UInt16) -> Listener {
            Listener(name: name, host: host, port: port)
        }
        let endpoints = quorum.endpoints[voter] ?? []
        let names = context.loop.configuration.controllerListenerNames
        guard !endpoints.contains(where: { names.contains($0.listener) }),
            let address = context.image.brokers[voter].flatMap(context.address(of:))
        else { return endpoints.map { listener($0.listener, $0.host, $0.port) } }
        return [listener(context.connection.listener, address.host, UInt16(clamping: address.port))]
    }
}

extension DescribeQuorum.Partition {
    /// The partition of the metadata log.
    fileprivate init(_ quorum: QuorumDescription) {
        self.init()
        leaderId = quorum.leaderID
        leaderEpoch = quorum.epoch.rawValue
        highWatermark = quorum.highWatermark.rawValue
        currentVoters = quorum.voters.map { member in
            CurrentVoters(
                replicaId: member.id, replicaDirectoryId: member.directory,
                logEndOffset: member.endOffset.rawValue,
                lastFetchTimestamp: member.lastFetch.rawValue,
                lastCaughtUpTimestamp: member.lastCaughtUp.rawValue)
        }
        observers = quorum.observers.map { member in
            Observers(
                replicaId: member.id, replicaDirectoryId: member.directory,
                logEndOffset: member.endOffset.rawValue,
                lastFetchTimestamp: member.lastFetch.rawValue,
                lastCaughtUpTimestamp: member.lastCaughtUp.rawValue)
        }
    }
}
