import ClusterBroker
import ClusterPeers
import KafkaMessages

/// How many requests a fault has counted in the whole cluster; the numbers only rise, so the higher one is the newer.
struct FaultCounts: Sendable {
    /// The requests that have matched, those that the fault has taken, and those that have ended before their hit.
    private(set) var numbers: [Int64] = [0, 0, 0]

    func isOpen(for fault: Fault) -> Bool { numbers[1] - numbers[2] < fault.times }

    /// Counts a request, and returns whether the fault takes it.
    mutating func count(for fault: Fault) -> Bool {
        guard isOpen(for: fault) else { return false }
        numbers[0] += 1
        let position: Int = Int(clamping: numbers[0]) - fault.skip
        guard position > 0, position.isMultiple(of: fault.every) else { return false }
        numbers[1] += 1
        return true
    }

    mutating func giveBack() { numbers[2] += 1 }

    mutating func merge(_ others: [Int64]) {
        guard others.count == numbers.count else { return }
        numbers = zip(numbers, others).map { max($0, min($1, .max / 2)) }
    }
}

/// Lets a fault count the requests of all its brokers as one sequence.
///
/// The first of these brokers that answers does the counting, and the others ask it for each request that matches. It
/// tells them its counts, so that the next one can go on when a test kills it.
extension FaultTable {
    /// A broker that a test has paused is passed over after this time.
    private static let patienceMs: Int64 = 2000

    /// Lets the faults count a request until one takes it; `done` gets that one, on any thread.
    func choose(among entries: ArraySlice<Entry>, _ done: @escaping @Sendable (Entry?) -> Void) {
        guard let entry = entries.first else { return done(nil) }
        count(for: entry, at: entry.fault.brokers[...]) { [self] isTaken in
            isTaken ? done(entry) : choose(among: entries.dropFirst(), done)
        }
    }

    private func count(
        for entry: Entry, at counters: ArraySlice<Int32>, _ done: @escaping @Sendable (Bool) -> Void
    ) {
        guard let broker, let counter = counters.first, counter != broker.nodeID else {
            return done(countHere(for: entry.id, knowing: [])?.isTaken ?? false)
        }
        guard !broker.silence.silentBrokers.contains(counter) else {
            return count(for: entry, at: counters.dropFirst(), done)
        }
        ask(counter, to: .count, entry) { [self] response in
            guard let response else { return count(for: entry, at: counters.dropFirst(), done) }
            merge(response.counts, into: entry.id)
            done(response.isTaken)
        }
    }

    /// Counts a request of this broker or of another one; nil if this broker does not have the fault.
    func countHere(for id: Int32, knowing counts: [Int64]) -> (isTaken: Bool, counts: [Int64])? {
        var isTaken: Bool = false
        let entry: Entry? = change(id) { entry in
            entry.counts.merge(counts)
            isTaken = entry.counts.count(for: entry.fault)
        }
        share(entry)
        return entry.map { (isTaken, $0.counts.numbers) }
    }

    func merge(_ counts: [Int64], into id: Int32) {
        change(id) { $0.counts.merge(counts) }
    }

    /// Lets a fault take another request, because the one that it took has ended before the hit.
    func giveBack(_ id: Int32) {
        share(change(id) { $0.counts.giveBack() })
    }

    private func share(_ entry: Entry?) {
        guard let entry else { return }
        for other in entry.fault.brokers where other != broker?.nodeID {
            ask(other, to: .share, entry) { _ in }
        }
    }

    /// `done` gets nil if the other broker does not answer, or has lost the fault in a restart.
    private func ask(
        _ other: Int32, to action: FaultAction, _ entry: Entry,
        _ done: @escaping @Sendable (ControlFaultsResponse?) -> Void
    ) {
        let request: ControlFaultsRequest = .init(
            action: action.rawValue, id: entry.id, counts: entry.counts.numbers)
        broker?.core.askBroker(other, request, over: .faults, timeoutMs: Self.patienceMs) {
            result in
            done((try? result.get()).flatMap { $0.errorCode == 0 ? $0 : nil })
        }
    }
}
