import Bytes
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
        let leader = election.leader?.rawValue ?? -1
        let vote = election.vote?.id.rawValue ?? -1
        let common = #""leaderId":\#(leader),"leaderEpoch":\#(election.epoch),"votedId":\#(vote),"#
        guard version > 0 else {
            return #"{"clusterId":"",\#(common)"appliedOffset":0,"#
                + #""currentVoters":[],"data_version":0}"#
        }
        let directory = (election.vote?.directory).map { Uuid($0) } ?? .zero
        return #"{\#(common)"votedDirectoryId":"\#(directory)","data_version":1}"#
    }
}

extension ElectionState {
    /// Reads the contents of the file; nil if they are damaged.
    init?(json: String) {
        guard let epoch = Self.number("leaderEpoch", in: json), epoch >= 0,
            let leader = Self.number("leaderId", in: json)
        else { return nil }
        let directory = Self.text("votedDirectoryId", in: json).flatMap { Uuid($0) }
        let vote = Self.number("votedId", in: json).flatMap { id in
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

    /// Returns what follows a key.
    ///
    /// No nested object of the file has the same key.
    private static func value(of key: String, in json: String) -> ArraySlice<UInt8>? {
        let key = Array("\"\(key)\":".utf8)
        let text = Array(json.utf8)
        guard text.count > key.count else { return nil }
        let found = (0...text.count - key.count).first { start in
            text[start..<start + key.count].elementsEqual(key)
        }
        return found.map { text[($0 + key.count)...] }
    }

    private static func number(_ key: String, in json: String) -> Int32? {
        let digits = value(of: key, in: json)?.prefix { letter in
            letter == UInt8(ascii: "-") || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(letter)
        }
        return digits.flatMap { Int32(String(decoding: $0, as: UTF8.self)) }
    }

    private static func text(_ key: String, in json: String) -> String? {
        guard let value = value(of: key, in: json), value.first == UInt8(ascii: "\"") else {
            return nil
        }
        return String(
            decoding: value.dropFirst().prefix { $0 != UInt8(ascii: "\"") }, as: UTF8.self)
    }
}
