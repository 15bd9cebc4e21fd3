import ClusterShares
import KafkaProtocol
import LogEngine
import Syscalls

/// The records in flight of a share partition, and how much of them its coordinator has, as a state machine.
///
/// It has one call to the coordinator under way at a time. The changes that gather meanwhile share the next write.
struct SharePartitionState: Sendable {
    enum Call: Equatable, Sendable {
        /// Asks in which epoch the state was last set or read, in case it lacks the epochs of its log.
        case askLastLeader
        case read(check: Int)
        case write(ShareState, revision: Int)
        /// Lets the state begin anew, because the log has lost its end.
        case rewind(stateEpoch: Int32, to: Int64)
    }

    /// Nil until the start is known.
    var inFlight: InFlightRecords?
    var rules: DeliveryRules { didSet { inFlight?.rules = rules } }
    /// Why this broker no longer serves the partition.
    var failure: ShareFailure?
    /// The records whose dead letters are due: the coordinator knows that they are not delivered again.
    private(set) var deadLetters: [StateBatch] = []
    /// Since when dead letters cannot be written, and when and why the last attempt failed.
    private(set) var letterFailure: (since: Instant, last: Instant, fault: DeadLetterError)?
    /// How many reads were asked for, and how many of them are done.
    private(set) var checks: (wanted: Int, done: Int) = (1, 0)
    private(set) var storedRevision: Int = 0
    /// -1 until a start is stored.
    private(set) var storedStart: Int64 = -1
    /// Since when calls fail, and why the last one did.
    private(set) var callFailure: (since: Instant, code: ErrorCode)?
    private var stateEpoch: Int32 = 0
    /// The offset from which the log has other records than the stored state refers to; nil until that is known.
    var cut: Int64?
    /// The answer to `askLastLeader`; nil until it has come.
    var lastLeader: LeaderEpoch?
    /// The epochs of the log and its count of losses, until a write has stored them.
    private var unstoredEpochs: EpochHistory = EpochHistory()
    var unstoredLossCount: Int32 = -1
    private var rewind: Int64?
    /// The states of records before the cut, which a rewind erases and the next write restores.
    private var rescued: [StateBatch] = []
    /// When the next call may begin; never while one is under way.
    private var nextCall: Instant?
    private var wasRead: Bool = false
    private var lastAnswer: Instant?
    /// How many give-ups wait for the confirmation of the settings that is under way.
    private var confirmedCount: Int = 0
    /// For each acknowledgement whose give-ups are decided but not stored, the revision that has the decision.
    private var decisions: [Int: Int] = [:]

    /// The pause after a failed call, so that a coordinator's failover causes no flood of requests.
    private static let retryMs: Int64 = 200
    /// After this idle time a read precedes the next write, which a group that was deleted and created again would accept.
    private static let maxIdleBeforeWriteMs: Int64 = 5000

    init(_ rules: DeliveryRules, mayBeCut: Bool = false) {
        self.rules = rules
        lastLeader = mayBeCut ? nil : LeaderEpoch.none
    }

    var revision: Int { inFlight?.revision ?? 0 }

    /// Whether the state can be dropped from memory without a loss.
    var isIdle: Bool {
        revision == storedRevision && deadLetters.isEmpty && inFlight?.giveUps.isEmpty != false
            && inFlight?.records.nextDeadline ?? .distantFuture == .distantFuture
    }

    /// Whether the coordinator has everything that a request with this revision has changed.
    func hasStored(_ revision: Int) -> Bool {
        storedRevision >= decisions[revision] ?? revision
            && inFlight?.giveUps.contains { $0.request == revision } != true
    }

    /// Returns whether the caller must now confirm the group's settings, because records are about to be given up.
    mutating func beginConfirmation() -> Bool {
        guard failure == nil, confirmedCount == 0 else { return false }
        confirmedCount = inFlight?.giveUps.count ?? 0
        return confirmedCount > 0
    }

    /// Decides about the records that were given up before the confirmation began; with nil, they wait for another one.
    mutating func endConfirmation(with latest: DeliveryRules?, now: Instant) {
        let count: Int = exchange(&confirmedCount, with: 0)
        guard let latest else { return }
        rules = latest
        let decided: [InFlightRecords.GiveUp] = inFlight?.decide(giveUps: count, now: now) ?? []
        // A write follows even if retention has removed the records, because its end wakes the requests.
        inFlight?.touch()
        for case let request? in decided.map(\.request) { decisions[request] = revision }
    }

    /// Asks for a read that shows whether the group was reset or deleted, and returns its number.
    mutating func askForCheck() -> Int {
        if checks.done > 0 { checks.wanted += 1 }
        return checks.wanted
    }

    /// Begins the next call, if one is due; reads and writes take turns.
    mutating func beginCall(now: Instant) -> Call? {
        guard failure == nil, nextCall ?? now <= now else { return nil }
        let mustWrite = revision > storedRevision
        if mustWrite, now.milliseconds(since: lastAnswer ?? now) > Self.maxIdleBeforeWriteMs {
            _ = askForCheck()
            wasRead = false
        }
        var call: Call?
        if lastLeader == nil {
            call = .askLastLeader
        } else if let rewind {
            call = .rewind(stateEpoch: stateEpoch, to: rewind)
        } else if checks.done < checks.wanted, !(mustWrite && wasRead) {
            call = .read(check: checks.wanted)
            wasRead = true
        } else if mustWrite, var changes = inFlight?.takeChanges(stateEpoch: stateEpoch) {
            changes.epochs = unstoredEpochs
            changes.lossCount = unstoredLossCount
            call = .write(changes, revision: revision)
            wasRead = false
        }
        if call != nil { nextCall = .distantFuture }
        return call
    }

