import Administration
import ClusterBroker
import KafkaClient
import Scheduling
import Syscalls

/// Ends the throttles that calls have set when their moves are over, and gives the brokers their earlier rates back.
///
/// It does what a command with `--throttle` does while it waits. As after an interrupted command, the throttle stays if
/// this broker stops first, and the status then names it.
final class ThrottleWatch: Sendable {
    private struct Watched {
        var partitions: Set<PartitionName> = []
        var brokers: Set<Int32> = []
        var earlier: EarlierRates = EarlierRates()
        /// The last caller, whose permissions the release needs.
        var caller: Caller
        /// Whoever throttles other moves removes the rates at their end, so the earlier ones are set again after that.
        var extraPolls: Int = 0
    }

    /// It is held during requests, so that no release comes between a new throttle and the start of its moves.
    private let watched: Lock<Watched?> = Lock(nil)
    private let isStopping: Monitor<Bool> = Monitor(false)
    private let connect: @Sendable (Caller) -> KafkaClient

    private static let intervalMs: Int64 = 500
    private static let maxExtraPolls: Int = 10

    init(connect: @escaping @Sendable (Caller) -> KafkaClient) {
        self.connect = connect
    }

    /// Throttles moves, runs `start`, and watches the moves whatever that does.
    ///
    /// - Returns: the throttled brokers, and what `start` has returned.
    func throttle(
        _ targets: [PartitionName: [Int32]?], to rate: Int64, for call: ApiCall,
        start: () throws -> [PartitionOutcome]
    ) throws -> (brokers: Set<Int32>, outcomes: [PartitionOutcome]) {
        let caller: Caller = .init(principal: call.request.principal, address: call.request.address)
        return try watched.withLock { watched in
            let throttle: MoveThrottle = MoveThrottle(client: call.client)
            settle(&watched)
            var next: Watched = watched ?? Watched(caller: caller)
            next.earlier.add(try throttle.earlierRates(for: targets), except: next.brokers)
            if watched == nil {
                try ThreadGroup.startDetached(name: "strom-throttle") { [self] in run() }
            }
            defer { watched = next }
            next.partitions.formUnion(targets.keys)
            let brokers: Set<Int32> = try throttle.limit(targets, to: rate)
            next.brokers.formUnion(brokers)
            next.caller = caller
            return (brokers, try start())
        }
    }

    /// Ends the throttle now if its moves are over, and returns whether some are still watched.
    @discardableResult
    func settle() -> Bool {
        watched.withLock { watched in
            settle(&watched)
            return watched != nil
        }
    }

    func stop() {
        isStopping.withLock { $0 = true }
        isStopping.wakeAll()
    }

    private func run() {
        while isStopping.wait(milliseconds: Self.intervalMs, for: { $0 ? true : nil }) == nil {
            guard settle() else { return }
        }
    }

    /// A refusal ends the watch too.
    private func settle(_ watched: inout Watched?) {
        guard let current = watched else { return }
        do {
            watched = try next(after: current)
        } catch let error as ClientError where !error.isAnswer || error.isRetriable {
            return
        } catch {
            watched = nil
        }
    }

    /// Releases the throttle unless one of its partitions still moves; nil if nothing is left to do.
    private func next(after current: Watched) throws -> Watched? {
        let client: KafkaClient = connect(current.caller)
        let moving: Set<PartitionName> = Set(try client.moves().map(\.name))
        var next: Watched = current
        next.extraPolls =
            moving.isSubset(of: current.partitions)
            ? max(0, current.extraPolls - 1) : Self.maxExtraPolls
        guard moving.isDisjoint(with: current.partitions),
            !current.partitions.isEmpty || next.extraPolls == 0
        else { return next }
        try MoveThrottle(client: client).release(
            current.partitions, limited: current.brokers, restoring: current.earlier)
        (next.partitions, next.brokers) = ([], current.earlier.brokers)
        return next.extraPolls == 0 || next.brokers.isEmpty ? nil : next
    }
}
