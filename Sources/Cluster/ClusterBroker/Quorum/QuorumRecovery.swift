import Bytes
import ClusterController
package import ClusterMetadata
import ClusterRaft
package import Configuration
import KafkaProtocol
import LogEngine
import Raft
package import Syscalls

/// A new start of the metadata quorum from one node, after a majority of the voters is lost for good.
///
/// It works on the data directory of a node that does not run. All records of the node's metadata log count as
/// committed afterwards, and the node is the only voter.
package final class QuorumRecovery {
    private let storage: NodeStorage
    private let log: MetadataLog
    private let local: Voter
    private let image: MetadataImage
    private let epoch: Epoch
    /// The voters until now; empty if the settings name them.
    package let voters: [Int32]

    /// Reads the metadata, and changes nothing.
    package init(
        _ environment: BrokerEnvironment, _ configuration: BrokerConfiguration, now: Timestamp
    ) throws(ClusterError) {
        let stored = try StoredNode(environment, configuration, now: now)
        let known = stored.voters
        let id = NodeID(rawValue: configuration.nodeID)
        storage = stored.storage
        log = stored.files.log
        image = stored.image
        voters = known.ids.map(\.rawValue)
        // The start writes the present addresses.
        local = Voter(
            key: ReplicaKey(configuration.nodeID, directory: environment.directoryID),
            endpoints: known[id]?.endpoints ?? [], versions: 0...1)
        let newest = log.epochs.last.map { Epoch(rawValue: $0.epoch.rawValue) } ?? .zero
        epoch = max(newest, stored.files.election?.epoch ?? .zero)
    }

    /// The number of topics that the node knows.
    package var topicCount: Int { image.topics.count }

    /// The brokers that lose their votes: the epochs of their registrations, by id.
    ///
    /// If the settings name the voters, the nodes that have registered as controllers stand for them.
    package var lostVoters: [Int32: Int64] {
        var epochs: [Int32: Int64] = [:]
        for id in voters.isEmpty ? Array(image.controllers.keys) : voters where id != local.id {
            epochs[id] = image.brokers[id]?.epoch
        }
        return epochs
    }

    /// Whether other nodes are controllers, and this one is none.
    package var isOnlyBroker: Bool {
        !image.controllers.isEmpty && image.controllers[local.id] == nil
    }

    /// The time of the last record; nil if there is none.
    package var lastChange: Timestamp? {
        guard log.endOffset > .zero, let slice = try? log.all(from: log.endOffset.advanced(by: -1)),
            let bytes = try? slice.file.bytes(in: slice.offset..<slice.offset + slice.count),
            let header = unsafe RecordBatchHeader(bytes.span.bytes)
        else { return nil }
        return Timestamp(rawValue: header.maxTimestamp)
    }

    /// The partitions without a replica on this node.
    package var partitionsElsewhere: [String] { partitions { !$0.replicas.contains(local.id) } }

    /// The partitions whose replica on this node may lack the newest records.
    package var partitionsBehind: [String] {
        partitions { $0.replicas.contains(local.id) && !$0.candidates.contains(local.id) }
    }

    private func partitions(where isChosen: (PartitionImage) -> Bool) -> [String] {
        image.topics.sortedNames.flatMap { name in
            (image.topics[name]?.allPartitions ?? []).enumerated()
                .filter { isChosen($0.element) }.map { "\(name):\($0.offset)" }
        }
    }

    /// The addresses of other nodes that can vote.
    package func otherNodes() -> [QuorumConfiguration.Address] {
        (try? ClusterNodes.load(from: log.disk).addresses) ?? []
    }

    /// Makes this node the only voter; durable on return.
    package func run(now: Timestamp) throws(ClusterError) {
        let batch = ControlBatch(epoch: epoch.next, version: 1, voters: VoterSet([local]))
        let bytes = batch.encoded(at: LogOffset(log.endOffset), now: now)
        guard log.append(bytes.bytes, first: 1, now: now) == 1 else {
            throw .storage("The metadata log cannot be written: \(log.failure ?? LogError.full)")
        }
        log.requestSync()
        while storage.syncs.runRound() {}
        if let failure = log.failure {
            throw .storage("The metadata log cannot be written: \(failure)")
        }
        try RaftQuorum.reading { () throws(Errno) in
            var files = Replacements(on: log.disk)
            try QuorumState(ElectionState(epoch: epoch.next), version: 1).store(with: &files)
            try files.place()
        }
        _ = log.close()
    }
}

extension Voter {
    fileprivate var id: Int32 { key.id.rawValue }
}
