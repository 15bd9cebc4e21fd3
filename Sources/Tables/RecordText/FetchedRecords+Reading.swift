package import KafkaClient
package import KafkaProtocol

extension FetchedRecords {
    /// Passes the records in a range to a body that may throw, and reserves memory before a batch is decompressed.
    @discardableResult
    package func read(
        _ range: Range<Offset>, marks: Bool = false, reserving memory: ReservedMemory,
        _ body: (RecordPosition, borrowing Record) throws -> Bool
    ) throws -> Offset {
        var failure: (any Error)?
        let next = try forEachRecord(in: range, marks: marks) {
            size in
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
