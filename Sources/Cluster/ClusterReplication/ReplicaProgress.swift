/// Counters of the bytes that a partition has received since its log was opened.
///
/// A fetch that waits for more bytes compares two values instead of reading the log again.
struct ReplicaProgress {
    /// Bytes below the high watermark.
    private var committed = 0
    /// Bytes that are on the disk, and those that will be after the sync that is under way.
    private var synced = 0
    private var syncing = 0
    /// How often something else changed that readers must notice: the leader, the start, the service.
    private var changes = 0

    /// Grows by the bytes that are committed.
    ///
    /// Any other change counts as 4 GiB, more than a fetch can wait for, so that every waiting fetch reads
    /// again.
    var total: Int { committed &+ changes &<< 32 }

    /// Notes that a sync began which covers all bytes written so far.
    mutating func beginSync(of written: Int) { syncing = written }

    /// Notes that this sync is done.
    mutating func endSync() { synced = syncing }

    /// Notes that the high watermark has moved to the end of what is synced, or of what is `written` where
    /// the topic does not wait for the disk.
    mutating func commit(written: Int?) {
        let end = written ?? synced
        // Records that lay in the log when it was opened are not counted.
        if end > committed { committed = end } else { noteChange() }
    }

    /// Notes a change that no number of bytes tells.
    mutating func noteChange() { changes &+= 1 }
}
