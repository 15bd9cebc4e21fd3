import Bytes
import Testing

@testable import Iceberg
@testable import LakeFormats

@Suite struct LogEntryTests {
    private func next(
        after state: inout String?, offsets: [Int64]? = [1], hasSeenAll: Bool = true
    ) throws -> LogEntry? {
        let table = try SampleTable()
        let commit = FormatCommit(
            folder: table.folder, table: table.metadata, change: TableChange(offsets: offsets),
            hasSeenAll: hasSeenAll, id: .zero)
        return try LogEntry.next(for: commit, first: 0, state: &state)
    }

    private static func checkpoints(_ range: ClosedRange<Int>) -> String {
        range.map { String($0 * 100) }.joined(separator: " ")
    }

    static let steps: [(before: String?, after: String, entry: String)] = [
        (nil, "0 2 0", "0 fresh checkpoint columns 0..<0"), ("7 2 0", "8 2 0", "8 0..<0"),
        ("7 1 0", "8 2 0", "8 columns 0..<0"), ("99 2 0", "100 2 0 100", "100 checkpoint 0..<0"),
        (
            "1099 2 " + checkpoints(0...10), "1100 2 " + checkpoints(1...11),
            "1100 checkpoint 0..<100"
        ),
    ]

    @Test(arguments: steps)
    func `every 100th entry is a checkpoint, and 1,000 entries stay`(
        before: String?, after: String, entry: String
    ) throws {
        var state = before
        let found = try #require(try next(after: &state))
        let marks = zip(
            [found.isFresh, found.isCheckpoint, found.hasNewColumns],
            ["fresh ", "checkpoint ", "columns "])
        let told = "\(found.version) " + marks.filter(\.0).map(\.1).joined() + "\(found.trimmed)"
        #expect([state, told] == [after, entry])
    }

    @Test func `a log that has missed commits begins anew behind a gap`() throws {
        var state: String? = "107 2 0 100"
        let entry = try #require(try next(after: &state, hasSeenAll: false))
        #expect(entry.version == 109)
        #expect(entry.isFresh)
        #expect(entry.trimmed == 0..<108)
    }

    @Test func `a commit of properties alone makes no entry`() throws {
        var state: String? = "7 2 0"
        let entry = try next(after: &state, offsets: nil)
        #expect(entry == nil)
        #expect(state == "7 2 0")
    }

    @Test(arguments: [
        "", "7 2", "x 2 0", "7 2 9", "7 2 5 0", "99999 2 0", "\(Int.max) 2 \(Int.max)",
    ])
    func `a damaged state is an error`(text: String) {
        var state: String? = text
        #expect(throws: TableError.self) { try next(after: &state) }
    }
}
