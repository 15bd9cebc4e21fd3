import Iceberg

/// A table and its histories are the *members* of a draft; nil stands for the table, and a number for a history.
extension TableDraft {
    /// The metadata of the history with this index, or of the table.
    subscript(history: Int?) -> TableMetadata {
        get { history.map { histories[$0].metadata } ?? metadata }
        set {
            if let history { histories[history].metadata = newValue } else { metadata = newValue }
        }
    }

    /// The table comes first, because it has the most readers.
    var members: [Int?] { [nil] + Array(histories.indices) }

    func folder(of member: Int?) -> TableFolder { member.map { histories[$0].folder } ?? folder }

    /// Returns a merge of its own for each file that `isChosen` takes; that also gets the metadata of the file's member.
    func rewrites(where isChosen: (DataFile, TableMetadata) -> Bool) throws(TableError) -> [MergeJob
        .Piece]
    {
        var pieces: [MergeJob.Piece] = []
        for member in members {
            let table: TableMetadata = self[member]
            pieces += try folder(of: member).rewrites(in: table) { isChosen($0, table) }.map {
                ($0, member)
            }
        }
        return pieces
    }

    /// Opens a file of a merge; `rows` are those of the table.
    func open(_ file: DataFile, of piece: MergeJob.Piece, in rows: TableRows) throws(LakeError)
        -> LiveRows
    {
        guard piece.history == nil else {
            return try LiveRows(file, without: nil, in: folder(of: piece.history))
        }
        return try rows.open(
            file, without: piece.merge.deletes.first { $0.target == metadata.url(of: file.name) })
    }
}
