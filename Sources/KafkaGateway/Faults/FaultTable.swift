import KafkaMessages
import KafkaProtocol
import Syscalls

/// The faults of a broker, and their counts; all loops share one.
///
/// A fault first *takes* a request, when that begins. It *hits* when the client can notice it, which for a lost or held
/// response is only when that is finished. A fault that is cleared in between does nothing.
package final class FaultTable: Sendable {
    private struct Entry {
        let id: Int32
        let fault: Fault
        var matchCount: Int = 0
        var takenCount: Int = 0
        var hitCount: Int64 = 0
        /// An answer releases a held response.
        var held: [Answer<Bool>] = []
    }

    private struct State {
        /// The oldest first.
        var entries: [Entry] = []
        var lastID: Int32 = 0
    }

    /// What the faults have made of a request.
    struct Choice {
        /// The faults that have counted it.
        fileprivate var counted: [Int32] = []
        fileprivate(set) var taken: (id: Int32, fault: Fault)?
    }

    private let state: Lock<State> = Lock(State())

    package init() {}

    // MARK: Commands

    func reserveID(atLeast least: Int32) -> Int32 {
        state.withLock { state in
            state.lastID = max(Int32(clamping: Int(state.lastID) + 1), least)
            return state.lastID
        }
    }

    /// Adds a fault, unless it is there already.
    func add(_ fault: Fault, as id: Int32) {
        state.withLock { state in
            guard !state.entries.contains(where: { $0.id == id }) else { return }
            state.entries.append(Entry(id: id, fault: fault))
            state.lastID = max(state.lastID, id)
        }
    }

    func list() -> (faults: [ControlFaultsResponse.Faults], lastID: Int32) {
        state.withLock { ($0.entries.map(Self.row), $0.lastID) }
    }

    /// Removes a fault, or all for nil, and releases their responses.
    func clear(_ id: Int32?) -> [ControlFaultsResponse.Faults] {
        let removed: [Entry] = state.withLock { state in
            defer { state.entries.removeAll { id == nil || $0.id == id } }
            return state.entries.filter { id == nil || $0.id == id }
        }
        for release in removed.flatMap(\.held) { release.give(true) }
        return removed.map(Self.row)
    }

    private static func row(of entry: Entry) -> ControlFaultsResponse.Faults {
        ControlFaultsResponse.Faults(
            id: entry.id, api: "\(entry.fault.api)", kind: entry.fault.kind,
            topic: entry.fault.topic, group: entry.fault.group, clientId: entry.fault.clientID,
            hits: entry.hitCount, held: Int32(clamping: entry.held.count))
    }

    // MARK: Requests

    /// Lets the faults that match count a request, the oldest first, until one takes it.
    func choose(for api: ApiKey, matching matches: (Fault) -> Bool) -> Choice {
        // `matches` takes other locks.
        let matching: [Int32] = state.withLock { $0.entries.filter { $0.fault.api == api } }
            .filter { matches($0.fault) }.map(\.id)
        var choice: Choice = Choice()
        for id in matching where choice.taken == nil {
            change(id) { entry in
                guard entry.takenCount < entry.fault.times else { return }
                entry.matchCount += 1
                choice.counted.append(id)
                let number: Int = entry.matchCount - entry.fault.skip
                guard number > 0, number.isMultiple(of: entry.fault.every) else { return }
                entry.takenCount += 1
                choice.taken = (id, entry.fault)
            }
        }
        return choice
    }

    /// Forgets a request that will be begun again.
    func undo(_ choice: Choice) {
        for id in choice.counted { change(id) { $0.matchCount -= 1 } }
        if let id = choice.taken?.id { giveBack(id) }
    }

    /// Lets a fault take another request, because the one that it took has ended before the hit.
    func giveBack(_ id: Int32) {
        change(id) { $0.takenCount -= 1 }
    }

    /// Counts a hit; `release` is given when the fault is cleared.
    ///
    /// - Returns: false if the fault was cleared already.
    @discardableResult
    func hit(_ id: Int32, holdingUntil release: Answer<Bool>? = nil) -> Bool {
        change(id) { entry in
            entry.hitCount += 1
            if let release { entry.held.append(release) }
        }
    }

    /// Notes that a response is held no longer.
    func endHold(_ id: Int32, _ release: Answer<Bool>) {
        change(id) { $0.held.removeAll { $0 === release } }
    }

    @discardableResult
    private func change(_ id: Int32, _ body: (inout Entry) -> Void) -> Bool {
        state.withLock { state in
            guard let index = state.entries.firstIndex(where: { $0.id == id }) else { return false }
            body(&state.entries[index])
            return true
        }
    }
}
