import Bytes
import Scheduling
package import Syscalls

/// Stops the process as SIGTERM does when its standard input closes (`--exit-on-eof`).
///
/// The kernel closes a pipe however its writer ends, so a broker that reads one cannot outlive its parent.
package final class InputWatch: Sendable {
    private let isWatching: Lock<Bool> = Lock(true)

    /// Begins to read, and to discard, the standard input.
    package init() throws(Failure) {
        try starting { () throws(Errno) in
            try ThreadGroup.startDetached(name: "strom-input") { [self] in
                var buffer: [UInt8] = Array(repeating: 0, count: 4096)
                var span = buffer.mutableSpan
                var bytes: MutableRawSpan = unsafe span.mutableBytes
                while Self.read(into: &bytes) {}
                isWatching.withLock { if $0 { Signals.requestStop() } }
            }
        }
    }

    /// Ignores the input from now on, because a second signal would cut a stop short.
    func end() { isWatching.withLock { $0 = false } }

    /// Returns false at the end of the input.
    private static func read(into bytes: inout MutableRawSpan) -> Bool {
        do throws(Errno) {
            return try StandardStream.input.read(into: &bytes) > 0
        } catch {
            // The parent may have passed a descriptor that does not block.
            guard error == .wouldBlock else { return false }
            Thread.sleep(milliseconds: 50)
            return true
        }
    }
}
