import ClusterMetadata
import ClusterReplication
import LogEngine
import Syscalls
import Telemetry

/// The folders `*-stray` of a data directory, but for those of ``CutRecords``.
///
/// That of a ``MovedReplica`` is removed when other brokers have its records. The others stay until the operator
/// deletes them, and `strom cluster status` names them.
final class StrayFolders: Sendable {
    private let disk: any Disk
    private let log: Log
    private let state: Lock<State> = Lock(State())

    private struct State {
        var names: Set<String> = []
        var moved: [String: MovedReplica] = [:]
    }

    init(on disk: any Disk, log: Log) {
        self.disk = disk
        self.log = log
    }

    /// Returns the tasks that remove the logs of moved replicas and forget deleted folders; they may block on disk I/O.
    static func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        let directories = broker.storage.directories
        return [
            PeriodicTask(everyMs: 1000) { _ in
                // Only then does the image show which other brokers run.
                guard broker.isServing else { return }
                for directory in directories where directory.isOnline {
                    directory.retired.strays.removeMoved(in: broker.image) { broker.isStopping }
                }
            },
            PeriodicTask(everyMs: 5000) { _ in
                for directory in directories where directory.isOnline {
                    directory.retired.strays.forgetDeleted()
                }
            },
        ]
    }

    /// In ascending order.
    var names: [String] { state.withLock { $0.names }.sorted() }

    /// Takes note of a folder, if it is a stray; `moved` is the replica whose log it has.
    func note(_ name: String, of moved: MovedReplica? = nil) {
        guard name.hasSuffix(RetiredName.Kind.stray.rawValue), CutRecords.time(in: name) == nil
        else { return }
        state.withLock { state in
            state.names.insert(name)
            state.moved[name] = moved
        }
    }

    /// Removes the logs of moved replicas that are no longer needed; a failed removal is not retried.
    func removeMoved(in image: MetadataImage, unless isStopping: () -> Bool) {
        for (name, replica) in state.withLock({ $0.moved }).sorted(by: { $0.key < $1.key }) {
            if isStopping() { return }
            let fate = replica.fate(in: image)
            guard fate != .undecided else { continue }
            state.withLock { $0.moved[name] = nil }
            guard fate == .removed else {
                log.warning(
                    "keeps the log of a moved replica, because the partition may have lost records since",
                    ["directory": name])
                continue
            }
            do throws(Errno) {
                try disk.removeTree(name)
                state.withLock { _ = $0.names.remove(name) }
            } catch {
                log.error(
                    "cannot remove the log of a moved replica",
                    ["directory": name, "reason": "\(error)"])
            }
        }
    }

    /// Forgets the folders that the operator has deleted or renamed.
    func forgetDeleted() {
        let known = state.withLock { $0.names }
        guard !known.isEmpty, let entries = try? disk.list("") else { return }
        let gone = known.subtracting(entries.map(\.name))
        state.withLock { $0.names.subtract(gone) }
    }
}

extension BrokerCore {
    /// The paths of the folders that this node has set aside; it takes no call of a disk.
    package var strayFolders: [String] {
        storage.directories.flatMap { directory in
            directory.retired.strays.names.map { "\(directory.path)/\($0)" }
        }
    }
}
