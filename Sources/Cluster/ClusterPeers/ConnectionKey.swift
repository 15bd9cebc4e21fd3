/// Where a node can be reached: `host:port`.
package struct PeerAddress: Hashable, Sendable, CustomStringConvertible {
    /// A name or an IP address.
    package let host: String
    package let port: UInt16

    package init(host: String, port: UInt16) {
        self.host = host
        self.port = port
    }

    package var description: String {
        host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
    }
}

/// Names a connection to another node.
///
/// Each purpose has a connection of its own, so that neither waits for the other's replies.
package struct ConnectionKey: Hashable, Sendable {
    /// The other end of a connection.
    package enum End: Hashable, Sendable {
        case node(Int32)
        /// A server whose node id is not known.
        case server(PeerAddress)
    }

    /// What a connection is for.
    package enum Purpose: Hashable, Sendable {
        /// Requests of Raft: one at a time.
        ///
        /// A new request cancels the previous one. If that was sent and has no reply yet, the new
        /// one gets a new connection.
        case quorum
        /// Requests for the controller: any number at a time. Replies come in their order.
        case controller
        /// Requests of clients for the controller. Heartbeats do not wait behind them.
        case forwarding
        /// Markers for partitions that the node leads.
        case markers
        /// Questions about transactions that the node coordinates. They do not wait for markers.
        case verification
        /// Asks which transactions are decided, for lookups by key. Producers do not wait behind it.
        case decisions
        /// Asks how far partitions have acknowledged writes; the answer may wait for ``decisions``.
        case writtenEnds
        /// Reads and writes of the state of share partitions that the node coordinates.
        case shareState
        /// Asks where the partitions of share groups end, and for the backlogs of groups.
        case shareLag
        /// Records that share groups have given up, for a partition that the node leads.
        case deadLetters
        /// Asks whether the process runs.
        case heartbeats
        /// Asks which process runs at the address that the quorum knows.
        case incarnation
        /// Probes like ``heartbeats`` or ``incarnation``, at an inter-broker listener whose security is not the
        /// quorum's.
        ///
        /// The probe needs no authentication, for which a controller-only node may have no credentials.
        case brokerProbe(usesTLS: Bool)
        /// Asks whether a broker runs while clients wait for the answer; the connection stays open.
        case liveness
        /// Asks who leads this broker's partitions, while no controller tells it.
        case leaders
        /// Asks for the offsets of groups that the node coordinates.
        case groupOffsets
        /// Copies of damaged batches, and rare questions about what a replica may delete.
        case copies
        /// Fetches of partitions that this broker follows: one at a time, as for ``quorum``.
        case replication(Int)
        /// The counts of the faults of `strom serve --testing`.
        case faults
        /// Changes of schemas, for the leader of `_schemas`.
        case schemaChanges
        /// Questions of the schema registry. They do not wait for changes.
        case schemaQuestions
        /// Requests about tables. Those with different numbers do not wait for each other.
        case lake(Int)
        /// The requests of one connection of a relayed client, which has this number.
        case relay(Int)
        /// Reads of the source of a derived log; each topic has a number, so that their waits do not add up.
        ///
        /// One at a time, as for ``quorum``, because the read of an idle table waits long.
        case derivation(Int)

        /// Whether other threads send on the idle connection (``LentConnection``); it must be exclusive for that.
        var isLent: Bool { if case .replication = self { true } else { false } }

        /// Whether a new request cancels the previous one.
        package var isExclusive: Bool {
            switch self {
            case .quorum, .replication, .derivation: true
            case .controller, .forwarding, .markers, .verification, .decisions, .writtenEnds,
                .shareState,
                .shareLag,
                .deadLetters, .heartbeats, .incarnation, .groupOffsets,
                .brokerProbe, .liveness, .leaders, .copies, .schemaChanges, .schemaQuestions, .lake,
                .relay, .faults:
                false
            }
        }
    }

    package let end: End
    package let purpose: Purpose

    package init(to end: End, for purpose: Purpose) {
        self.end = end
        self.purpose = purpose
    }
}
