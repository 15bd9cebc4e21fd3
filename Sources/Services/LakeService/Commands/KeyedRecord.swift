import KafkaMessages
import Spooling

/// A committed record with a key, as a leader lists it.
struct KeyedRecord {
    /// The number of `Int64` values that encode one record in a response.
    static let width: Int = 5

    let key: KeyHash
    let id: RowID
    var isTombstone: Bool
    /// It travels in a list of its own.
    var timeMs: Int64 = -1

    var numbers: [Int64] { [key.high, key.low, id.epoch, id.offset, isTombstone ? 1 : 0] }

    static func all(in report: PartitionReport) -> [KeyedRecord] {
        let numbers = report.runs
        return zip(stride(from: 0, through: numbers.count - width, by: width), report.timesMs).map {
            (at: Int, timeMs: Int64) -> KeyedRecord in
            let key = KeyHash(high: numbers[at], low: numbers[at + 1])
            let id = RowID(epoch: numbers[at + 2], offset: numbers[at + 3])
            return KeyedRecord(key: key, id: id, isTombstone: numbers[at + 4] != 0, timeMs: timeMs)
        }
    }
}
