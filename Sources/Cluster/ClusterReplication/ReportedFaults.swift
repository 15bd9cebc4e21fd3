import LogEngine

/// The faults that were already logged, so that one which affects many partitions is reported only once.
struct ReportedFaults {
    /// Partitions that found no room on the disk, and have not found any since.
    private var full: Set<TopicPartition> = []
    private var isDiskFull = false
    /// Partitions that retention cannot shorten.
    private var kept: Set<TopicPartition> = []

    /// Notes a fault of a partition's log.
    ///
    /// - Returns: whether it is to be reported. Of a full disk only the first partition is, and the first one
    ///   that finds room again.
    mutating func note(_ fault: Replica.Fault, of partition: TopicPartition) -> Bool {
        if fault == .full {
            full.insert(partition)
            defer { isDiskFull = true }
            return !isDiskFull
        }
        let hasRoom = full.remove(partition) != nil && fault == .recovered
        // A partition may go from `full` to another fault without ever reporting `recovered`.
        defer { if hasRoom || full.isEmpty { isDiskFull = false } }
        return !hasRoom || isDiskFull
    }

    /// Notes which partitions retention cannot shorten now.
    ///
    /// - Returns: those that are new, in ascending order.
    mutating func note(kept partitions: Set<TopicPartition>) -> [TopicPartition] {
        defer { kept = partitions }
        return partitions.subtracting(kept).sorted()
    }
}
