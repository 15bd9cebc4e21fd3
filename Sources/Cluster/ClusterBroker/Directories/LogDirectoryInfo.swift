package import Bytes
package import ClusterMetadata
package import LogEngine
import Syscalls
import Telemetry

/// What a broker finds of one of its data directories when it starts.
package struct LogDirectoryInfo: Sendable {
    /// The path as the settings have it.
    package var path: String
    package var disk: any Disk
    /// The id in `meta.properties`, and those that the directory had before.
    package var id: Uuid
    package var formerIDs: [Uuid]
    /// Whether the previous shutdown was clean.
    package var wasStoppedClean: Bool
    /// Files that startup has written under temporary names and not yet renamed.
    package var replacements: Replacements

    package init(
        path: String, disk: any Disk, id: Uuid, formerIDs: [Uuid] = [], wasStoppedClean: Bool,
        replacements: Replacements? = nil
    ) {
        self.path = path
        self.disk = disk
        self.id = id
        self.formerIDs = formerIDs
        self.wasStoppedClean = wasStoppedClean
        self.replacements = replacements ?? Replacements(on: disk)
    }
}

/// The random numbers of one directory; plain copies of a seeded generator would give all journals the same keys.
private struct DirectoryRandom: RandomNumberGenerator, Sendable {
    var base: any RandomNumberGenerator & Sendable
    let number: UInt64

    mutating func next() -> UInt64 { base.next() ^ number }
}

extension BrokerEnvironment {
    /// The directory with the metadata log.
    private var firstDirectory: LogDirectoryInfo {
        LogDirectoryInfo(
            path: path, disk: disk, id: directoryID, formerIDs: formerIDs,
            wasStoppedClean: wasStoppedClean)
    }

    /// The directories that can have partitions.
    var partitionDirectories: [LogDirectoryInfo] {
        (holdsPartitions ? [firstDirectory] : []) + otherDirectories
    }

    /// The ids of the directories that can have partitions, which the broker registers.
    var registeredDirectories: [Uuid] { partitionDirectories.map(\.id) }

    /// All directories that can be used, that with the metadata log first.
    ///
    /// Their journals are replayed.
    func directories(
        journalBytes: Int, random: any RandomNumberGenerator & Sendable, brokerLog: BrokerLog
    ) throws(Errno) -> [HostedDirectory] {
        let all = [firstDirectory] + otherDirectories
        var directories: [HostedDirectory] = []
        var limits = journalLimits
        limits.fileBytes = min(limits.fileBytes, journalBytes / 2)
        let segments = limits.segments
        let count = all.count
        limits.segments = { max(segments() / count, 2) }
        limits.sharedSegments = { [shared = limits.sharedSegments] in shared() / count }
        for (number, directory) in all.enumerated() {
            let journal = try Journal(
                recovering: directory.disk, at: directory.path,
                beside: all.map(\.disk).filter { $0 !== directory.disk }, limits: limits,
                random: DirectoryRandom(base: random, number: UInt64(number)), log: brokerLog.log)
            directories.append(
                try HostedDirectory(
                    directory, takesPartitions: holdsPartitions || !directories.isEmpty,
                    openFiles: max(openFiles / all.count, 16), within: descriptors,
                    smallTail: smallTail,
                    journal: journal, brokerLog: brokerLog))
        }
        return directories
    }

    /// The same environment on disks whose changes stay in memory.
    package func onScratchDisks() throws(ClusterError) -> BrokerEnvironment {
        var copy = self
        do throws(Errno) {
            copy.disk = try ScratchDisk(over: disk)
            copy.replacements = Replacements(on: copy.disk)
            for (index, other) in otherDirectories.enumerated() {
                let disk = try ScratchDisk(over: other.disk)
                copy.otherDirectories[index].disk = disk
                copy.otherDirectories[index].replacements = Replacements(on: disk)
            }
        } catch {
            throw .storage("The data directory cannot be read: \(error)")
        }
        return copy
    }

    /// Renames the pending files of the other directories into place.
    ///
    /// The files of the metadata directory must be placed before, because they identify the cluster.
    mutating func placeOthers() throws(Errno) {
        for index in otherDirectories.indices { try otherDirectories[index].replacements.place() }
    }
}
