package import Bytes
import Configuration
import KafkaMessages

/// How far a cluster has given up its writes to another one, its *peer* (decision 38).
///
/// It is a fact of the cluster's metadata, so it outlasts restarts, elections and the command that has stored it.
package struct ClusterClosure: Sendable, Equatable {
    /// The steps from a primary to a standby.
    package enum Phase: String, Sendable {
        /// No transaction may begin. All else goes on.
        case draining
        /// The logs take only the markers of open transactions. Clients retry, because the cluster may open again.
        case closed
        /// The cluster is closed after a failover to the peer, so clients get a final error.
        case replaced
        /// The topics are copies of the peer's, and clients that were left behind cannot move their groups in them.
        case standby
    }

    /// Differs for each switch that was ever begun, so that a late request about another one changes nothing.
    package let id: Uuid
    package var phase: Phase
    /// The id of the other cluster.
    package let peer: String

    /// The level of `strom.cluster.version` at which all nodes obey a closure.
    package static let clusterLevel: Int16 = 5
    static let key: String = "strom.closure"

    package init(id: Uuid, phase: Phase, peer: String) {
        self.id = id
        self.phase = phase
        self.peer = peer
    }

    init?(_ text: String?) {
        let words: [String] = text?.split(separator: " ", maxSplits: 2).map(String.init) ?? []
        guard words.count == 3, let id = Uuid(words[0]), let phase = Phase(rawValue: words[1])
        else { return nil }
        self.init(id: id, phase: phase, peer: words[2])
    }

    /// Returns the record that stores a closure, or removes the present one.
    package static func record(_ closure: ClusterClosure?) -> MetadataRecord {
        let text: String? = closure.map { "\($0.id) \($0.phase.rawValue) \($0.peer)" }
        return .config(ConfigRecord(.cluster, name: key, value: text))
    }

    /// Whether clients can write to no topic.
    package var isClosed: Bool { phase == .closed || phase == .replaced }

    /// Whether the logs of a topic are kept as they are.
    ///
    /// Transactions must be able to end. After a failover, the groups must be set back to where the peer has them.
    package func freezes(_ topic: String) -> Bool {
        phase == .closed && topic != TopicName.transactionState
            || phase == .replaced && !TopicName.isInternal(topic)
    }

    /// Whether new transactions wait until the switch has ended.
    package var holdsTransactions: Bool { phase == .draining || phase == .closed }

    /// What a client that is refused is told.
    package var sentence: String {
        switch phase {
        case .draining, .closed:
            "The cluster is closed for a switch to cluster \(peer). Try again, or connect to that one."
        case .replaced, .standby:
            "Cluster \(peer) has taken over from this one. Connect to that one."
        }
    }
}

/// A standby's answer to the last closure of its primary: it opens, or it never will.
///
/// The answer to a closure is given once. So a switch and its cancelling cannot both succeed.
package struct SwitchDecision: Sendable, Equatable {
    /// That of the closure; zero before the first.
    package var id: Uuid = .zero
    package var isOpening: Bool = false

    private static let keyPrefix: String = "strom.switched."

    package init(id: Uuid, isOpening: Bool) {
        self.id = id
        self.isOpening = isOpening
    }

    /// Reads the last decision about a cluster.
    package init(about peer: String, in image: MetadataImage) {
        let words: [Substring] =
            image.overrides(of: .cluster)[Self.keyPrefix + peer]?.split(separator: " ") ?? []
        id = words.first.flatMap { Uuid(String($0)) } ?? .zero
        isOpening = words.last == "opens"
    }

    /// Returns the record that stores it.
    package func record(about peer: String) -> MetadataRecord {
        let text: String = "\(id) \(isOpening ? "opens" : "stays")"
        return .config(ConfigRecord(.cluster, name: Self.keyPrefix + peer, value: text))
    }
}

extension MetadataImage {
    /// Returns the closure for which groups must stay where they are in a topic; nil if they may move.
    package func closure(ofGroupsIn topic: Uuid) -> ClusterClosure? {
        guard let closure,
            closure.isClosed
                || closure.phase == .standby && topics[topic]?.definition.isMirror == true
        else { return nil }
        return closure
    }
}
