import Bytes
import Foundation
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterMetadata
@testable import ClusterRaft
@testable import Telemetry
@testable import ClusterFixtures

@Suite struct MetadataImage_RecordsTests {
    /// Writes a snapshot, and reads it again.
    private func reloaded(_ image: MetadataImage) throws -> MetadataImage {
        var image = image
        image.epoch = LeaderEpoch(rawValue: 1)
        let disk = SimulatedDisk(seed: 1)
        try disk.makeDirectory(MetadataLog.directory)
        try MetadataSnapshot.write(
            image, .none, end: Offset(rawValue: 100), on: disk, now: Timestamp(rawValue: 1))
        var isDamaged = false
        let snapshot = try MetadataSnapshot.load(
            clusterID: "", from: disk, brokerLog: BrokerLog(to: Logs.silent),
            noting: &isDamaged)
        return try #require(snapshot).image
    }

    @Test func `every record type of Kafka's schema has a sample`() throws {
        let schema = URL(
            filePath: "Sources/Protocol/KafkaMessages/Schema/records_kraft_metadata.txt")
        let names = try String(contentsOf: schema, encoding: .utf8).split(separator: "\n")
            .filter { $0.hasPrefix("message ") }
            .map { $0.split(separator: " ")[1] }
        #expect(Set(names.map(String.init)) == Set(MetadataSample.all.map(\.description)))
    }

    /// The log is read in the oldest versions first, then in newer ones.
    @Test(arguments: 0..<4 as Range<Int16>)
    func `each fact in each version is in the next snapshot, which makes the same image`(
        version: Int16
    ) throws {
        var image = MetadataImage(clusterID: "")
        for sample in MetadataSample.facts + MetadataSample.changes {
            let before = image.snapshot
            image.apply(try sample.record(min(version, sample.versions.upperBound)))
            let after = image.snapshot
            // There are no eligible leaders to forget in older versions.
            #expect(after != before || sample.description == "ClearElrRecord" && version < 2)
            #expect(try reloaded(image).snapshot == after, "\(sample)")
        }
    }

    @Test func `a snapshot holds a fact as it was written`() throws {
        var image = MetadataImage(clusterID: "")
        for sample in MetadataSample.facts {
            let newest = sample.versions.upperBound
            image.apply(try sample.record(newest))
            #expect(image.snapshot.contains(sample.encode(newest)), "\(sample)")
        }
    }

    @Test func `what takes a fact back leaves nothing of it`() throws {
        var image = MetadataImage(clusterID: "")
        for sample in MetadataSample.facts {
            image.apply(try sample.record(sample.versions.upperBound))
        }
        for removal in MetadataSample.removals {
            let before = image.snapshot.count
            image.apply(try removal.record(0))
            #expect(image.snapshot.count < before, "\(removal)")
        }
        // Nothing takes back producer ids that were given, or the past of a cluster.
        #expect(image.snapshot.count == 2)
    }

    @Test func `an unknown type is refused, so that no snapshot is without it`() {
        #expect(throws: MalformedMessage.self) { try MetadataRecord(reading: [1, 30, 0, 0]) }
    }
}
