import Bytes
import LogEngine
import Syscalls
import Telemetry

/// A file outside the data disks that records the id of the data directory at each path.
///
/// It detects a disk that is not mounted, whose empty mount point looks like a new directory. Each line has a directory
/// id, a space and a path. The line is kept when a different directory appears at the path, so the warning lasts until
/// the original is back or the operator deletes the file.
struct DataMarker {
    /// An alert for each directory whose id differs from the recorded one.
    private(set) var alerts: [NodeAlert] = []
    private let path: String
    private let log: Log
    private var ids: [String: String] = [:]
    private var hasChanged: Bool = false

    /// Compares the directories with the file, and warns of those that differ; an empty path stands for no file.
    init(at path: String, of directories: [DataDirectory], _ log: Log) {
        self.path = path
        self.log = log
        guard !path.isEmpty else { return }
        let text = String(decoding: (try? FileSystem.contents(of: path)) ?? [], as: UTF8.self)
        for line in text.split(separator: "\n") {
            let words = line.split(separator: " ", maxSplits: 1)
            if words.count == 2 { ids[String(words[1])] = String(words[0]) }
        }
        for directory in directories { compare(directory) }
    }

    private mutating func compare(_ directory: DataDirectory) {
        let properties = directory.log.properties
        let known = ids[directory.path]
        let own = properties.directoryID.description
        guard known != own else { return }
        if known == nil || properties.formerIDs.contains(where: { $0.description == known }) {
            ids[directory.path] = own
            hasChanged = true
            return
        }
        let alert = NodeAlert(
            .replacedDirectory, subject: directory.path,
            problem:
                "the data directory \(directory.path) is not the one that this node had before",
            advice:
                "If its disk is not mounted, stop the node and mount it; strom.require.data=true "
                + "refuses such a start. If the new directory is meant, delete \(path) and restart the node."
        )
        log.warning("\(alert.problem). \(alert.advice)")
        alerts.append(alert)
    }

    /// Writes the file, if it lacks a directory.
    func store() {
        guard hasChanged else { return }
        let lines = ids.sorted { $0.key < $1.key }.map { "\($0.value) \($0.key)\n" }
        do throws(Errno) {
            try FileSystem.makeDurableDirectories(
                FileSystem.parent(of: FileSystem.absolutePath(path)))
            try FileSystem.replace(path, with: Array(lines.joined().utf8))
        } catch {
            log.warning(
                "cannot write strom.data.marker, so a disk that is not mounted will go unnoticed",
                ["file": path, "reason": "\(error)"])
        }
    }
}
