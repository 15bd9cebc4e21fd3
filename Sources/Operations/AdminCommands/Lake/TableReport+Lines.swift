import Administration
import Commands
import KafkaMessages
import Syscalls
import Telemetry

extension TableReport {

    /// The cells under ``headings``.
    var cells: [String] {
        [name, state, formats.joined(separator: ",").orDash]
            + [rows, files, lag, badRecords].map { $0 < 0 ? "-" : "\($0)" } + [
                bytes < 0 ? "-" : ByteCount.text(min(bytes, 1 << 59)),
                commitTimeMs < 0 ? "-" : Timestamp(rawValue: commitTimeMs).iso8601,
            ]
    }

    static let headings: [String] = [
        "TABLE", "STATE", "FORMATS", "ROWS", "FILES", "LAG", "BAD", "SIZE", "COMMITTED",
    ]

    /// What an operator should know, a line for each.
    var warnings: [String] {
        var lines: [String] = []
        if lostOffsets > 0 {
            lines.append("\(lostOffsets) offsets were deleted before the table had them")
        }
        lines += remarks
        if let lastError { lines.append(lastError) }
        return columnWarnings + lines.map { "\(name): \($0)" }
    }

    /// Why a query of one column may miss values, a line for each reason.
    var columnWarnings: [String] {
        var lines: [String] = splitFields.map {
            "one field is split over \($0.columns.joined(separator: ", ")): \($0.reason)"
        }
        if filesWithoutDefaults > 0 {
            let files: String = Count.of(Int(filesWithoutDefaults), "file")
            lines.append("the values of a new column are still missing in \(files)")
        }
        return lines.map { "\(name): \($0)" }
    }

    /// Such as `3 rows in 1 file (2.1 KiB)`.
    var contents: String {
        guard rows >= 0, files >= 0, bytes >= 0 else { return "all rows and files" }
        return "\(Count.of(Int(rows), "row")) in \(Count.of(Int(files), "file")) "
            + "(\(ByteCount.text(min(bytes, 1 << 59))))"
    }

}
