import ClusterBroker
import Configuration
import ObjectStorage
import Scheduling
import Syscalls
import Telemetry

/// Gets the readers' keys to a bucket from the store's token service, and keeps them for a while.
///
/// The service may be slow, so the calls have threads of their own, and each user gets only a share of those. Requests
/// that need the same keys share one call.
final class VendedKeys: Sendable {
    typealias Completion = @Sendable (Result<KeyVendor.Keys, CatalogError>) -> Void

    /// The keys that a reader needs.
    struct Wanted: Hashable, Sendable {
        /// The URL of the table's folder.
        let url: String
        /// Names the session in the store's logs.
        let name: String
        /// Whose share the call takes.
        let user: String
        /// When the user's token ends, if the keys must end then too.
        let end: Timestamp?
    }

    /// The calls of one user.
    private struct Line {
        var running: Int = 0
        var waiting: [Wanted] = []
        /// How many requests wait for these calls.
        var requests: Int = 0
    }

    private struct State {
        var known: [Wanted: (keys: KeyVendor.Keys, renewal: Timestamp)] = [:]
        var completions: [Wanted: [Completion]] = [:]
        var lines: [String: Line] = [:]
    }

    /// How many calls to the token service run at a time.
    static let maxCalls: Int = 8
    private static let maxCallsOfUser: Int = 2
    /// Bounds what a user's requests hold while the service is silent.
    private static let maxRequestsOfUser: Int = 256
    /// Bounds the memory of the cache, which is emptied when it is full.
    private static let maxKnown: Int = 1024
    /// For how long the same keys are handed out, so that a reader gets most of their lifetime.
    private static let reuseMs: Int64 = 300_000
    /// While the service fails, older keys must last this much longer; Iceberg renews keys five minutes before their end.
    private static let minRemainingMs: Int64 = 600_000
    private static let alertSubject: String = "keys for readers"

    private let vendor: Result<KeyVendor, SettingError>
    private let broker: BrokerCore
    private let queue: WorkQueue
    private let log: Log
    private let state: Lock<State> = Lock(State())

    /// `queue` has ``maxCalls`` threads.
    init(_ role: ReaderRole, _ broker: BrokerCore, queue: WorkQueue, log: Log) {
        vendor = Result { () throws(SettingError) in try KeyVendor(role) }
        self.broker = broker
        self.queue = queue
        self.log = log
    }

    /// Passes the keys to `completion`: at once if they are at hand, and otherwise on another thread.
    func get(_ wanted: Wanted, then completion: @escaping Completion) {
        let now: Timestamp = .now()
        let result: Result<KeyVendor.Keys, CatalogError>? = state.withLock { state in
            if let known = state.known[wanted], now < known.renewal { return .success(known.keys) }
            var line: Line = state.lines[wanted.user] ?? Line()
            guard line.requests < Self.maxRequestsOfUser else {
                return .failure(
                    CatalogError(503, "too many requests of this user wait for the token service"))
            }
            line.requests += 1
            if state.completions[wanted] == nil { line.waiting.append(wanted) }
            state.completions[wanted, default: []].append(completion)
            state.lines[wanted.user] = line
            return nil
        }
        if let result { completion(result) } else { startCall(of: wanted.user) }
    }

    /// Starts the user's next call, if there is one and the user's share allows it.
    private func startCall(of user: String) {
        let next: Wanted? = state.withLock { state in
            guard var line = state.lines[user], line.running < Self.maxCallsOfUser,
                !line.waiting.isEmpty
            else { return nil }
            defer { state.lines[user] = line }
            line.running += 1
            return line.waiting.removeFirst()
        }
        guard let next else { return }
        queue.add { [self] in
            let result: Result<KeyVendor.Keys, CatalogError> = call(for: next)
            let completions: [Completion] = state.withLock { state in
                let ended: [Completion] = state.completions.removeValue(forKey: next) ?? []
                state.lines[user]?.running -= 1
                state.lines[user]?.requests -= ended.count
                if state.lines[user]?.requests == 0 { state.lines[user] = nil }
                return ended
            }
            for completion in completions { completion(result) }
            startCall(of: user)
        }
    }

    private func call(for wanted: Wanted) -> Result<KeyVendor.Keys, CatalogError> {
        let keys: KeyVendor.Keys
        switch vendor {
        case .failure(let error): return failure(error.message, for: wanted)
        case .success(let vendor):
            do throws(ObjectStoreError) {
                keys = try vendor.keys(to: wanted.url, for: wanted.name, until: wanted.end)
            } catch {
                return failure(error.reason, for: wanted)
            }
        }
        broker.alerts.clear(.failingStore, subject: Self.alertSubject)
        let now: Int64 = Timestamp.now().rawValue
        let reuseMs: Int64 = min(Self.reuseMs, (keys.end.rawValue - now) / 10)
        state.withLock { state in
            if state.known.count >= Self.maxKnown { state.known.removeAll() }
            state.known[wanted] = (keys, Timestamp(rawValue: now + reuseMs))
        }
        return .success(keys)
    }

    /// Raises an alert, which the next keys end.
    ///
    /// The reader gets its older keys if they last, and otherwise an error.
    private func failure(_ reason: String, for wanted: Wanted)
        -> Result<KeyVendor.Keys, CatalogError>
    {
        let alert: NodeAlert = NodeAlert(
            .failingStore, subject: Self.alertSubject,
            problem: "the token service gives no keys for the readers of tables: \(reason)",
            advice:
                "Check strom.lake.reader.role and strom.lake.reader.sts.endpoint. Then load a table, which ends this alert."
        )
        broker.alerts.raise(alert, log: log)
        guard let older = state.withLock({ $0.known[wanted]?.keys }),
            older.end.rawValue - Timestamp.now().rawValue > Self.minRemainingMs
        else { return .failure(CatalogError(503, alert.problem)) }
        return .success(older)
    }
}
