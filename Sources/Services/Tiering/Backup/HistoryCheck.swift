import Bytes
import ClusterBroker
import ClusterController
import ClusterMetadata
import KafkaProtocol
import LogTier
import ObjectStorage
import Syscalls
import Telemetry

/// Checks whether another history, such as a started backup, uses the cluster's name in the object store.
///
/// The active controller checks when it begins to lead, after each change of the metadata backup's metadata, at once when
/// topics come or go or diskless leaders change, and before each sweep. A check draws a mark (``TierHistory``), waits until the mark is committed,
/// compares the store's marks with the metadata log, and stores its own.
final class HistoryCheck: Sendable {
    private enum Verdict {
        case alone
        /// Another history came later; it writes no metadata backup.
        case first
        case behind
    }

    private struct State {
        /// The epoch in which this node is the controller.
        var epoch: LeaderEpoch?
        var verdict: Verdict?
        var isWanted = true
        var hasFailed = false
        /// The mark that is not committed yet.
        var drawn: Int64?
        /// The sweep that waits for the check.
        var sweep: DueSweep?
        /// Processes whose marks have left the store.
        var gone: [Uuid] = []
        /// The offset of the last image that was looked at, and what a backup of it would know.
        var offset: Offset?
        var landmarks: [Int64] = []
    }

    private let state = Lock(State())
    private let tier: Tier
    private let jobs: TierJobs
    private let sweeper: OrphanSweeper
    private let log: Log
    /// Stands for this process in its marks.
    private let process: Uuid

    /// The metadata log keeps the marks of so many processes in any case: an upload can arrive late.
    private static let keptProcesses = 16

    init(_ tier: Tier, _ jobs: TierJobs, _ log: Log) {
        self.tier = tier
        self.jobs = jobs
        self.log = log
        sweeper = OrphanSweeper(tier, jobs, log)
        process = tier.newID()
    }

    /// Asks for a check, which stores a new mark.
    func renewMark() { state.withLock { $0.isWanted = true } }

    func repeatIfFailed() { state.withLock { if $0.hasFailed { $0.isWanted = true } } }

    /// The tasks that ask for sweeps.
    ///
    /// The first two passes come soon after the start, so that a controller that often restarts sweeps too. Further passes
    /// come between the hourly ones if the settings let objects go after less than an hour.
    var sweeps: [PeriodicTask] {
        let (minute, never): (Int64, Int64) = (60_000, .max)
        let delayMs: Int64 = min(jobs.configuration.segmentDelayMs, jobs.configuration.walDelayMs)
        let full: [PeriodicTask] = [(OrphanSweep.intervalMs, 15 * minute), (never, 5 * minute)]
            .map {
                PeriodicTask(everyMs: $0, first: $1) { [self] in
                    sweep(at: $0.trustedTime, isFull: true)
                }
            }
        guard delayMs < OrphanSweep.intervalMs else { return full }
        return full + [
            PeriodicTask(everyMs: delayMs) { [self] in sweep(at: $0.trustedTime, isFull: false) }
        ]
    }

    /// Asks for a check, and for a sweep if that finds no other history.
    private func sweep(at time: Timestamp, isFull: Bool) {
        state.withLock {
            $0.isWanted = true
            $0.sweep = DueSweep(time: time, isFull: isFull || $0.sweep?.isFull == true)
        }
    }

    /// Whether the last check found no other history.
    private var isAlone: Bool { state.withLock { $0.verdict == .alone } }

    func mayWriteBackup(in epoch: LeaderEpoch) -> Bool {
        state.withLock { $0.epoch == epoch && $0.verdict ?? .behind != .behind }
    }

    /// Takes the next step of a check, if one is due.
    func proceed(on broker: BrokerCore, now: Timestamp) {
        guard !jobs.isRunning(.history), let name = broker.image.tierName else { return }
        let epoch = broker.controller.epoch
        if state.withLock({ $0.epoch != epoch }) {
            state.withLock { $0 = State(epoch: epoch) }
            // What other controllers have decided meanwhile is not known.
            sweeper.forgetOrphans()
            broker.alerts.clear(.otherHistory, subject: name)
            broker.alerts.clear(.unknownUploads, subject: name)
        }
        guard epoch != nil else { return }
        follow(broker.image)
        if let number = state.withLock({ $0.drawn }) {
            guard TierHistory(broker.image).marks[process] == number else {
                return sweepWithoutMark(name, on: broker)
            }
            state.withLock { $0.drawn = nil }
            jobs.run(.history) { [weak broker, self] in
                if let broker { run(number, of: name, for: broker, now: now) }
            }
        }
        guard !jobs.isRunning(.history), let gone = state.withLock({ $0.isWanted ? $0.gone : nil })
        else { return }
        state.withLock {
            $0.isWanted = false
            $0.gone = []
        }
        let number = try? broker.controller.drawTierMark(for: process, forgetting: gone, now: now)
        state.withLock {
            $0.drawn = number?.value
            $0.hasFailed = number == nil
        }
    }

    /// Asks for a mark after the changes that make an earlier snapshot lose records.
    ///
    /// It would take the uploads of a new topic for those of a deleted one. And it would not replay what the new leader
    /// of a diskless partition writes.
    private func follow(_ image: MetadataImage) {
        guard state.withLock({ $0.offset != image.offset }) else { return }
        let epochs: Int64 = image.disklessTopics.lazy.flatMap(\.allPartitions).reduce(0) {
            $0 + Int64($1.leaderEpoch.rawValue)
        }
        let landmarks: [Int64] = [image.topicsVersion, epochs]
        state.withLock { state in
            state.isWanted = state.isWanted || state.landmarks != landmarks
            (state.offset, state.landmarks) = (image.offset, landmarks)
        }
    }

