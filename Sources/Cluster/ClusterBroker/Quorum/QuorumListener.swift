import ClusterController
import ClusterMetadata
import ClusterRaft
import Configuration
import KafkaProtocol
import LogEngine
import Raft
import Syscalls
import Telemetry

/// Passes the events of the metadata quorum to the controller and to the parts of the broker.
final class QuorumListener: QuorumObserver {
    private let core: BrokerCore
    private let admission: NodeAdmission
    private let fencing: BrokerFencing
    private let liveness: BrokerLiveness
    private let inSync: InSyncProposer
    private let elections: ElectionReporter
    private let standby: StandbyHeartbeats

    init(
        _ core: BrokerCore, admission: NodeAdmission, fencing: BrokerFencing,
        liveness: BrokerLiveness, inSync: InSyncProposer, elections: ElectionReporter,
        standby: StandbyHeartbeats
    ) {
        self.core = core
        self.admission = admission
        self.fencing = fencing
        self.liveness = liveness
        self.inSync = inSync
        self.elections = elections
        self.standby = standby
    }

    func quorumLeads(in epoch: LeaderEpoch?) {
        guard let epoch else { return core.controller.resign() }
        var (image, next) = core.publisher.latest
        do throws(ClusterError) {
            if let snapshot = try core.quorum.installedSnapshot(behind: next) {
                image = snapshot.image
                next = snapshot.end
            }
            _ = try core.quorum.log.forEach(from: next) { item in
                guard case .record(let record, let offset, let epoch) = item else { return }
                image.apply(record)
                image.offset = offset
                image.epoch = epoch
            }
        } catch {
            // Another leader may have changed the log meanwhile.
            guard core.quorum.leads(in: Epoch(rawValue: epoch.rawValue)) else { return }
            return core.quorum.step(.logFailed, mayWait: true)
        }
        core.controller.lead(in: epoch, from: image)
        // If that is refused, this node does not lead any more, or its disk is full: then brokers
        // cannot register either, and are told so.
        _ = try? core.controller.bootstrap(now: core.quorum.wallTime)
        _ = try? core.controller.takeOver(at: core.clock(), now: core.quorum.wallTime)
        fencing.probeBrokers(in: image)
    }

    func quorumAdvanced() {
        core.member.note(leader: core.quorum.leaderID)
        core.publisher.publish()
        let isImpatient: Bool =
            core.holdsOutBrokers && !core.configuration.quorum.isFetchTimeoutGiven
        core.quorum.state.withLock { $0.node.settings.isImpatient = isImpatient }
        if core.hasJoined { CordonReporter.report(for: core, now: core.quorum.wallTime) }
        for service in core.services { service.imageChanged(on: core) }
        standby.followVoters()
        admission.noteHistory()
        core.member.note(metadataOffset: core.image.offset)
        inSync.admitFollowers()
        elections.answerController()
    }

    func quorumMisses(_ node: Int32) { liveness.suspect(node) }

    func quorumMakesWay(because reason: String) {
        core.brokerLog.handsOverQuorum(because: reason)
    }

    /// Saves the records to be truncated, because after a power loss this node may not know that they were committed.
    func quorumCuts(from offset: Offset) {
        guard let view = core.quorum.log.view else { return }
        let directory = core.storage.directories[0]
        let now = max(core.quorum.wallTime, core.wallTime)
        let folder = directory.cutRecords.keep(
            view, from: offset, of: MetadataLog.partition, now: now,
            unless: { core.isStopping })
        core.brokerLog.log.info(
            "this node removes metadata that the leader of the quorum does not have",
            [
                "from": "\(offset)", "to": "\(view.endOffset)",
                "copy": folder.map { "\(directory.path)/\($0)" } ?? "none",
            ])
    }

    func quorumConflicts(at position: String) {
        core.quorum.admission.refusals.noteConflict(at: position)
    }
}
