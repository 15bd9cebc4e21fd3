import Raft
import Testing

@testable import ClusterRaft

@Suite struct QuorumStateTests {
    private func election(directory: DirectoryID?) -> ElectionState {
        ElectionState(
            epoch: Epoch(rawValue: 5),
            vote: ReplicaKey(id: NodeID(rawValue: 2), directory: directory),
            leader: NodeID(rawValue: 3))
    }

    @Test func `an election state is read as it was written`() {
        let voted = election(directory: DirectoryID(high: 1, low: 2))
        #expect(ElectionState(json: QuorumState(voted, version: 1).json) == voted)
        #expect(
            ElectionState(json: QuorumState(voted, version: 0).json) == election(directory: nil))
        let new = ElectionState(epoch: .zero)
        for version in 0...1 as ClosedRange<Int16> {
            #expect(ElectionState(json: QuorumState(new, version: version).json) == new)
        }
    }

    @Test func `the file of an earlier build is read`() {
        let text =
            #"{"clusterId":"","leaderId":1,"leaderEpoch":7,"votedId":1,"appliedOffset":0,"#
            + #""currentVoters":[{"voterId":1}],"data_version":0}"#
        let state = ElectionState(json: text)
        #expect(state?.epoch == Epoch(rawValue: 7))
        #expect(state?.leader == NodeID(rawValue: 1))
        #expect(state?.vote == ReplicaKey(id: NodeID(rawValue: 1), directory: nil))
    }

    @Test func `the bytes are those that Kafka reads`() {
        let voted = election(directory: DirectoryID(high: 0, low: 1))
        let common = #""leaderId":3,"leaderEpoch":5,"votedId":2,"#
        #expect(
            QuorumState(voted, version: 0).json
                == #"{"clusterId":"",\#(common)"appliedOffset":0,"currentVoters":[],"data_version":0}"#
        )
        #expect(
            QuorumState(voted, version: 1).json
                == #"{\#(common)"votedDirectoryId":"AAAAAAAAAAAAAAAAAAAAAQ","data_version":1}"#)
    }

    @Test func `a file that ends before the vote is damaged, and not one without a vote`() {
        #expect(ElectionState(json: #"{"leaderId":1,"leaderEpoch":7,"vot"#) == nil)
    }

    @Test(arguments: ["", "{}", #"{"leaderId":1}"#, #"{"leaderId":1,"leaderEpoch":-4}"#])
    func `a damaged file says nothing`(_ text: String) {
        #expect(ElectionState(json: text) == nil)
    }
}
