import LakeService
import ClusterBroker
import ClusterController
import ClusterMetadata
import ClusterReplication
import Iceberg
import KafkaMessages
import KafkaProtocol
import ServiceMessages
import StorageSimulation
import Testing

@testable import ClusterFixtures
@testable import ServiceFixtures

@Suite struct VerificationTests {
    /// A table with two files of three rows.
    private func lake() throws -> LakeBroker {
        let lake = try LakeBroker()
        for _ in 0..<2 {
            try lake.append(3)
            lake.pass()
        }
        return lake
    }

    @Test func `a sound table is compared with the records that the log still has`() throws {
        let lake = try lake()
        _ = try lake.world.replica("t").deleteRecords(before: Offset(rawValue: 2))
        let findings = try lake.ask(.verify).findings
        #expect([findings.files, findings.rows, findings.comparedRows] == [2, 6, 4])
        #expect(findings.problems.isEmpty)
    }

    @Test(arguments: [(4, "2 rows repeat others"), (7, "1 committed records have no row")])
    func `rows that repeat or are missing are found`(offset: Int64, problem: String) throws {
        let lake = try lake()
        try lake.append(2)
        try lake.movePointer(to: offset)
        lake.pass()
        #expect(try lake.ask(.verify).findings.problems == [problem])
    }

    @Test func `rows behind the pointer are found`() throws {
        let lake = try lake()
        try lake.movePointer(to: 4)
        try lake.alter("strom.lake", "")
        #expect(
            try lake.ask(.verify).findings.problems.last == "2 rows lie behind the table's pointer")
    }

    @Test func `a file that is gone is named`() throws {
        let lake = try lake()
        let key = try #require(lake.keys.first { $0.hasSuffix(".parquet") })
        lake.store.objects[key] = nil
        let problems = try lake.ask(.verify).findings.problems
        #expect(
            problems == [
                "\(key.dropFirst(5)): the object does not exist", "3 committed records have no row",
            ])
    }

    @Test func `retention excuses the rows that it has removed, whatever the settings are now`()
        throws
    {
        let lake = try LakeBroker(["strom.lake.retention.ms": "3600000"])
        try lake.append([[1], [2]], stepMs: 86_400_000)
        lake.pass()
        try lake.alter("strom.lake", "")
        #expect(try lake.offsets() == [0])
        #expect(try lake.ask(.verify).findings.problems.isEmpty)
        try lake.alter("strom.lake", "iceberg")
        try lake.append(2)
        try lake.movePointer(to: 3)
        lake.pass()
        #expect(try lake.ask(.verify).findings.problems == ["1 committed records have no row"])
    }
}
