import Bytes
import Configuration
import Encoding
import KafkaProtocol
import Syscalls

/// The lines of a file or of standard input, as bytes.
///
/// A line ends with LF or CRLF. A byte-order mark is not part of the first line; after that of UTF-16 the lines
/// are turned into UTF-8.
struct LineReader: ~Copyable {
    /// The number of the line, from 1.
    private(set) var number = 0
    /// How many bytes a line may have; asked once, when a line is long.
    private let limit: () throws -> Int
    private var knownLimit: Int?
    private let file: FileDescriptor
    /// Whether all the input is one line, whatever bytes it has.
    private let isOneLine: Bool
    private var buffer = ByteBuffer()
    private let decoder: TextDecoder = TextDecoder()
    /// How many bytes the line has, and how many it takes in the buffer with its end.
    private var lineCount = 0
    private var takenCount = 0
    /// How much of the buffer has been searched for an end.
    private var searched = 0
    private var isAtEnd = false

    /// The size above which a line's length is checked and its buffer is freed afterwards.
    ///
    /// Looking up the limit can take a request to a broker, which ordinary lines should not cause.
    private static let longLine = 1 << 20

    /// Reads the file, or standard input for nil.
    init(
        _ path: FilePath? = nil, isOneLine: Bool = false,
        limit: @escaping () throws -> Int = { InputLimit.settings.maxBytes }
    ) throws(Failure) {
        file = try path?.open() ?? FileDescriptor(owning: StandardStream.input.rawValue)
        self.limit = limit
        self.isOneLine = isOneLine
    }

    /// Whether ``advance()`` need not wait for the writer: the next line is there, or the end.
    mutating func hasNext() throws -> Bool {
        take()
        while !isWhole() {
            guard try isReadable() else { return false }
            try fill()
        }
        return true
    }

    /// Goes to the next line; false after the last one.
    mutating func advance() throws -> Bool {
        take()
        while !isWhole() { try fill() }
        guard !buffer.isEmpty || isOneLine && number == 0 else { return false }
        number += 1
        let hasEnd = searched < buffer.count
        let hasReturn = hasEnd && buffer.bytes.has("\r", at: searched - 1)
        lineCount = searched - (hasReturn ? 1 : 0)
        takenCount = searched + (hasEnd ? 1 : 0)
        return true
    }

    /// The line without its end.
    var line: RawSpan {
        @_lifetime(borrow self)
        get { buffer.bytes.extracting(first: lineCount) }
    }

    /// Gives up the last line, and the memory of a long one.
    private mutating func take() {
        guard takenCount > 0 else { return }
        buffer.consume(takenCount)
        lineCount = 0
        takenCount = 0
        searched = 0
        if buffer.isEmpty, buffer.capacity > Self.longLine { buffer = ByteBuffer() }
    }

    /// Whether the whole next line is in the buffer.
    private mutating func isWhole() -> Bool {
        searched = isOneLine ? buffer.count : buffer.bytes.index(of: "\n", from: searched)
        return searched < buffer.count || isAtEnd
    }

    private func isReadable() throws(Failure) -> Bool {
        do throws(Errno) {
            return try file.waitUntilReadable(milliseconds: 0)
        } catch {
            throw Failure("cannot read the input: \(error)")
        }
    }

    private mutating func fill() throws {
        if buffer.count > Self.longLine { try checkLength() }
        guard !isOneLine, !decoder.isPassing else {
            isAtEnd = try Self.read(file, into: &buffer) == 0
            return
        }
        var piece: ByteBuffer = ByteBuffer()
        isAtEnd = try Self.read(file, into: &piece) == 0
        do {
            let text: [UInt8] = try decoder.decode(piece.bytes.array, isAtEnd: isAtEnd)
            buffer.append(unsafe text.span.bytes)
        } catch {
            throw Failure("cannot read the input: \(error)")
        }
    }

    private mutating func checkLength() throws {
        let limit = try knownLimit ?? self.limit()
        knownLimit = limit
        guard buffer.count <= limit else {
            throw LineTooLong(number: number + 1, limit: limit)
        }
    }

    /// Reads what is there; 0 bytes at the end.
    private static func read(
        _ file: borrowing FileDescriptor, into buffer: inout ByteBuffer
    ) throws(Failure) -> Int {
        let before = buffer.count
        do throws(Errno) {
            try buffer.append(upTo: 1 << 16) { room throws(Errno) in try file.read(into: &room) }
        } catch {
            throw Failure("cannot read the input: \(error)")
        }
        return buffer.count - before
    }
}

/// A line that has more bytes than it may have.
struct LineTooLong: Error {
    let number: Int
    let limit: Int
}
