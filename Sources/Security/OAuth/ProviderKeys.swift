import Configuration
import Scheduling
import Security
import Syscalls
import TLS
import Telemetry

/// The public keys of an identity provider.
///
/// A file is read again when it changes. An address on the web has a thread of its own, which reads the keys again in
/// time, and soon after a token with an unknown key.
final class ProviderKeys: Sendable {
    private struct State {
        var keys: [VerifyingKey] = []
        /// Why the keys could not be read the last time.
        var problem: WebError?
        /// The keys of the last document that cannot be used.
        var leftOut: [JSONWebKeySet.UnusableKey] = []
        var hasLooked = false
        /// Whether a token has a key that is not there.
        var isIncomplete = false
        /// The earliest time at which a token with an unknown key may cause another download.
        var nextLook = Instant(nanoseconds: 0)
        var stamp: FileStamp?
        var isOver = false
    }

    private let source: BearerConfiguration.Keys
    private let state: Monitor<State>
    private let log: Log

    /// The least time between such downloads, since clients can send any number of tokens with unknown keys.
    private static let lookPauseMs: Int64 = 10_000
    /// The most keys that are tried for one token, which need not name its key.
    private static let maxCandidates = 100
    /// Kubernetes has only the first type (RFC 7517, section 8.5.1), and most providers only the second.
    private static let types = "application/jwk-set+json, application/json, */*;q=0.1"
    /// How often a file is checked for changes while clients log in.
    private static let stampPauseMs: Int64 = 1_000
    /// How long the first keys may take before the broker starts without them.
    private static let timeoutMs: Int64 = 5_000

    init(_ source: BearerConfiguration.Keys, log: Log) {
        self.source = source
        self.log = log
        let state = Monitor(State())
        self.state = state
        guard source.address.scheme != .file else {
            readFile(now: .now())
            return
        }
        do throws(Errno) {
            try ThreadGroup.startDetached(name: "strom-jwks") {
                Self.keepReading(source, state, log)
            }
        } catch {
            state.withLock { $0.problem = WebError("there is no thread: \(error)") }
        }
    }

    deinit {
        state.withLock { $0.isOver = true }
        state.wakeAll()
    }

    /// Returns why there are no keys; waits for the first answer of the web.
    func firstProblem() -> WebError? {
        state.wait(milliseconds: Self.timeoutMs) { $0.hasLooked ? () : nil }
        return problem(now: .now())
    }

    /// Returns why there are no keys; nil if there are some.
    func problem(now: Instant) -> WebError? {
        if source.address.scheme == .file { readFile(now: now) }
        return state.withLock { state in
            state.keys.isEmpty ? state.problem ?? WebError("it does not answer") : nil
        }
    }

    /// Returns the keys that may have signed a token.
    func candidates(_ id: String?, now: Instant) -> [VerifyingKey] {
        if source.address.scheme == .file { readFile(now: now) }
        return state.withLock { state in
            Array(state.keys.lazy.filter { id == nil || $0.id == id }.prefix(Self.maxCandidates))
        }
    }

    /// Requests that the keys be read again, because a token has an unknown one.
    func lookAgain(now: Instant) {
        let isDue = state.withLock { state in
            guard now >= state.nextLook else { return false }
            state.nextLook = now.advanced(byMilliseconds: Self.lookPauseMs)
            state.isIncomplete = true
            return true
        }
        if isDue { state.wakeAll() }
    }

    /// Requests the keys again if none has this id, and lets the thread wait some seconds for them.
    func waitForKey(_ id: String?) {
        guard source.address.scheme != .file, candidates(id, now: .now()).isEmpty else { return }
        lookAgain(now: .now())
        state.wait(milliseconds: Self.timeoutMs) { !$0.isIncomplete ? () : nil }
    }

