import Configuration
import LogEngine
package import Syscalls

extension Replica {
    /// Returns the oldest segment's largest timestamp if it is after `time`, and so blocks retention by age.
    package func timestampKeepingLog(after time: Timestamp) -> Timestamp? {
        let view = state.withLock { state -> LogView? in
            let configuration = state.configuration
            guard state.isOnline, state.isLeading, configuration.retentionMs >= 0,
                configuration.cleanupPolicy.contains(.delete)
            else { return nil }
            return state.log?.view()
        }
        // A disk error is ignored here; it surfaces when retention reads the segment.
        return (try? view?.oldestTimestamp(after: time)) ?? nil
    }
}
