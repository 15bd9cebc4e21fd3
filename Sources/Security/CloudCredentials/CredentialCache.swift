package import Syscalls

/// Caches the credentials for a service, and renews them before they expire.
///
/// One caller renews them, outside the lock, while the others continue with the old ones. If the
/// renewal fails, the old credentials are used for as long as they are valid. Amazon accepts keys beyond their expiry
/// while the service that renews them is down. So those are used until the server refuses them, as botocore does.
package final class CredentialCache: Sendable {
    package let source: CredentialSource
    private let state = Lock(State())

    private struct State {
        var held: Credentials?
        /// Until this time, nobody renews credentials that can be used.
        var renewal: Timestamp = .distantPast
        /// Whether the credentials are used beyond their expiry, because there are no better ones.
        var isExtended: Bool = false

        func usable(at now: Timestamp) -> Credentials? {
            isExtended || now < held?.expiry ?? .distantFuture ? held : nil
        }
    }

    /// Keys are renewed when they are valid for less than this.
    private static let renewalMarginMs: Int64 = 5 * 60_000
    /// The time between attempts to renew keys that can still be used.
    private static let pauseMs: Int64 = 30_000

    package init(_ source: CredentialSource) {
        self.source = source
    }

    /// Returns the best keys that there are.
    ///
    /// It may ask a server for them.
    package func current(at now: Timestamp = .now()) throws(CloudError) -> Credentials {
        let next: Timestamp = now.advanced(byMilliseconds: Self.pauseMs)
        let usable = state.withLock { state -> Credentials? in
            if now < state.renewal, let usable = state.usable(at: now) { return usable }
            state.renewal = next
            return nil
        }
        if let usable { return usable }
        do throws(CloudError) {
            let fresh = try source.fetch(at: now)
            let end: Timestamp = fresh.expiry ?? .distantFuture
            state.withLock {
                $0 = State(
                    held: fresh,
                    renewal: max(next, end.earlier(byMilliseconds: Self.renewalMarginMs)),
                    isExtended: end <= now && source.extendsKeys(after: nil))
            }
            return fresh
        } catch {
            let held: Credentials? = state.withLock { state in
                state.isExtended = source.extendsKeys(after: error)
                return state.usable(at: now)
            }
            guard let held else { throw error }
            return held
        }
    }

    /// Forgets keys that the server refuses, so that the next request asks for new ones.
    package func forget() {
        state.withLock { $0.held = nil }
    }

    /// Has the next request ask for new keys, but keeps these for the case that there are none.
    package func doubt() {
        state.withLock { $0.renewal = .distantPast }
    }
}
