package import Parquet

/// Adjacent data files of one partition value that should be merged into one.
///
/// Frequent commits make many small files, which slow down queries. Merging everything each time would
/// rewrite the same rows again and again. So files merge in tiers: `fanIn` files of similar size become
/// one, which is merged again only with others of its own size. A row is thus rewritten about once for
/// each eightfold growth. When a partition value gets no more rows, its remaining files merge
/// regardless of tier.
package struct FileMerge: Equatable, Sendable {
    /// The maximum total size of the files in one merge.
    static let maxBytes: Int64 = 256 << 20
    /// How many files of similar size merge.
    static let fanIn: Int = 8
    /// A partition value is quiet when so many commits have passed without a row for it.
    static let quietCommitCount: Int64 = 64

    /// The files to merge, the oldest first; a single file is rewritten to drop deleted rows or to fill in defaults.
    package let files: [DataFile]
    /// The delete files of ``files``.
    package var deletes: [DeleteFile] = []

    /// Describes the merged file, which a commit adds in place of ``files``.
    package func result(named name: String, summary: FileSummary) -> DataFile {
        var file = DataFile(
            name: name, specId: files[0].specId, partition: files[0].partition, summary: summary)
        // The merged file takes the sequence number of its newest input, so that it keeps that place in the order.
        file.sequenceNumber = files.last?.sequenceNumber
        return file
    }

    /// Plans the merges among the files of one partition value, which are given oldest first.
    ///
    /// The files are divided into bands. A band ends with the last file that has at least a fifth of
    /// the rows of the largest remaining file. Files merge only within their band, so fewer than eight
    /// stay in each of a few bands, whatever their sizes. Similarity is measured in rows, because the
    /// size of a small file is mostly its footer.
    static func merges(of files: [DataFile], isQuiet: Bool) -> [FileMerge] {
        // One late row must not cause a large file to be rewritten.
        let largest: Int64 = files.map(\.byteCount).max() ?? 0
        if isQuiet, largest <= max(1 << 20, (files.byteCount - largest) * Int64(fanIn)) {
            return runs(of: files[...], upTo: 8 * fanIn, takesRest: true)
        }
        var merges: [FileMerge] = []
        var rest: ArraySlice<DataFile> = files[...]
        while let maxRowCount = rest.map(\.rowCount).max(),
            let end = rest.lastIndex(where: { $0.rowCount >= maxRowCount / 5 })
        {
            merges += runs(of: rest[...end], upTo: fanIn, takesRest: false)
            rest = rest[(end + 1)...]
        }
        return merges
    }

    /// Splits files into merges of `count` files, or fewer at `maxBytes`; an incomplete last one needs `takesRest`.
    private static func runs(of files: ArraySlice<DataFile>, upTo count: Int, takesRest: Bool)
        -> [FileMerge]
    {
        var runs: [[DataFile]] = [[]]
        for file in files {
            if runs[runs.count - 1].byteCount + file.byteCount > maxBytes {
                runs.append([])
            }
            runs[runs.count - 1].append(file)
            if runs[runs.count - 1].count == count { runs.append([]) }
        }
        return runs.dropLast(takesRest ? 0 : 1).filter { $0.count > 1 }.map { FileMerge(files: $0) }
    }
}

extension TableFolder {
    /// The maximum number of files that a plan considers, the newest first.
    ///
    /// The time and the memory of planning therefore do not grow with the table.
    private static let maxPlannedFiles: Int = 10_000

    /// Returns a merge of its own for each file that `isChosen` takes.
    package func rewrites(in table: TableMetadata, where isChosen: (DataFile) -> Bool)
        throws(TableError) -> [FileMerge]
    {
        let deletes = try deleteFiles(of: table)
        var merges: [FileMerge] = []
        for manifest in try manifests(of: table.currentSnapshot, in: table) where manifest.hasData {
            var reader = try open(manifest, in: table)
            while var entry = try reader.next() {
                guard entry.status != .deleted, isChosen(entry.file) else { continue }
                entry.file.columns = []
                let own: DeleteFile? = deletes[table.url(of: entry.file.name)]
                merges.append(FileMerge(files: [entry.file], deletes: own.map { [$0] } ?? []))
            }
        }
        return merges
    }

    /// The merges that are due, the smallest first.
    ///
    /// They share no file.
    ///
    /// Their results may be due in turn. The files with the names `excluded` stay as they are.
    package func dueMerges(in table: TableMetadata, without excluded: Set<String> = [])
        throws(TableError) -> [FileMerge]
    {
        let manifests = try manifests(of: table.currentSnapshot, in: table)
        var groups: [[Bound?]: [DataFile]] = [:]
        var seen: Int = 0
        for manifest in manifests where manifest.hasData && manifest.liveFileCount > 0 {
            guard seen < Self.maxPlannedFiles else { break }
            guard var reader = try openIfKnown(manifest, in: table) else { continue }
            while var entry = try reader.next() {
                seen += 1
                // Another writer's file keeps the order and the size that its writer has chosen.
                guard entry.status != .deleted,
                    entry.file.byteCount < FileMerge.maxBytes / 2,
                    entry.file.isOwn, !excluded.contains(entry.file.name)
                else { continue }
                entry.file.columns = []
                let group = entry.file.partition + [.integer(Int128(entry.file.specId))]
                groups[group, default: []].append(entry.file)
            }
        }
        var merges: [FileMerge] = []
        for group in groups.values {
            let files = group.sorted { left, right in
                (left.sequenceNumber ?? 0, right.rowCount, left.name)
                    < (right.sequenceNumber ?? 0, left.rowCount, right.name)
            }
            let age: Int64 = table.lastSequenceNumber - (files.last?.sequenceNumber ?? 0)
            merges += FileMerge.merges(of: files, isQuiet: age >= FileMerge.quietCommitCount)
        }
        return merges.sorted { left, right in
            (left.files.byteCount, left.files[0].name) < (
                right.files.byteCount, right.files[0].name
            )
        }
    }
}