    /// Sweeps although the mark is not committed, if the store that has the metadata takes no uploads.
    ///
    /// It may be full, and only the sweep can make room. A later controller would have left a mark that this one lacks.
    private func sweepWithoutMark(_ name: String, on broker: BrokerCore) {
        guard broker.isArchiveRefused,
            let due = state.withLock({ $0.sweep.take() })
        else { return }
        jobs.run(.history) { [weak broker, self] in
            guard let broker,
                let versions = try? MetadataBackup(of: name, in: tier.store).versions()
            else { return }
            let history: TierHistory = TierHistory(broker.image)
            guard history.leader == nil, versions.allSatisfy({ !$0.isMark || history.has($0) }),
                later(versions, than: broker.image).isEmpty
            else { return }
            sweeper.sweep(on: broker, due) {
                self.state.withLock { $0.verdict ?? .alone == .alone }
            }
        }
    }

    private func run(
        _ number: Int64, of name: String, for broker: BrokerCore,
        now: Timestamp
    ) {
        let store = tier.store
        let catalog = MetadataBackup(of: name, in: tier.store)
        let due: DueSweep? = state.withLock { $0.sweep.take() }
        do throws(ObjectStoreError) {
            let versions = try catalog.versions()
            let history = TierHistory(broker.image)
            // This node has lost the lead without knowing it yet.
            guard history.lastNumber == number else { return }
            let verdict = try judge(versions, history, of: name, for: broker, now: now)
            let stored = Set(versions.map(\.id))
            let gone = history.marks.sorted { $0.value > $1.value }.dropFirst(Self.keptProcesses)
                .map(\.key).filter { !stored.contains($0) }.prefix(100)
            state.withLock {
                $0.verdict = verdict
                $0.gone = Array(gone)
            }
            // A store that is full takes no mark, and must be swept all the same.
            if verdict == .alone, let due { sweeper.sweep(on: broker, due) { self.isAlone } }
            if verdict != .alone { sweeper.forgetOrphans() }
            let nothing = ByteBuffer()
            try catalog.add(
                MetadataBackup.marks, version: [number, verdict == .behind ? 1 : 0], as: process,
                nothing.bytes)
            // Old marks do no harm, and the next check tries again.
            try? store.delete(versions.filter { $0.isMark && history.has($0) }.map(\.key))
        } catch {
            state.withLock { $0.hasFailed = true }
            guard !broker.isStopping else { return }
            log.warning(
                "cannot check or mark the cluster's history in the object store; trying again later",
                ["reason": error.reason])
        }
    }

    /// Tells the operator of other histories, or removes them from the metadata backup if the settings call all of them dead.
    private func judge(
        _ versions: [MetadataBackup.Version], _ history: TierHistory, of name: String,
        for broker: BrokerCore, now: Timestamp
    ) throws(ObjectStoreError) -> Verdict {
        var others = versions.filter { $0.isMark && !history.has($0) }
        if others.isEmpty, history.leader == nil { others = later(versions, than: broker.image) }
        let leader = history.leader ?? others.first { !$0.isMarkOfLaterHistory }?.label
        let labels = Set(others.map(\.label) + [leader].compactMap(\.self)).sorted()
        let isOver = labels.allSatisfy(jobs.configuration.inheritedClusters.contains)
        if isOver {
            let pages = leader == nil ? [] : versions.filter { !$0.isMark }
            try tier.store.delete((pages + others).map(\.key))
            broker.alerts.clear(.otherHistory, subject: name)
        } else {
            report(labels, of: name, isBehind: leader != nil, to: broker)
        }
        if history.leader != (isOver ? nil : leader) {
            do throws(ClusterError) {
                try broker.controller.leaveBackup(
                    to: isOver ? nil : leader, atMark: history.lastNumber, now: now)
            } catch {
                state.withLock { $0.hasFailed = true }
            }
        }
        return isOver ? .alone : leader == nil ? .first : .behind
    }

    /// The pages of metadata that this history has not reached; builds without marks leave only those.
    private func later(
        _ versions: [MetadataBackup.Version], than image: MetadataImage
    ) -> [MetadataBackup.Version] {
        // Before its first check a controller writes no page.
        let epoch = Int64(image.epoch.rawValue) - (state.withLock { $0.verdict == nil } ? 1 : 0)
        return versions.filter {
            $0.page == MetadataPage.name && $0.numbers.count == 2
                && ($0.numbers[0] > epoch || $0.numbers[1] > image.offset.rawValue)
        }
    }

    private func report(_ labels: [String], of name: String, isBehind: Bool, to broker: BrokerCore)
    {
        broker.alerts.set(
            .otherHistory, subject: name,
            problem: isBehind
                ? "the object store has a history of \(name) that these disks lack, "
                    + "so no object is deleted and no catalog is written"
                : "a copy or backup of this cluster has used \(name) in the object store, "
                    + "so no object is deleted",
            advice: (isBehind
                ? "If they are a backup, `strom cluster restore` may save newer records. " : "")
                + "When the other cluster is gone for good, start the controllers with "
                + "strom.tier.inherited.clusters=\(labels.joined(separator: ",")); "
                + "the objects that only it needs are then deleted.", log: log, isError: true)
    }
}

extension MetadataBackup.Version {
    fileprivate var isMark: Bool { page == MetadataBackup.marks }

    /// Whether it is the mark of a history that has left the metadata backup to another one.
    var isMarkOfLaterHistory: Bool { isMark && numbers.last != 0 }

    /// How an operator names the history that has left it; one that lives soon has another label.
    fileprivate var label: String { "\(id)@\(numbers.first ?? 0)" }
}
