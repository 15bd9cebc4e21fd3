import KafkaMessages
import Testing

@testable import AdminCommands
@testable import Commands

struct QuorumOutputTests {
    /// Node 2 leads at offset 100, node 1 is ten records and three seconds behind, and node 3 has never fetched.
    private func quorum(voters: [Int32]) -> QuorumOutput {
        var quorum = DescribeQuorumResponse.Topics.Partitions()
        quorum.leaderId = 2
        quorum.leaderEpoch = 7
        quorum.highWatermark = 90
        for id in voters {
            var voter = DescribeQuorumResponse.Topics.Partitions.CurrentVoters()
            voter.replicaId = id
            voter.logEndOffset = [90, 100, -1][Int(id) - 1]
            voter.lastFetchTimestamp = [2000, 5000, -1][Int(id) - 1]
            voter.lastCaughtUpTimestamp = voter.lastFetchTimestamp
            quorum.currentVoters.append(voter)
        }
        return QuorumOutput(quorum, [])
    }

    @Test func `the status names the lag of the voter that is furthest behind`() {
        #expect(
            quorum(voters: [1, 2]).status(cluster: "c").suffix(4) == [
                "MaxFollowerLag:         10", "MaxFollowerLagTimeMs:   3000",
                #"CurrentVoters:          [{"id": 1}, {"id": 2}]"#, "CurrentObservers:       []",
            ])
        #expect(quorum(voters: [1, 2, 3]).status(cluster: "c")[5] == "MaxFollowerLagTimeMs:   -1")
    }

    @Test func `the leader has the first row, also if it votes no more`() {
        func column(_ place: Int, of voters: [Int32]) -> [String] {
            quorum(voters: voters).replication(now: 6000).map { $0[place].filter { $0 != " " } }
        }
        #expect(column(0, of: [1, 2, 3]) == ["NodeId", "2", "1", "3"])
        #expect(column(4, of: [1, 2, 3]).dropFirst() == ["1000msago", "4000msago", "-1"])
        #expect(column(6, of: [1]) == ["Status", "Leader", "Follower"])
    }
}
