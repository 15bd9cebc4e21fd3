import Bytes
import Configuration
import LogEngine
import Syscalls

/// A file outside the data disks that records the id of the data directory at each path (`strom.data.marker`).
///
/// It detects a disk that is not mounted, whose empty mount point looks like a new directory. Each line has a directory
/// id, a space and a path. It is read before the directories are opened, so a refused start writes nothing to a mount point.
struct DataMarker {
    /// Empty if there is no marker.
    private let path: String
    /// The absolute paths of the node's data directories.
    private let directories: [String]
    /// Whether the directories may be empty at any start, because the object store has their data.
    private let areCaches: Bool
    private var ids: [String: String] = [:]

    /// Whether the node has served before.
    var showsEarlierStart: Bool { !ids.isEmpty }

    init(for configuration: BrokerConfiguration) throws(Failure) {
        path = SettingValues(configuration.layers).text("strom.data.marker") ?? ""
        areCaches =
            configuration.diskless.isMetadataInTier
            || configuration.diskless.isDefault && !configuration.roles.isController
        let names: [String] = [configuration.metadataDirectory] + configuration.dataDirectories
        directories = Set(names.map { Self.key(of: $0) }).sorted()
        guard !path.isEmpty else { return }
        do throws(Errno) {
            let text = String(decoding: try FileSystem.contents(of: path), as: UTF8.self)
            for line in text.split(separator: "\n") {
                let words = line.split(separator: " ", maxSplits: 1)
                if words.count == 2 { ids[Self.key(of: String(words[1]))] = String(words[0]) }
            }
        } catch {
            guard error == .noSuchFile else { throw failure(error) }
        }
    }

    /// The absolute path in one spelling, so that `/data/` and `/data` are the same directory.
    private static func key(of path: String) -> String {
        let names: [Substring] = FileSystem.absolutePath(path).split(separator: "/")
        return "/" + names.filter { $0 != "." }.joined(separator: "/")
    }

    /// A failure for each data directory that is missing, or is another one than the file records, or for the file itself.
    var refusals: [Failure] {
        guard !isStuck else { return [failure("its folder is not writable")] }
        return directories.filter(isReplaced).map {
            Failure(
                "the data directory \($0) is not the one that this node had before",
                advice:
                    "Mount its disk. If the disk is lost or the new directory is meant, delete \(path). "
                    + "A node of a cluster then needs the steps of docs/how-to/lost-disks.md.")
        }
    }

    /// A disk that fails is not replaced: the start reports it, and may go on with the others.
    private func isReplaced(_ directory: String) -> Bool {
        guard !areCaches, let known = ids[directory] else { return false }
        if let properties = NodeIdentity.properties(in: directory) {
            return !([properties.directoryID] + properties.formerIDs).map(\.description).contains(
                known)
        }
        do throws(Errno) {
            _ = try FileSystem.contents(of: "\(directory)/\(MetaProperties.fileName)")
            return false
        } catch {
            return error == .noSuchFile
        }
    }

    /// Whether the file lacks a directory, and could not take it.
    private var isStuck: Bool {
        guard !path.isEmpty, directories.contains(where: { ids[$0] == nil }) else { return false }
        var folder: String = FileSystem.parent(of: FileSystem.absolutePath(path))
        while !FileSystem.exists(folder) { folder = FileSystem.parent(of: folder) }
        return !FileSystem.isWritable(folder)
    }

    /// Writes the file, if it lacks the id of a directory.
    func store(_ opened: [DataDirectory]) throws(Failure) {
        var present: [String: String] = ids
        for directory in opened {
            present[Self.key(of: directory.path)] = directory.log.properties.directoryID.description
        }
        if present != ids { try write(present) }
    }

    private func write(_ ids: [String: String]) throws(Failure) {
        guard !path.isEmpty else { return }
        let lines = ids.sorted { $0.key < $1.key }.map { "\($0.value) \($0.key)\n" }
        do throws(Errno) {
            try FileSystem.makeDurableDirectories(
                FileSystem.parent(of: FileSystem.absolutePath(path)))
            try FileSystem.replace(path, with: Array(lines.joined().utf8))
        } catch {
            throw failure(error)
        }
    }

    private func failure(_ error: some CustomStringConvertible) -> Failure {
        Failure(
            "the file \(path) of strom.data.marker cannot be used: \(error)",
            advice:
                "Name a file that this user can read and replace, on another disk than the data.")
    }
}
