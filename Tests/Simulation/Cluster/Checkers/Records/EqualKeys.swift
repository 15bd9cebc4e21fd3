internal import Bytes
internal import ClusterReplication
internal import KafkaProtocol
internal import LogEngine
internal import Syscalls

/// RP2, TX1: a consumer of committed records builds the same table from each in-sync replica of a compacted
/// partition, however far each is compacted, and sees nothing that was aborted.
enum EqualKeys {
    /// Compares replicas that have the same stable offset; each comes with the id of its broker.
    static func check(_ replicas: [(node: Int32, replica: Replica)]) throws {
        let tables = try replicas.map {
            (node: $0.node, values: try table(of: $0.replica, $0.node))
        }
        for (one, other) in zip(tables, tables.dropFirst()) {
            let keys = Set(one.values.keys).union(other.values.keys).sorted()
            guard let key = keys.first(where: { one.values[$0] != other.values[$0] }) else {
                continue
            }
            throw Breach(
                "RP2",
                "key \(key) has \(one.values[key] ?? "no value") on node \(one.node), "
                    + "and \(other.values[key] ?? "no value") on node \(other.node)")
        }
    }

    /// The newest committed value of each key that is not deleted.
    private static func table(of replica: Replica, _ node: Int32) throws -> [String: String] {
        var request = ReadRequest()
        (request.isolation, request.allowsFollower) = (.readCommitted, true)
        var table: [String: String] = [:]
        var position = Offset.zero
        while true {
            let result = replica.read(at: position, request)
            if let error = result.error { throw Breach("RP2", "node \(node) says \(error)") }
            guard let slice = result.slice, slice.count > 0 else { return table }
            let bytes = try slice.file.bytes(in: slice.offset..<slice.offset + slice.count)
            var view = CommittedView(result.aborted)
            var place = 0
            while place < bytes.count {
                let batch = try RecordBatch(
                    atFrontOf: unsafe bytes.span.bytes.extracting(place..<bytes.count))
                let header = batch.header
                if view.shows(header, isAbort: header.recordCount > 0) {
                    try enter(batch, into: &table, of: node)
                }
                (place, position) = (place + header.byteCount, header.nextOffset)
            }
        }
    }

    private static func enter(
        _ batch: borrowing RecordBatch, into table: inout [String: String], of node: Int32
    ) throws {
        var changes: [(key: String, value: String?)] = []
        try batch.forEachRecord { record in
            guard let key = record.key else { return true }
            var value: String?
            if let bytes = record.value { value = text(bytes) }
            changes.append((text(key), value))
            return true
        }
        let offset = batch.header.baseOffset
        for (key, value) in changes {
            try hold(
                "TX1", value != SimulatedKeyWriter.abortedValue,
                "node \(node) serves the aborted record at \(offset) as committed")
            table[key] = value
        }
    }

    private static func text(_ bytes: RawSpan) -> String {
        unsafe bytes.withUnsafeBytes { unsafe String(decoding: $0, as: UTF8.self) }
    }
}
