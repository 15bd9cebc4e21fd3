import Bytes
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls

/// The page of a ``LogEngine/TierCatalog`` that the controller writes: batches as in a snapshot of the metadata.
enum MetadataPage {
    static let name = "metadata"

    static func contents(_ image: MetadataImage, now: Timestamp) -> ByteBuffer {
        var batches = MetadataBatches(epoch: image.epoch, now: now)
        image.forEachRecord { record in
            if holds(record) { batches.add(record) }
        }
        batches.closeBatch()
        return batches.bytes
    }

    static func image(in contents: RawSpan, of cluster: String) -> MetadataImage? {
        var image = MetadataImage(clusterID: cluster)
        do throws(MalformedMessage) {
            _ = try MetadataBatches.forEach(in: contents) { item in
                if case .record(let record, _, _) = item { image.apply(record) }
            }
        } catch {
            return nil
        }
        return image
    }

    /// The page has nothing of single nodes, and no secrets: no users, tokens or passwords.
    private static func holds(_ record: MetadataRecord) -> Bool {
        switch record {
        case .config(let config) where config.resourceType == ConfigResource.Kind.broker.rawValue:
            config.resourceName.isEmpty && BrokerSettings.row(config.name)?.isSensitive == false
        case .config(let config): config.resourceName != ConfigResource.cluster.name
        case .topic, .partition, .clientQuota, .accessControlEntry, .producerIDs: true
        default: false
        }
    }
}

/// The page that the leader of a partition of `__consumer_offsets` writes: a batch with each offset, or no bytes.
enum GroupsPage {
    static let prefix = "groups-"

    static func contents(_ positions: [GroupPosition], now: Timestamp) -> ByteBuffer {
        guard !positions.isEmpty else { return ByteBuffer() }
        var batch = RecordBatchBuilder()
        for position in positions {
            CoordinatorRecord.offset(group: position.group, position.partition, position.committed)
                .append(to: &batch, now: now)
        }
        return batch.finish()
    }

    static func positions(in contents: RawSpan) -> [GroupPosition]? {
        guard !contents.isEmpty else { return [] }
        guard let batch = try? RecordBatch(atFrontOf: contents) else { return nil }
        var positions: [GroupPosition] = []
        try? batch.forEachRecord { record in
            guard let key = record.key,
                case .offset(let group, let partition, let committed?)? = try? CoordinatorRecord(
                    key: key, value: record.value)
            else { return false }
            positions.append(
                GroupPosition(group: group, partition: partition, committed: committed))
            return true
        }
        return positions.count == batch.header.recordCount ? positions : nil
    }
}

/// The page that each broker writes: topic, partition, start and high watermark of its replicas, big-endian.
enum OffsetsPage {
    static let prefix = "offsets-"

    struct Row: Sendable {
        let topicID: Uuid
        let partition: Int32
        let start: Offset
        let end: Offset
    }

    static func contents(_ rows: [Row]) -> ByteBuffer {
        var writer = ByteWriter()
        for row in rows {
            writer.write(row.topicID)
            writer.write(row.partition)
            writer.write(row.start.rawValue)
            writer.write(row.end.rawValue)
        }
        return writer.intoBuffer()
    }

    static func rows(in contents: RawSpan) -> [Row]? {
        var reader = ByteReader(contents)
        var rows: [Row] = []
        while reader.remaining > 0, !reader.failed {
            rows.append(
                Row(
                    topicID: reader.readUuid(), partition: reader.read(),
                    start: Offset(rawValue: reader.read()), end: Offset(rawValue: reader.read())))
        }
        return reader.failed ? nil : rows
    }
}
