import Bytes
import KafkaProtocol
import Syscalls

/// Files in one folder, in POSIX's ustar format.
struct TarArchive {
    private let folder: String
    private let modified: Timestamp
    private(set) var bytes: [UInt8] = []

    private static let blockSize: Int = 512

    init(folder: String, modified: Timestamp) {
        self.folder = folder
        self.modified = modified
    }

    /// Adds a file, whose path with the folder has at most 100 bytes.
    mutating func add(_ name: String, _ content: [UInt8]) {
        let path: String = "\(folder)/\(name)"
        precondition(path.utf8.count <= 100, "the names in a bundle are short")
        var header: [UInt8] = Array(repeating: 0, count: Self.blockSize)
        func put(_ text: String, at offset: Int) {
            header.replaceSubrange(offset..<offset + text.utf8.count, with: text.utf8)
        }
        func put(_ number: Int, digits: Int, at offset: Int) {
            let octal: String = String(number, radix: 8)
            put(String(repeating: "0", count: digits - octal.count) + octal, at: offset)
        }
        put(path, at: 0)
        put(0o644, digits: 7, at: 100)
        // The owner and the group.
        put(0, digits: 7, at: 108)
        put(0, digits: 7, at: 116)
        put(content.count, digits: 11, at: 124)
        put(Int(modified.rawValue / 1000), digits: 11, at: 136)
        // The checksum counts its own field as blanks. The type of a regular file follows it.
        put("        0", at: 148)
        put("ustar\u{0}00", at: 257)
        let checksum: Int = header.reduce(0) { $0 + Int($1) }
        put(checksum, digits: 7, at: 148)
        bytes += header
        bytes += content
        bytes += repeatElement(0, count: -content.count & (Self.blockSize - 1))
    }

    /// The archive with its end, which is two empty blocks, compressed by gzip.
    func compressed() -> [UInt8] {
        let whole: [UInt8] = bytes + Array(repeating: 0, count: 2 * Self.blockSize)
        var buffer = ByteBuffer()
        unsafe Compression(.gzip).compress(whole.span.bytes, into: &buffer)
        let packed = buffer.bytes
        return unsafe packed.withUnsafeBytes { unsafe Array($0) }
    }
}
