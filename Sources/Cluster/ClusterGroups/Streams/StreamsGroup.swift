import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls
import Telemetry

/// The group of a Kafka Streams application whose tasks the broker assigns (KIP-1071).
///
/// It is a pure state machine, and its three epochs move as those of a ``ConsumerGroup`` do.
package struct StreamsGroup: Sendable {
    /// Its type and its protocol type in lists.
    static let type: String = "streams"

    let id: String
    var epoch: Int32 = 0
    var assignmentEpoch: Int32 = 0
    var members: [String: StreamsMember] = [:]
    var topology: StreamsTopology?
    /// Nil after a load, until a member sends a heartbeat.
    var plan: TopologyPlan?
    var basis: Basis = Basis()
    /// The version of the topics that the plan was last compared with.
    var topicsVersion: Int64?
    /// Until then the first members wait for others.
    var delayEnd: Instant?
    /// The member that asked the application to stop.
    ///
    /// As in Kafka, it is not written.
    var shutdownRequester: String?
    /// Counts changes of what the members' endpoints serve.
    ///
    /// As in Kafka, it is not written.
    var endpointEpoch: Int32 = 0
    /// The number of tasks in the last assignment, including those of members that have left since.
    var taskCount: Int = 0
    /// When the last member left; says nothing while there are others.
    var emptySince: Timestamp = Timestamp(rawValue: -1)
    /// What must be written before anybody is answered.
    var records: [StreamsGroupRecord] = []
    /// Why the epoch has moved; whoever takes the records takes these too.
    var causes: [RebalanceCause] = []

    /// What an assignment rests on beside the members; a change moves the group epoch.
    struct Basis: Sendable, Equatable {
        var topicsHash: UInt64 = 0
        /// The epoch of the topology if that is ready, else -1.
        var validatedTopologyEpoch: Int32 = -1
        var standbyReplicas: Int = 0
    }

    var stateName: String {
        if members.isEmpty { return "Empty" }
        if topology?.epoch != basis.validatedTopologyEpoch { return "NotReady" }
        if epoch > assignmentEpoch { return "Assigning" }
        let isStable = members.values.allSatisfy { $0.isReconciled(to: assignmentEpoch) }
        return isStable ? "Stable" : "Reconciling"
    }

    /// The topics whose offsets are in use.
    var subscribedTopics: Set<String> {
        guard let topology, !members.isEmpty else { return [] }
        return Set(topology.readers.keys)
    }

    /// The group's estimated size in memory, in bytes.
    ///
    /// Each task is counted for a target and for two members, so that the memory limit never blocks a handover.
    package var byteCount: Int {
        var sum = Group.minByteCount + id.utf8.count + (topology?.byteCount ?? 0)
        var entries = 0
        for (id, member) in members {
            sum += id.keptByteCount + member.byteCount
            entries += member.target?.count ?? 0
            entries += member.progress.assigned.count + member.progress.revoked.count
        }
        return sum + 64 * max(entries, 3 * taskCount)
    }

    var nextDeadline: Instant {
        members.values.reduce(.distantFuture) { min($0, $1.deadline, $1.rebalanceDeadline) }
    }

    /// Ends a load: every member has a whole session to send a heartbeat.
    mutating func beginService(_ settings: StreamsConfiguration, now: Instant) {
        for id in members.keys {
            members[id]?.deadline = now.advanced(byMilliseconds: settings.sessionTimeoutMs)
            members[id]?.timeRevocation(now)
        }
        countTasks()
        // Members still hold endpoint epochs of the previous coordinator. To avoid reusing one, start from the
        // timestamp of the group's last record.
        endpointEpoch = Int32(truncatingIfNeeded: emptySince.rawValue) & 0x3FFF_FFFF
    }

    mutating func countTasks() {
        taskCount = members.values.reduce(0) { $0 + ($1.target?.count ?? 0) }
    }

    /// Removes members that fell silent, or did not give up tasks in time.
    ///
    /// It leaves to the next tick those whose tombstones would make the batch too large.
    mutating func tick(now: Instant, wallTime: Timestamp) {
        var room = 256 << 10
        for memberID in members.keys.sorted() {
            guard room > 0, let member = members[memberID],
                min(member.deadline, member.rebalanceDeadline) <= now
            else { continue }
            remove(
                memberID, because: member.deadline <= now ? .sessionExpired : .rebalanceTimeout,
                wallTime)
            room -= 4 * (64 + id.utf8.count + memberID.utf8.count)
        }
    }

    mutating func remove(
        _ memberID: String, because kind: RebalanceCause.Kind, _ wallTime: Timestamp
    ) {
        let cause = RebalanceCause(kind, by: names(of: memberID))
        if members[memberID]?.profile.userEndpoint != nil { endpointEpoch &+= 1 }
        members[memberID] = nil
        records += [.assignment, .target, .member].map { StreamsGroupRecord($0, of: memberID) }
        moveEpoch(because: cause)
        if members.isEmpty {
            emptySince = wallTime
            shutdownRequester = nil
            taskCount = 0
        }
    }

    func names(of memberID: String) -> RebalanceCause.Member? {
        members[memberID].map {
            .init(
                id: memberID, instanceID: $0.profile.instanceId, clientID: $0.profile.clientId,
                clientHost: $0.profile.clientHost)
        }
    }

    /// The first epoch is 2: members have 1 while the first assignment is delayed.
    mutating func moveEpoch(because cause: RebalanceCause) {
        causes.append(cause)
        epoch = max(epoch, assignmentEpoch, 1) + 1
        records.append(epochRecord)
    }

    /// Refuses an offset commit from a sender that may not make it.
    ///
    /// An earlier epoch of a member is good for the tasks that it has had since then: a rebalance that takes nothing
    /// from a member does not abort its transaction.
    func admitCommit(_ request: CommitRequest, isTransactional: Bool) throws(GroupError) {
        if request.generation < 0, members.isEmpty { return }
        if isTransactional, request.namesNobody { return }
        guard let member = members[request.memberID]?.progress else { throw .unknownMember }
        guard isTransactional || request.knowsMemberEpochs else { throw .unsupportedVersion }
        guard request.generation != member.epoch else { return }
        let stale: GroupError = request.knowsMemberEpochs ? .staleMemberEpoch : .illegalGeneration
        guard request.generation < member.epoch, let topology else { throw stale }
        for (place, _) in request.offsets {
            guard let reader = topology.readers[place.topic] else { throw stale }
            let task = StreamsTask(
                subtopology: topology.subtopologies[reader].subtopologyId,
                partition: place.partition.rawValue)
            guard let since = member.assigned[task] ?? member.revoked[task],
                since <= request.generation
            else { throw stale }
        }
    }

    /// Refuses an OffsetFetch that names a member, unless that is one in its present epoch.
    func admitFetch(memberID: String?, epoch: Int32) throws(GroupError) {
        guard memberID != nil || epoch >= 0 else { return }
        guard let member = members[memberID ?? ""] else { throw .unknownMember }
        guard member.progress.epoch == epoch else { throw .staleMemberEpoch }
    }
}
