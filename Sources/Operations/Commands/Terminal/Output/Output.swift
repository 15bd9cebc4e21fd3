package import Encoding
import KafkaProtocol
import Syscalls
import Telemetry
package import UserInput

/// Standard output as bytes, written in large pieces.
package struct ByteOutput {
    private var bytes: [UInt8] = []
    /// The size at which the buffer is written, which is the default capacity of a pipe on Linux.
    private static let pieceSize = 1 << 16
    /// A pipe with any room takes so many bytes without blocking (PIPE_BUF).
    private static let pipeRoom: Int = 4096

    package init() {}

    /// Adds bytes as they are.
    package mutating func add(_ more: [UInt8]) throws {
        bytes += more
        if bytes.count >= Self.pieceSize { try flush() }
    }

    /// The same, but many bytes are written without a copy.
    mutating func add(_ more: RawSpan) throws {
        guard more.byteCount >= Self.pieceSize else { return try add(more.array) }
        try flush()
        guard try Self.write(more) else { Process.end(0) }
    }

    /// Writes what was added.
    ///
    /// If the reader has gone away (`| head`) nothing is left to do, and the program ends.
    package mutating func flush() throws {
        guard !bytes.isEmpty else { return }
        guard try Self.write(unsafe bytes.span.bytes) else { Process.end(0) }
        bytes.removeAll(keepingCapacity: true)
    }

    /// Writes bytes now, and calls `shouldContinue` several times a second however slow the reader is.
    ///
    /// - Returns: false if the reader has gone away, or `shouldContinue` returned false.
    static func write(_ bytes: [UInt8], shouldContinue: (_ isBlocked: Bool) throws -> Bool) throws
        -> Bool
    {
        var rest: RawSpan = unsafe bytes.span.bytes
        while !rest.isEmpty {
            let output = FileDescriptor(owning: StandardStream.output.rawValue)
            let isBlocked = (try? output.waitUntilWritable(milliseconds: 200)) == false
            _ = output.release()
            guard try shouldContinue(isBlocked) else { return false }
            if isBlocked { continue }
            guard try write(rest.extracting(first: pipeRoom)) else { return false }
            rest = rest.extracting(droppingFirst: pipeRoom)
        }
        return true
    }

    private static func write(_ bytes: RawSpan) throws -> Bool {
        guard Output.isOpen else {
            throw Failure("cannot write to standard output: it is closed")
        }
        do {
            try StandardStream.output.write(bytes)
        } catch Errno.brokenPipe {
            return false
        } catch {
            throw Failure("cannot write to standard output: \(error)")
        }
        return true
    }
}

/// Standard output as lines.
package enum Output {
    /// Whether the program was started with a standard output.
    ///
    /// It must be read before ``StandardStream/openMissing()`` opens /dev/null in place of a closed stream.
    package static let isOpen =
        FileSystem.exists("/proc/self/fd/1") || !FileSystem.exists("/proc/self/fd")

    /// Whether a person reads it: then tables take the place of bare names, and control characters in
    /// records are written out.
    package static let isTerminal = StandardStream.output.isTerminal

    /// Prints lines for people; each stays one line, whatever names it holds.
    package static func print(_ lines: [String]) throws {
        try print(verbatim: lines.map(\.printableLine))
    }

    /// Prints groups of lines, with an empty line between them.
    package static func print(blocks: [[String]]) throws {
        try print(Array(blocks.joined(separator: [""])))
    }

    /// Prints lines that a program may parse; control characters are escaped only if the output is a terminal.
    package static func print(verbatim lines: [String]) throws {
        var output = ByteOutput()
        for line in lines {
            try output.add(Array(((isTerminal ? line.printable : line) + "\n").utf8))
        }
        try output.flush()
    }

    /// Prints one value as JSON.
    package static func print(_ value: JSON) throws {
        try print(verbatim: [value.text])
    }
}

/// Remarks on standard error, which do not disturb what is printed.
package enum Notice {
    /// Prints one line.
    package static func print(_ sentence: String) {
        let line = SuggestedCommands.current.completed(sentence)
        try? StandardStream.error.write("strom: \(line.printableLine)\n")
    }

    /// Tells how a point in time was understood.
    package static func print(_ time: PointInTime, for option: String) {
        print("\(option) is \(Timestamp(rawValue: time.milliseconds).iso8601) (UTC)")
    }
}