    /// Ends a call; a read that has succeeded goes on with ``take(_:check:logEnd:epochs:)``.
    mutating func end(_ call: Call, with code: ErrorCode, now: Instant) {
        precondition(nextCall == .distantFuture, "a call ends that is not under way")
        guard code == .none else {
            if case .write(let changes, _) = call { inFlight?.putBack(changes.batches) }
            callFailure = (callFailure?.since ?? now, code)
            nextCall = now.advanced(byMilliseconds: Self.retryMs)
            failure = failure ?? ShareFailure(ofCoordinator: code)
            return
        }
        nextCall = nil
        rewind = nil
        lastAnswer = now
        defer { if !wasRead || self.revision == storedRevision { callFailure = nil } }
        guard case .write(let changes, let revision) = call else { return }
        precondition(revision > storedRevision, "writes are stored out of order")
        storedRevision = revision
        if !decisions.isEmpty { decisions = decisions.filter { $1 > revision } }
        storedStart = changes.startOffset
        unstoredEpochs = EpochHistory()
        unstoredLossCount = -1
        deadLetters += changes.batches.filter { $0.state == .archiving }
    }

    /// Takes what a read has found.
    ///
    /// A state that reaches beyond `logEnd` or the ``cut`` would hide new records, so it loses that part. `epochs` are
    /// those of the log.
    mutating func take(_ stored: ShareState, check: Int, logEnd: Int64, epochs: EpochHistory) {
        guard checks.done == 0 else {
            let starts = storedStart...(inFlight?.records.start ?? storedStart)
            if stored.stateEpoch != stateEpoch || !starts.contains(max(stored.startOffset, -1)) {
                failure = failure ?? ShareFailure(.notLeaderOrFollower)
            }
            return checks.done = check
        }
        stateEpoch = stored.stateEpoch
        unstoredEpochs = EpochHistory(epochs.entries.suffix(ShareState.maxEpochs)) ?? EpochHistory()
        let end = min(cut ?? .max, logEnd)
        guard stored.startOffset <= end, stored.batches.allSatisfy({ $0.lastOffset < end }) else {
            rescued = stored.batches.filter { $0.firstOffset < end }
            for index in rescued.indices {
                rescued[index].lastOffset = min(rescued[index].lastOffset, end - 1)
            }
            return rewind = min(stored.startOffset, end)
        }
        checks.done = check
        guard stored.startOffset >= 0 else { return }
        storedStart = stored.startOffset
        inFlight = InFlightRecords(start: stored.startOffset, stored.batches + rescued, rules)
        if !rescued.isEmpty {
            inFlight?.putBack(exchange(&rescued, with: []))
            inFlight?.touch()
        }
        // A reset has removed the epochs.
        if stored.epochs.latest == nil, epochs.latest != nil { inFlight?.touch() }
        deadLetters = stored.batches.filter {
            $0.state == .archiving && $0.firstOffset <= $0.lastOffset
        }
    }

    /// Lets a group begin that has no start.
    ///
    /// The start is stored at once. Otherwise the next leader would choose a later one, and skip records.
    mutating func begin(at start: Int64) {
        guard inFlight == nil else { return }
        inFlight = InFlightRecords(start: start, [], rules)
        inFlight?.touch()
    }

    // MARK: Dead letters

    func wantsDeadLetters(now: Instant) -> Bool {
        failure == nil && !deadLetters.isEmpty
            && letterFailure.map { now.milliseconds(since: $0.last) >= 1000 } ?? true
    }

    /// Ends an attempt to write the first ``deadLetters``; a success has the offset before which they are written.
    mutating func endDeadLetters(
        _ due: [StateBatch], with result: Result<Int64, DeadLetterError>, now: Instant
    ) {
        switch result {
        case .failure(let fault):
            letterFailure = (letterFailure?.since ?? now, now, fault)
            // The group may have been deleted.
            _ = askForCheck()
        case .success(let end):
            letterFailure = nil
            inFlight?.archive(due.map { $0.offsets.clamped(to: 0..<end) })
            var rest = due.filter { $0.lastOffset >= end }
            if !rest.isEmpty { rest[0].firstOffset = max(rest[0].firstOffset, end) }
            deadLetters.replaceSubrange(..<due.count, with: rest)
        }
    }
}

extension ShareFailure {
    /// Converts a refusal by the coordinator into the error for clients; nil if the refusal is transient.
    fileprivate init?(ofCoordinator code: ErrorCode) {
        switch code {
        case .fencedLeaderEpoch, .fencedStateEpoch: self.init(.notLeaderOrFollower)
        case .unknownTopicOrPartition, .groupIdNotFound: self.init(code)
        case .invalidRequest:
            self.init(
                .unknownServerError,
                "The share group has no state for this partition. If that lasts, reset its offsets."
            )
        default: return nil
        }
    }
}
