package import Syscalls
package import Telemetry

/// Logs warnings that clients can cause repeatedly, at most once a minute for each subject.
///
/// All loops share one.
package final class ClientWarnings: Sendable {
    let log: Log
    /// Until when a subject is not mentioned again.
    private let mutedUntil = Lock<[String: Instant]>([:])

    private static let muteMs: Int64 = 60_000
    /// Clients choose subjects, such as names of topics, so subjects beyond this number in a minute are not logged.
    private let maxSubjects: Int

    /// Writes to this log.
    package init(_ log: Log = Logs.silent, maxSubjects: Int = 1000) {
        self.maxSubjects = maxSubjects
        self.log = log
    }

    /// Logs a warning, unless there was one about the same subject within the last minute.
    ///
    /// - Returns: whether it was logged.
    @discardableResult
    package func warn(
        about subject: String, now: Instant, _ message: @autoclosure () -> String,
        _ fields: @autoclosure () -> KeyValuePairs<String, String> = [:]
    ) -> Bool {
        guard isDue(about: subject, now: now) else { return false }
        log.warning(message(), fields())
        return true
    }

    /// Whether a line about the subject may be written now; if so, the subject is muted.
    func isDue(about subject: String, now: Instant) -> Bool {
        mutedUntil.withLock { mutedUntil in
            if let end = mutedUntil[subject], now < end { return false }
            if mutedUntil.count >= maxSubjects {
                mutedUntil = mutedUntil.filter { now < $0.value }
            }
            guard mutedUntil.count < maxSubjects else { return false }
            mutedUntil[subject] = now.advanced(byMilliseconds: Self.muteMs)
            return true
        }
    }
}
