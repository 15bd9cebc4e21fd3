package import ClusterBroker
import KafkaMessages
import KafkaProtocol
import Syscalls

/// The faults of a broker, and their counts; all loops share one.
///
/// A fault first *takes* a request, when that begins. It *hits* when the client can notice it, which for a lost or held
/// response is only when that is finished. A fault that is cleared in between does nothing.
package final class FaultTable: Sendable {
    struct Entry {
        let id: Int32
        let fault: Fault
        var counts: FaultCounts = FaultCounts()
        var hitCount: Int64 = 0
        var held: [Hold] = []
    }

    /// A response that a fault holds.
    final class Hold: Sendable {
        let release: @Sendable () -> Void

        init(release: @escaping @Sendable () -> Void) {
            self.release = release
        }
    }

    private struct State {
        /// The oldest first.
        var entries: [Entry] = []
        var lastID: Int32 = 0
    }

    /// Nil where no other broker has the faults, as in the tests of single APIs.
    let broker: LocalBroker?
    let readers: FetchingConnections = FetchingConnections()
    private let state: Lock<State> = Lock(State())

    package init(of broker: LocalBroker? = nil) {
        self.broker = broker
    }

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
        for hold in removed.flatMap(\.held) { hold.release() }
        return removed.map(Self.row)
    }

    private static func row(of entry: Entry) -> ControlFaultsResponse.Faults {
        ControlFaultsResponse.Faults(
            id: entry.id, api: entry.fault.apiName, kind: entry.fault.kind,
            topic: entry.fault.topic, group: entry.fault.group, clientId: entry.fault.clientID,
            hits: entry.hitCount, held: Int32(clamping: entry.held.count),
            partition: entry.fault.partition ?? -1)
    }

    // MARK: Requests

    /// The faults of an API that can still take a request, the oldest first; nil stands for the schema registry.
    func entries(of api: ApiKey?) -> [Entry] {
        state.withLock { state in
            state.entries.filter { $0.fault.api == api && $0.counts.isOpen(for: $0.fault) }
        }
    }

    /// Counts a hit; `hold` is released when the fault is cleared.
    ///
    /// - Returns: false if the fault was cleared already.
    @discardableResult
    func hit(_ id: Int32, holding hold: Hold? = nil) -> Bool {
        change(id) { entry in
            entry.hitCount += 1
            if let hold { entry.held.append(hold) }
        } != nil
    }

    /// Notes that a response is held no longer.
    func end(_ hold: Hold, of id: Int32) {
        change(id) { $0.held.removeAll { $0 === hold } }
    }

    /// Returns the entry after the change; nil if the fault was cleared.
    @discardableResult
    func change(_ id: Int32, _ body: (inout Entry) -> Void) -> Entry? {
        state.withLock { state in
            guard let index = state.entries.firstIndex(where: { $0.id == id }) else { return nil }
            body(&state.entries[index])
            return state.entries[index]
        }
    }
}
