/// The token that ties a journal's entries to one segment.
///
/// It is the name of a file in the log's directory, and an entry is replayed only while that file exists. So old
/// entries never reach a log that was truncated, compacted, or deleted and created again, and they follow a folder
/// that an operator moves.
struct JournalKey: Hashable, Comparable, Sendable {
    let rawValue: UInt64

    /// The file's content, which nothing reads; it keeps jobs that remove empty files from voiding the entries.
    static let notice: [UInt8] = Array(
        "Keep this file: the newest records of this log may depend on it.\n".utf8)

    private static let prefix = "strom.journal-key."

    init(rawValue: UInt64) {
        self.rawValue = rawValue
    }

    /// Nil for the name of another file.
    init?(fileName: String) {
        guard fileName.hasPrefix(Self.prefix),
            let number = UInt64(fileName.dropFirst(Self.prefix.count))
        else { return nil }
        rawValue = number
    }

    var fileName: String { "\(Self.prefix)\(rawValue)" }

    static func < (left: JournalKey, right: JournalKey) -> Bool { left.rawValue < right.rawValue }
}
