import Bytes
import KafkaMessages
import KafkaProtocol
import SchemaClient
import SchemaRegistry
import ServiceToolkit
import Syscalls
import Telemetry

/// This broker's copy of the registry, which holds only committed records.
///
/// One thread at a time borrows the contents, and holds no lock meanwhile. A thread that must not wait, such as
/// an event loop, gives up if they are borrowed.
final class RegistryCopy: Sendable {
    struct Contents: Sendable {
        var registry: Registry
        var position = LogPosition()
        /// Whether it has reached the end of its log since it was last emptied.
        var isWhole = false
        /// How many changes this broker has acknowledged, and how many of those are sure to be applied.
        var changes: (acknowledged: Int, applied: Int) = (0, 0)

        /// Whether it may answer without the leader, when `_schemas` has this id.
        func isServable(of topicID: Uuid?) -> Bool {
            isWhole && position.topicId == topicID ?? .zero
                && changes.applied == changes.acknowledged
        }
    }

    /// What the metrics show.
    struct Figures: Sendable {
        var nextOffset: Int64 = 0
        var skippedRecords: Int64 = 0
        /// Whether anything was read.
        var hasTopic = false
        /// A number that rises before each change of the registry.
        var revision = 0
        /// The offset of the last record that has registered or changed a schema.
        var lastSchemaOffset: Int64 = -1
        fileprivate var memory = 0
    }

    /// Nil while they are borrowed.
    private let contents: Monitor<Contents?>
    private let noted = Lock(Figures())
    private let clusterID: String
    private let cache: SchemaCache
    private let memory: ServiceAccount
    private let log: Log

    /// Only so many skipped records are logged, so that a topic full of them floods no log; the metrics count all.
    private static let maxWarnings: Int64 = 100

    init(clusterID: String, _ cache: SchemaCache, _ memory: ServiceAccount, _ log: Log) {
        contents = Monitor(Contents(registry: Registry(clusterID: clusterID, cache: cache)))
        self.clusterID = clusterID
        self.cache = cache
        self.memory = memory
        self.log = log
    }

    var figures: Figures { noted.withLock { $0 } }
    var position: LogPosition { use { $0.position } }

    // MARK: Borrowing

    /// The schemas for another service, whose thread may wait.
    var recordSchemas: RecordSchemas {
        RecordSchemas(cache) { read in self.use { if $0.isWhole { read($0.registry) } } }
    }

    /// Borrows the contents, and waits if another thread has them for a cheap read.
    func use<Result>(_ body: (inout Contents) -> Result) -> Result {
        var borrowed = contents.wait { $0.take() }
        let result = body(&borrowed)
        giveBack(borrowed)
        return result
    }

    /// Borrows the contents, or returns nil if another thread has them.
    func useIfFree<Result>(_ body: (inout Contents) -> Result?) -> Result? {
        guard var borrowed = contents.withLock({ $0.take() }) else { return nil }
        let result = body(&borrowed)
        giveBack(borrowed)
        return result
    }

    private func giveBack(_ borrowed: consuming Contents) {
        let bytes = borrowed.registry.memory
        let position = borrowed.position
        let growth = noted.withLock { figures in
            defer { figures.memory = bytes }
            figures.nextOffset = position.nextOffset
            figures.hasTopic = position.topicId != .zero
            return bytes - figures.memory
        }
        if growth != 0 { memory.enter(growth) }
        // No second reference may outlive the lock: the next change would copy the tables.
        var moved: Contents? = consume borrowed
        contents.withLock { $0 = moved.take() }
        contents.wakeOne()
    }

    // MARK: Applying

    /// Applies a page that was read at the present position.
    ///
    /// - Returns: whether the copy has reached the page's committed end.
    /// - Throws: at a damaged batch. It is not skipped, because it may hold the highest id.
    func apply(_ page: LogPage) throws(RegistryFailure) -> Bool {
        let result = use { contents -> Result<Bool, RecordBatchError> in
            if page.isFirst { empty(&contents, for: page) }
            contents.position.purgeEnd = page.purgeEnd
            do throws(RecordBatchError) {
                try apply(batches: page.batches, to: &contents)
            } catch {
                return .failure(error)
            }
            if page.batches.isEmpty, contents.position.nextOffset < page.committedEnd {
                // Compaction has removed the rest.
                contents.position.nextOffset = page.committedEnd
                contents.position.lastEpoch = LeaderEpoch.none.rawValue
            }
            return .success(contents.position.nextOffset >= page.committedEnd)
        }
        switch result {
        case .success(let isAtEnd): return isAtEnd
        case .failure(let error):
            throw .permanent(
                .storeFailed(
                    "The batch at offset \(position.nextOffset) of _schemas is damaged: \(error)"))
        }
    }

    /// Empties the copy, because the topic does not exist.
    func empty() {
        use { if $0.position.topicId != .zero { empty(&$0, for: LogPage()) } }
    }

    private func empty(_ contents: inout Contents, for page: LogPage) {
        if contents.position.nextOffset > contents.position.startOffset {
            log.warning(
                "the topic _schemas has lost records or was deleted; the registry begins anew")
        }
        noted.withLock {
            $0.revision += 1
            $0.lastSchemaOffset = -1
        }
        let position: LogPosition = .init(
            topicId: page.topicId, startOffset: page.startOffset, nextOffset: page.startOffset,
            lastEpoch: LeaderEpoch.none.rawValue)
        contents = Contents(
            registry: Registry(clusterID: clusterID, cache: cache), position: position,
            changes: contents.changes)
    }

    private func apply(batches: [UInt8], to contents: inout Contents) throws(RecordBatchError) {
        try CommittedPage(batches: batches).forEachBatch {
            (batch, isVisible) throws(RecordBatchError) in
            let header = batch.header
            if isVisible {
                try batch.forEachRecord { record in
                    apply(
                        record, at: header.baseOffset.advanced(by: record.offsetDelta),
                        timestamp: header.timestamp(ofDelta: record.timestampDelta), to: &contents)
                    return true
                }
            }
            contents.position.nextOffset = header.nextOffset.rawValue
            contents.position.lastEpoch = header.leaderEpoch.rawValue
            return true
        }
    }

    private func apply(
        _ record: borrowing Record, at offset: Offset, timestamp: Int64, to contents: inout Contents
    ) {
        guard offset.rawValue >= contents.position.nextOffset else { return }
        contents.position.nextOffset = offset.rawValue + 1
        noted.withLock { $0.revision += 1 }
        let copied = RegistryRecord(
            key: record.key?.array ?? [], value: record.value?.array, timestamp: timestamp
        )
        if copied.value != nil, copied.key.starts(with: #"{"keytype":"SCHEMA""#.utf8) {
            noted.withLock { $0.lastSchemaOffset = offset.rawValue }
        }
        guard let reason = contents.registry.apply(copied, at: offset.rawValue) else { return }
        let count = noted.withLock { figures in
            figures.skippedRecords += 1
            return figures.skippedRecords
        }
        guard count <= Self.maxWarnings else { return }
        log.warning("skipping a record of _schemas", ["offset": "\(offset)", "reason": reason])
    }

}
