import KafkaMessages
import Syscalls
import Telemetry

/// A stream thread in a streams group.
struct StreamsMember: Sendable {
    /// What it has said of itself.
    var profile: StreamsGroupMemberMetadataValue = .init()
    var progress: Progress = Progress()
    /// What it is to have; nil before the first assignment.
    var target: StreamsTasks?
    /// When it is taken for dead.
    var deadline: Instant = .distantFuture
    /// When it must have given up the tasks that are revoked.
    var rebalanceDeadline: Instant = .distantFuture

    /// How far it is on the way to its target.
    struct Progress: Sendable, Equatable {
        var epoch: Int32 = 0
        var previousEpoch: Int32 = 0
        var state: State = .stable
        var assigned: StreamsTasks = [:]
        /// What it has yet to give up.
        var revoked: StreamsTasks = [:]
    }

    /// The numbers are those of the record.
    enum State: Int8, Sendable {
        case stable = 1
        /// It has yet to give up tasks.
        case unrevokedTasks = 2
        /// It waits for tasks that others have yet to give up.
        case unreleasedTasks = 3
    }

    init() {
        profile.instanceId = nil
        profile.rackId = nil
        profile.topologyEpoch = -1
    }

    func isReconciled(to epoch: Int32) -> Bool {
        progress.state == .stable && progress.epoch == epoch
    }

    /// Takes in what a heartbeat says of the member.
    ///
    /// - Returns: whether any of it is new.
    mutating func update(from heartbeat: StreamsHeartbeat) -> Bool {
        let request = heartbeat.request
        let old = profile
        profile.clientId = heartbeat.clientID
        profile.clientHost = heartbeat.clientHost
        profile.instanceId = request.instanceId ?? old.instanceId
        profile.rackId = request.rackId ?? old.rackId
        profile.processId = request.processId ?? old.processId
        profile.userEndpoint =
            request.memberEpoch == 0
            ? request.userEndpoint : request.userEndpoint ?? old.userEndpoint
        profile.topologyEpoch = request.topology?.epoch ?? old.topologyEpoch
        if request.rebalanceTimeoutMs != -1 {
            profile.rebalanceTimeoutMs = request.rebalanceTimeoutMs
        }
        if let tags = request.clientTags {
            // Kafka cannot load a member that has a key twice.
            var keys: Set<String> = []
            profile.clientTags = tags.filter { keys.insert($0.key).inserted }
                .sorted { $0.key < $1.key }
        }
        return needsAssignment(since: old) || profile.instanceId != old.instanceId
            || profile.clientId != old.clientId || profile.clientHost != old.clientHost
            || profile.userEndpoint != old.userEndpoint
            || profile.rebalanceTimeoutMs != old.rebalanceTimeoutMs
    }

    /// Whether its profile has changed in what an assignment may rest on.
    func needsAssignment(since old: StreamsGroupMemberMetadataValue) -> Bool {
        profile.rackId != old.rackId || profile.processId != old.processId
            || profile.clientTags != old.clientTags || profile.topologyEpoch != old.topologyEpoch
    }

    /// Starts the time for giving up tasks, or ends it.
    mutating func timeRevocation(_ now: Instant) {
        rebalanceDeadline =
            progress.state == .unrevokedTasks
            ? now.advanced(byMilliseconds: Int64(max(profile.rebalanceTimeoutMs, 0)))
            : .distantFuture
    }

    /// The member's estimated size in bytes, without its tasks, which the group counts.
    var byteCount: Int {
        let texts: [String?] = [
            profile.rackId, profile.clientId, profile.clientHost, profile.processId,
            profile.userEndpoint?.host, profile.instanceId,
        ]
        let fixed = 768 + profile.clientTags.byteCount
        return texts.reduce(fixed) { $0 + ($1?.keptByteCount ?? 0) }
    }
}
