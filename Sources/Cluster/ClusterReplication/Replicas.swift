package import Bytes
import ClusterMetadata
import EventLoop
import Syscalls

/// The replicas that this broker holds, by topic and partition.
package final class Replicas: Sendable {
    private let table = Lock(Table())
    /// Counts the changes of ``ReplicaUsage`` in all replicas.
    private let usageChanges = ChangeCount()

    private struct Table {
        var replicas: PartitionTable<Replica> = PartitionTable()
        /// All of them in ascending order; nil where that is not known.
        var inOrder: [Replica]?
        /// Nil where it is not known.
        var selection: Selection?
        /// How often the table was changed.
        var version = 0

        mutating func noteChange() {
            inOrder = nil
            selection = nil
            version += 1
        }
    }

    /// The replicas that periodic tasks look at, in ascending order.
    private struct Selection {
        /// What ``usageChanges`` was before they were selected.
        let changes: Int
        var used: [Replica] = []
        var faulty: [Replica] = []
    }

    package init() {}

    /// The replica of a partition, if this broker holds one.
    package func replica(of topic: Uuid, _ partition: Int32) -> Replica? {
        table.withLock { $0.replicas[PartitionKey(topic: topic, partition: partition)] }
    }

    /// All of them, by topic and partition in ascending order.
    ///
    /// The order is remembered: they are sorted only after a change, and not under the lock.
    package var all: [Replica] {
        let (known, version) = table.withLock { table in
            (
                table.inOrder ?? table.replicas.entries.map(\.value),
                table.inOrder == nil ? table.version : nil
            )
        }
        guard let version else { return known }
        let sorted = known.sorted { $0.partition < $1.partition }
        table.withLock { table in
            if table.version == version { table.inOrder = sorted }
        }
        return sorted
    }

    /// Those that rounds of periodic tasks must look at, in the same order: most partitions of a large
    /// cluster were never written to, and have nothing to keep.
    package var inUse: [Replica] { selection.used.filter(\.isInUse) }

    /// A number that grows when a replica comes, goes or comes into use.
    package var revision: Int { usageChanges.value + table.withLock { $0.version } }

    /// Those whose logs are out of service or have found no room, in the same order; some may have recovered.
    package var faulty: [Replica] { selection.faulty }

    /// The cached selection; rebuilding it after a change of the table or of a replica's usage locks every replica.
    private var selection: Selection {
        let changes = usageChanges.value
        let (known, version) = table.withLock { ($0.selection, $0.version) }
        if let known, known.changes == changes { return known }
        var new = Selection(changes: changes)
        for replica in all {
            let (isUsed, isFaulty) = replica.state.withLock { state in
                (state.usage.hasBegun, state.wasRefused || state.service.failure != nil)
            }
            if isUsed { new.used.append(replica) }
            if isFaulty { new.faulty.append(replica) }
        }
        table.withLock { [new] table in
            if table.version == version { table.selection = new }
        }
        return new
    }

    /// How many there are.
    package var count: Int {
        table.withLock { $0.replicas.entries.count }
    }

    /// Adds a replica, in the place of an earlier one of its partition.
    package func add(_ replica: Replica) {
        replica.reportUsage(to: usageChanges)
        table.withLock { table in
            table.replicas[PartitionKey(replica)] = replica
            table.noteChange()
        }
    }

    /// The replicas of a topic, in no order.
    package func all(of topic: Uuid) -> [Replica] {
        table.withLock { $0.replicas.values(of: topic) }
    }

    package func remove(_ replica: Replica) {
        table.withLock { table in
            table.noteChange()
            table.replicas[PartitionKey(replica)] = nil
        }
    }
}
