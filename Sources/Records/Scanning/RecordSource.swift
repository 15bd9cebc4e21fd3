package import KafkaClient
package import KafkaProtocol
package import RecordText

/// Fetches the records of a topic, with memory that is asked for first.
package struct RecordSource {
    package let leaders: TopicLeaders
    let isolation: IsolationLevel
    let memory: MemoryMarks

    package init(_ leaders: TopicLeaders, _ isolation: IsolationLevel, _ memory: MemoryMarks) {
        (self.leaders, self.isolation, self.memory) = (leaders, isolation, memory)
    }

    /// Shows the record at an offset, if there is one.
    package func find(
        _ offset: Offset, in partition: Int32,
        _ body: (RecordPlace, borrowing Record) throws -> Void
    ) throws {
        guard
            try leaders.ranges(of: [partition], isolation)[partition]?.get().contains(offset)
                == true
        else { return }
        try fetch(partition, from: offset, maxBytes: 1) { fetched in
            try read(fetched, offset..<offset.advanced(by: 1)) { place, record in
                try body(place, record)
                return false
            }
        }
    }

    /// Shows one batch or more, from an offset before the partition's end.
    func fetch(
        _ partition: Int32, from offset: Offset, maxBytes: Int,
        _ body: (borrowing FetchedRecords) throws -> Void
    ) throws {
        var lack: (any Error)?
        var isDone = false
        // An answer is empty under a quota, and while the leader waits for the tier.
        for _ in 0..<4 where !isDone {
            do {
                try leaders.ask(partition) {
                    let fetched = try leaders.client.fetch(
                        topic: leaders.name, partition: partition, from: offset, maxWaitMs: 250,
                        maxBytes: Int32(maxBytes), isolation: isolation
                    ) { size in
                        do { try memory.need(size, for: .fetched) } catch { lack = error }
                        return lack == nil
                    }
                    isDone = !fetched.isEmpty
                    if isDone { try body(fetched) }
                }
            } catch {
                throw lack ?? error
            }
        }
        guard !isDone else { return }
        throw ClientError.refused(
            leaders.client.quotaRemainingMs > 0 ? .throttlingQuotaExceeded : .offsetNotAvailable,
            subject: "partition \(partition) of \(leaders.name)",
            message: "the leader does not give the record at offset \(offset) now")
    }

    /// Shows the fetched records in a range until `body` returns false; returns where to go on.
    @discardableResult
    func read(
        _ fetched: borrowing FetchedRecords, _ range: Range<Offset>,
        _ body: (RecordPlace, borrowing Record) throws -> Bool
    ) throws -> Offset {
        var failure: (any Error)?
        let next = try fetched.forEachRecord(in: range) { size in
            do { try memory.need(size, for: .expanded) } catch { failure = error }
            return failure == nil
        } _: { place, record in
            do { return try body(place, record) } catch { failure = error }
            return false
        }
        if let failure { throw failure }
        return next
    }
}
