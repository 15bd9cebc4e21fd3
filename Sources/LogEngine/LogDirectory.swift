import Bytes
import Encoding
package import Syscalls

/// A data directory that belongs to this broker.
///
/// Whoever opens it holds its lock (``DirectoryLock``), and calls ``begin()`` before any log is opened.
package struct LogDirectory: Sendable {
    package let disk: any Disk
    package let properties: MetaProperties
    /// Whether the broker before was stopped in order.
    package let wasStoppedClean: Bool
    /// Whether the directory was given its identity just now.
    package let isNew: Bool

    /// The clean marker, as Kafka names it.
    private static let marker = ".kafka_cleanshutdown"

    /// Opens the directory of a node; a new one is given its identity.
    ///
    /// `clusterID` is the cluster that it must belong to; with nil, it may belong to any. Records without an
    /// identity are taken over only with a `clusterID`. A new cluster is called `newClusterID`, and `random`
    /// makes what else is new. That is added to `files`, which the caller puts in place before a client learns
    /// of it.
    package init(
        on disk: any Disk, nodeID: Int32, clusterID: String?, newClusterID: String? = nil,
        isForTesting: Bool = false,
        random: inout some RandomNumberGenerator, adding files: inout Replacements
    ) throws(DirectoryError) {
        self.disk = disk
        let found = try Self.identity(on: disk)
        let isUsed = if found?.isOfKafka == true { try Self.hasMetadata(disk) } else { true }
        isNew = found == nil || !isUsed
        if found == nil, clusterID == nil, try Self.hasRecords(disk) { throw .withoutIdentity }
        var properties =
            found
            ?? MetaProperties(
                nodeID: nodeID, clusterID: "", directoryID: .random(using: &random))
        if found == nil { properties.isForTesting = isForTesting }
        guard properties.nodeID == nodeID else {
            throw .otherNode(found: properties.nodeID, expected: nodeID)
        }
        if properties.directoryID.isZero { properties.directoryID = .random(using: &random) }
        if properties.clusterID.isEmpty {
            properties.clusterID =
                clusterID ?? newClusterID ?? Uuid.random(using: &random).description
        }
        if properties != found || properties.isOfKafka {
            do {
                try files.add(MetaProperties.fileName, Array(properties.text.utf8))
            } catch {
                throw .disk(error)
            }
        }
        if let clusterID, clusterID != properties.clusterID {
            throw .otherCluster(found: properties.clusterID, expected: clusterID)
        }
        self.properties = properties
        wasStoppedClean = try Self.read(Self.marker, on: disk) != nil
    }

    /// Takes the clean marker away, so that a broker which dies from here on is known to have died.
    ///
    /// A start that fails before leaves the marker for the next one.
    package func begin() throws(DirectoryError) {
        guard wasStoppedClean else { return }
        do {
            try disk.remove(Self.marker)
            try disk.syncDirectory("")
        } catch {
            throw .disk(error)
        }
    }

    /// Leaves the marker for the next start; everything else is on the disk before.
    package func markClean(brokerEpoch: Int64) throws(DirectoryError) {
        let text = JSON.object([("version", .int(0)), ("brokerEpoch", .int(brokerEpoch))]).text
        do {
            try CheckpointFile.replace(Self.marker, with: Array(text.utf8), on: disk)
        } catch {
            throw .disk(error)
        }
    }

    private static func identity(on disk: any Disk) throws(DirectoryError) -> MetaProperties? {
        guard let bytes = try read(MetaProperties.fileName, on: disk) else { return nil }
        return try MetaProperties(String(decoding: bytes, as: UTF8.self))
    }

    /// Whether a directory of Kafka was used, and not only formatted.
    private static func hasMetadata(_ disk: any Disk) throws(DirectoryError) -> Bool {
        do throws(Errno) {
            guard try disk.list("").contains(where: { $0.name == "__cluster_metadata-0" }) else {
                return false
            }
            return try disk.list("__cluster_metadata-0").contains { $0.name == "quorum-state" }
        } catch {
            throw .disk(error)
        }
    }

    /// Whether there are logs of topics.
    ///
    /// The metadata log does not count: a first start that was killed leaves one without an identity.
    private static func hasRecords(_ disk: any Disk) throws(DirectoryError) -> Bool {
        do throws(Errno) {
            for entry in try disk.list("") where entry.isDirectory {
                guard let partition = TopicPartition(directoryName: entry.name),
                    partition.topic != "__cluster_metadata"
                else { continue }
                if try disk.list(entry.name).contains(where: { $0.name.hasSuffix(".log") }) {
                    return true
                }
            }
            return false
        } catch {
            throw .disk(error)
        }
    }

    private static func read(_ path: String, on disk: any Disk) throws(DirectoryError) -> [UInt8]? {
        do {
            return try CheckpointFile.read(path, on: disk)
        } catch {
            throw .disk(error)
        }
    }
}

/// Why a data directory is not one that this broker may use.
package enum DirectoryError: Error, Equatable, Sendable {
    /// Another broker has it open.
    case inUse
    case disk(Errno)
    /// Files of a later version than this broker writes.
    case newerFormat(Int)
    /// It belongs to a broker of Apache Kafka that keeps its metadata in ZooKeeper.
    case writtenWithZooKeeper
    case otherCluster(found: String, expected: String)
    case otherNode(found: Int32, expected: Int32)
    /// There are records, but the file that says which cluster they belong to is missing.
    case withoutIdentity
    /// A file that says what the directory is cannot be read.
    case damaged(String)
}

/// The lock of a data directory in a file system: it is held as long as this lives.
package final class DirectoryLock: Sendable {
    private let file: FileDescriptor

    private init(_ file: consuming FileDescriptor) {
        self.file = file
    }

    /// Makes the directory if it is not there, and takes its lock.
    package static func take(_ path: String) throws(DirectoryError) -> DirectoryLock {
        let file = try open(path)
        guard try isLocked(file) else { throw .inUse }
        return DirectoryLock(file)
    }

    private static func isLocked(_ file: borrowing FileDescriptor) throws(DirectoryError) -> Bool {
        do {
            return try file.tryLock()
        } catch {
            throw .disk(error)
        }
    }

    private static func open(_ path: String) throws(DirectoryError) -> FileDescriptor {
        do {
            // One that has an identity is durable, and may have many files to list.
            if !FileSystem.exists("\(path)/\(MetaProperties.fileName)") {
                try FileSystem.makeDurableDirectories(path)
            }
            return try FileDescriptor.open("\(path)/.lock", [.write, .create])
        } catch {
            throw .disk(error)
        }
    }
}
