package import ClusterReplication
import Configuration
package import LogEngine
package import Syscalls

/// What the data directories of a broker hold, and how much room they have.
package final class LogDirectories: Sendable {
    private let core: BrokerCore
    private let mover: DirectoryMover

    init(_ core: BrokerCore, mover: DirectoryMover) {
        self.core = core
        self.mover = mover
    }

    /// A data directory as clients see it.
    package struct DirectoryStatus: Sendable {
        package let path: String
        package let isOnline: Bool
        package let isCordoned: Bool
        /// The bytes of its file system; nil if they are not known.
        package let space: (total: Int64, available: Int64)?
        package let replicas: [Replica]
        /// The replicas that are moving to this directory, with the bytes copied so far and their lag in records.
        package let incoming: [(replica: Replica, byteCount: Int64, lag: Int64)]
    }

    /// Keeps room on each disk for the next start; to be called once clients are served.
    package func reserveRoom() {
        for directory in core.storage.directories { Reserve(on: directory.files.disk).take() }
    }

    /// The bytes of the file system that holds the data directory; of several the one with the least free space.
    package func diskSpace() throws(Errno) -> (total: Int64, available: Int64) {
        let others = core.storage.directories.dropFirst().compactMap {
            try? $0.files.disk.space()
        }
        return others.reduce(try core.storage.files.disk.space()) {
            $1.available < $0.available ? $1 : $0
        }
    }

    /// The logs that the start has found to lack committed records, or to be in doubt.
    package var incompleteLogs: [TopicPartition] { core.storage.losses.incomplete }

    package var journals: [Journal] { core.storage.directories.compactMap(\.files.journal) }

    /// Whether each usable directory for partitions is cordoned; this asks no disk.
    package var cordons: [(path: String, isCordoned: Bool)] {
        core.storage.directories.filter(\.takesPartitions).map { ($0.path, $0.isCordoned) }
    }

    /// Whether a cordon keeps a replica out of a directory; a request for its present one only cancels a move.
    package func isCordoned(_ path: String, for replica: Replica?) -> Bool {
        cordons.contains { $0 == (path, true) }
            && replica.flatMap(core.storage.directory(of:))?.path != path
    }

    /// Notes the directory for a replica that this broker does not have yet.
    package func wish(_ path: String, for partition: TopicPartition) {
        core.storage.wish(path, for: partition)
    }

    /// All directories for partitions, in the order of the settings.
    ///
    /// Clients take a move that is not listed for ended. So it is listed from its request until the replica is in its
    /// target, and the moves are read before the places, each of which is read once.
    package var statuses: [DirectoryStatus] {
        let moves: [(replica: Replica, target: HostedDirectory)] = mover.moves.compactMap(\.wish)
        let places: [(replica: Replica, files: OpenFiles?)] = core.replicas.all.map {
            ($0, $0.files)
        }
        let isOnly: Bool = core.storage.directories.count == 1 && core.storage.unusable.isEmpty
        let usable = core.storage.directories.filter(\.takesPartitions).map { directory in
            let replicas: [Replica] = places.filter { isOnly || $0.files === directory.files }.map(
                \.replica)
            return DirectoryStatus(
                path: directory.path, isOnline: directory.isOnline,
                isCordoned: directory.isCordoned,
                space: try? directory.files.disk.space(),
                replicas: replicas,
                incoming: moves.filter { move in
                    move.target === directory && !replicas.contains { $0 === move.replica }
                }.map { move in
                    let copy: Replica.CopyStatus = move.replica.progress(ofCopyIn: directory.files)
                    return (move.replica, copy.byteCount, copy.lag)
                })
        }
        let unusable = core.storage.unusable.map {
            DirectoryStatus(
                path: $0, isOnline: false, isCordoned: false, space: nil, replicas: [], incoming: []
            )
        }
        let order = core.configuration.dataDirectories
        func place(_ status: DirectoryStatus) -> Int { order.firstIndex(of: status.path) ?? -1 }
        return (usable + unusable).sorted { place($0) < place($1) }
    }
}

extension BrokerCore {
    /// The bytes of the file system of each working directory for partitions.
    package var partitionSpaces: [(total: Int64, available: Int64, isCordoned: Bool)] {
        storage.directories.filter { $0.takesPartitions && $0.isOnline }
            .map { directory in
                let (total, available): (Int64, Int64) =
                    (try? directory.files.disk.space()) ?? (0, 0)
                return (total, available, directory.isCordoned)
            }
    }
}
