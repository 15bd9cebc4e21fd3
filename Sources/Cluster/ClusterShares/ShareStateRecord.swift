import Bytes
import KafkaMessages
import KafkaProtocol
import Syscalls

/// A record of `__share_group_state`, in Kafka's format.
struct ShareStateRecord: Equatable {
    enum Kind {
        /// Replaces the state.
        case snapshot
        /// Is merged into the state.
        case update
        case tombstone
    }

    let kind: Kind
    let key: SharePartitionKey
    var state: ShareState = ShareState()
    var leaderEpoch: Int32 = 0
    /// Counts the snapshots of the key.
    var snapshotEpoch: Int32 = 0

    func append(to batch: inout RecordBatchBuilder, now: Timestamp) {
        // The keys of both types have the same fields.
        let fields: ShareSnapshotKey = .init(
            groupId: key.groupID, topicId: key.topicID, partition: key.partition)
        var name = ByteWriter(capacity: 64)
        name.write(kind == .update ? ShareUpdateKey.recordType : ShareSnapshotKey.recordType)
        fields.encode(to: &name, version: 0)
        var value = ByteWriter(capacity: 64 + 20 * state.batches.count)
        switch kind {
        case .snapshot:
            var snapshot = ShareSnapshotValue(state, leaderEpoch: leaderEpoch)
            snapshot.snapshotEpoch = snapshotEpoch
            snapshot.createTimestamp = now.rawValue
            snapshot.writeTimestamp = now.rawValue
            value.writeVersioned(snapshot, version: 0)
        case .update:
            var update = ShareUpdateValue(state, leaderEpoch: leaderEpoch)
            update.snapshotEpoch = snapshotEpoch
            value.writeVersioned(update, version: 0)
        case .tombstone:
            batch.append(timestamp: now.rawValue, key: name.buffer.bytes, value: nil)
            return
        }
        batch.append(timestamp: now.rawValue, key: name.buffer.bytes, value: value.buffer.bytes)
    }
}

extension ShareStateRecord {
    /// Reads a record; nil for a type that this version does not know.
    init?(key name: RawSpan, value: RawSpan?) throws(MalformedMessage) {
        var reader = ByteReader(name, budget: ByteReader.budget(forFrameOf: name.byteCount))
        let type = reader.read(Int16.self)
        guard type == ShareSnapshotKey.recordType || type == ShareUpdateKey.recordType else {
            return nil
        }
        let parts = try ShareSnapshotKey(from: &reader, version: 0)
        key = SharePartitionKey(
            groupID: parts.groupId, topicID: parts.topicId, partition: parts.partition)
        guard let value else {
            kind = .tombstone
            return
        }
        var fields = ByteReader(value, budget: ByteReader.budget(forFrameOf: value.byteCount))
        if type == ShareSnapshotKey.recordType {
            let read = try ShareSnapshotValue(versionedFrom: &fields)
            kind = .snapshot
            state = read.state
            leaderEpoch = read.leaderEpoch
            snapshotEpoch = read.snapshotEpoch
        } else {
            let read = try ShareUpdateValue(versionedFrom: &fields)
            kind = .update
            state = read.state
            leaderEpoch = read.leaderEpoch
            snapshotEpoch = read.snapshotEpoch
        }
        state.batches.removeAll { !$0.isValid }
    }
}

/// A record of `__share_group_state` in words; nil for other bytes.
package func shareStateText(key: [UInt8], value: [UInt8]?) -> String? {
    let read: ShareStateRecord?
    if let value {
        read = try? unsafe ShareStateRecord(key: key.span.bytes, value: value.span.bytes)
    } else {
        read = try? unsafe ShareStateRecord(key: key.span.bytes, value: nil)
    }
    guard let record = read else { return nil }
    guard record.kind != .tombstone else { return "tombstone of \(record.key)" }
    let state = record.state
    let epoch = record.kind == .snapshot ? "state epoch \(state.stateEpoch), " : ""
    return
        "\(record.kind) of \(record.key): \(epoch)leader epoch \(record.leaderEpoch), start \(state.startOffset)"
        + state.batches.map {
            ", \($0.firstOffset)-\($0.lastOffset) \($0.state) (\($0.deliveryCount))"
        }.joined()
}
