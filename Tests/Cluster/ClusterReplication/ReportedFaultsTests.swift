import KafkaProtocol
import LogEngine
import Testing

@testable import ClusterReplication

@Suite struct ReportedFaultsTests {
    private let partitions = (0..<3).map {
        TopicPartition(topic: "t", partition: PartitionIndex(rawValue: $0))
    }

    @Test func `a full disk is reported once, and so is that it has room again`() {
        var reported = ReportedFaults()
        let full = partitions.map { reported.note(.full, of: $0) }
        let recovered = partitions.map { reported.note(.recovered, of: $0) }
        let again = reported.note(.full, of: partitions[1])
        #expect(full == [true, false, false])
        #expect(recovered == [true, false, false])
        #expect(again)
    }

    @Test func `the next full disk is reported, also after another trouble`() {
        var reported = ReportedFaults()
        _ = reported.note(.full, of: partitions[0])
        _ = reported.note(.uncompacted(.full), of: partitions[0])
        _ = reported.note(.recovered, of: partitions[0])
        let again = reported.note(.full, of: partitions[0])
        #expect(again)
    }

    @Test func `a failure of a log is reported for each partition`() {
        var reported = ReportedFaults()
        _ = reported.note(.full, of: partitions[0])
        let failures = partitions.map { reported.note(.outOfService(.outOfService), of: $0) }
        let recovered = partitions.map { reported.note(.recovered, of: $0) }
        #expect(failures + recovered == Array(repeating: true, count: 6))
    }

    @Test func `a partition that retention cannot shorten is reported once until it can`() {
        var reported = ReportedFaults()
        let first = reported.note(kept: Set(partitions.prefix(2)))
        let second = reported.note(kept: Set(partitions))
        let third = reported.note(kept: [])
        let fourth = reported.note(kept: [partitions[0]])
        #expect(first == Array(partitions.prefix(2)))
        #expect(second == [partitions[2]])
        #expect(third.isEmpty)
        #expect(fourth == [partitions[0]])
    }
}
