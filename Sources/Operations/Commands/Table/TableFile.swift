import Bytes
import CZlib
import Syscalls

/// A file that can be read several times, as UTF-8 and without its gzip compression.
///
/// A pipe is copied to a temporary file first, because a load checks all rows before it writes one.
@safe final class TableFile {
    private var handle: gzFile
    private let encoding: String
    private let name: String
    private var decoder: TextDecoder = TextDecoder()

    private static let pieceBytes: Int = 256 << 10
    /// As in browsers, Latin-1 means the superset that Windows writes under that name.
    private static let aliases: [String: String] = [
        "utf8": TextDecoder.utf8, "windows1252": "CP1252", "latin1": "CP1252", "iso88591": "CP1252",
    ]

    init(_ path: FilePath, encoding: String) throws(Failure) {
        self.encoding = Self.aliases[encoding.lowercased().filter { $0 != "-" }] ?? encoding
        name = path.name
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
        decoder = TextDecoder(encoding: encoding)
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
        do {
            let text: [UInt8] = try decoder.decode(piece, isAtEnd: count == 0)
            return count == 0 && text.isEmpty ? nil : text
        } catch {
            throw Failure("cannot read \(name): \(error)")
        }
    }
}
