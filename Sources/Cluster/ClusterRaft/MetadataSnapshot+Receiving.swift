import LogEngine
import Syscalls

/// Snapshots that come from another node (KIP-630).
extension MetadataSnapshot {
    private static let unfinishedSuffix = ".part"

    /// Writes bytes of a snapshot.
    ///
    /// Position 0 starts a new file.
    static func store(
        _ bytes: [UInt8], at position: Int, of name: Name, on disk: any Disk
    ) throws(Errno) {
        let file = try disk.open(
            name.path + unfinishedSuffix, position == 0 ? .truncate : .write)
        try file.write(bytes, at: position)
    }

    /// Puts a complete snapshot in its place; durable on return.
    ///
    /// - Returns: what it holds; nil if it is damaged.
    static func place(
        _ name: Name, clusterID: String, on disk: any Disk
    ) throws(Errno) -> Contents? {
        let path = name.path + unfinishedSuffix
        let contents = try load(name, at: path, clusterID: clusterID, from: disk)
        guard let contents else { return nil }
        try disk.open(path, .write).sync()
        try disk.rename(path, to: name.path)
        try disk.syncDirectory(MetadataLog.directory)
        return contents
    }

    /// Removes what is left of snapshots that were not received completely.
    static func removeUnfinished(from disk: any Disk) throws(Errno) {
        for name in try names(on: disk) where name.hasSuffix(unfinishedSuffix) {
            try disk.remove("\(MetadataLog.directory)/\(name)")
        }
    }
}
