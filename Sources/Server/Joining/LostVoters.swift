package import Syscalls

/// The brokers that `strom cluster recover` has removed from the voters, stored beside the recovered metadata log.
///
/// Only they must come back without their data. Each line has a node's id and the epoch of its registration at that
/// time, so it no longer applies once the node has registered again.
package enum LostVoters {
    private static let fileName: String = "lost-voters"

    /// Stores the epochs by id in a data directory.
    package static func store(_ epochs: [Int32: Int64], in directory: String) throws(Errno) {
        let lines: [String] = epochs.keys.sorted().map { "\($0) \(epochs[$0] ?? -1)\n" }
        try FileSystem.replace("\(directory)/\(fileName)", with: Array(lines.joined().utf8))
    }

    /// The epochs by id; none if the directory was never recovered.
    static func load(from directory: String) -> [Int32: Int64] {
        let bytes: [UInt8] = (try? FileSystem.contents(of: "\(directory)/\(fileName)")) ?? []
        var epochs: [Int32: Int64] = [:]
        for line in bytes.split(separator: UInt8(ascii: "\n")) {
            let words: [String] = line.split(separator: UInt8(ascii: " ")).map {
                String(decoding: $0, as: UTF8.self)
            }
            if words.count == 2, let id = Int32(words[0]) { epochs[id] = Int64(words[1]) }
        }
        return epochs
    }
}
