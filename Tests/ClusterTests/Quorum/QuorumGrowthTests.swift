import Raft
import Testing

@testable import ClusterRaft

@Suite struct QuorumGrowthTests {
    private func key(_ id: Int32, directory: UInt64 = 0) -> ReplicaKey {
        ReplicaKey(
            id: NodeID(rawValue: id), directory: DirectoryID(high: UInt64(id), low: directory))
    }

    private func endpoints(_ id: Int32) -> [VoterEndpoint] {
        [VoterEndpoint(listener: "PLAINTEXT", host: "node\(id)", port: 9092)]
    }

    private func next(
        version: Int16 = 1, voters: [Int32], followers: [ReplicaKey], nodes: [Int32]
    ) -> RaftRequest? {
        let set = VoterSet(
            voters.map { Voter(key: key($0), endpoints: endpoints($0), versions: 0...1) })
        return QuorumGrowth.next(
            of: Membership(version: version, voters: set), followers: followers,
            controllers: Dictionary(
                uniqueKeysWithValues: nodes.map { (NodeID(rawValue: $0), endpoints($0)) }))
    }

    @Test func `a single voter stays alone until there are two more nodes`() {
        #expect(next(voters: [1], followers: [], nodes: [1]) == nil)
        #expect(next(voters: [1], followers: [key(2)], nodes: [1, 2]) == nil)
        #expect(
            next(voters: [1], followers: [key(3), key(2)], nodes: [1, 2, 3])
                == .addVoter(key(2), endpoints(2), waitsForCommit: true))
    }

    @Test func `the voters become records first`() {
        #expect(
            next(version: 0, voters: [1], followers: [key(2), key(3)], nodes: [1, 2, 3])
                == .upgrade(to: 1))
    }

    @Test func `a growth that was interrupted goes on, and ends with three voters`() {
        #expect(
            next(voters: [1, 2], followers: [key(2), key(3)], nodes: [1, 2, 3])
                == .addVoter(key(3), endpoints(3), waitsForCommit: true))
        #expect(next(voters: [1, 2, 3], followers: [key(4), key(5)], nodes: [4, 5]) == nil)
    }

    @Test func `a node that is only a broker does not count`() {
        #expect(next(voters: [1], followers: [key(2), key(3)], nodes: [1, 2]) == nil)
    }
}
