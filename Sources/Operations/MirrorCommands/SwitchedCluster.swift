import Bytes
import ClusterMetadata
import Configuration
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import ServiceMessages
import Syscalls

/// One of the two clusters of a switch or a reuse, and the ControlSwitch requests that it gets.
struct SwitchedCluster {
    typealias Topic = ControlSwitchRequest.Topics
    typealias Fork = ControlSwitchResponse.Forks

    /// What a closure still waits for.
    struct Obstacles {
        var transactions: [ControlSwitchResponse.Transactions] = []
        var partitions: [PartitionName] = []
        /// Whether a broker has answered that knows the closure.
        var isKnown: Bool = false

        /// Names them for a message.
        var words: String {
            guard transactions.isEmpty else {
                let ids: [String] = transactions.map {
                    $0.id + ($0.isPrepared ? " (prepared)" : "")
                }
                return "the transaction of " + ids.sorted().prefix(10).joined(separator: ", ")
            }
            return partitions.first.map { "partition \($0)" } ?? "the brokers"
        }
    }

    let client: KafkaClient
    /// How messages name it.
    let name: String
    /// The id of the other cluster.
    private let peer: String

    /// Returns both clusters, each of which has the other as its peer.
    static func pair(_ first: (KafkaClient, name: String), _ second: (KafkaClient, name: String))
        throws(ClientError) -> (SwitchedCluster, SwitchedCluster)
    {
        (
            SwitchedCluster(client: first.0, name: first.name, peer: try second.0.clusterID()),
            SwitchedCluster(client: second.0, name: second.name, peer: try first.0.clusterID())
        )
    }

    /// Creates a cluster whose peer does not answer.
    static func alone(_ client: KafkaClient, name: String) -> SwitchedCluster {
        SwitchedCluster(client: client, name: name, peer: "unknown")
    }

    /// Has the controller take a step, and returns the state after it.
    @discardableResult
    func take(
        _ action: SwitchAction, _ id: Uuid = .zero, after previous: Uuid = .zero,
        topics: [Topic] = [], onlyValidating: Bool = false
    ) throws(Failure) -> ControlSwitchResponse {
        let request: ControlSwitchRequest = .init(
            action: action.rawValue, id: id, peer: peer, previousId: previous,
            validateOnly: onlyValidating, topics: topics)
        do throws(ClientError) {
            return try client.control(request, name: name)
        } catch .notSupported {
            throw Failure(
                "\(name) cannot take part, because it runs Apache Kafka or an older version of Strom",
                advice: "Upgrade it, or stop its producers and run `strom mirror finish`.")
        } catch .refused(.clusterAuthorizationFailed, _, _) {
            throw Failure("the user needs CLUSTER_ACTION on \(name)")
        } catch {
            throw Failure(error.message)
        }
    }

    /// Returns the cluster's closure, and throws if that has another peer.
    func closure() throws(Failure) -> ClusterClosure? {
        guard let closure = try take(.confirm).closure else { return nil }
        guard closure.peer == peer else {
            throw Failure(
                "\(name) has given up its writes to a third cluster, \(closure.peer)",
                advice: "Check --from and --bootstrap.")
        }
        return closure
    }

    /// Returns the forks of the topics that were opened as copies of these topics of the peer.
    func forks(of originals: [String: MetadataResponse.Topics]) throws(Failure) -> [String: Fork] {
        var found: [String: Fork] = [:]
        for batch in originals.keys.sorted().batches {
            for fork in try take(.confirm, topics: batch.map { Topic(name: $0) }).forks {
                found[fork.name] = fork
            }
        }
        // The copy of an input is made with that of its merged table, which alone names its original.
        return found.filter { name, _ in
            let table: String =
                originals[name]?.isMergeInput == true
                ? String(name.dropLast(MergeInput.suffix.count)) : name
            return found[table].map { $0.originalId == originals[table]?.topicId } ?? false
        }
    }

