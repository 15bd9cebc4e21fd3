package import LogEngine
package import Syscalls

/// Why a spool cannot take or return bytes.
@usableFromInline package struct SpoolError: Error, CustomStringConvertible {
    /// A sentence without a capital and a period.
    @usableFromInline package let description: String

    package init(description: String) { self.description = description }
}

/// Holds bytes on the disk that a job needs later, such as files whose sizes an upload must know first.
///
/// All files of a job share one file on the disk. It has no name, so neither a crash nor an error leaves it behind.
package final class Spool {
    let disk: any Disk
    private let name: String
    private let reserve: (Int) throws(SpoolError) -> Void
    private var file: (any DiskFile)?
    private var size = 0

    /// Creates a spool whose file has `name` only until it is opened; no other spool may use that name.
    ///
    /// `reserve` gets the size of each write first, and prevents it by throwing.
    package init(
        on disk: any Disk, name: String,
        reserve: @escaping (Int) throws(SpoolError) -> Void = { _ in }
    ) {
        self.reserve = reserve
        self.disk = disk
        self.name = name
    }

    /// Moves the bytes that a file has in memory to the disk.
    package func take(from body: inout SpooledFile) throws(SpoolError) {
        guard !body.tail.isEmpty else { return }
        try reserve(body.tail.count)
        do throws(Errno) {
            let file = try open()
            try file.write(unsafe body.tail.span.bytes, at: size)
        } catch {
            throw SpoolError(description: "a temporary file cannot be written: \(error)")
        }
        body.file = file
        body.pieces.append(size..<size + body.tail.count)
        size += body.tail.count
        body.tail = []
    }

    private func open() throws(Errno) -> any DiskFile {
        if let file { return file }
        let opened = try disk.open(name, .truncate)
        try disk.remove(name)
        file = opened
        return opened
    }
}

/// The bytes of a file: pieces in a ``Spool``, followed by a tail in memory.
package struct SpooledFile {
    fileprivate var file: (any DiskFile)?
    fileprivate(set) var pieces: ArraySlice<Range<Int>> = []
    package fileprivate(set) var tail: [UInt8] = []
    package private(set) var count = 0

    package init() {}

    /// Adds bytes to the tail.
    package mutating func append(_ bytes: RawSpan) {
        unsafe bytes.withUnsafeBytes { unsafe tail.append(contentsOf: $0) }
        count += bytes.byteCount
    }

    /// Removes the first bytes that the spool has taken at once; nil if only the tail is left.
    package mutating func takeFirstPiece() throws(Errno) -> [UInt8]? {
        guard let piece = pieces.popFirst() else { return nil }
        count -= piece.count
        return try file?.bytes(in: piece)
    }

    /// Reads a part of the file.
    package func bytes(in range: Range<Int>) throws(Errno) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(range.count)
        var start = 0
        for piece in pieces {
            let part = range.clamped(to: start..<start + piece.count)
            let shift = piece.lowerBound - start
            if let file, !part.isEmpty {
                bytes += try file.bytes(in: part.lowerBound + shift..<part.upperBound + shift)
            }
            start += piece.count
        }
        let rest = range.clamped(to: start..<count)
        return bytes + tail[rest.lowerBound - start..<rest.upperBound - start]
    }

    /// Reads a part of a file of `Int64` values.
    func numbers(in range: Range<Int>) throws(SpoolError) -> [UInt8] {
        do throws(Errno) {
            return try bytes(in: range)
        } catch {
            throw SpoolError(description: "a temporary file cannot be read: \(error)")
        }
    }
}
