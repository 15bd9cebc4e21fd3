import Syscalls
import Testing

@testable import Iceberg

struct TableFormatTests {
    /// Its log has one object: the number of the commit, and whether it has seen all before.
    private struct Numbering: TableFormat {
        let name: String = "numbering"

        func objects(for commit: FormatCommit, state: inout String?) -> [FormatObject] {
            let number = state.flatMap { Int($0) } ?? 0
            state = String(number + 1)
            return [
                FormatObject(name: "log/\(number)", bytes: [commit.hasSeenAll ? 1 : 0]),
                FormatObject(name: "log/\(number - 1)", bytes: nil),
            ]
        }
    }

    private func log(of table: SampleTable) -> [String: [UInt8]] {
        table.store.objects.withLock { $0.filter { $0.key.hasPrefix("t/log/") } }
    }

    @Test func `objects get their names only when the commit is published`() throws {
        var table = try SampleTable()
        let commit = try table.folder.commit(
            TableChange(), to: table.metadata, formats: [Numbering()], at: Timestamp(rawValue: 1),
            id: table.newId())
        #expect(log(of: table) == [:])
        try table.folder.publish(table.folder.load(commit.key))
        #expect(log(of: table) == ["t/log/0": [0]])
    }

    @Test func `a format keeps its state, and learns that it has missed commits`() throws {
        var table = try SampleTable()
        var logs: [[String: [UInt8]]] = []
        for isOn in [true, true, false, true] {
            table.formats = isOn ? [Numbering()] : []
            try table.append()
            logs.append(log(of: table))
        }
        let expected: [[String: [UInt8]]] = [
            ["t/log/0": [0]], ["t/log/1": [1]], ["t/log/1": [1]], ["t/log/2": [0]],
        ]
        #expect(logs == expected)
        #expect(table.store.keys.count { $0.contains("publication") } == 1)
    }
}
