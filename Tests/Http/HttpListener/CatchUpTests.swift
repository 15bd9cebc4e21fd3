import ClusterMetadata
import KafkaProtocol
import Testing

@testable import HttpListener

@Suite struct CatchUpTests {
    /// Each set of `inSync` stands for a partition on the nodes 1 to 3, and begins with its leader.
    private func awaited(
        _ probe: inout CatchUp, _ inSync: [[Int32]], live: Set<Int32> = [1, 2, 3],
        silent: Set<Int32> = []
    ) -> Int {
        let partitions = inSync.map { isr in
            PartitionImage(
                replicas: [1, 2, 3], isr: isr, leader: isr.first ?? -1, leaderEpoch: .none,
                partitionEpoch: 0, directories: [])
        }
        return probe.awaitedReplicas(of: partitions, live: live, silent: silent)
    }

    @Test func `a broker that has started is awaited, whoever else is behind`() {
        var probe = CatchUp(node: 1)
        let counts = [
            awaited(&probe, [[2, 3], [3, 2]]), awaited(&probe, [[2, 3, 1], [3]]),
            awaited(&probe, [[2]], live: [1, 2]), awaited(&probe, [[2, 3, 1], [3, 2, 1]]),
        ]
        #expect(counts == [2, 1, 1, 0])
    }

    @Test func `a start does not wait for a partition that nobody can copy`() {
        var probe = CatchUp(node: 1)
        let counts = [
            awaited(&probe, [[]]), awaited(&probe, [[3]], silent: [3]),
            awaited(&probe, [[3], [2, 3]], silent: [3]),
        ]
        #expect(counts == [0, 0, 1])
    }

    @Test func `a broker that alone cannot reach a leader is awaited`() {
        var probe = CatchUp(node: 1)
        let counts = [
            awaited(&probe, [[3, 2]], silent: [3]),
            awaited(&probe, [[3]], live: [1, 3], silent: [3]),
        ]
        #expect(counts == [1, 1])
    }

    @Test func `a broker that has caught up is awaited only while two others are in sync`() {
        var probe = CatchUp(node: 1)
        let counts = [
            awaited(&probe, [[3, 2, 1]]), awaited(&probe, [[3]]),
            awaited(&probe, [[3, 2], [1, 2]]),
            awaited(&probe, [[3]], live: [1, 3]), awaited(&probe, [[3, 2]]),
        ]
        #expect(counts == [0, 0, 0, 0, 1])
    }

    @Test func `of two brokers that hold each other out, exactly one is awaited`() {
        let counts = ([1, 2, 3] as [Int32]).map { node in
            var probe = CatchUp(node: node)
            _ = awaited(&probe, [[1, 2, 3]])
            return awaited(&probe, [[3, 2], [1, 2]])
        }
        #expect(counts == [0, 0, 1])
    }
}
