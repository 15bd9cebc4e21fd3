import Bytes
import Syscalls
import Testing

@testable import ClusterMetadata
@testable import ClusterReplication

@Suite struct FetchFailuresTests {
    private func verdicts(atSeconds seconds: [Int64]) -> [FetchFailures.Verdict] {
        var failures = FetchFailures()
        let key = PartitionKey(topic: .zero, partition: 0)
        let start = Instant.now()
        return seconds.map { failures.note(key, at: start.advanced(byMilliseconds: $0 * 1000)) }
    }

    @Test func `a failure that lasts ten seconds is told once`() {
        #expect(
            verdicts(atSeconds: [0, 5, 10, 11, 12]) == [
                .recent, .recent, .beginsToLast, .lasts, .lasts,
            ])
    }

    @Test func `failures with a long gap between them are separate`() {
        #expect(verdicts(atSeconds: [0, 4, 10, 14, 19]).allSatisfy { $0 == .recent })
    }
}
