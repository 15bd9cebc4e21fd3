import Bytes
internal import ArgumentParser
import CZlib
import KafkaProtocol
import Syscalls

/// A file that can be read several times, as UTF-8 and without its gzip compression.
///
/// A pipe is copied to a temporary file first, because a load checks all rows before it writes one.
@safe final class TableFile {
    /// The encodings that no byte-order mark tells.
    enum Encoding: String, ExpressibleByArgument, CaseIterable {
        case utf8 = "utf-8"
        case windows = "windows-1252"

        init?(argument: String) {
            let name: String = argument.lowercased().filter { $0 != "-" }
            guard ["utf8", "windows1252", "cp1252", "latin1", "iso88591"].contains(name) else {
                return nil
            }
            self = name == "utf8" ? .utf8 : .windows
        }
    }

    private var handle: gzFile
    private let encoding: Encoding
    private let name: String
    private var utf16: UTF16Reader?
    private var isAtStart: Bool = true

    private static let pieceBytes: Int = 256 << 10
    /// The characters of the bytes from 0x80 to 0x9f; all others are those of Unicode.
    private static let windowsCharacters: [Unicode.Scalar] = Array(
        "€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8d}Ž\u{8f}\u{90}‘’“”•–—˜™š›œ\u{9d}žŸ".unicodeScalars)

    init(_ path: FilePath, encoding: Encoding) throws(Failure) {
        self.encoding = encoding
        name = path.isStandardInput ? "standard input" : path.text
        var file: FileDescriptor = try path.open()
        do throws(Errno) {
            if try file.status().size == 0 { file = try Self.copy(of: file) }
        } catch {
            throw Failure("cannot read \(name) through a temporary file: \(error)")
        }
        guard let opened = unsafe gzdopen(file.release(), "rb") else {
            throw Failure("cannot read \(name)")
        }
        unsafe handle = opened
    }

    deinit { unsafe gzclose(handle) }

    private static func copy(of pipe: borrowing FileDescriptor) throws(Errno) -> FileDescriptor {
        let path: String =
            "\(Environment.value(of: "TMPDIR") ?? "/tmp")/strom-\(UInt64.random(in: 0...(.max))).tmp"
        let copy: FileDescriptor = try FileDescriptor.open(
            path, [.write, .create], permissions: 0o600)
        try FileSystem.remove(path)
        var offset: Int = 0
        while true {
            var piece: ByteBuffer = ByteBuffer()
            try piece.append(upTo: pieceBytes) { room throws(Errno) in try pipe.read(into: &room) }
            guard !piece.isEmpty else { return copy }
            try copy.write(piece.bytes, at: offset)
            offset += piece.count
        }
    }

    /// Begins at the start again, and returns the function that gives the next piece.
    func open() throws -> () throws -> [UInt8]? {
        guard unsafe gzrewind(handle) == 0 else { throw Failure("cannot read \(name) again") }
        utf16 = nil
        isAtStart = true
        return next
    }

    private func next() throws -> [UInt8]? {
        var piece: [UInt8] = [UInt8](repeating: 0, count: Self.pieceBytes)
        let count: Int = unsafe Int(gzread(handle, &piece, UInt32(Self.pieceBytes)))
        var code: Int32 = 0
        let reason: String = unsafe String(cString: gzerror(handle, &code))
        guard count >= 0, code == Z_OK else {
            throw Failure(
                "cannot read \(name):\(reason.drop { $0 != ":" }.dropFirst().drop { $0 != ":" }.dropFirst())"
            )
        }
        piece.removeLast(piece.count - count)
        if exchange(&isAtStart, with: false),
            case (.utf16(let isBigEndian), let markCount)? = unsafe TextEncoding.marked(
                piece.span.bytes, isAtEnd: true)
        {
            utf16 = UTF16Reader(isBigEndian: isBigEndian)
            piece.removeFirst(markCount)
        }
        var text: ByteBuffer = ByteBuffer()
        switch unsafe utf16?.read(piece.span.bytes, into: &text, isAtEnd: count == 0) {
        case false?:
            throw Failure("\(name) is not valid UTF-16, though its byte-order mark says so")
        case true?: return count == 0 ? nil : text.bytes.array
        case nil: break
        }
        guard count > 0, encoding == .windows else { return count == 0 ? nil : piece }
        return piece.flatMap {
            (0x80...0x9f ~= $0 ? Self.windowsCharacters[Int($0 - 0x80)] : Unicode.Scalar($0)).utf8
        }
    }
}
