package import Configuration
package import LogEngine
package import Syscalls

/// The file `cluster-nodes`: the addresses of the other nodes that can vote, one in each line.
///
/// It is not in the directory of the metadata log. If that is lost, the node still knows that it was not
/// alone, and where to ask. The only voter of a cluster says so in the first line, and where it
/// runs in the second.
package struct ClusterNodes: Equatable {
    package var addresses: [QuorumConfiguration.Address] = []
    /// Whether the others only follow this node, and so cannot give it the metadata back.
    package var isOnlyVoter = false
    /// Where the only voter runs.
    package var own: QuorumConfiguration.Address?

    package init(
        addresses: [QuorumConfiguration.Address] = [], isOnlyVoter: Bool = false,
        own: QuorumConfiguration.Address? = nil
    ) {
        self.addresses = addresses
        self.isOnlyVoter = isOnlyVoter
        self.own = own
    }

    private static let fileName = "cluster-nodes"
    private static let onlyVoter = "# only voter"
    /// Host and port follow as two words, so that older builds do not take them for another node.
    private static let place = "# at "

    /// Where the node of a data directory ran last, if it was the only voter among several nodes.
    package static func addressOfOnlyVoter(on disk: any Disk) -> QuorumConfiguration.Address? {
        (try? load(from: disk))?.own
    }

    /// Whether the node of a data directory knows others that it can ask for the metadata.
    package static func areKnown(on disk: any Disk) -> Bool {
        (try? load(from: disk))?.addresses.isEmpty == false
    }

    /// Reads the file; there are no addresses if it does not exist.
    package static func load(from disk: any Disk) throws(Errno) -> ClusterNodes {
        let bytes = try CheckpointFile.read(fileName, on: disk) ?? []
        let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
        let words = lines.first { $0.hasPrefix(place) }?.dropFirst(place.count).split(
            separator: " ")
        var nodes = ClusterNodes(
            addresses: lines.compactMap { QuorumConfiguration.Address($0) },
            isOnlyVoter: lines.first == onlyVoter)
        if let words, words.count == 2, let port = UInt16(words[1]) {
            nodes.own = QuorumConfiguration.Address(host: String(words[0]), port: port)
        }
        return nodes
    }

    /// Replaces the file durably.
    package func store(on disk: any Disk) throws(Errno) {
        var lines = isOnlyVoter ? [Self.onlyVoter] : []
        if let own { lines.append("\(Self.place)\(own.host) \(own.port)") }
        lines += addresses.map(\.description)
        let text = lines.map { "\($0)\n" }.joined()
        try CheckpointFile.replace(Self.fileName, with: Array(text.utf8), on: disk)
    }
}
