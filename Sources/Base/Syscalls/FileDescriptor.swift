import CShims
import Glibc
import Synchronization

/// How many ``FileDescriptor``s exist.
private let ownedCount: Atomic<Int> = Atomic(0)

/// A file descriptor that is closed when its owner is destroyed.
package struct FileDescriptor: ~Copyable, Sendable {
    package let rawValue: CInt

    /// Takes over an open descriptor.
    package init(owning rawValue: CInt) {
        precondition(rawValue >= 0, "not a descriptor")
        self.rawValue = rawValue
        ownedCount.add(1, ordering: .relaxed)
    }

    deinit {
        close(rawValue)
        ownedCount.subtract(1, ordering: .relaxed)
    }

    /// How many descriptors the process has open, without those that C libraries own.
    static var openCount: Int { ownedCount.load(ordering: .relaxed) }

    /// Another descriptor of the same file.
    package func duplicate() throws(Errno) -> FileDescriptor {
        FileDescriptor(owning: try call { fcntl(rawValue, F_DUPFD_CLOEXEC, 0) })
    }

    /// Gives the open descriptor away, to whoever closes it then.
    package consuming func release() -> CInt {
        let descriptor = rawValue
        ownedCount.subtract(1, ordering: .relaxed)
        discard self
        return descriptor
    }

    /// Whether it is a terminal.
    package var isTerminal: Bool {
        isatty(rawValue) == 1
    }

    /// Waits until there is something to read.
    ///
    /// - Returns: false where `milliseconds` passed before; -1 waits for ever.
    package func waitUntilReadable(milliseconds: Int32 = -1) throws(Errno) -> Bool {
        try call { shims_wait_readable(rawValue, milliseconds) } > 0
    }

    /// Waits until something can be written.
    ///
    /// - Returns: false where `milliseconds` passed before; -1 waits for ever.
    package func waitUntilWritable(milliseconds: Int32 = -1) throws(Errno) -> Bool {
        try call { shims_wait_writable(rawValue, milliseconds) } > 0
    }
}

/// Standard input, output and error.
package enum StandardStream: CInt, Sendable {
    case input = 0
    case output = 1
    case error = 2

    /// Opens /dev/null for each that this process was started without.
    ///
    /// To be called before all else: otherwise the next file or socket gets the number, and with it
    /// what is printed.
    package static func openMissing() {
        for number in Self.input.rawValue...Self.error.rawValue
        where fcntl(number, F_GETFD) == -1 {
            _ = unsafe shims_open("/dev/null", O_RDWR, 0)
        }
    }

    /// Whether it is a terminal.
    package var isTerminal: Bool {
        isatty(rawValue) == 1
    }

    /// Writes the whole text.
    package func write(_ text: String) throws(Errno) {
        try write(unsafe text.utf8Span.span.bytes)
    }

    /// Writes all of `bytes`.
    package func write(_ bytes: RawSpan) throws(Errno) {
        try unsafe bytes.withUnsafeBytes { buffer throws(Errno) in
            var written = 0
            while written < buffer.count {
                let rest = unsafe UnsafeRawBufferPointer(rebasing: buffer[written...])
                written += try call { unsafe Glibc.write(rawValue, rest.baseAddress, rest.count) }
            }
        }
    }

    /// Reads what there is, at most so much as `buffer` holds.
    ///
    /// - Returns: the number of bytes; 0 at the end.
    package func read(into buffer: inout MutableRawSpan) throws(Errno) -> Int {
        try unsafe buffer.withUnsafeMutableBytes { bytes throws(Errno) in
            try call { unsafe Glibc.read(rawValue, bytes.baseAddress, bytes.count) }
        }
    }
}
