import KafkaProtocol

extension LogDump {
    /// Emits all records of a batch, or a single `unreadable` line if any of them cannot be decoded.
    static func dumpRecords(
        of header: RecordBatchHeader, _ bytes: [UInt8], at position: Int,
        _ emit: (DumpLine) throws -> Void
    ) throws {
        guard let records = records(of: header, bytes) else {
            let start = RecordBatchHeader.byteCount
            return try emit(
                .unreadable(
                    position: position + start, byteCount: bytes.count - start, reason: .records))
        }
        for record in records { try emit(.record(record)) }
    }

    private static func records(of header: RecordBatchHeader, _ bytes: [UInt8]) -> [DumpedRecord]? {
        var found: [DumpedRecord] = []
        do throws(RecordBatchError) {
            let batch = try RecordBatch(atFrontOf: unsafe bytes.span.bytes)
            try batch.forEachRecord { record in
                found.append(DumpedRecord(record, of: header))
                return true
            }
        } catch {
            return nil
        }
        return found
    }
}

extension DumpedRecord {
    fileprivate init(_ record: borrowing Record, of header: RecordBatchHeader) {
        offset = header.baseOffset.advanced(by: record.offsetDelta)
        timestamp = header.timestamp(ofDelta: record.timestampDelta)
        key = record.key?.array
        value = record.value?.array
        headers = Self.headers(of: record)
        let kind: String? = header.isControl ? Self.control(key ?? []) : nil
        control = kind == "commit" && !header.hasProducerID ? "probe" : kind
    }

    private static func headers(
        of record: borrowing Record
    ) -> [(key: [UInt8], value: [UInt8]?)] {
        var headers: [(key: [UInt8], value: [UInt8]?)] = []
        record.forEachHeader { header in
            headers.append((header.name.array, header.value?.array))
        }
        return headers
    }

    /// What a control record's key says: version (2 bytes) and type (2).
    private static func control(_ key: [UInt8]) -> String {
        let type = key.count >= 4 ? Int16(truncatingIfNeeded: Int(key[2]) << 8 | Int(key[3])) : -1
        let names = [
            "abort", "commit", "leaderChange", "snapshotHeader", "snapshotFooter", "kraftVersion",
            "kraftVoters",
        ]
        return names.indices.contains(Int(type)) ? names[Int(type)] : String(type)
    }
}
