package import Configuration
package import Syscalls

/// The certificates of a listener, or of the connections to one, which can be renewed while the broker runs.
package final class ListenerTLS: Sendable {
    /// Is told why new files or settings cannot be used; nil if they are in force.
    package typealias Observer = @Sendable (TLSError?) -> Void

    private struct State {
        /// The settings that should hold, and what their files looked like when they were last read.
        var wanted: TLSConfiguration
        var files: [FileStamp?]
        /// The last settings that could be used.
        var working: TLSConfiguration
        var context: TLSContext
        var hasFailed = false
        var nextLook = Instant(nanoseconds: 0)
        var observer: Observer = { _ in }
    }

    private let side: TLSContext.Side
    private let state: Lock<State>

    /// How often the files are looked at, if clients connect.
    private static let pauseMs: Int64 = 1000

    /// Reads the keys and certificates.
    package init(_ configuration: TLSConfiguration, for side: TLSContext.Side = .server)
        throws(TLSError)
    {
        self.side = side
        let files = configuration.stamps
        let context = try TLSContext(configuration, for: side)
        state = Lock(
            State(wanted: configuration, files: files, working: configuration, context: context))
    }

    /// The certificates in force.
    package var context: TLSContext { state.withLock { $0.context } }

    /// Calls the observer for each change, once.
    package func observe(_ observer: @escaping Observer) {
        state.withLock { $0.observer = observer }
    }

    /// The certificates in force, after new files have been read if there are any.
    package func renewed(now: Instant) -> TLSContext {
        let stale: TLSConfiguration? = state.withLock { state in
            guard now >= state.nextLook else { return nil }
            state.nextLook = now.advanced(byMilliseconds: Self.pauseMs)
            let files = state.wanted.stamps
            guard files != state.files else { return nil }
            state.files = files
            return state.wanted
        }
        if let stale { read(stale) }
        return context
    }

    /// Whether these settings are in force, with their files as they are now.
    func holds(_ configuration: TLSConfiguration) -> Bool {
        let files = configuration.stamps
        return state.withLock { !$0.hasFailed && $0.wanted == configuration && $0.files == files }
    }

    /// Takes other settings into force, for connections to come.
    ///
    /// If their files cannot be used, they are read again when they change.
    func configure(_ settings: Result<TLSConfiguration, TLSError>) {
        switch settings {
        case .failure(let error): report(error)
        case .success(let configuration):
            guard !holds(configuration) else { return }
            let files = configuration.stamps
            state.withLock { ($0.wanted, $0.files) = (configuration, files) }
            read(configuration)
        }
    }

    /// Files that cannot be used leave the old certificates in force.
    private func read(_ wanted: TLSConfiguration) {
        var failure: TLSError?
        var context: TLSContext?
        do {
            context = try TLSContext(wanted, for: side)
        } catch {
            failure = error
            context = guarded(state.withLock { $0.working }, as: wanted)
        }
        let isCurrent = state.withLock { state in
            guard state.wanted == wanted else { return false }
            state.context = context ?? state.context
            if failure == nil { state.working = wanted }
            return true
        }
        if isCurrent { report(failure) }
    }

    /// The old key with the new demand for certificates; nil if there is no new demand.
    ///
    /// Without the new trust store it admits nobody: the old settings would admit clients that the new ones keep out.
    private func guarded(_ old: TLSConfiguration, as wanted: TLSConfiguration) -> TLSContext? {
        guard wanted.clientAuthentication == .required,
            old.clientAuthentication != .required || old.trusted != wanted.trusted
        else { return nil }
        var mixed = old
        mixed.clientAuthentication = .required
        (mixed.trusted, mixed.trustPassword) = (wanted.trusted, wanted.trustPassword)
        if let context = try? TLSContext(mixed, for: side) { return context }
        mixed.trusted = []
        return try? TLSContext(mixed, for: side)
    }

    private func report(_ failure: TLSError?) {
        let observer = state.withLock { state in
            state.hasFailed = failure != nil
            return state.observer
        }
        observer(failure)
    }
}

extension TLSConfiguration {
    /// The files and texts with keys and certificates.
    var sources: [Source] { [key, certificates].compactMap { $0 } + trusted }

    /// What the files look like now.
    fileprivate var stamps: [FileStamp?] { sources.compactMap(\.path).map(FileSystem.stamp) }
}
