import ClusterBroker
import ClusterMetadata
import Configuration
import Fields
import Iceberg
import KafkaMessages
import KafkaProtocol
import LakeColumns
import ServiceToolkit
import Syscalls

/// What `strom lake status` shows of a table; -1 stands for what is not known.
typealias TableStatus = AskLakeResponse.Tables

extension TableStatus {
    /// Creates the status of a table from the image alone.
    ///
    /// | state | the table |
    /// |---|---|
    /// | `new` | has no commit yet |
    /// | `active` | gets the records of its topic |
    /// | `off` | has a topic without `strom.lake` |
    /// | `ended` | has lost its topic |
    /// | `inherited` | came with a restore, and is only read |
    /// | `dropped` | is being deleted |
    init(_ table: LakeTable, in image: MetadataImage) {
        let source = table.state == .active ? image.topics[table.topicID] : nil
        self = source.map { TableStatus(new: $0, in: image) } ?? TableStatus()
        state =
            switch table.state {
            case .active: source == nil ? "ended" : formats.isEmpty ? "off" : "active"
            case .inherited: "inherited"
            case .dropped: "dropped"
            }
        name = table.name
        topic = table.topicName
        location = table.pointer.location
        version = table.pointer.version
        outsideName = table.outsideName
        mode = table.history?.rawValue ?? table.pointer.shape.mode
        if table.history != nil { location += "/" + mode }
        hasErasures = table.pointer.erasureCount > 0
        if outsideName != nil { keepOnlyIceberg() }
        if outsideName != nil, table.history != nil {
            // Such a history is not in the external catalog, and only its metadata says where it lies.
            outsideName = nil
            location = ""
        }
        nextOffsets = table.pointer.positions.map(\.nextOffset.rawValue)
    }

    /// Creates the status of the table that a topic is about to get.
    init(new source: TopicImage, in image: MetadataImage) {
        self.init()
        name = source.name
        topic = source.name
        state = "new"
        formats = source.definition.lake?.formats ?? []
        if isFilled { committer = source.partition(0)?.leader ?? -1 }
    }

    private mutating func keepOnlyIceberg() {
        let others: [String] = formats.filter { $0 != "iceberg" }
        guard !others.isEmpty else { return }
        formats = ["iceberg"]
        remarks.append(
            "an external catalog takes only Iceberg, so \(others.joined(separator: ", ")) in strom.lake has no effect"
        )
    }

    /// Whether its topic has `strom.lake`.
    var isFilled: Bool { !formats.isEmpty }

    /// Returns the status with the lag that the leaders report, and with the figures of the table's metadata.
    func completed(
        of table: LakeTable?, _ topic: TopicImage?, currentProblem: String?, in lake: Lake
    )
        async throws -> TableStatus
    {
        var reports: [PartitionReport]?
        if let topic, isFilled {
            reports = try await lake.listOffsets(of: topic, from: table?.pointer)
        }
        var status = self
        if table == nil, lake.store.catalog != nil { status.keepOnlyIceberg() }
        let fault = reports?.lazy.compactMap(\.fault).first
        status.lastError =
            currentProblem ?? fault?.reason ?? (isFilled ? table?.unsettledLosses : nil)
        if let reports, fault == nil {
            status.lag = reports.reduce(0) {
                $0 &+ max($1.endOffset &- max($1.nextOffset, $1.startOffset), 0)
            }
        }
        // The caller's thread must not wait for the store.
        try await lake.runner.yield()
        return table.map { status.withMetadata(of: $0, in: lake) } ?? status
    }

    private func withMetadata(of table: LakeTable, in lake: Lake) -> TableStatus {
        var status = self
        do throws(LakeError) {
            // A table that is being filled is not checked here: its committer reports foreign commits itself, and may
            // have a newer pointer by now.
            if table.state == .active, !isFilled {
                let folder = TableFolder(
                    lake.store.objects, prefix: try lake.store.prefix(of: table))
                try CommitMarkers(in: folder).check(table.pointer)
            }
            let (folder, metadata) = try lake.store.load(table)
            if location.isEmpty { status.location = metadata.location }
            if outsideName != nil, isFilled, metadata.isUpsert {
                try metadata.checkOnlyWriter()
            }
            let terms: [PartitionTerm] =
                lake.broker.image.topics[table.topicID]?.definition.lake?
                .partitioning ?? []
            status.remarks += metadata.truncatedDecimals(among: terms).map {
                "DuckDB 1.5 misses rows of a table that is partitioned by truncate of the decimal \($0)"
            }
            let snapshot = metadata.currentSnapshot
            status.rows = snapshot?.rowCount ?? 0
            status.files = snapshot?.fileCount ?? 0
            if metadata.isUpsert { status.rows -= snapshot?.deletedRowCount ?? 0 }
            status.bytes = snapshot?.byteCount ?? 0
            status.snapshots = Int32(clamping: metadata.snapshots.count)
            status.commitTimeMs = (snapshot?.time ?? metadata.updated).rawValue
            status.lastError = status.lastError ?? metadata.purgeWarning(at: lake.broker.wallTime)
            status.badRecords = metadata[.badRecords]
            status.lostOffsets = metadata[.lostOffsets]
            if let columns = try TableColumns(of: metadata) {
                let divergence = Divergence(
                    of: metadata, columns, partitionCount: nextOffsets.count)
                status.maySplitKeys = metadata.isUpsert && divergence?.maySplitKeys == true
                status.splitFields = columns.splitFields.map {
                    SplitFields($0, because: metadata.splitReason)
                }
            }
            do throws(TableError) {
                let rewrites = try MissingDefaults(of: metadata).rewrites(of: metadata, in: folder)
                status.filesWithoutDefaults = Int64(rewrites.count)
            } catch {
                throw LakeError(error)
            }
        } catch {
            status.lastError = lastError ?? error.reason
        }
        return status
    }
}

extension TableStatus.SplitFields {
    fileprivate init(_ field: SplitField, because obstacle: String?) {
        self.init()
        columns = field.columns
        let cause: String =
            obstacle.map { $0.isEmpty ? "it has had types that cannot share a column" : $0 }
            ?? "its columns are joined only at feature level 5"
        reason = "\(cause); read \(SplitField.expression(joining: columns))"
    }
}

extension AskLakeResponse {
    /// Lists all tables by name, from the image alone and without their offsets.
    init(listing image: MetadataImage) {
        self.init()
        guard image.hasLake else { return }
        let new = image.topics.all.filter {
            image.lakeTables[topic: $0.id] == nil && $0.definition.lake != nil
        }
        tables =
            image.lakeTables.all.flatMap { $0.views }.map { TableStatus($0, in: image) }
            + new.map { TableStatus(new: $0, in: image) }
        tables.sort { $0.name < $1.name }
        for index in tables.indices { tables[index].nextOffsets = [] }
    }
}
