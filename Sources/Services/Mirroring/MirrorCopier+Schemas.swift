import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import SchemaFormats
import Syscalls

/// Keeps records behind their schemas; see ``SchemaWait``.
extension MirrorCopier {
    /// What is known of the source's `_schemas`.
    struct SourceSchemas {
        fileprivate var place: (leader: Int32, topicID: Uuid)?
        /// Whether `end` was asked for since the last response with records.
        var isFresh: Bool = false
        /// Nil if the source has not told.
        fileprivate var end: Offset?
    }

    private static let schemaHeaders: [[UInt8]] = RecordPart.allCases.map { Array($0.header.utf8) }

    /// Returns the size of the leading batches that need no schema which this cluster lacks.
    ///
    /// If the schemas are overdue, it reads the records, so that topics without schemas go on.
    func describedSize(
        of batches: RawSpan, endingBefore end: Offset, for copy: Copy, _ origin: Origin
    ) throws(ClientError) -> Int {
        let name: PartitionName = copy.position.partition
        guard assignment.schemasEnd >= 0, name.topic != SchemasTopic.name, !batches.isEmpty,
            var wait = originals[copy.key]?.schemas
        else { return batches.byteCount }
        let now: Instant = broker.core.clock()
        if batches.size(before: wait.described) < batches.byteCount,
            let needed = schemasEnd(origin)
        {
            wait.note(end, needs: needed, copied: Offset(rawValue: assignment.schemasEnd))
        }
        let size: Int = batches.size(before: wait.described)
        wait.note(isHeld: size == 0, at: now)
        originals[copy.key]?.schemas = wait
        // The rows of a table need its columns, although they may name no schema.
        guard wait.isOverdue(at: now), !copy.replica.configuration.definition.isCreatedTable
        else { return size }
        let page: FetchedRecords = FetchedRecords(copying: batches, of: name.topic, name.index)
        var limit: Offset = end
        _ = try page.forEachRecord { place, record in
            guard Self.mayNameSchema(record) else { return true }
            limit = place.offset
            return false
        }
        return batches.size(before: limit)
    }

    /// The end of the source's `_schemas` since the last response; nil if it is not known.
    private func schemasEnd(_ origin: Origin) -> Offset? {
        if !schemas.isFresh {
            schemas.end = try? askForSchemasEnd(origin)
            schemas.isFresh = true
            if schemas.end == nil { schemas.place = nil }
        }
        return schemas.end
    }

    /// Asks without retries, which would hold up the partitions that need no schemas.
    private func askForSchemasEnd(_ origin: Origin) throws(ClientError) -> Offset? {
        let client: KafkaClient = origin.client
        if schemas.place == nil {
            let isAbsent: Bool = try assignment.lacksSchemas { () throws(ClientError) in
                try schemasCode(at: origin)
            }
            if isAbsent { return .zero }
            guard let topic = try client.metadata(of: [SchemasTopic.name]).topics.first else {
                return nil
            }
            schemas.place = topic.partitions.first { $0.partitionIndex == 0 && $0.leaderId >= 0 }
                .map { ($0.leaderId, topic.topicId) }
        }
        guard let (leader, id) = schemas.place else { return nil }
        let name: PartitionName = PartitionName(SchemasTopic.name, 0)
        let position: FetchedBatches.Position = .init(
            name, topicID: id, offset: Offset(rawValue: assignment.schemasEnd))
        let part: FetchedBatches.Part? = try client.fetchBatches(
            [position], maxBytes: 1, at: leader
        ).parts[name]
        return part?.code == ErrorCode.none ? part?.end : nil
    }

    /// What the broker that has sent the records says of `_schemas`.
    ///
    /// Another broker's metadata may be far older. This one knows at least all topics that are older than the records' own.
    private func schemasCode(at origin: Origin) throws(ClientError) -> ErrorCode {
        let request: MetadataRequest = .init(
            topics: [.init(name: SchemasTopic.name)], allowAutoTopicCreation: false)
        return try origin.client.using(.broker(origin.leader)) { broker throws(ClientError) in
            ErrorCode(rawValue: try broker.ask(request).topics.first?.errorCode ?? 0)
        }
    }

    /// Whether its key or value begins as the id or GUID of a schema does, or a header has one.
    private static func mayNameSchema(_ record: borrowing Record) -> Bool {
        if let key = record.key, key.isFramed { return true }
        if let value = record.value, value.isFramed { return true }
        var hasHeader: Bool = false
        record.forEachHeader { header in
            if schemaHeaders.contains(header.name.array) { hasHeader = true }
        }
        return hasHeader
    }
}

extension MirrorJob.Assignment {
    /// Whether the source has no schemas to wait for; `answer` returns a broker's error code for `_schemas`.
    ///
    /// While the command lists that topic, no broker is asked, because one that lags would deny it.
    func lacksSchemas(asking answer: () throws(ClientError) -> ErrorCode) throws(ClientError)
        -> Bool
    {
        guard !topics.contains(where: { $0.name == SchemasTopic.name }) else { return false }
        let code: ErrorCode = try answer()
        // A topic that is hidden from the user is not copied either.
        return code == .unknownTopicOrPartition || code == .topicAuthorizationFailed
    }
}

extension RawSpan {
    fileprivate var isFramed: Bool { byteCount >= 5 && integer(at: 0, as: UInt8.self) <= 1 }

    /// The size of the leading batches that end before an offset.
    fileprivate func size(before end: Offset) -> Int {
        var size: Int = 0
        while size < byteCount, let header = RecordBatchHeader(self, at: size),
            header.lastOffset < end
        {
            size += header.byteCount
        }
        return size
    }
}
