import Encoding

/// The records of a table without a primary key that are no longer rows, although its log may still have them.
///
/// It stores offsets and no filters, since a filter is personal data, and ALTER TABLE changes its meaning. The controller
/// takes only the next ``revision``, so no statement overwrites another.
///
/// A *replacement* must show its new rows and hide the old ones in one moment, but a transaction and the metadata commit
/// apart. So the old rows are stored as ``pending`` first, then the transaction commits, and then they are settled. Readers
/// of rows take none of the transaction's records while it is pending. After a crash, the log tells how it has ended.
package struct DeletedRows: Sendable, Equatable {
    /// The rows that count as deleted if a transaction commits.
    package struct Replacement: Sendable, Equatable {
        package let transactionalID: String
        package let producerID: Int64
        /// The transaction's first record in each of its partitions.
        package let firstRecords: OffsetRuns
        package let replaced: OffsetRuns

        package init(
            transactionalID: String, producerID: Int64, firstRecords: OffsetRuns,
            replaced: OffsetRuns
        ) {
            self.transactionalID = transactionalID
            self.producerID = producerID
            self.firstRecords = firstRecords
            self.replaced = replaced
        }
    }

    /// It counts all changes.
    package private(set) var revision: Int64 = 0
    /// The revision at which readers have last lost rows.
    package private(set) var shownRevision: Int64 = 0
    package private(set) var runs: OffsetRuns = OffsetRuns()
    package private(set) var pending: Replacement?
    /// The ``Replacement/firstRecords`` of the last replacement, without which a lake table does not drop the old rows.
    package private(set) var lastNewRows: OffsetRuns = OffsetRuns()
    /// The producers of the last replacements, by which a repeated call is recognized.
    package private(set) var replacers: [Int64] = []

    /// The overrides that store it have this name and a number.
    private static let prefix: String = "strom.deleted."
    /// DescribeConfigs gives the revision under this name, but only if it is asked for.
    package static let revisionName: String = "strom.deleted.revision"
    /// The level of `strom.cluster.version` from which all nodes know it.
    package static let clusterLevel: Int16 = 5
    /// A string of the metadata has at most 32,767 bytes, and Base64 adds a third.
    private static let pieceBytes: Int = 24_000
    /// Each statement writes all pieces again, and each node keeps them in memory.
    private static let maxPieces: Int = 9
    private static let maxReplacers: Int = 32

    package init() {}

    /// Returns the next revision, in which these are all deleted rows.
    package func with(_ runs: OffsetRuns) -> DeletedRows {
        var next: DeletedRows = self
        next.revision += 1
        next.shownRevision = next.revision
        next.runs = runs
        return next
    }

    /// Returns the next revision, in which further rows are deleted.
    package func adding(_ more: OffsetRuns) -> DeletedRows {
        with(OffsetRuns(runs.layers + more.layers))
    }

    /// Returns the next revision, in which a replacement is pending.
    package func preparing(_ replacement: Replacement) -> DeletedRows {
        precondition(pending == nil, "replacements commit one after the other")
        var next: DeletedRows = self
        next.revision += 1
        next.pending = replacement
        return next
    }

    /// Returns the next revision, in which the pending replacement has ended as its transaction has.
    package func settling(isCommitted: Bool) -> DeletedRows {
        guard let pending else { preconditionFailure("no replacement is pending") }
        var next: DeletedRows = self
        if isCommitted {
            next = adding(pending.replaced)
            next.lastNewRows = pending.firstRecords
            next.replacers = replacers.suffix(Self.maxReplacers - 1) + [pending.producerID]
        } else {
            next.revision += 1
        }
        next.pending = nil
        return next
    }

    /// Drops the runs that end before the offset from which a partition may still have their rows.
    package mutating func forget(before start: (_ partition: Int32) -> Int64) {
        runs = OffsetRuns(
            runs.layers.map { layer in
                let first: Int64 = start(layer.partition)
                var kept: OffsetRuns.Layer = layer
                kept.offsets = RangeSet(layer.offsets.ranges.filter { $0.upperBound >= first })
                return kept
            })
    }

    /// Returns it with another leader epoch for each layer of runs.
    package func withEpochs(_ epoch: (OffsetRuns.Layer) -> Int32) -> DeletedRows {
        func changed(_ runs: OffsetRuns) -> OffsetRuns {
            OffsetRuns(
                runs.layers.map {
                    OffsetRuns.Layer(
                        partition: $0.partition, epoch: epoch($0), lossCount: $0.lossCount,
                        $0.offsets)
                })
        }
        var new: DeletedRows = self
        new.runs = changed(runs)
        new.pending = pending.map {
            Replacement(
                transactionalID: $0.transactionalID, producerID: $0.producerID,
                firstRecords: changed($0.firstRecords), replaced: changed($0.replaced))
        }
        return new
    }

    /// Whether a statement may store it; the last piece stays free for greater epochs, and for settling.
    package var fits: Bool { bytes.count <= (Self.maxPieces - 1) * Self.pieceBytes }

    /// Whether ``overrides`` hold all of it.
    package var isStorable: Bool { bytes.count <= Self.maxPieces * Self.pieceBytes }

    /// Its stored form.
    package var bytes: [UInt8] {
        var bytes: [UInt8] = []
        for number in [revision, shownRevision, Int64(replacers.count)] + replacers {
            bytes.append(varint: number)
        }
        bytes += runs.bytes + lastNewRows.bytes
        guard let pending else { return bytes }
        bytes.append(varint: pending.producerID)
        return bytes + pending.firstRecords.bytes + pending.replaced.bytes
            + pending.transactionalID.utf8
    }

    /// Reads ``bytes``; nil if they are not valid.
    package init?(bytes: [UInt8]) {
        var rest: ArraySlice<UInt8> = bytes[...]
        guard let revision = rest.popVarint(), revision < .max, let shown = rest.popVarint(),
            let count = rest.popVarint(), count <= Self.maxReplacers
        else { return nil }
        replacers = (0..<count).compactMap { _ in rest.popVarint() }
        guard let runs = OffsetRuns(reading: &rest), let last = OffsetRuns(reading: &rest) else {
            return nil
        }
        (self.revision, shownRevision, self.runs, lastNewRows) = (revision, shown, runs, last)
        guard !rest.isEmpty else { return }
        guard let producerID = rest.popVarint(), let first = OffsetRuns(reading: &rest),
            let replaced = OffsetRuns(reading: &rest), !first.isEmpty
        else { return nil }
        pending = Replacement(
            transactionalID: String(decoding: rest, as: UTF8.self), producerID: producerID,
            firstRecords: first, replaced: replaced)
    }

    /// The overrides that store it; a nil value removes one.
    package var overrides: [(name: String, value: String?)] {
        let all: [UInt8] = bytes
        return (0..<Self.maxPieces).map { index in
            let piece: ArraySlice<UInt8> = all.dropFirst(index * Self.pieceBytes).prefix(
                Self.pieceBytes)
            return ("\(Self.prefix)\(index)", piece.isEmpty ? nil : Base64.text(Array(piece)))
        }
    }

    /// Reads ``overrides``; nil if there are none, or while a batch of the metadata has replaced only some of them.
    package init?(overrides: [String: String]) {
        guard overrides[Self.prefix + "0"] != nil else { return nil }
        self.init(
            bytes: (0..<Self.maxPieces).flatMap {
                Base64.bytes(overrides["\(Self.prefix)\($0)"] ?? "") ?? []
            })
    }
}
