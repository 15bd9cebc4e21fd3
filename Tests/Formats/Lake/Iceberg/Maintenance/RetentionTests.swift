import Syscalls
import Testing

@testable import Iceberg

struct RetentionTests {
    @Test func `a file is dropped when its newest row is older than the limit`() throws {
        var table = try SampleTable()
        var timeless = table.file()
        timeless.columns = []
        try table.commit(TableChange(added: [timeless]))
        let old = try table.append()
        table.now += 1
        try table.append()
        let due = try table.folder.files(
            of: table.metadata, before: Timestamp(rawValue: table.now), by: "ts")
        #expect(due.map(\.name) == [old.name])
    }
}
