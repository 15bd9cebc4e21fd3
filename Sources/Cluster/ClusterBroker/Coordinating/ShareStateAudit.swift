import ClusterGroups
import ClusterMetadata
import ClusterShares
import Configuration
import KafkaProtocol
import Syscalls
import Telemetry

/// Tells the operator of share groups whose members get no records, because state is lost or cannot be made.
///
/// Lost state is not made anew: any start would either skip records or repeat accepted ones.
final class ShareStateAudit: Sendable {
    /// One look at all groups, which takes several rounds if they are many.
    private struct Pass {
        var groupIDs: [String]
        let refusals: [String: String]
        var found: [NodeAlert] = []
    }

    private struct State {
        /// Why the last initialization of a group has failed, since the last pass began.
        var refusals: [String: String] = [:]
        var isUnderWay: Bool = false
        /// Nil while the share coordinators are asked.
        var pass: Pass?
    }

    /// Bounds the work of one round, which shares its thread with other periodic tasks.
    private static let keysOfRound: Int = 1000
    /// Bounds the alerts that are kept if much state is lost.
    private static let maxAlerts: Int = 100

    private let core: BrokerCore
    private let states: ShareStateClient
    private let state: Lock<State> = Lock(State())

    init(_ core: BrokerCore, states: ShareStateClient) {
        self.core = core
        self.states = states
    }

    /// Between two passes, heartbeats repeat the initializations that have failed.
    var tasks: [PeriodicTask] {
        let intervalMs = 6 * Int64(core.configuration.shares.heartbeatIntervalMs)
        return [
            PeriodicTask(everyMs: intervalMs) { [self] _ in begin() },
            PeriodicTask { [self] _ in proceed() },
        ]
    }

    /// Notes how an initialization has ended; nil is a success.
    func note(_ failure: ShareStateAnswer?, of groupID: String) {
        let reason: String? = failure.map { $0.message ?? "\($0.code)" }
        state.withLock { $0.refusals[groupID] = reason }
    }

    private func begin() {
        let groupIDs: [String] = core.groups.all.flatMap { $0.shareGroupsInUse }.sorted()
        state.withLock { state in
            guard !state.isUnderWay else { return }
            let pass = Pass(groupIDs: groupIDs, refusals: state.refusals)
            state = State(isUnderWay: true, pass: pass)
        }
    }

    private func proceed() {
        guard var pass = state.withLock({ exchange(&$0.pass, with: nil) }) else { return }
        guard !pass.groupIDs.isEmpty else {
            core.brokerLog.keepAlerts(
                Array(pass.found.prefix(Self.maxAlerts)), of: .missingShareState)
            state.withLock { $0.isUnderWay = false }
            return
        }
        var keys: [SharePartitionKey] = []
        while keys.count < Self.keysOfRound, let id = pass.groupIDs.popLast() {
            if let reason = pass.refusals[id] {
                pass.found.append(Self.refusal(of: id, reason))
            } else if let group = try? core.groups.partition(of: id, in: core.image).shareGroup(id)
            {
                keys += group.partitions.initialized.keys(of: id)
            }
        }
        let calls = keys.map { ShareStateCall(.summarize, $0) }
        states.ask(all: calls) { [weak self, keys, pass] answers in
            self?.take(answers, of: keys, in: pass)
        }
    }

    private func take(_ answers: [ShareStateAnswer], of keys: [SharePartitionKey], in pass: Pass) {
        var next = pass
        for (key, answer) in zip(keys, answers) where next.found.last?.subject != key.groupID {
            // A join sets the state epoch and a reset sets the start offset, so state with neither was lost.
            guard answer.code == .none, answer.state.stateEpoch == 0,
                answer.state.startOffset == -1, let topic = core.image.topics[key.topicID]
            else { continue }
            next.found.append(Self.loss(of: key.groupID, in: "\(topic.name):\(key.partition)"))
        }
        state.withLock { [next] in $0.pass = next }
    }

    private static func refusal(of group: String, _ reason: String) -> NodeAlert {
        NodeAlert(
            .missingShareState, subject: group,
            problem: "share group \(group) lacks partitions, because their state cannot be stored",
            advice: "Check __share_group_state. Its coordinator answers: \(reason)")
    }

    private static func loss(of group: String, in partition: String) -> NodeAlert {
        NodeAlert(
            .missingShareState, subject: group,
            problem: "share group \(group) gets no records of \(partition): its state is lost",
            advice:
                "Stop its consumers, and use `strom group reset` on the partitions that have no start in `strom group describe`."
        )
    }
}
