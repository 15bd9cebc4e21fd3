import Bytes
import KafkaMessages
import Testing

@testable import Administration

struct ClusterOverviewTests {
    private static let now: Int64 = 1_700_000_000_000

    /// A copy of the metadata log that last asked for records `ago` milliseconds before now; nil for never.
    private struct Copy {
        let node: Int32
        var end: Int64 = 100
        var ago: Int64? = 10
        var behindFor: Int64 = 0
        var directory: UInt64 = 1
    }

    private func overview(
        voters: [Copy], observers: [Copy] = [], fenced: Set<Int32> = [],
        partitions: [(replicas: [Int32], inSync: [Int32], leader: Int32)] = [],
        minimum: (count: Int, isOfTopic: Bool)? = nil, alerts: [DescribeNodeResponse] = [],
        reached: Set<Int32>? = nil
    ) -> ClusterOverview {
        var quorum = ClusterOverview.Quorum()
        quorum.leaderId = 1
        quorum.leaderEpoch = 7
        quorum.currentVoters = voters.map { copy in
            var voter = ClusterOverview.Quorum.CurrentVoters()
            voter.replicaId = copy.node
            voter.replicaDirectoryId = Uuid(high: 0, low: copy.directory)
            voter.logEndOffset = copy.end
            voter.lastFetchTimestamp = copy.ago.map { Self.now - $0 } ?? -1
            voter.lastCaughtUpTimestamp = copy.ago == nil ? -1 : Self.now - copy.behindFor
            if copy.node == 1 { voter.lastFetchTimestamp = Self.now }
            return voter
        }
        quorum.observers = observers.map { copy in
            var observer = ClusterOverview.Quorum.Observers()
            observer.replicaId = copy.node
            observer.replicaDirectoryId = Uuid(high: 0, low: copy.directory)
            observer.logEndOffset = copy.end
            observer.lastFetchTimestamp = copy.ago.map { Self.now - $0 } ?? -1
            observer.lastCaughtUpTimestamp = Self.now - copy.behindFor
            return observer
        }
        return ClusterOverview(
            cluster(Set((voters + observers).map(\.node)), fenced: fenced), metadata(partitions),
            (quorum, []), reached: reached, minimums: minimum.map { ["t": $0] } ?? [:],
            alerts: alerts)
    }

    private func cluster(_ ids: Set<Int32>, fenced: Set<Int32>) -> DescribeClusterResponse {
        var cluster = DescribeClusterResponse()
        cluster.brokers = ids.map { id in
            var broker = DescribeClusterResponse.Brokers()
            broker.brokerId = id
            broker.host = "node\(id)"
            broker.port = 9092
            broker.isFenced = fenced.contains(id)
            return broker
        }
        return cluster
    }

    private func metadata(
        _ partitions: [(replicas: [Int32], inSync: [Int32], leader: Int32)]
    ) -> MetadataResponse {
        var topic = MetadataResponse.Topics()
        topic.name = "t"
        topic.partitions = partitions.enumerated().map { index, given in
            var partition = MetadataResponse.Topics.Partitions()
            partition.partitionIndex = Int32(index)
            partition.replicaNodes = given.replicas
            partition.isrNodes = given.inSync
            partition.leaderId = given.leader
            return partition
        }
        var metadata = MetadataResponse()
        metadata.topics = [topic]
        return metadata
    }

    /// The alerts of nodes that get no answer from these brokers.
    private func silences(_ silent: [Int32: [Int32]]) -> [DescribeNodeResponse] {
        silent.map { node, brokers in
            var kind = DescribeNodeResponse.Kinds(name: "brokenLink", count: Int32(brokers.count))
            kind.alerts = brokers.map { .init(subject: "\($0)") }
            var told = DescribeNodeResponse(nodeId: node)
            told.kinds = [kind]
            return told
        }
    }

    private func restarts(_ overview: ClusterOverview) -> [String] {
        overview.nodes.map { overview.restart(of: $0)?.text ?? "-" }
    }

    private func commands(_ overview: ClusterOverview) -> [String] {
        overview.problems(options: " -b x").flatMap(\.commands).map(\.line)
    }

