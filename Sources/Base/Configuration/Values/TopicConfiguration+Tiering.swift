extension TopicConfiguration {
    /// Whether closed segments go to the object store, so that those on the disk are copies.
    package var copiesToTier: Bool { remoteStorageEnable && !remoteLogCopyDisable }

    /// The age and the size beyond which records are deleted; -1 for no limit.
    package var retention: (milliseconds: Int64, bytes: Int64) {
        cleanupPolicy.contains(.delete) ? (retentionMs, retentionBytes) : (-1, -1)
    }

    /// How the segments on the disk are kept, if the object store has them too.
    package var ofLocalCopies: TopicConfiguration {
        var local = self
        local.cleanupPolicy.insert(.delete)
        if localRetentionMs != -2 { local.retentionMs = localRetentionMs }
        if localRetentionBytes != -2 { local.retentionBytes = localRetentionBytes }
        guard definition.isDiskless else { return local }
        // A new leader replays all that the tier lacks, so segments are small. The cache frees its room soon.
        local.segmentBytes = min(segmentBytes, max(64 << 20, maxMessageBytes))
        local.fileDeleteDelayMs = min(fileDeleteDelayMs, 5000)
        return local
    }
}
