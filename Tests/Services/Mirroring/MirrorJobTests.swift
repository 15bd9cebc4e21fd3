import Bytes
import KafkaMessages
import KafkaProtocol
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterMetadata
@testable import Mirroring

@Suite struct MirrorJobTests {
    private let key = PartitionKey(topic: Uuid(high: 1, low: 2), partition: 3)

    private func assignment(leaseMs: Int32 = 1000) -> MirrorJob.Assignment {
        var assignment = MirrorJob.Assignment()
        assignment.leaseMs = leaseMs
        assignment.topics = [.init()]
        assignment.topics[0].topicId = key.topic
        return assignment
    }

    private func at(_ milliseconds: Int64) -> Instant {
        Instant(nanoseconds: 0).advanced(byMilliseconds: milliseconds)
    }

    @Test func `a job ends for good when its lease is not renewed`() {
        let job = MirrorJob(assignment(), at: at(0))
        #expect(job.renew(assignment(), at: at(999)) != nil)
        #expect(job.assignment(at: at(1998)) != nil)
        #expect(job.assignment(at: at(1999)) == nil)
        #expect(job.renew(assignment(), at: at(1500)) == nil)
    }

    @Test func `a lease of 0 ends a job`() {
        let job = MirrorJob(assignment(), at: at(0))
        #expect(job.renew(assignment(leaseMs: 0), at: at(5)) != nil)
        #expect(job.assignment(at: at(5)) == nil)
    }

    @Test func `bytes are reported once, and partitions while they are ordered`() throws {
        let job = MirrorJob(assignment(), at: at(0))
        job.count(70)
        job.note(key, copied: Offset(rawValue: 4), of: Offset(rawValue: 9), failure: nil)
        let first = try #require(job.renew(assignment(), at: at(1)))
        #expect(first.byteCount == 70)
        #expect(first.partitions.map { [$0.copiedOffset, $0.sourceEndOffset] } == [[4, 9]])
        var none = assignment()
        none.topics = []
        let second = try #require(job.renew(none, at: at(2)))
        #expect(second.byteCount == 0)
        #expect(second.partitions.isEmpty)
    }
}
