import KafkaMessages
import KafkaProtocol
import Raft
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterFixtures
@testable import ClusterMetadata
@testable import ClusterRaft
@testable import ClusterReplication

@Suite struct RaftQuorumDiskTests {
    /// Takes the reports of syncs, so that the test decides when the quorum learns of one.
    private final class Bystander: ReplicaObserver {
        func replicaAdvanced(_ replica: Replica) {}
    }

    @Test func `a sync does not count for records that were cut before it is reported`() throws {
        // The quorum reads the clock just before it takes its lock.
        let interruption = Lock<(@Sendable () -> Void)?>(nil)
        let world = try BrokerWorld(equip: {
            $0.clock = {
                interruption.withLock { $0.take() }?()
                return .now()
            }
        })
        world.settle()
        let quorum = world.broker.quorum
        let bystander = Bystander()
        quorum.log.reportSyncs(to: bystander)
        let end = quorum.nextOffset
        let now = world.now
        _ = try quorum.append(
            [.noOp(NoOpRecord())], at: end, in: LeaderEpoch(rawValue: 1), now: now)
        quorum.requestCommit()
        world.settle()
        #expect(quorum.log.syncedEnd > end)
        interruption.withLock { $0 = { try? quorum.log.truncate(to: end, now: now) } }
        quorum.noteSync()
        #expect(quorum.log.endOffset == end)
        #expect(quorum.state.withLock { $0.node.log.synced } == LogOffset(end))
    }
}
