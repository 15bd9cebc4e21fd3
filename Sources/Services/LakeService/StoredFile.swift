import Bytes
import Iceberg
import ObjectStorage
import Parquet

/// A data file of a table, open for reading.
struct StoredFile {
    private let key: String
    private let size: Int
    private let isForeign: Bool
    private let fetch: Fetch
    private let reader: ParquetReader

    private typealias Fetch = (Range<Int>) throws -> [UInt8]

    /// A smaller file is fetched with one request, and so are neighbouring columns of a larger one.
    private static let smallBytes = 1 << 20

    init(_ file: DataFile, in folder: TableFolder, isForeign: Bool = false) throws(LakeError) {
        let key = folder.prefix + file.name
        let size = Int(file.byteCount)
        var whole: [UInt8]?
        do throws(TableError) {
            if size <= Self.smallBytes { whole = try folder.read(file.name, byteCount: size) }
        } catch {
            throw LakeError(error)
        }
        let fetch: Fetch = { [whole] range in
            try whole?.bytes(in: range) ?? folder.store.read(key, in: range)
        }
        self.key = key
        self.size = size
        self.isForeign = isForeign
        self.fetch = fetch
        let source = Self.source(fetch, aheadUpTo: 0)
        do throws(ParquetError) {
            reader = try ParquetReader(byteCount: size, isForeign: isForeign, source: source)
        } catch {
            throw Self.fault(error, at: key, isForeign: isForeign)
        }
    }

    /// For each row group, how many rows it has and about how much memory they take.
    var rowGroups: [(rowCount: Int, byteCount: Int)] { reader.rowGroups }

    /// Appends a row group to `rows`, reading only the columns that `rows` has.
    ///
    /// `chosen` selects rows by ascending number. Such rows are copied with all columns, so the file is then read
    /// ahead.
    func read(rowGroup: Int, only chosen: [Int]? = nil, into rows: inout RowGroup)
        throws(LakeError)
    {
        let source = Self.source(fetch, aheadUpTo: chosen == nil ? 0 : size)
        do throws(ParquetError) {
            try reader.read(rowGroup: rowGroup, only: chosen, into: &rows, source: source)
        } catch {
            throw Self.fault(error, at: key, isForeign: isForeign)
        }
    }

    /// Makes a source that reads ahead up to the position `limit`, so that neighbouring columns share a request.
    private static func source(_ fetch: @escaping Fetch, aheadUpTo limit: Int)
        -> ParquetReader.Source
    {
        var start: Int = 0
        var held: [UInt8] = []
        return { range, buffer in
            if range.lowerBound < start || range.upperBound > start + held.count {
                start = range.lowerBound
                held = []
                let end: Int = max(range.upperBound, min(start + Self.smallBytes, limit))
                held = try fetch(start..<end)
            }
            let part: ArraySlice<UInt8> = held[(range.lowerBound - start)...].prefix(range.count)
            let bytes: [UInt8] = part.count == held.count ? held : Array(part)
            buffer.append(unsafe bytes.span.bytes)
        }
    }

    private static func fault(_ error: ParquetError, at key: String, isForeign: Bool) -> LakeError {
        switch error {
        case .damaged(let reason) where isForeign: .foreignForm(key, reason)
        case .damaged(let reason): LakeError(.damaged(reason), at: key)
        case .unavailable(let cause):
            LakeError(cause as? ObjectStoreError ?? .unavailable("\(cause)"), at: key)
        }
    }
}
