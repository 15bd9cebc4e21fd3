import Encoding
import Syscalls
import Testing

@testable import Iceberg

struct SnapshotPolicyTests {
    private var table: SampleTable

    /// Five snapshots, made an hour apart; the last is half an hour old.
    init() throws {
        table = try SampleTable()
        for _ in 0..<5 {
            table.now += SampleTable.hour
            try table.append()
        }
        table.now += SampleTable.hour / 2
    }

    private func kept(from first: Int64 = 0) -> [Int64] {
        let policy = SnapshotPolicy(of: table.metadata, keepingMs: 0, from: first)
        return table.metadata.snapshots.filter {
            !policy.mayExpire($0, at: Timestamp(rawValue: table.now))
        }.map(\.sequenceNumber)
    }

    @Test mutating func `the branch comes before the table, and the table before the topic`() {
        #expect(kept() == [5])
        table.metadata.properties["history.expire.max-snapshot-age-ms"] = "7200000"
        #expect(kept() == [3, 4, 5])
        table.metadata.mainSettings["max-snapshot-age-ms"] = SampleTable.hour
        #expect(kept() == [4, 5])
        table.metadata.properties["history.expire.min-snapshots-to-keep"] = "4"
        #expect(kept() == [2, 3, 4, 5])
        #expect(kept(from: 4) == [4, 5])
    }

    @Test(arguments: ["a week", "-1", "9223372036854775807"])
    mutating func `an age that cannot be followed keeps everything`(age: String) {
        table.metadata.properties["history.expire.max-snapshot-age-ms"] = age
        #expect(table.metadata.nextExpiry(keepingMs: 0) == nil)
    }

    @Test(arguments: [("tag", [2, 4, 5]), ("branch", [1, 2, 4, 5])] as [(String, [Int64])])
    mutating func `tags, branches and staged snapshots outlast the topic's setting`(
        type: String, expected: [Int64]
    ) {
        let ids: [Int64] = table.metadata.snapshots.map(\.id)
        let json = JSON.object([("snapshot-id", .int(ids[1])), ("type", .string(type))])
        table.metadata.references = [SnapshotReference(name: "r", json)]
        table.metadata.currentSnapshotId = ids[3]
        #expect(kept() == expected)
        #expect(kept(from: 4) == expected)
        table.now += 120 * SampleTable.hour
        #expect(kept() == [2, 4])
    }

    @Test mutating func `gc.enabled stops expiry only where the table has other writers`() {
        table.metadata.properties["gc.enabled"] = "false"
        #expect(table.metadata.nextExpiry(keepingMs: 0) != nil)
        table.metadata.fileName = nil
        #expect(table.metadata.nextExpiry(keepingMs: 0) == nil)
        #expect(table.metadata.expiryWarning != nil)
    }
}
