import ClusterBroker
import Iceberg
import ObjectStorage
import Parquet
import Spooling

extension NewFiles {
    /// Uploads a new delete file for a data file, in Iceberg's format and, unless the table is outside, in Delta's.
    ///
    /// It replaces the data file's present delete file.
    func upload(_ deleted: DeletionVector, of file: UpsertFile, in table: TableMetadata)
        throws(LakeError) -> DeleteFile
    {
        let vector = deleted.deltaFile
        var deletes = DeleteFile(
            id: lake.context.newID(), of: file.data, in: table, count: deleted.count,
            deltaFile: vector,
            since: file.deletes?.since ?? lake.broker.wallTime)
        let body: any ObjectBody
        if deletes.isPuffin {
            body = deletes.puffin(of: vector)
        } else {
            body = try parquet(of: deleted, path: Array(deletes.target.utf8))
        }
        deletes.entry.byteCount = Int64(body.count)
        try put(deletes.entry.name, body)
        if folder.externalParent == nil { try put(deletes.vectorName, vector) }
        return deletes
    }

    private func parquet(of deleted: DeletionVector, path: [UInt8]) throws(LakeError) -> SpooledFile
    {
        let file = newFile(DeleteFile.fields)
        var next = 0
        while let position = deleted.first(from: next) {
            unsafe file.rows.append(path.span.bytes, to: 0)
            file.rows.append(Int64(position), to: 1)
            file.rows.endRow()
            if file.rows.byteCount >= rowBytes / 2 { try file.endRowGroup(keepingMemory: true) }
            next = position + 1
        }
        return try file.finish().body
    }
}
