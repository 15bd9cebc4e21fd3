import Syscalls

/// Caches the credentials of a store, and renews them before they expire.
///
/// One caller renews them, outside the lock, while the others continue with the old ones. If the
/// renewal fails, the old credentials are used for as long as they are valid.
final class CredentialCache: Sendable {
    let source: CredentialSource
    private let state = Lock(State())

    private struct State {
        var held: Credentials?
        /// Until this time, no other caller renews credentials that are still valid.
        var pause = Timestamp(rawValue: 0)
    }

    /// Keys are renewed when they are valid for less than this.
    private static let renewalMarginMs: Int64 = 5 * 60_000
    /// The time between attempts to renew keys that are still valid.
    private static let pause: Int64 = 30_000

    init(_ source: CredentialSource) {
        self.source = source
    }

    /// Returns valid keys.
    ///
    /// It may ask a server for them.
    func current(at now: Timestamp = .now()) throws(ObjectStoreError) -> Credentials {
        let usable = state.withLock { state -> Credentials? in
            guard let held = state.held else { return nil }
            let left = (held.expiry?.rawValue ?? .max) - now.rawValue
            guard left < Self.renewalMarginMs else { return held }
            guard left > 0, now < state.pause else {
                state.pause = Timestamp(rawValue: now.rawValue + Self.pause)
                return nil
            }
            return held
        }
        if let usable { return usable }
        do throws(ObjectStoreError) {
            let fresh = try source.fetch(at: now)
            state.withLock { $0.held = fresh }
            return fresh
        } catch {
            let held = state.withLock { $0.held }
            guard let held, let expiry = held.expiry, now < expiry else { throw error }
            return held
        }
    }

    /// Forgets keys that the server refuses, so that the next request asks for new ones.
    func forget() {
        state.withLock { $0.held = nil }
    }
}
