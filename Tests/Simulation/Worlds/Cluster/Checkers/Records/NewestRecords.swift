internal import Bytes
internal import ClusterReplication
internal import KafkaProtocol
internal import LogEngine
internal import SimulationCore
internal import StorageSimulation
internal import Syscalls

/// What a consumer of committed records keeps of a replica: the last record of each key.
struct NewestRecords {
    struct Newest: Equatable {
        let offset: Offset
        /// Nil for a tombstone.
        private(set) var value: String?
        /// The values of its headers.
        private(set) var headers: [[UInt8]?] = []

        init(_ record: borrowing Record, at offset: Offset) {
            self.offset = offset
            if let bytes = record.value { value = String(decoding: bytes.array, as: UTF8.self) }
            var found: [[UInt8]?] = []
            record.forEachHeader { found.append($0.value?.array) }
            headers = found
        }
    }

    private(set) var byKey: [String: Newest] = [:]
    /// All committed records, in their order.
    private(set) var all: [(key: String, record: Newest)] = []
    /// A record that its writer has aborted, and that the replica serves as committed.
    private(set) var aborted: Offset?

    /// Throws if the disk fails, or records are still in the tier.
    ///
    /// With `knownPartitionCount`, it gets no moved keys that a consumer of so many partitions does not get.
    init(of replica: Replica, knownPartitionCount: Int32 = 1) throws {
        var request = ReadRequest()
        request.knownPartitionCount = knownPartitionCount
        request.isolation = .readCommitted
        request.allowsFollower = true
        var position = replica.status.startOffset
        while true {
            let result = replica.read(at: position, request)
            if let error = result.awaitsTier ? .awaitsTier : result.error {
                throw Breach("RP2", "a replica of \(replica.partition) says \(error)")
            }
            guard let slice = result.slice, slice.count > 0 else { return }
            let filtered = try result.keyFilter.map {
                try FilteredBatches(slice, keeping: $0, maxBytes: slice.count)
            }
            let bytes =
                try filtered?.bytes
                ?? slice.file.bytes(in: slice.offset..<slice.offset + slice.count)
            var view = CommittedView(result.aborted)
            var place = 0
            while place < bytes.count {
                let batch = try RecordBatch(
                    atFrontOf: unsafe bytes.span.bytes.extracting(place..<bytes.count))
                let header = batch.header
                if view.shows(header, isAbort: header.recordCount > 0) { try enter(batch) }
                place = place + header.byteCount
                position = header.nextOffset
            }
        }
    }

    private mutating func enter(_ batch: borrowing RecordBatch) throws {
        let base = batch.header.baseOffset
        try batch.forEachRecord { record in
            guard let key = record.key else { return true }
            let newest = Newest(record, at: base.advanced(by: record.offsetDelta))
            if newest.value == SimulatedKeyWriter.abortedValue { aborted = newest.offset }
            all.append((String(decoding: key.array, as: UTF8.self), newest))
            byKey[all[all.count - 1].key] = newest
            return true
        }
    }
}
