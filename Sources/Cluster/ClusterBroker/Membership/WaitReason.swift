import ClusterController
import ClusterMetadata
import ClusterPeers
import ClusterRaft
import KafkaProtocol
import Raft
import Syscalls

/// What a node needs of others while it starts or stops.
enum Wait {
    /// All committed records of the metadata log.
    case metadata
    /// The controller has fenced the broker of Apache Kafka that had this id.
    case predecessor
    /// The controller lets the broker take part.
    case registration
    /// Other brokers lead this one's partitions.
    case handover
    /// Another voter leads the quorum.
    case successor
}

/// For whom a node waits, and why, in the words of its log.
struct WaitReason: Equatable {
    let awaited: String
    let obstacle: String

    init(_ wait: Wait, of broker: BrokerCore) {
        let facts = Facts(broker: broker, node: broker.quorum.state.withLock { $0.node })
        switch (wait, facts.node.leadership.leader?.rawValue) {
        case (.successor, _):
            awaited = "another voter to lead the metadata quorum"
            obstacle = facts.others
        case (_, nil):
            awaited = facts.election
            obstacle = facts.others
        case (.metadata, broker.nodeID):
            awaited = "a majority of the voters to copy the metadata"
            obstacle = facts.others
        case (.metadata, let leader?):
            awaited = "the metadata of the controller"
            obstacle = facts.fetching(from: leader)
        case (.predecessor, _):
            awaited = "the controller to fence Apache Kafka's broker \(broker.nodeID)"
            obstacle = "it must stop, or be silent for broker.session.timeout.ms"
        case (.registration, let leader?):
            awaited = "the controller to register this broker"
            obstacle = facts.refusal(by: leader) ?? facts.registering(at: leader)
        case (.handover, let leader?):
            awaited = "the controller to give this broker's partitions other leaders"
            obstacle = facts.refusal(by: leader) ?? facts.leaving(at: leader)
        }
    }
}

/// What the node knows of the others.
private struct Facts {
    let broker: BrokerCore
    let node: RaftNode

    var election: String {
        node.voters.voters.isEmpty
            ? "a leader of the metadata quorum at the bootstrap servers"
            : "a majority of the voters of the metadata quorum"
    }

    /// What each voter and each bootstrap server has done with the last request.
    var others: String {
        let voters = node.voters.ids.map(\.rawValue).filter { $0 != broker.nodeID }
        var parts = voters.map { id in
            let contact = broker.member.locator.contact(with: .node(id))
            let isFetching = node.liveFollowers.contains { $0.id.rawValue == id }
            return "\(name(id)) \(isFetching ? "fetches" : Self.predicate(of: contact))"
        }
        for server in broker.configuration.bootstrapAddresses {
            let contact = broker.member.locator.contact(with: .server(server))
            guard contact != nil || voters.isEmpty else { continue }
            parts.append("\(server) \(Self.predicate(of: contact))")
        }
        if !node.isVoter, node.voters[node.local.key.id] != nil {
            parts.append(
                "this node has a new or incomplete data directory, and does not vote; if most voters "
                    + "say so, see strom cluster recover")
        }
        return parts.isEmpty
            ? "this node knows no address of another" : parts.joined(separator: "; ")
    }

    func fetching(from leader: Int32) -> String {
        if let problem = problem(with: leader) { return problem }
        if broker.quorum.isRefused(forMs: 0) { return "this node's disk refuses the metadata log" }
        guard let lag = node.lag else {
            return "\(name(leader)) has not said yet what is committed"
        }
        return "\(name(leader)) has \(lag) more records"
    }

    func registering(at leader: Int32) -> String {
        broker.member.lifecycle.stage == .registering
            ? "\(name(leader)) has not answered the registration"
            : "\(name(leader)) has registered this broker, and keeps it fenced"
    }

    func leaving(at leader: Int32) -> String {
        let image = broker.image
        guard image.brokers[broker.nodeID]?.isInControlledShutdown == true else {
            return "\(name(leader)) has not committed the new leaders"
        }
        let others = image.brokers.values.filter { $0.isUsable && $0.id != leader }.map(\.id)
        return "\(name(leader)) waits until these brokers have heard of the new leaders: "
            + others.sorted().map(String.init).joined(separator: ",")
    }

    /// Why the controller does not take this broker's requests; nil if nothing is known.
    func refusal(by leader: Int32) -> String? {
        guard let error = broker.member.lifecycle.lastError else { return problem(with: leader) }
        guard error != .duplicateBrokerRegistration else {
            let endpoint = broker.image.brokers[broker.nodeID].flatMap(broker.nodeEndpoint)
            let place = endpoint.map { " at \(PeerAddress(host: $0.host, port: $0.port))" }
            return "another process\(place ?? "") has the node id \(broker.nodeID); it must stop, "
                + "or be silent for broker.session.timeout.ms"
        }
        let validationError = broker.member.registration.validationError(in: broker.image)
        return "\(name(leader)) refuses with \(error)"
            + (validationError.map { ": \($0.message)" } ?? "")
    }

    private func problem(with leader: Int32) -> String? {
        guard leader != broker.nodeID,
            let contact = broker.member.locator.contact(with: .node(leader)),
            contact.outcome != .answered
        else { return nil }
        return "\(name(leader)) \(Self.predicate(of: contact))"
    }

    /// A node with the addresses that were tried last.
    private func name(_ id: Int32) -> String {
        guard id != broker.nodeID else { return "this node's controller" }
        let endpoints = node.voters[NodeID(rawValue: id)]?.endpoints ?? []
        let addresses =
            broker.member.locator.contact(with: .node(id))?.addresses
            ?? broker.member.identity.onListener(endpoints).map {
                PeerAddress(host: $0.host, port: $0.port)
            }
        let places = addresses.map(\.description).joined(separator: ",")
        return places.isEmpty
            ? "node \(id), which has no address for the listener \(broker.member.identity.listener),"
            : "node \(id) at \(places)"
    }

    private static func predicate(of contact: QuorumContact?) -> String {
        guard let contact else { return "was not asked yet" }
        return switch contact.outcome {
        case nil, .failed(.timedOut): "does not answer"
        case .answered: "answers"
        case .refused(let code): "refuses with \(code)"
        case .namesOwnID: "knows a leader with this node's id; each node needs its own node.id"
        case .failed(.refused): "refuses connections"
        case .failed(.disconnected): "cannot be reached, or closes the connection"
        case .failed(.unresolved): "has a host name that cannot be resolved"
        case .failed(.otherNode(let id)): "is not there: node \(id) answers"
        case .failed(.otherCluster): "is not there: a node of another cluster answers"
        case .failed(.unsupported): "does not serve the metadata quorum at this address"
        case .failed(.malformed): "answers in another protocol"
        }
    }
}