    @Test(arguments: [false, true])
    func `a dead broker is told to come back empty only if a recovery took its vote`(isLost: Bool) {
        var told = DescribeNodeResponse()
        told.nodeId = 1
        told.lostVoters = isLost ? [4] : [5]
        let found = overview(
            voters: [Copy(node: 1)], observers: [Copy(node: 4, ago: nil)], fenced: [4],
            alerts: [told])
        let advice = found.problems().first { $0.node == 4 }?.advice ?? ""
        #expect(advice.hasPrefix(isLost ? "`strom cluster recover` took" : "Start it again"))
        #expect(advice.contains("If its disk is intact") == isLost)
    }

    @Test func `one of three voters can restart, and takes its only replicas along`() {
        let overview = overview(
            voters: [Copy(node: 1), Copy(node: 2), Copy(node: 3)],
            partitions: [([2], [2], 2), ([3, 1], [3, 1], 3), ([3, 2], [3], 3)])
        let voter = "voter, broker"
        #expect(overview.nodes.map(\.roles) == ["leader, broker", voter, voter])
        let offline = "no: 1 partition would be offline"
        #expect(restarts(overview) == ["safe", offline, offline])
        #expect(
            overview.problems().map(\.sentence) == [
                "1 partition with a replica that is not in sync: t:2"
            ])
    }

    @Test func `a restart is not safe if too few replicas would stay in sync`() {
        let voters = [Copy(node: 1), Copy(node: 2), Copy(node: 3)]
        let two = overview(
            voters: voters, partitions: [([1, 2, 3], [1, 2], 1)], minimum: (2, true))
        let no = "no: 1 partition would refuse acks=all"
        #expect(restarts(two) == [no, no, "safe"])
        #expect(two.writes.refusing.isEmpty)
        let one = overview(voters: voters, partitions: [([1, 2, 3], [1], 1)], minimum: (2, true))
        #expect(one.problems().first?.sentence == "1 partition below min.insync.replicas: t:0")
        let single = overview(voters: voters, partitions: [([1], [1], 1)], minimum: (2, false))
        #expect(single.problems().isEmpty)
    }

    @Test func `two copies are suggested for three replicas, unless the topic chose one`() {
        func suggestions(_ minimum: (count: Int, isOfTopic: Bool)) -> [String] {
            let overview = overview(
                voters: [Copy(node: 1), Copy(node: 2), Copy(node: 3)],
                partitions: [([1, 2, 3], [1, 2, 3], 1)], minimum: minimum)
            #expect(overview.problems().isEmpty)
            return overview.suggestions().flatMap(\.commands).map(\.line)
        }
        #expect(suggestions((1, false)) == ["strom config set --broker all min.insync.replicas=2"])
        #expect(suggestions((1, true)).isEmpty)
        #expect(suggestions((2, false)).isEmpty)
    }

    @Test func `a broker that is held out is named once, and before the partitions that lack it`() {
        var held = DescribeNodeResponse.Suggestions()
        held.kind = "heldOutBroker"
        held.problem = "node 3 is held out"
        let alerts = ([1, 2] as [Int32]).map { node in
            var told = DescribeNodeResponse()
            told.nodeId = node
            told.suggestions = [held]
            return told
        }
        let voters = [Copy(node: 1), Copy(node: 2), Copy(node: 3)]
        let lacking = overview(
            voters: voters, partitions: [([1, 2, 3], [1, 2], 1)], alerts: alerts)
        let whole = overview(voters: voters, alerts: alerts)
        #expect(
            lacking.problems().map(\.sentence) == [
                "node 3 is held out", "1 partition with a replica that is not in sync: t:0",
            ])
        #expect(lacking.suggestions().isEmpty)
        #expect(whole.problems().isEmpty)
        #expect(whole.suggestions().map(\.sentence) == ["node 3 is held out"])
    }

    @Test
    func `a dead node comes before the election that waits for it, with the price of its removal`()
    {
        var alert = DescribeNodeResponse.Kinds.Alerts()
        alert.subject = "t-0"
        alert.problem = "no leader"
        var kind = DescribeNodeResponse.Kinds()
        kind.name = "awaitedElection"
        kind.alerts = [alert]
        var told = DescribeNodeResponse()
        told.nodeId = 1
        told.kinds = [kind]
        let problems = overview(
            voters: [Copy(node: 1), Copy(node: 2), Copy(node: 3, ago: nil)],
            partitions: [([3], [], -1)], alerts: [told]
        ).problems()
        #expect(
            problems.map(\.sentence) == [
                "node 3 is down, and 1 partition with it", "partition t-0: no leader",
            ])
        #expect(
            problems[0].commands.first?.purpose.hasSuffix("only it has, in 1 partition") == true)
    }

    @Test func `broken links are named by their ends, with the partitions that wait for them`() {
        func sentences(_ silent: [Int32: [Int32]]) -> [String] {
            overview(
                voters: [Copy(node: 1), Copy(node: 2), Copy(node: 3)],
                partitions: [([3, 2], [3, 2], 3), ([2, 3], [2, 3], 2)], alerts: silences(silent)
            ).problems().map(\.sentence)
        }
        let stalled = "1 partition with an in-sync replica that cannot reach the leader"
        #expect(
            sentences([1: [3], 2: [3]]) == [
                "nodes 1 and 2 get no answer from node 3", "\(stalled): t:0",
            ])
        #expect(sentences([1: [3]]) == ["node 1 gets no answer from node 3"])
        #expect(
            sentences([3: [1, 2]]) == [
                "node 3 gets no answer from any other broker", "\(stalled): t:1",
            ])
    }

    @Test func `a restart is not safe if the other voters do not reach each other`() {
        let overview = overview(
            voters: [Copy(node: 1), Copy(node: 2), Copy(node: 3)],
            alerts: silences([2: [3], 3: [2]]))
        #expect(restarts(overview) == ["no: too few voters would remain", "safe", "safe"])
    }

    @Test func `the links to a node that is down are no problems of their own`() {
        let overview = overview(
            voters: [Copy(node: 1), Copy(node: 2), Copy(node: 3, ago: 4000)],
            alerts: silences([1: [3], 2: [3]]), reached: [1, 2])
        #expect(overview.problems().map(\.sentence) == ["node 3 is down"])
    }

    @Test(arguments: [false, true])
    func `a node that answers is not down, though the controller does not hear it`(isFenced: Bool) {
        let overview = overview(
            voters: [Copy(node: 1)], observers: [Copy(node: 4, ago: 4000)],
            fenced: isFenced ? [4] : [], reached: [1, 4])
        #expect(overview.nodes.map(\.state) == [.up, isFenced ? .fenced : .behind])
        #expect(
            overview.problems().map(\.sentence) == [
                "node 4 runs, but the controller does not hear from it"
            ])
    }

    @Test func `a node with a bad disk is a problem, and the others cannot count on it`() {
        var alert = DescribeNodeResponse.Kinds.Alerts()
        alert.problem = "/data hangs"
        var kind = DescribeNodeResponse.Kinds()
        kind.name = "disk"
        kind.count = 3
        kind.alerts = [alert]
        var told = DescribeNodeResponse()
        told.nodeId = 2
        told.kinds = [kind]
        let overview = overview(
            voters: [Copy(node: 1), Copy(node: 2), Copy(node: 3)], observers: [Copy(node: 4)],
            partitions: [([4, 2], [4, 2], 4)], alerts: [told])
        #expect(overview.problems().map(\.sentence) == ["node 2: /data hangs (and 2 more)"])
        let no = "no: too few voters would remain"
        #expect(restarts(overview) == [no, "safe", no, "no: 1 partition would refuse acks=all"])
    }

    @Test func `topics with one replica are suggested for more, which is no problem`() {
        let voters = [Copy(node: 1), Copy(node: 2), Copy(node: 3)]
        let single = overview(voters: voters, partitions: [([2, 1], [2, 1], 2), ([3], [3], 3)])
        #expect(single.problems().isEmpty)
        #expect(
            single.suggestions(options: " -b x").flatMap(\.commands).map(\.line) == [
                "strom topic reassign t --replicas 3 -b x"
            ])
        #expect(overview(voters: voters, partitions: [([2, 1], [2], 2)]).suggestions().isEmpty)
        #expect(
            overview(voters: [Copy(node: 1)], partitions: [([1], [1], 1)]).suggestions().isEmpty)
    }

    @Test func `with one voter down no other one can restart, but an observer can`() {
        let overview = overview(
            voters: [Copy(node: 1), Copy(node: 2, ago: 3001), Copy(node: 3)],
            observers: [Copy(node: 4)], partitions: [([2], [2], 2)])
        #expect(overview.nodes.map(\.state) == [.up, .down, .up, .up])
        let no = "no: too few voters would remain"
        #expect(restarts(overview) == [no, "-", no, "safe"])
        #expect(overview.problems().map(\.sentence) == ["node 2 is down, and 1 partition with it"])
        #expect(
            commands(overview) == [
                "strom cluster remove-voter 2 -b x && strom cluster unregister 2 -b x"
            ])
    }

    @Test func `a dead node whose partitions others have is decommissioned`() {
        let overview = overview(
            voters: [Copy(node: 1), Copy(node: 2, ago: 3001), Copy(node: 3)],
            partitions: [([2, 1, 3], [1, 3], 1)])
        #expect(commands(overview) == ["strom cluster decommission 2 -b x"])
    }

    @Test func `a node that lacks records for a while is behind`() {
        let overview = overview(
            voters: [
                Copy(node: 1), Copy(node: 2, end: 90, behindFor: 5001),
                Copy(node: 3, end: 90, behindFor: 20),
            ], observers: [Copy(node: 4)], fenced: [4])
        #expect(overview.nodes.map(\.state) == [.up, .behind, .up, .fenced])
        #expect(overview.nodes.map(\.lag) == [0, 10, 10, 0])
        #expect(overview.problems().map(\.node) == [2, 4])
    }

    @Test(arguments: [nil, 900] as [Int64?])
    func `a voter with a new data directory has to be replaced`(silenceMs: Int64?) {
        let overview = overview(
            voters: [Copy(node: 1), Copy(node: 2, ago: silenceMs), Copy(node: 3)],
            observers: [Copy(node: 2, directory: 2)])
        #expect(overview.voters.count { $0.canVote } == 2)
        #expect(
            commands(overview) == [
                "strom cluster remove-voter 2 -b x && strom cluster add-voter 2 -b x"
            ])
    }

    @Test func `what was observed of a voter before it voted does not count`() {
        let overview = overview(
            voters: [Copy(node: 1), Copy(node: 2), Copy(node: 3)],
            observers: [Copy(node: 2, end: 8, ago: 60_000, directory: 0)])
        #expect(overview.nodes.count == 3)
        #expect(overview.problems().isEmpty)
    }

    @Test func `two voters want a third one`() {
        let both = [Copy(node: 1), Copy(node: 2)]
        #expect(
            commands(overview(voters: both, observers: [Copy(node: 5)])) == [
                "strom cluster add-voter 5 -b x"
            ])
        #expect(commands(overview(voters: both)) == ["strom serve --join node1:9092"])
    }

    @Test func `an offline partition of a running broker is a problem`() {
        let overview = overview(voters: [Copy(node: 1)], partitions: [([1], [1], -1)])
        #expect(restarts(overview) == ["the cluster is offline meanwhile"])
        #expect(commands(overview) == ["strom topic describe t -b x"])
    }

    @Test func `a partition whose broker was removed is lost`() {
        let overview = overview(voters: [Copy(node: 1)], partitions: [([9], [9], -1)])
        #expect(overview.problems().map(\.sentence) == ["1 partition without a broker: t:0"])
    }

    @Test func `without a leader only brokers that answer are up`() {
        let overview = ClusterOverview(
            cluster([1, 2, 3], fenced: []), metadata([]), nil, reached: [2])
        #expect(overview.nodes.map(\.state) == [.down, .up, .down])
        #expect(restarts(overview) == ["-", "no: too few voters would remain", "-"])
        #expect(overview.problems().map(\.node) == [nil, 1, 3])
        #expect(commands(overview).isEmpty)
    }

    @Test func `voters that the settings name get no command that is refused`() {
        var overview = overview(voters: [Copy(node: 1), Copy(node: 2, ago: nil)])
        overview.hasNamedVoters = true
        #expect(overview.problems().count == 2)
        #expect(commands(overview).isEmpty)
    }

    @Test func `a partition whose running replica is not in sync is stranded`() {
        let overview = overview(
            voters: [Copy(node: 1), Copy(node: 2, ago: nil), Copy(node: 3)],
            partitions: [([2, 3], [2], -1), ([2], [2], -1)])
        #expect(overview.strandedPartitions == ["t:0"])
        #expect(overview.failedPartitions.isEmpty)
        #expect(overview.lostPartitions.isEmpty)
    }
}
