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
        version: Int16 = 1, voters: [Int32], followers: [ReplicaKey], nodes: [Int32],
        racks: [Int32: String] = [:], dead: [Int32] = []
    ) -> RaftRequest? {
        let set = VoterSet(
            voters.map { Voter(key: key($0), endpoints: endpoints($0), versions: 0...1) })
        return QuorumGrowth.next(
            of: Membership(version: version, voters: set), followers: followers,
            controllers: Dictionary(
                uniqueKeysWithValues: nodes.map { (NodeID(rawValue: $0), endpoints($0)) }),
            racks: Dictionary(
                uniqueKeysWithValues: racks.map { (NodeID(rawValue: $0.key), $0.value) }),
            dead: dead.map { NodeID(rawValue: $0) })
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

    @Test func `the next voter comes from the rack with the fewest`() {
        #expect(
            next(
                voters: [1], followers: [key(2), key(3), key(4)], nodes: [2, 3, 4],
                racks: [1: "a", 2: "a", 3: "b", 4: "c"])
                == .addVoter(key(3), endpoints(3), waitsForCommit: true))
    }

    @Test func `a dead voter loses its vote only after a successor has got one`() {
        let racks: [Int32: String] = [1: "a", 2: "b", 3: "c", 4: "a", 5: "c"]
        let followers = [key(2), key(4), key(5)]
        #expect(next(voters: [1, 2, 3], followers: [key(2)], nodes: [1, 2, 3], dead: [3]) == nil)
        #expect(
            next(voters: [1, 2, 3], followers: followers, nodes: [4, 5], racks: racks, dead: [3])
                == .addVoter(key(5), endpoints(5), waitsForCommit: true))
        #expect(
            next(voters: [1, 2, 3, 5], followers: followers, nodes: [4, 5], dead: [3])
                == .removeVoter(key(3)))
        #expect(next(voters: [1, 2, 3, 5], followers: followers, nodes: [4, 5]) == nil)
    }
}
