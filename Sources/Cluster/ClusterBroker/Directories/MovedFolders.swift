import Bytes
import ClusterMetadata
import ClusterReplication
import LogEngine
import Syscalls

/// Judges the folders that an operator has moved between the data directories of a stopped broker.
///
/// Such a folder leaves two things behind: its rows in the checkpoints and, after a crash, its newest records in the
/// journal. Journals have been replayed by now (``MovedEntries``), so what remains to be asked is whether the right one
/// was among them.
struct MovedFolders {
    /// What is known of the records of a folder.
    enum Verdict {
        case whole
        /// A journal that may have its newest records cannot be replayed at this start.
        case awaitsJournal
        /// That journal is gone, or damaged.
        case incomplete
    }

    private let storage: NodeStorage
    /// The directories that worked when the broker last ran.
    private let registered: [Uuid]

    init(in storage: NodeStorage, registered: [Uuid]) {
        self.storage = storage
        self.registered = registered
    }

    /// Judges the only folder of a partition, and gives it its rows if it was moved.
    ///
    /// `assigned` is the directory that the metadata names.
    func takeIn(
        _ partition: TopicPartition, foundIn directory: HostedDirectory, assigned: Uuid
    ) -> Verdict {
        let folder: String = partition.description
        let others: [HostedDirectory] = storage.directories.filter { $0 !== directory }
        if others.contains(where: { $0.files.journal?.moved.refused.contains(folder) == true }) {
            return .awaitsJournal
        }
        // The metadata is ahead of the disks during a move by the broker, and behind them just after one by an operator.
        guard !directory.isCalled(assigned),
            !directory.known.withLock({ $0.hasRows(of: partition) }),
            directory.files.journal?.replayedFolders.contains(folder) != true
        else { return .whole }
        let source: HostedDirectory? = others.first { $0.isCalled(assigned) }
        var verdict: Verdict = source.map(Self.verdict(from:)) ?? verdict(fromAbsent: assigned)
        if verdict != .whole, !JournalTails.hasKey(folder, on: directory.files.disk) {
            verdict = .whole
        }
        if let known = source?.known.withLock({ $0 }) {
            // Holes that lost entries have left are found only by reading the whole log.
            directory.known.withLock {
                $0.takeRows(of: partition, from: known, trustsEnd: verdict == .whole)
            }
        }
        return verdict
    }

    private static func verdict(from source: HostedDirectory) -> Verdict {
        guard let journal = source.files.journal else { return .whole }
        if journal.isUnreadable { return .awaitsJournal }
        return journal.isLost || journal.damage?.hasHoles == true ? .incomplete : .whole
    }

    /// An orderly stop empties the journals of the directories that the broker has.
    private func verdict(fromAbsent assigned: Uuid) -> Verdict {
        let hasCrashed: Bool = !storage.directories[0].known.withLock { $0.isClean }
        let mayHaveJournal: Bool
        if assigned == .unassignedDirectory {
            mayHaveJournal =
                hasCrashed
                && registered.contains { id in !storage.directories.contains { $0.isCalled(id) } }
        } else {
            mayHaveJournal =
                !assigned.isReservedForDirectories && (hasCrashed || !registered.contains(assigned))
        }
        guard mayHaveJournal else { return .whole }
        return storage.unusable.isEmpty ? .incomplete : .awaitsJournal
    }
}
