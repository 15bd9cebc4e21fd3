import LogEngine
import Syscalls

/// The state of a data directory, read before it is locked and without changing it.
struct FoundDirectory {
    /// The path as the settings have it.
    let name: String
    let path: String
    /// The contents of `meta.properties`; nil if the file is missing or cannot be parsed.
    let properties: MetaProperties?
    private let host: any NodeHost

    /// The files that can exist in a directory before a broker has served from it.
    private static let earlyNames = [
        MetaProperties.fileName, FirstStart.fileName, ".lock", "bootstrap.checkpoint", "lost+found",
    ]

    init(_ name: String, on host: any NodeHost) {
        self.name = name
        self.host = host
        path = FileSystem.absolutePath(name)
        properties = NodeIdentity.properties(in: path, on: host)
    }

    var disk: any Disk { host.disk(at: path) }

    /// The names in it; none if it cannot be read, which is reported when it is opened.
    var entries: [String] { ((try? disk.list("")) ?? []).map(\.name) }

    /// Whether the directory has more files than an interrupted first start leaves in a directory without the metadata log.
    var isUsed: Bool { properties != nil && Self.showUse(entries) }

    var hasMetadata: Bool { host.exists("\(path)/\(DataDirectory.metadataFolder)") }

    /// Whether the metadata folder holds more than `kafka-storage format` leaves there.
    var hasMetadataLog: Bool {
        hasQuorumState
            || (try? disk.list(DataDirectory.metadataFolder))?.contains {
                $0.name.hasSuffix(".log")
            } == true
    }

    /// Whether it was used, and has no folder of the metadata log.
    var isUsedWithoutMetadata: Bool {
        guard properties != nil, !hasMetadata else { return false }
        let entries = entries
        return Self.showUse(entries) && !entries.contains(DataDirectory.metadataFolder)
    }

    /// Whether the metadata folder has a `quorum-state` file, which shows that the node has taken part in a quorum.
    ///
    /// An interrupted start can leave the folder without that file.
    var hasQuorumState: Bool {
        (try? disk.list(DataDirectory.metadataFolder))?.contains { $0.name == "quorum-state" }
            == true
    }

    private static func showUse(_ entries: [String]) -> Bool {
        entries.contains { !earlyNames.contains($0) && !$0.hasSuffix(".tmp") }
    }
}
