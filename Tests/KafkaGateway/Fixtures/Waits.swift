import Foundation
import Syscalls

/// An upper limit on wall time, in milliseconds.
///
/// It is `tight` in `make test-long`, which has the machine to itself, and otherwise 20 s more.
func atMost(_ tight: Int64) -> Int64 {
    ProcessInfo.processInfo.environment["TIME_LIMITS"] == "1" ? tight : tight + 20_000
}

/// Waits until `condition` holds.
///
/// - Returns: false if it does not within 30 s.
func eventually(_ condition: () throws -> Bool) rethrows -> Bool {
    let deadline = Instant.now().advanced(byMilliseconds: 30_000)
    while try !condition() {
        guard Instant.now() < deadline else { return false }
        Syscalls.Thread.sleep(milliseconds: 1)
    }
    return true
}
