package import KafkaProtocol
import Telemetry

// Which requests leave their event loop. A loop serves thousands of connections, so it keeps only work that is sure to
// be short, and work that needs the state of the loop or of the connection.

extension ApiTable {
    /// Starts work on another thread.
    package typealias Workers = @Sendable (@escaping @Sendable () -> Void) -> Void

    /// Where the requests of an API are served.
    enum Placement {
        /// Always on the loop; ``Api/mentionCount(of:)`` limits them.
        case loop
        /// On a worker if the request is large, or ``Api/isSlow(_:)``.
        case bySize
        /// Always on a worker, because a few bytes can ask for work on all of the broker's state.
        case worker

        init(of key: ApiKey) {
            if ApiTable.boundToLoop.contains(key) {
                self = .loop
            } else {
                self = ApiTable.administrative.contains(key) ? .worker : .bySize
            }
        }

        /// Whether a request goes to a worker without being decoded on the loop.
        func needsWorker(forFrameOf byteCount: Int) -> Bool {
            self == .worker || self == .bySize && byteCount > ApiTable.maxBytesOnLoop
        }
    }

    /// A request of this size has up to 16,000 partitions, and each takes a few microseconds.
    static let maxBytesOnLoop: Int = 64 << 10

    /// These use sessions, logins or other state that belongs to the loop or to the connection.
    private static let boundToLoop: Set<ApiKey> = [
        .produce, .fetch, .metadata, .shareFetch, .shareAcknowledge, .txnOffsetCommit, .endTxn,
        .apiVersions, .saslHandshake, .saslAuthenticate, .getTelemetrySubscriptions, .pushTelemetry,
        .brokerHeartbeat, .actForClient, .relay, .describeClients,
    ]

    private static let administrative: Set<ApiKey> = [
        .createTopics, .deleteTopics, .createPartitions, .describeTopicPartitions, .deleteRecords,
        .electLeaders, .alterPartitionReassignments, .listPartitionReassignments,
        .describeConfigs, .alterConfigs, .incrementalAlterConfigs, .listConfigResources,
        .describeLogDirs, .alterReplicaLogDirs, .describeProducers, .describeTransactions,
        .listGroups, .describeGroups, .consumerGroupDescribe, .shareGroupDescribe,
        .streamsGroupDescribe, .deleteGroups, .offsetDelete,
        .describeShareGroupOffsets, .alterShareGroupOffsets, .deleteShareGroupOffsets,
        .describeAcls, .createAcls, .deleteAcls, .describeClientQuotas, .alterClientQuotas,
        .describeUserScramCredentials, .alterUserScramCredentials, .describeDelegationToken,
        .updateFeatures, .unregisterBroker, .describeBalance, .envelope,
    ]

    /// Returns the table with threads for the requests that may take long; without them, the loop serves all.
    package func served(by workers: Workers?) -> ApiTable {
        var table: ApiTable = self
        table.workers = workers
        return table
    }
}

extension LoopContext {
    /// The threads to which this loop can pass a request.
    ///
    /// There are none until the node serves clients, because only the loop knows whom it may answer before that.
    var workers: ApiTable.Workers? { hasMetadata && isServing ? table.workers : nil }

    /// Whether a large request of this API must stay in its socket, because the workers have enough to do.
    ///
    /// Their queue would otherwise take all the memory in flight, which producers and consumers need too.
    package func isBackedUp(for key: ApiKey) -> Bool {
        table.backlog.value > memory.ledger.limit / 16 && table.row(key)?.placement != .loop
    }
}
