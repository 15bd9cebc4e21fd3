import Commands
import Configuration
import Syscalls
import Telemetry

/// The files of a bundle, and what it lacks; all text passes ``Redaction`` on its way in.
struct BundleContents {
    private(set) var files: [(name: String, bytes: [UInt8])] = []
    /// Each line names a part, and why it is not there.
    private(set) var missing: [String] = []
    /// The nodes that have answered, by id, with their addresses and versions.
    var nodes: [Int32: String] = [:]

    mutating func add(_ name: String, _ bytes: [UInt8]) {
        files.append((name: name, bytes: Redaction.hidingSecrets(in: bytes)))
    }

    /// Adds a file of lines that a terminal can show.
    mutating func add(_ name: String, lines: [String]) {
        add(name, Array(lines.map { $0.printableLine + "\n" }.joined().utf8))
    }

    mutating func lack(_ part: String, because reason: String) {
        let line: [UInt8] = Redaction.hidingSecrets(in: Array("\(part): \(reason)".utf8))
        missing.append(String(decoding: line, as: UTF8.self))
    }

    /// The text of `summary.txt`: the nodes that have responded, and the parts that are missing.
    func summary(at time: Timestamp) -> String {
        var lines: [String] = ["written by strom \(Version.number) at \(time.iso8601)", ""]
        lines += nodes.keys.sorted().map { "node \($0): \(nodes[$0] ?? "")" }
        lines += ["", missing.isEmpty ? "nothing is missing" : "missing:"]
        lines += missing.map { "  \($0)" }
        return lines.map { $0.printableLine + "\n" }.joined()
    }
}
