package import KafkaProtocol
package import Syscalls

/// The oldest segments of a log, as far as they hold only records that are too old.
package struct ExpiredSegments: Sendable {
    /// The last closed one.
    var last: ClosedSegment?
    /// The end of the log, where all of its records are too old.
    var logEnd: Offset?

    package init() {}
}

extension LogView {
    /// Finds the segments whose records are all older than `retention.ms` (`milliseconds`; -1 for never).
    ///
    /// Those before `replacedEnd` count too: the object store has compacted them.
    ///
    /// It opens files, so it is not called under the log's lock.
    package func expired(
        after milliseconds: Int64, now: Timestamp, replacedEnd: Offset = .zero
    ) throws(LogError) -> ExpiredSegments {
        var expired = ExpiredSegments()
        let replaced = firstClosed(holding: replacedEnd)
        expired.last = closed[..<replaced].last
        guard milliseconds >= 0 else { return expired }
        let oldest: Int64 = now.earlier(byMilliseconds: milliseconds).rawValue
        do throws(Errno) {
            for segment in closed[replaced...] {
                guard try segment.latestTime() < oldest else { return expired }
                expired.last = segment
            }
            if let active, !active.isEmpty, try active.latestTime() < oldest {
                expired.logEnd = endOffset
            }
        } catch {
            throw .disk(error)
        }
        return expired
    }
}

extension ClosedSegment {
    /// The time from which the age of its records counts.
    ///
    /// It is the largest timestamp, or the file's modification time if no record has one, as in Kafka. If a batch is
    /// damaged it is the later of the two, because the batches after the damage may be newer than all before it.
    func latestTime() throws(Errno) -> Int64 {
        let indexes = try loadIndexes()
        let largest = indexes.largest?.timestamp ?? -1
        guard largest < 0 || !indexes.areWhole else { return largest }
        return max(largest, try file.opened(.read).status().modified.rawValue)
    }
}

extension ActiveSegment {
    /// As for a closed segment.
    fileprivate func latestTime() throws(Errno) -> Int64 {
        guard largestTimestamp < 0 else { return largestTimestamp }
        return try file.opened(.read).status().modified.rawValue
    }
}
