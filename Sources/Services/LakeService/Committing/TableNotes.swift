import Bytes
import ClusterMetadata
import Configuration
import Fields
import Syscalls

/// What a committer remembers of its table between rounds.
///
/// The notes only save work and make warnings; no row depends on them.
struct TableNotes: Sendable {
    /// The id for a table that does not exist yet, so that failed attempts share a folder.
    var newID: Uuid?
    /// The version whose other formats are known to be written, and the settings that it follows.
    var version: Int64 = 0
    var settings: LakeTableConfiguration?
    /// The next time at which a snapshot of that version expires, or its objects are due for deletion.
    var expiry: Timestamp?
    /// The revision of the deleted rows that this version has followed.
    var deletionsRevision: Int64 = 0
    /// Whether the committer is one of ``DetachedTables``, which raise an alert only while they owe a purge.
    var isResting: Bool = false
    /// When the next purge of erased rows is due.
    var purge: Timestamp?
    /// The instant of the last round; no two have the same.
    var instant = Timestamp(rawValue: 0)
    /// Why `strom.lake.partition.by` is not followed, or snapshots do not expire.
    var warning: String?
    /// See ``TableDraft/columnWarning(on:)``.
    var columnWarning: String?
    /// Whether the last round with files had many, with only a few rows in each.
    var isScattered = false
    /// How long a leader may take for its part of a round.
    var writeTimeoutMs: Int32 = Lake.firstWriteTimeoutMs

    /// Why the last plan of merges has left files out.
    var mergeWarning: String?
    /// Whether the table or a history has ``MissingDefaults``.
    var lacksDefaults: Bool = false
    /// Whether maintenance is sure to fill them in, which it does not for the files of other writers.
    var fillsDefaults: Bool = false
    /// The split fields of ``version``, and those that the last ``ColumnJoin`` has left.
    var splitFields: [SplitField] = []
    var unjoinedFields: [SplitField] = []
    /// A random number that distinguishes this committer's snapshots from those of a backup or a copy.
    var mark: UInt64

    /// The last sequence number that an external catalog has shown.
    var sequenceNumber: Int64 = 0
    /// The commits to it that have no certain outcome yet, the newest first, and the counts of those that it has taken.
    var doubtful: [DoubtfulCommit] = []
    var lateCounts = LakeCounts()

    /// By partition, the count of losses with which an operator has accepted the table.
    var settledCounts: [Int32] = []
    /// The divergence of ``version``, and the count with which an operator has accepted one.
    var divergence: Divergence?
    var settledEvents: Int64 = 0

    /// Returns the positions with the losses cleared that an operator has accepted; nil if that changes nothing.
    func settle(_ positions: [LakeTable.Position]) -> [LakeTable.Position]? {
        var settled = positions
        for (index, count) in zip(positions.indices, settledCounts)
        where positions[index].lostFrom != nil && positions[index].lossCount == count {
            settled[index].lostFrom = nil
        }
        return settled == positions ? nil : settled
    }

    /// Whether a join of these fields may give something else than the last one.
    func isJoinDue(of fields: [SplitField], on image: MetadataImage) -> Bool {
        image.joinsColumns && fields != unjoinedFields
    }

    /// The warning that the status shows for a table that is written without a failure.
    var currentProblem: String? {
        if let divergence { return divergence.reason }
        return isScattered
            ? Self.scattering : warning ?? columnWarning ?? mergeWarning
    }

    static let scattering =
        "its records change between so many partition values that each file gets only a few rows; "
        + "set a coarser strom.lake.partition.by"
}
