import Configuration
import LogEngine
package import Syscalls

extension Replica {
    /// The timestamp after `time` for which retention by age keeps the whole log; nil where there is none.
    package func timestampKeepingLog(after time: Timestamp) -> Timestamp? {
        let view = state.withLock { state -> LogView? in
            let configuration = state.configuration
            guard state.isOnline, state.isLeading, configuration.retentionMs >= 0,
                configuration.cleanupPolicy.contains(.delete)
            else { return nil }
            return state.log?.view()
        }
        // What the disk refuses here shows when retention reads it.
        return (try? view?.oldestTimestamp(after: time)) ?? nil
    }
}
