import Bytes
import KafkaMessages
import Testing

@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct MetadataRecordTests {
    @Test(arguments: MetadataSample.all)
    func `each type has a decoder for all its versions and for no later one`(
        sample: MetadataSample
    ) throws {
        for version in sample.versions {
            let record = try sample.record(version)
            #expect("\(type(of: record.message.fields))" == sample.description)
            #expect(sample.versions.contains(record.message.version))
            #expect(try MetadataRecord(reading: record.bytes).bytes == record.bytes)
        }
        #expect(throws: MalformedMessage.self) { try sample.record(sample.versions.upperBound + 1) }
    }
}
