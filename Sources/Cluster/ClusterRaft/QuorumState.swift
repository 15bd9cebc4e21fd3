import Bytes
import Encoding
package import LogEngine
package import Raft
package import Syscalls

/// The file `quorum-state`: the newest epoch that this node has seen, and its vote there.
///
/// The format is Kafka's, one line of JSON. Version 0 belongs to level 0 of `kraft.version`;
/// version 1 also has the directory id of the node that got the vote.
package struct QuorumState: Equatable {
    let election: ElectionState
    let version: Int16

    /// The file's name, in the metadata log's directory.
    package static let fileName = "quorum-state"

    package init(_ election: ElectionState, version: Int16) {
        self.election = election
        self.version = version
    }

    /// Reads the file; nil if it does not exist or is damaged.
    static func load(on disk: any Disk) throws(Errno) -> ElectionState? {
        let path = "\(MetadataLog.directory)/\(fileName)"
        guard let bytes = try CheckpointFile.read(path, on: disk) else { return nil }
        return ElectionState(json: String(decoding: bytes, as: UTF8.self))
    }

    /// Writes the file together with others.
    package func store(with files: inout Replacements) throws(Errno) {
        try files.add("\(MetadataLog.directory)/\(Self.fileName)", Array(json.utf8))
    }

    var json: String {
        let common: [(String, JSON)] = [
            ("leaderId", JSON(election.leader?.rawValue ?? -1)),
            ("leaderEpoch", JSON(election.epoch.rawValue)),
            ("votedId", JSON(election.vote?.id.rawValue ?? -1)),
        ]
        guard version > 0 else {
            let unused: [(String, JSON)] = [
                ("appliedOffset", .int(0)), ("currentVoters", .array([])),
            ]
            return JSON.object([("clusterId", "")] + common + unused + [("data_version", .int(0))])
                .text
        }
        let directory = (election.vote?.directory).map { Uuid($0) } ?? .zero
        let own: [(String, JSON)] = [
            ("votedDirectoryId", "\(directory)"), ("data_version", .int(1)),
        ]
        return JSON.object(common + own).text
    }
}

extension ElectionState {
    /// Reads the contents of the file; nil if they are damaged.
    package init?(json: String) {
        let file = JSON(reading: Array(json.utf8))
        func number(_ key: String) -> Int32? { file?[key]?.integer.flatMap { Int32(exactly: $0) } }
        guard let epoch = number("leaderEpoch"), epoch >= 0,
            let leader = number("leaderId")
        else { return nil }
        let directory = file?["votedDirectoryId"]?.string.flatMap { Uuid($0) }
        let vote = number("votedId").flatMap { id in
            id < 0
                ? nil
                : ReplicaKey(
                    id: NodeID(rawValue: id),
                    directory: directory.flatMap { $0.isZero ? nil : DirectoryID($0) })
        }
        self.init(
            epoch: Epoch(rawValue: epoch), vote: vote,
            leader: leader < 0 ? nil : NodeID(rawValue: leader))
    }
}
