package import ClusterReplication
package import KafkaProtocol
package import LogEngine
package import Syscalls

/// The reason why a coordinator cannot rebuild its state from a partition's log.
package enum LoadFailure: Error, Equatable, Sendable, CustomStringConvertible {
    /// The log cannot be read.
    case unreadable(ReplicaError)
    /// The disk has returned an error.
    case disk(Errno)
    /// A batch is damaged.
    case damaged(at: Offset, RecordBatchError)
    /// A batch is intact, but one of its records cannot be decoded.
    case undecodable(at: Offset)

    package var description: String {
        switch self {
        case .unreadable(let error): "its log cannot be read (\(error))"
        case .disk(let error): "its disk cannot be read (\(error))"
        case .damaged(let offset, let error): "the batch at offset \(offset) is damaged (\(error))"
        case .undecodable(let offset): "the record at offset \(offset) cannot be understood"
        }
    }
}

extension Replica {
    /// Reads a coordinator's whole log in slices, so that the coordinator can rebuild its state.
    ///
    /// `body` gets each slice with its start offset, and returns the offset after the slice. The log does not grow
    /// meanwhile: only the coordinator writes to it, and not before the load ends.
    ///
    /// - Returns: where the log ends.
    package func replay(
        _ body: (FileSlice, Offset) throws(LoadFailure) -> Offset
    ) throws(LoadFailure) -> Offset {
        var next = status.startOffset
        let preloaded: (slices: [FileSlice], end: Offset) = takePreloaded()
        for slice in preloaded.slices { next = try body(slice, next) }
        next = max(next, preloaded.end)
        var request = ReadRequest()
        request.replicaID = -2
        request.maxBytes = 1 << 20
        while true {
            let result = read(at: next, request)
            if let error = result.error { throw .unreadable(error) }
            if result.awaitsTier { throw .unreadable(.awaitsTier) }
            guard let slice = result.slice else { return next }
            next = try body(slice, next)
        }
    }

    /// As ``replay(_:)``, for the key, value and offset of each record; one for which `body` throws ends the load.
    package func replayRecords(
        _ body: (RawSpan, RawSpan?, Offset) throws -> Void
    ) throws(LoadFailure) -> Offset {
        try replay { slice, start throws(LoadFailure) in
            try slice.replay(from: start) { batch throws(LoadFailure) in
                guard !batch.header.isControl else { return }
                let base = batch.header.baseOffset
                var undecodable: Offset?
                try batch.replay { record in
                    guard let key = record.key else { return true }
                    let offset = base.advanced(by: record.offsetDelta)
                    do { try body(key, record.value, offset) } catch { undecodable = offset }
                    return undecodable == nil
                }
                if let undecodable { throw .undecodable(at: undecodable) }
            }
        }
    }
}

extension FileSlice {
    /// Calls `body` for each batch of the slice, after verifying the batch's checksum.
    ///
    /// - Returns: the offset after the last of them.
    package func replay(
        from start: Offset, _ body: (borrowing RecordBatch) throws(LoadFailure) -> Void
    ) throws(LoadFailure) -> Offset {
        let read: [UInt8]
        do throws(Errno) {
            read = try file.bytes(in: offset..<offset + count)
        } catch {
            throw .disk(error)
        }
        let all = unsafe read.span.bytes
        var position = 0
        var end = start
        while position < all.byteCount {
            let batch = try Self.batch(atFrontOf: all.extracting(position..<all.byteCount), at: end)
            try body(batch)
            position += batch.header.byteCount
            end = batch.header.nextOffset
        }
        return end
    }

    @_lifetime(copy bytes)
    private static func batch(
        atFrontOf bytes: RawSpan, at offset: Offset
    ) throws(LoadFailure) -> RecordBatch {
        do throws(RecordBatchError) {
            let batch = try RecordBatch(atFrontOf: bytes)
            try batch.validate()
            return batch
        } catch {
            throw .damaged(at: offset, error)
        }
    }
}

extension RecordBatch {
    /// As ``forEachRecord(expandingTo:_:)``, for a log that is loaded.
    package func replay(_ body: (borrowing Record) -> Bool) throws(LoadFailure) {
        do throws(RecordBatchError) {
            try forEachRecord(body)
        } catch {
            throw .damaged(at: header.baseOffset, error)
        }
    }
}
