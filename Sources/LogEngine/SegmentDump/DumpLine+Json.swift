internal import Encoding
internal import KafkaProtocol
import LogEngine
internal import Syscalls

/// A line as JSON, one object (docs/reference/log-dump.md).
extension DumpLine {
    package var json: String { JSON.object(members).text(escaping: .minimal) }

    private var members: [(String, JSON)] {
        switch self {
        case .file(let path, let kind, let byteCount):
            [
                ("file", .string(path)), ("kind", .string(kind.rawValue)),
                ("byteCount", JSON(byteCount)),
            ]
        case .batch(let position, let header, let isRight):
            header.members(at: position, checksumIsRight: isRight)
        case .record(let record): record.members
        case .offsetEntry(let offset, let position):
            [
                ("type", "offsetEntry"), ("offset", .int(offset.rawValue)),
                ("position", JSON(position)),
            ]
        case .timeEntry(let timestamp, let offset):
            [
                ("type", "timeEntry"), ("timestamp", .int(timestamp)),
                ("offset", .int(offset.rawValue)),
            ]
        case .abortedTransaction(let version, let transaction):
            [
                ("type", "abortedTransaction"), ("version", JSON(version)),
                ("producerId", .int(transaction.producerID.rawValue)),
                ("firstOffset", .int(transaction.firstOffset.rawValue)),
                ("lastOffset", .int(transaction.lastOffset.rawValue)),
                ("lastStableOffset", .int(transaction.lastStableOffset.rawValue)),
            ]
        case .snapshot(let format, nil): [("type", "snapshot"), ("format", .string(format))]
        case .snapshot(let format, let end?):
            [("type", "snapshot"), ("format", .string(format)), ("endOffset", .int(end.rawValue))]
        case .producer(let id, let state): state.members(of: id)
        case .endedTransaction(let transaction):
            [
                ("type", "endedTransaction"),
                ("firstOffset", .int(transaction.firstOffset.rawValue)),
                ("markerOffset", .int(transaction.markerOffset.rawValue)),
            ]
        case .epoch(let epoch, let startOffset):
            [("type", "epoch"), ("epoch", JSON(epoch)), ("startOffset", .int(startOffset))]
        case .offset(let topic, let partition, let offset):
            [
                ("type", "offset"), ("topic", .string(topic)), ("partition", JSON(partition)),
                ("offset", .int(offset)),
            ]
        case .property(let key, let value):
            [("type", "property"), ("key", .string(key)), ("value", .string(value))]
        case .text(let bytes): [("type", "text"), ("text", JSON(dumping: bytes))]
        case .zeros(let position, let byteCount):
            [("type", "zeros"), ("position", JSON(position)), ("byteCount", JSON(byteCount))]
        case .unreadable(let position, let byteCount, let reason):
            [
                ("type", "unreadable"), ("position", JSON(position)),
                ("byteCount", JSON(byteCount)),
                ("reason", .string(reason.rawValue)),
            ]
        }
    }
}

extension JSON {
    /// Bytes as a string if they are UTF-8, otherwise as Base64 in an object of its own.
    init(dumping bytes: [UInt8]?) {
        guard let bytes else {
            self = .null
            return
        }
        self =
            String(validating: bytes, as: UTF8.self).map(JSON.string)
            ?? .object([("base64", .string(Base64.text(bytes)))])
    }
}

extension DumpedRecord {
    fileprivate var members: [(String, JSON)] {
        var members: [(String, JSON)] = [
            ("type", "record"), ("offset", .int(offset.rawValue)), ("timestamp", .int(timestamp)),
        ]
        if let control { members.append(("control", .string(control))) }
        let headers = headers.map {
            JSON.object([("key", JSON(dumping: $0.key)), ("value", JSON(dumping: $0.value))])
        }
        return members + [
            ("key", JSON(dumping: key)), ("value", JSON(dumping: value)),
            ("headers", .array(headers)),
        ]
    }
}

extension ProducerState {
    fileprivate func members(of id: ProducerID) -> [(String, JSON)] {
        let known = (0..<batches.count).map { index in
            let batch = batches[index]
            return JSON.object([
                ("lastSequence", JSON(batch.lastSequence)),
                ("lastOffset", .int(batch.lastOffset.rawValue)),
                ("offsetDelta", JSON(batch.offsetDelta)),
                ("timestamp", .int(batch.timestamp.rawValue)),
            ])
        }
        return [
            ("type", "producer"), ("producerId", .int(id.rawValue)),
            ("producerEpoch", JSON(epoch.rawValue)),
            ("coordinatorEpoch", JSON(coordinatorEpoch)),
            ("transactionStart", transactionStart.map { .int($0.rawValue) } ?? .null),
            ("lastWrite", .int(lastWrite.rawValue)), ("batches", .array(known)),
        ]
    }
}

extension RecordBatchHeader {
    /// As Kafka's options write it.
    var timestampTypeName: String {
        attributes.usesLogAppendTime ? "LogAppendTime" : "CreateTime"
    }

    fileprivate func members(at position: Int, checksumIsRight: Bool) -> [(String, JSON)] {
        [
            ("type", "batch"), ("position", JSON(position)), ("byteCount", JSON(byteCount)),
            ("baseOffset", .int(baseOffset.rawValue)), ("lastOffset", .int(lastOffset.rawValue)),
            ("leaderEpoch", JSON(leaderEpoch.rawValue)), ("crc", JSON(checksum)),
            ("crcIsRight", .bool(checksumIsRight)), ("attributes", JSON(attributes.rawValue)),
            ("compression", .string(compression?.name ?? String(attributes.rawValue & 7))),
            ("timestampType", .string(timestampTypeName)),
            ("isTransactional", .bool(isTransactional)),
            ("isControl", .bool(isControl)), ("baseTimestamp", JSON(baseTimestamp)),
            ("maxTimestamp", JSON(maxTimestamp)), ("producerId", .int(producerID.rawValue)),
            ("producerEpoch", JSON(producerEpoch.rawValue)), ("baseSequence", JSON(baseSequence)),
            ("recordCount", JSON(recordCount)),
        ]
    }
}
