import ClusterBroker
import ClusterMetadata
import ClusterReplication
import KafkaMessages
import KafkaProtocol
import SchemaRegistry
import ServiceToolkit
import Syscalls

/// Brings the ``RegistryCopy`` up to all changes that were acknowledged, from this broker's log or from the leader's.
///
/// One round runs at a time, and serves all who asked before it began. Those who ask later wait for the next round,
/// because this one may have missed a change that was acknowledged in between.
final class CatchUp: Sendable {
    /// A callback that receives nil once the copy has caught up, or else the error.
    typealias Waiter = @Sendable (RegistryFailure?) -> Void

    private struct State {
        var waiting: [Waiter] = []
        var isRunning = false
    }

    private let runner: ServiceRunner
    private let copy: RegistryCopy
    private let state = Lock(State())

    /// How long a round waits for the controller, and for the image to reach the offset that the controller names.
    private static let metadataMs: Int64 = 2000

    init(_ copy: RegistryCopy, _ runner: ServiceRunner) {
        self.copy = copy
        self.runner = runner
    }

    /// Calls `waiter` in the last step of a round, before anything else can change the copy; any thread may ask.
    func then(_ waiter: @escaping Waiter) {
        let begins = state.withLock { state in
            state.waiting.append(waiter)
            defer { state.isRunning = true }
            return !state.isRunning
        }
        guard begins else { return }
        runner.start { [self] in
            while try await runRound() { try await runner.yield() }
        }
    }

    /// Starts a round for which nobody waits, unless one will begin anyway.
    func refresh() {
        if state.withLock({ $0.waiting.isEmpty }) { then { _ in } }
    }

    /// Returns whether new waiters need another round.
    private func runRound() async throws -> Bool {
        let waiters = state.withLock { state in
            defer { state.waiting = [] }
            return state.waiting
        }
        let acknowledged = copy.use { $0.changes.acknowledged }
        var failure: RegistryFailure?
        do {
            try await readToEnd()
            copy.use {
                $0.isWhole = true
                $0.changes.applied = acknowledged
            }
        } catch let error as RegistryFailure {
            failure = error
            try? readOwnReplica()
        }
        for waiter in waiters { waiter(failure) }
        return state.withLock { state in
            state.isRunning = !state.waiting.isEmpty
            return state.isRunning
        }
    }

    private func readToEnd() async throws {
        let start = runner.now
        while true {
            guard let log = SchemasLog(on: runner.broker) else {
                if try await confirmAbsence(since: start) { return copy.empty() }
                continue
            }
            guard let page = try await nextPage(of: log) else { continue }
            if try copy.apply(page) { return }
            try await runner.yield()
        }
    }

    /// Returns the leader's page at the copy's position, or nil if the copy has moved meanwhile.
    private func nextPage(of log: SchemasLog) async throws -> LogPage? {
        let position = copy.position
        let leader = log.partition.leader
        guard leader >= 0 else { throw RegistryFailure.noLeader }
        guard leader != runner.broker.nodeID else {
            return try log.page(after: position, leadingSince: log.epoch(for: position))
        }
        var request = AskRegistryRequest(.page)
        request.position = position
        request.leaderEpoch = log.epoch(for: position).rawValue
        let page = try RegistryFailure.check(try await runner.ask(leader, request), from: leader)
            .page
        // This broker may have become the leader, and have read on.
        let now = copy.position
        return now.topicId == position.topicId && now.nextOffset == position.nextOffset ? page : nil
    }

    /// Returns whether `_schemas` really does not exist; it may be so new that the image lacks it.
    ///
    /// Without a controller nobody creates it, and readers and writers of plain records must go on.
    private func confirmAbsence(since start: Instant) async throws -> Bool {
        guard !runner.broker.hasLostController else {
            return runner.broker.image.topics[SchemasTopic.name] == nil
        }
        let goal = try await runner.result {
            runner.broker.readMetadataEnd(withinMs: Self.metadataMs, $0)
        }
        while true {
            let image = runner.broker.image
            guard image.topics[SchemasTopic.name] == nil else { return false }
            if let goal, image.end >= goal { return true }
            guard goal != nil, runner.now.milliseconds(since: start) < Self.metadataMs else {
                throw RegistryFailure.transient(
                    .noLeader("No controller tells whether the topic _schemas exists"))
            }
            try await runner.backOff(since: start)
        }
    }

    /// Reads this broker's own replica if it is in sync, which is the best source while there is no leader.
    private func readOwnReplica() throws(RegistryFailure) {
        guard let log = SchemasLog(on: runner.broker),
            log.partition.isr.contains(runner.broker.nodeID),
            let committed = log.replica?.status.highWatermark, committed > .zero
        else { return }
        let position = copy.position
        guard position.topicId != log.topicID || position.nextOffset < committed.rawValue else {
            return
        }
        while try !copy.apply(log.page(after: copy.position)) {}
        copy.use { $0.isWhole = true }
    }
}