    /// Makes these topics of the closed cluster the copies of the peer's.
    func follow(_ originals: [MetadataResponse.Topics], closure id: Uuid) throws(Failure) {
        for batch in originals.batches {
            try take(
                .follow, id,
                topics: batch.map { Topic(name: $0.name ?? "", originalId: $0.topicId) })
        }
    }

    /// Ends the closure, after which this cluster is the standby of the peer, whose client is given.
    func standBy(for primary: KafkaClient, closure id: Uuid) throws {
        try MirroredProtections(source: primary, target: client).adopt()
        try take(.standBy, id)
    }

    /// Throws if a topic was left out when this cluster became the standby, and is asked for now.
    func checkHasOnlyCopies(_ mirror: MirrorOptions) throws {
        let state: StandbyState = try StandbyState(client)
        let own: [String] = state.topics.keys.filter {
            mirror.includes($0) && state.copies[$0] == nil
        }
        guard let topic = own.min() else { return }
        throw Failure(
            "\(name) has become the standby without topic \(topic), which still takes writes there",
            advice:
                "Leave it out with --exclude \(topic), or save its records and delete it there.")
    }

    /// Asks all brokers once what a closure waits for; one that does not answer counts by the partitions that it leads.
    func obstacles(to id: Uuid, in phase: ClusterClosure.Phase?) throws(ClientError) -> Obstacles {
        let request: ControlSwitchRequest = .init(action: SwitchAction.inspect.rawValue)
        var found: Obstacles = Obstacles()
        var awaited: Set<PartitionName> = []
        var settled: Set<PartitionName> = []
        for broker in try client.metadata(of: []).brokers {
            let response: ControlSwitchResponse? = try? client.using(.broker(broker.nodeId)) {
                connection throws(ClientError) in try connection.ask(request)
            }
            guard let response, response.errorCode == 0, response.id == id,
                response.closure?.phase == phase
            else { continue }
            found.isKnown = true
            found.transactions += response.transactions
            for topic in response.topics {
                awaited.formUnion((0..<topic.partitionCount).map { PartitionName(topic.name, $0) })
                settled.formUnion(topic.settled.map { PartitionName(topic.name, $0) })
            }
        }
        found.partitions = awaited.subtracting(settled).sorted()
        return found
    }

    /// Returns the topics that are not internal.
    func topics() throws(ClientError) -> [String: MetadataResponse.Topics] {
        try client.topicsByName().filter { !$1.isInternal }
    }
}

extension ControlSwitchResponse {
    /// Nil if the cluster has none.
    var closure: ClusterClosure? {
        ClusterClosure.Phase(rawValue: phase).map { ClusterClosure(id: id, phase: $0, peer: peer) }
    }
}

extension KafkaClient {
    /// Sends a ControlSwitch request, and throws its error; `name` is that of the cluster in messages.
    func control(_ request: ControlSwitchRequest, name: String) throws(ClientError)
        -> ControlSwitchResponse
    {
        try retrying { () throws(ClientError) in
            let response: ControlSwitchResponse = try ask(request)
            try check(response.errorCode, name, response.errorMessage)
            return response
        }
    }

    /// Throws if this cluster, the source of a mirror, has handed over to the target.
    ///
    /// That mirror would bring back the topics and the ACLs that are deleted in the new primary.
    func checkIsNoStandby(of target: KafkaClient) throws {
        func describe(_ client: KafkaClient, peer: String) throws(ClientError)
            -> ControlSwitchResponse
        {
            try client.ask(ControlSwitchRequest(action: SwitchAction.describe.rawValue, peer: peer))
        }
        guard
            try retrying({ () throws(ClientError) in
                try connection().offers(ControlSwitchRequest.self)
            }),
            let closure = try describe(self, peer: "").closure,
            closure.peer == (try target.clusterID())
        else { return }
        if closure.holdsTransactions {
            let decision: ControlSwitchResponse = try describe(target, peer: try clusterID())
            guard decision.decidedId == closure.id, decision.isOpening else { return }
        }
        throw Failure(
            "the cluster of --bootstrap has taken over from that of --from, so this mirror has ended",
            advice: "Run the mirror in the other direction, with the two clusters exchanged.")
    }
}
