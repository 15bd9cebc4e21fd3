import Bytes
import KafkaMessages
import Raft

/// The voters as a record of the metadata log (KIP-853).
extension VotersRecord {
    init(_ set: VoterSet) {
        self.init()
        voters = set.voters.map { voter in
            var entry: Voters = .init(
                voterId: voter.key.id.rawValue, voterDirectoryId: voter.key.directoryUuid)
            entry.endpoints = voter.endpoints.map { endpoint in
                Voters.Endpoints(name: endpoint.listener, host: endpoint.host, port: endpoint.port)
            }
            entry.kRaftVersionFeature.minSupportedVersion = voter.versions.lowerBound
            entry.kRaftVersionFeature.maxSupportedVersion = voter.versions.upperBound
            return entry
        }
    }
}

extension VoterSet {
    /// Reads the voters of a record.
    ///
    /// - Throws: if there is none, or if a range of versions is empty.
    init(_ record: VotersRecord) throws(MalformedMessage) {
        var voters: [Raft.Voter] = []
        for entry in record.voters {
            let feature = entry.kRaftVersionFeature
            guard feature.minSupportedVersion <= feature.maxSupportedVersion else {
                throw MalformedMessage()
            }
            voters.append(
                Raft.Voter(
                    key: ReplicaKey(entry.voterId, directory: entry.voterDirectoryId),
                    endpoints: entry.endpoints.map {
                        VoterEndpoint(listener: $0.name, host: $0.host, port: $0.port)
                    },
                    versions: feature.minSupportedVersion...feature.maxSupportedVersion))
        }
        guard !voters.isEmpty else { throw MalformedMessage() }
        self.init(voters)
    }
}
