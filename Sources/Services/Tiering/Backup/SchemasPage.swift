import Bytes
import ClusterCoordination
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
import Syscalls

/// The page that the leader of `_schemas` writes: the last committed record of each key, tombstones included.
///
/// It has the topic's id and committed end, and then each record's offset, key and value. Sizes have 4 bytes, and -1
/// is a tombstone's; all is big-endian.
struct SchemasPage: Sendable {
    struct Entry: Sendable {
        let offset: Offset
        let key: [UInt8]
        let value: [UInt8]?
    }

    static let name = "schemas"
    /// The limit on the total size of the keys' last records; a larger topic gets no page.
    static let maxBytes = 128 << 20

    let topicID: Uuid
    let end: Offset
    /// Whether the topic does not fit; such a page has no records, and must not be stored.
    private(set) var isTooLarge: Bool = false
    /// In the order of their offsets.
    private var entries: [Entry] = []

    /// Reads a leader's log; nil if a part of it is not at hand.
    init?(of replica: Replica) throws(LoadFailure) {
        let status = replica.status
        var next = status.startOffset
        var request = ReadRequest()
        request.maxBytes = 1 << 20
        var newest: [[UInt8]: Entry] = [:]
        var byteCount = 0
        while next < status.highWatermark, byteCount < Self.maxBytes {
            let result = replica.read(at: next, request)
            guard result.error == nil, !result.awaitsTier else { return nil }
            guard let slice = result.slice else { break }
            next = try slice.replay(from: next) { batch throws(LoadFailure) in
                let header = batch.header
                guard !header.isControl else { return }
                try batch.replay { record in
                    let entry = Entry(
                        offset: header.baseOffset.advanced(by: record.offsetDelta),
                        key: record.key?.array ?? [], value: record.value?.array)
                    byteCount +=
                        entry.byteCount
                        - (newest.updateValue(entry, forKey: entry.key)?.byteCount ?? 0)
                    return true
                }
            }
        }
        topicID = replica.topicID
        end = max(next, status.highWatermark)
        isTooLarge = byteCount >= Self.maxBytes
        if !isTooLarge { entries = newest.values.sorted { $0.offset < $1.offset } }
    }

    /// Nil if the contents are damaged.
    init?(_ contents: RawSpan) {
        var reader = ByteReader(contents)
        topicID = reader.readUuid()
        end = Offset(rawValue: reader.read())
        while reader.remaining > 0, !reader.failed {
            let offset = Offset(rawValue: reader.read())
            let keyCount = Int(reader.read(Int32.self))
            let valueCount = Int(reader.read(Int32.self))
            let key = reader.readBytes(keyCount).array
            let value = valueCount < 0 ? nil : reader.readBytes(valueCount).array
            guard offset > entries.last?.offset ?? .none else { return nil }
            entries.append(Entry(offset: offset, key: key, value: value))
        }
        if reader.failed { return nil }
    }

    var contents: ByteBuffer {
        var writer = ByteWriter()
        writer.write(topicID)
        writer.write(end.rawValue)
        for entry in entries {
            let both = entry.key + (entry.value ?? [])
            writer.write(entry.offset.rawValue)
            writer.write(Int32(entry.key.count))
            writer.write(Int32(entry.value?.count ?? -1))
            writer.write(unsafe both.span.bytes)
        }
        return writer.intoBuffer()
    }

    /// An upper bound on the size of a batch that ``restore(to:now:)`` appends.
    var maxBatchBytes: Int {
        RecordBatchHeader.byteCount + entries.reduce(0) { max($0, $1.byteCount) }
    }

    /// Appends the records that the new leader's log lacks, at their old offsets.
    func restore(to replica: Replica, now: Timestamp) throws(ReplicaError) {
        let isMirror = replica.configuration.definition.isMirror
        for entry in entries {
            let status = replica.status
            guard entry.offset >= status.endOffset else { continue }
            var batch = RecordBatchBuilder()
            batch.header.baseOffset = status.endOffset
            batch.append(
                timestamp: now.rawValue, key: entry.key, value: entry.value,
                offsetDelta: Int32(clamping: entry.offset.rawValue - status.endOffset.rawValue))
            var buffer = ByteBuffer()
            let header = batch.finish(into: &buffer)
            var frame = buffer.mutableBytes
            if isMirror {
                try replica.append(
                    mirrored: &frame, at: 0..<header.byteCount, from: status.endOffset,
                    in: status.leaderEpoch, now: now)
            } else {
                _ = try replica.append(
                    &frame, batchAt: 0..<header.byteCount, header: header, requiredAcks: 1,
                    now: now,
                    origin: .coordinator)
            }
        }
    }

}

extension SchemasPage.Entry {
    fileprivate var byteCount: Int { 64 + key.count + (value?.count ?? 0) }
}
