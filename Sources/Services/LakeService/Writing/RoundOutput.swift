import Iceberg
import KafkaProtocol
import LakeColumns

/// What a ``WriteJob`` makes of records: ``RoundFiles`` appends them, and ``UpsertFiles`` replaces rows.
///
/// A method that returns whether it has done a step is called until it has done none.
protocol RoundOutput: AnyObject {
    /// Does a step that must come before the first record of a partition.
    func prepare(_ partition: Int32) throws(LakeError) -> Bool
    /// Adds a record for which the writer is prepared.
    ///
    /// - Returns: whether it could be decoded; nil if it must wait for another round.
    func append(_ record: borrowing Record, at place: RowOrigin, with writer: inout RowWriter)
        -> Bool?
    /// Does a step that must come after the last record of a partition.
    func settle() throws(LakeError) -> Bool
    /// Does a step towards storing the next file, after the last partition.
    func uploadNext() throws(LakeError) -> Bool
    /// Reports the size of the buffers to the memory ledger.
    func noteMemory()

    /// Whether the files are as large as those of one round should be.
    var isFull: Bool { get }
    /// An error that has ruined all files of the round.
    var fault: LakeError? { get }
    var uploaded: [DataFile] { get }
    /// The files that leave the table.
    var removed: [DataFile] { get }
}
