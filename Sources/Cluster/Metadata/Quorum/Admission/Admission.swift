import Bytes
import Configuration
import Syscalls

/// What decides whose requests reach ``RaftQuorum``: one process for each node id, and one history of the metadata.
///
/// `LocalBroker+Admission` asks it about each request.
final class Admission: Sendable {
    let history: StoredHistory
    let refusals: NodeRefusals
    let incarnations: Lock<Incarnations>
    let founding: Lock<FoundingDoubt>
    private let node: Int32
    private let incarnation: Uuid

    init(
        _ member: ClusterMember, _ log: MetadataLog, _ environment: BrokerEnvironment,
        _ configuration: BrokerConfiguration, brokerLog: BrokerLog
    ) throws(ClusterError) {
        node = configuration.nodeID
        incarnation = member.registration.incarnation
        // A directory that has lost its metadata log counts as new, and has its former id.
        let isNew = environment.isNew && environment.formerIDs.isEmpty
        history = try RaftQuorum.reading { () throws(Errno) in
            try StoredHistory(of: log, isNew: isNew)
        }
        refusals = NodeRefusals(brokerLog: brokerLog, clock: environment.clock)
        incarnations = Lock(Incarnations(silenceMs: configuration.quorum.fetchTimeoutMs))
        founding = Lock(FoundingDoubt(foundedAt: isNew ? environment.clock() : nil))
    }

    /// What this node says about itself.
    var sender: QuorumSender {
        QuorumSender(node: node, incarnation: incarnation, history: history.current)
    }
}