    /// Returns the keys of a document, and warns once of each that cannot be used.
    private static func parse(
        _ document: [UInt8], _ state: Monitor<State>, _ log: Log
    ) throws(WebError) -> [VerifyingKey] {
        let set = JSONWebKeySet(document)
        var keys: [VerifyingKey] = []
        var leftOut = set?.leftOut ?? []
        for key in set?.keys ?? [] {
            if let usable = VerifyingKey(key) {
                keys.append(usable)
            } else {
                leftOut.append(.init(id: key.id, reason: "OpenSSL refuses it"))
            }
        }
        let known = state.withLock { [leftOut] state in
            defer { state.leftOut = leftOut }
            return state.leftOut
        }
        for key in leftOut.lazy.filter({ !known.contains($0) }).prefix(20) {
            log.warning(
                "a key of the identity provider cannot verify tokens",
                ["key": String(key.id?.prefix(100) ?? "no id"), "reason": key.reason])
        }
        guard keys.isEmpty else { return keys }
        // A valid key set without the old keys revokes them. After any other document, the old keys stay.
        if set != nil { state.withLock { $0.keys = [] } }
        throw WebError("it has no keys that can verify tokens")
    }

    // MARK: Files

    private func readFile(now: Instant) {
        let path = source.address.path
        let isChanged = state.withLock { state in
            guard now >= state.nextLook else { return false }
            state.nextLook = now.advanced(byMilliseconds: Self.stampPauseMs)
            let stamp = FileSystem.stamp(of: path)
            defer { state.stamp = stamp }
            return stamp != state.stamp || stamp == nil
        }
        guard isChanged else { return }
        do throws(WebError) {
            let keys = try Self.parse(try Self.contents(of: path), state, log)
            state.withLock {
                $0.keys = keys
                $0.problem = nil
                $0.hasLooked = true
            }
        } catch {
            let isNews = state.withLock { state in
                defer {
                    state.problem = error
                    state.hasLooked = true
                }
                return state.problem?.reason != error.reason
            }
            guard isNews else { return }
            log.warning(
                "cannot read the keys that verify tokens",
                ["address": source.address.description, "reason": error.reason])
        }
    }

    private static func contents(of path: String) throws(WebError) -> [UInt8] {
        do {
            return try InputLimit.credentials.contents(of: path)
        } catch {
            throw WebError("\(error)")
        }
    }

    // MARK: The web

    /// Reads the token for each request, because Kubernetes replaces it.
    private static func authorization(
        _ source: BearerConfiguration.Keys
    ) throws(WebError) -> String? {
        guard let path = source.tokenFile else { return nil }
        do throws(WebError) {
            return "Bearer " + trimmed(String(decoding: try contents(of: path), as: UTF8.self))
        } catch {
            throw WebError("cannot read \(path): \(error.reason)")
        }
    }

    private static func keepReading(
        _ source: BearerConfiguration.Keys, _ state: Monitor<State>, _ log: Log
    ) {
        let client = WebClient(address: source.address, access: source.access)
        var failures = 0
        var nextWarning = Instant.now()
        while true {
            var pauseMs = source.refreshMs
            do throws(WebError) {
                let document = try client.get(
                    accepting: types, authorization: try authorization(source))
                let keys = try parse(document, state, log)
                state.withLock {
                    $0.keys = keys
                    $0.problem = nil
                }
                failures = 0
                log.debug("read the keys that verify tokens", ["keys": "\(keys.count)"])
            } catch {
                state.withLock { $0.problem = error }
                failures += 1
                pauseMs = source.access.backoff.delayMs(afterFailures: failures)
                if Instant.now() >= nextWarning {
                    nextWarning = Instant.now().advanced(byMilliseconds: 60_000)
                    log.warning(
                        "cannot read the keys that verify tokens",
                        ["address": source.address.description, "reason": error.reason])
                }
            }
            state.withLock {
                $0.hasLooked = true
                $0.isIncomplete = false
            }
            state.wakeAll()
            state.wait(milliseconds: pauseMs) { $0.isOver || $0.isIncomplete ? () : nil }
            guard !state.withLock({ $0.isOver }) else { return }
        }
    }
}

extension WebAccess {
    /// The pauses between attempts.
    var backoff: Backoff { Backoff(firstMs: retryMs, maxMs: maxRetryMs) }
}
