/// A node of the metadata quorum: Raft with Kafka's protocol (KRaft).
///
/// The node is a value without a clock, a disk or a network. ``step(_:at:)`` takes an event and
/// returns the work that follows from it. A simulation can therefore run a whole cluster in one
/// thread and repeat it from a seed.
///
/// Followers fetch records, as for any partition (KIP-595). Elections start with a pre-vote
/// (KIP-996). The voters are records in the log (KIP-853). The implementation has these parts:
///
/// | file | subject |
/// |---|---|
/// | `+Roles` | changes of the role, start |
/// | `+Elections`, `+Votes` | asking for votes, voting |
/// | `+Leading`, `+Serving` | committing records, answering followers |
/// | `+Following`, `+Snapshots` | fetching records and snapshots |
/// | `+Resigning` | handing over the leadership |
/// | `+Voters`, `+Joining` | changing the voters, becoming a voter |
/// | `+Addresses` | a voter that returns with another address while nobody leads |
/// | `+Disk` | results of the disk |
/// | `+Recovery` | a voter that has lost its disk |
/// | `+Formation` | the first voter of a new quorum |
/// | `+Requests`, `+Time` | requests and replies, timeouts |
/// | `+Invariants` | conditions that always hold |
package struct RaftNode: Sendable {
    /// This node, as the other voters should know it.
    package let local: Voter
    package var settings: RaftSettings

    /// The current epoch, vote and leader.
    package internal(set) var election: ElectionState
    /// The election state on disk.
    var saved: ElectionState
    package internal(set) var role: Role
    package internal(set) var log: LogOutline
    package internal(set) var memberships: MembershipHistory
    /// All records before this offset are committed, and this node has them.
    package internal(set) var highWatermark: LogOffset
    /// The high watermark before the start; see ``RaftStart/committed``.
    let committedBefore: LogOffset
    /// The current change of the log.
    var task: LogTask?
    var leaderEndpoints: [VoterEndpoint] = []
    /// Non-nil while a voter recovers from the loss of its disk.
    var recovery: Recovery?
    /// The voter is new, and does not know yet whether its quorum is: see ``RaftStart/mayReplaceVoter``.
    var isBlank = false
    /// Non-nil while this node may form a new quorum.
    var formation: Formation?
    /// The log has failed or conflicts with the leader's.
    ///
    /// The node does not vote or fetch.
    var isOutOfService = false
    /// The process is about to end.
    var isRetiring = false

    var pending = PendingRequests()
    /// The nodes that have refused a connection and were not heard of since.
    var endedNodes: [NodeID] = []
    /// Voters that have told this node of other addresses than the log has.
    var movedVoters: [(voter: Voter, until: Moment)] = []
    /// Replies that are sent when ``election`` is saved.
    var heldReplies: [OutgoingReply] = []
    /// The number of elections that the node has lost since it last had a leader.
    var lostElections = 0
    /// Rotates the servers that are asked for the leader.
    var nextServer = 0
    var random: RandomNumbers
    var now: Moment
    /// The result of the current step.
    var ready = Ready()

    /// Creates a node.
    ///
    /// The first ``step(_:at:)`` returns its first work.
    package init(_ start: RaftStart, at now: Moment) {
        local = start.local
        settings = start.settings
        log = start.log
        memberships = start.memberships
        highWatermark = start.log.start.offset
        committedBefore = start.committed
        election = ElectionState(epoch: .zero)
        saved = election
        role = .unattached(until: now)
        random = RandomNumbers(seed: start.seed)
        self.now = now
        formation = Self.formation(start)
        resume(start.memory)
        if start.mayReplaceVoter { doubtNewDirectory() }
    }

    /// Handles an event and returns the work that follows from it.
    ///
    /// The caller sends ``RaftEvent/tick`` at ``deadline``.
    package mutating func step(_ event: RaftEvent, at now: Moment) -> Ready {
        self.now = max(self.now, now)
        let before = (leadership, epochStart)
        // Timeouts come first: a leader that was paused must not trust old messages.
        expire()
        handle(event)
        expire()
        sendRequests()
        reportChanges(since: before)
        defer { ready = Ready() }
        return ready
    }

    private mutating func handle(_ event: RaftEvent) {
        switch event {
        case .tick: break
        case .request(let request, let id): receive(request, id)
        case .reply(let reply, let id): receive(reply, to: id)
        case .disconnected(let id, let isRefused): fail(id, isRefused: isRefused)
        case .saved(let state): finishSave(of: state)
        case .appended(let batches): append(batches)
        case .synced(let offset): finishSync(to: offset)
        case .finished(let result): finishTask(with: result)
        case .snapshot(let snapshot, let start): addSnapshot(snapshot, logStart: start)
        case .appendRefused: makeWay()
        case .logFailed: leaveService()
        case .ended(let node): noteEnd(of: node)
        case .resign(let successor): handOver(to: successor)
        case .retire: retire()
        }
    }

    private mutating func reportChanges(
        since before: (leadership: Leadership, epochStart: LogOffset?)
    ) {
        let now = leadership
        if now.epoch != before.leadership.epoch || now.leader != before.leadership.leader {
            ready.leadership = now
        }
        if epochStart != before.epochStart {
            ready.appending = epochStart.map { .begins(at: $0) } ?? .ends
        }
    }
}
