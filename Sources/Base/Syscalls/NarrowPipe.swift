import Glibc

/// Standard output as a pipe that holds only one write, so that the writer learns when its reader has taken that.
package struct NarrowPipe {
    /// What has become of the last write.
    package enum State {
        case read, unread
        /// The reader has gone away without it.
        case abandoned
    }

    /// F_SETPIPE_SZ, which Glibc's module hides.
    private static let setSize: CInt = 1031

    /// Shrinks the pipe to one page; nil if standard output is no pipe, or already holds more.
    package init?() {
        guard fcntl(StandardStream.output.rawValue, Self.setSize, 1) > 0 else { return nil }
    }

    /// Waits until the reader has taken all that was written, or has gone away.
    package func state(withinMs limitMs: Int32) -> State {
        var output: pollfd = pollfd(
            fd: StandardStream.output.rawValue, events: Int16(POLLOUT), revents: 0)
        guard unsafe poll(&output, 1, limitMs) > 0 else { return .unread }
        return output.revents & Int16(POLLOUT) != 0 ? .read : .abandoned
    }
}
