internal import Configuration
import KafkaProtocol
import Syscalls

/// A log's connection to the journal.
///
/// Entries name their segment by a *key*, which is also the name of a file in the log's directory. Recovery
/// replays only entries whose key file exists, so removing or renaming the file invalidates them.
struct JournalLink {
    /// The key in the log's directory.
    var key: JournalKey?
    /// The segment that the key is for; nil for a key of an earlier start that no entry needs.
    var segment: JournaledSegment?
    /// How many bytes of that segment are durable; nil if the next sync must cover more than appended bytes.
    var durableSize: Int?
    /// What ``durableSize`` is after the sync that is under way.
    var syncingSize: Int?
    /// Whether that sync may add an entry.
    var isGrowing = false
    /// Whether the last sync was offered to the journal, so that the next one is likely to be.
    var isInUse = false
}

/// Routes small syncs through the ``Journal``, so that many logs share one disk flush.
///
/// The journal takes only bytes appended to the active segment, and only when everything else is durable: directory
/// entries, older segments and the key. A segment is never truncated or replaced while its key file exists.
extension PartitionLog {
    /// Whether a sync of so many new bytes should go through the journal; the log gets a key for it.
    func prepareJournal(forSyncOf byteCount: Int) -> Bool {
        link.syncingSize = nil
        link.isGrowing = false
        link.isInUse = false
        let isAwaited = configuration.durability == .sync
        guard let journal,
            journal.wantsSync(of: byteCount, by: ObjectIdentifier(self), isAwaited: isAwaited)
        else { return false }
        // Without a key the segment is synced by itself. The file of a first key stays open until that sync.
        if link.key != nil || !files.descriptors.isShort { try? renewJournalKey() }
        return true
    }

    /// Returns the new bytes that a sync may give to the journal, if nothing else is unsynced.
    func takeGrowth(isWanted: Bool) throws(Errno) -> SegmentGrowth? {
        guard let segment = link.segment, segment.baseOffset == active?.baseOffset,
            let activeSize = active?.size
        else { return nil }
        let size = held.isEmpty ? activeSize : held.position
        link.syncingSize = size
        guard isWanted, let start = link.durableSize, start < size,
            journal?.takes(size - start) == true, newFiles.isEmpty, newNames.isEmpty,
            unsynced.count == 1, unsynced[0].baseOffset == segment.baseOffset, !segment.hasFailed
        else { return nil }
        let file: any DiskFile =
            if let writer = unsynced[0].writer { writer } else { try unsynced[0].file.opened() }
        link.isGrowing = true
        link.isInUse = configuration.durability == .sync
        return SegmentGrowth(segment: segment, file: file, range: start..<size)
    }

    /// Gives the active segment a key, unless it has one or a closed segment still needs its entries.
    ///
    /// The next sync of the directory makes it durable.
    func renewJournalKey() throws(Errno) {
        let base = active?.baseOffset ?? endOffset
        guard let journal, link.segment?.baseOffset != base, !link.isGrowing,
            link.segment?.isSynced != false
        else { return }
        let segment = JournaledSegment(
            key: journal.makeKey(), directory: directory, baseOffset: base, on: disk)
        if let old = link.key {
            try disk.rename(path(old.fileName), to: segment.keyPath)
        } else {
            let file: any DiskFile = try files.open(segment.keyPath, .create)
            try? file.write(JournalKey.notice, at: 0)
            newFiles.append(file)
        }
        newNames.append(directory)
        link = JournalLink(key: segment.key, segment: segment)
    }

    /// Syncs the segment that has entries, and makes sure that no start replays them; durable on return.
    func voidJournalEntries() throws(Errno) {
        guard journal != nil, link.key != nil || segmentCount > 0 else { return }
        try link.segment?.sync(withTimeout: true)
        if let key = link.key { try disk.remove(path(key.fileName)) }
        link = JournalLink()
        // Also without a key: a process that was killed may have removed it just before.
        try disk.syncDirectory(directory)
    }

    /// The offset below which closed segments do not depend on journal entries, and so may be replaced.
    var endOfSyncedSegments: Offset {
        guard let segment = link.segment, !segment.isSynced else { return endOffset }
        return segment.baseOffset
    }

    // MARK: Opening

    /// Takes over the key that the directory has.
    func takeJournalKey(in found: LogFiles, _ plan: RecoveryPlan) throws(Errno) {
        guard let journal else { return }
        link.key = found.journalKeys.first
        for key in found.journalKeys {
            guard let segment = try journal.segment(with: key) else { continue }
            link = JournalLink(key: key, segment: segment)
        }
        // A log without a past here may come from a directory that is absent. If that returns, its entries must not
        // overwrite what the log has got meanwhile.
        if link.key != nil, link.segment == nil, plan.promised == .zero {
            return try voidJournalEntries()
        }
        // If the segment is gone, its entries must not be replayed into a later segment with the same name.
        guard let base = link.segment?.baseOffset, !found.segments.contains(base) else { return }
        try voidJournalEntries()
    }

    /// Whether the entries reach to the end of a segment, so that all of it is durable.
    func isInJournal(_ segment: ActiveSegment) -> Bool {
        guard let journaled = link.segment, !segment.isEmpty else { return false }
        return journaled.baseOffset == segment.baseOffset && journaled.size == segment.size
    }
}
