package import Syscalls

/// How large a file of some kind may be that is read whole, and the one way to read such a file.
///
/// A file that somebody names by mistake can have any size, and a pipe may never end. docs/reference/command-line.md lists the limits.
package struct InputLimit: Sendable {
    /// Why a file cannot be read; it follows the file's name in a message.
    package struct Problem: Error, CustomStringConvertible {
        package let description: String
    }

    /// The files that it applies to.
    package let kind: String
    package let maxBytes: Int

    /// Properties, a password, or the value of one setting; a chain of certificates fits in many times.
    package static let settings: InputLimit = InputLimit("a file of settings", mebibytes: 1)
    /// The largest ones are a system's trust store and the keytab of a cluster.
    package static let credentials: InputLimit = InputLimit(
        "a file of keys, certificates or tokens", mebibytes: 16)
    /// A registry takes no more.
    package static let schema: InputLimit = InputLimit("a schema", mebibytes: 4)
    /// That is about 100,000 topics or ACLs.
    package static let cluster: InputLimit = InputLimit("a cluster file", mebibytes: 16)
    /// That is a plan for about 300,000 partitions.
    package static let partitions: InputLimit = InputLimit(
        "a list of partitions or offsets", mebibytes: 32)
    /// That is about 100,000 schemas.
    package static let registry: InputLimit = InputLimit("an export of schemas", mebibytes: 256)

    /// A pipe shows its size only by being read, so its refusal takes that much memory.
    private static let maxPipedBytes: Int = 64 << 20

    private init(_ kind: String, mebibytes: Int) {
        self.kind = kind
        maxBytes = mebibytes << 20
    }

    /// Returns the bytes of a file.
    package func contents(of path: String) throws(Problem) -> [UInt8] {
        do {
            return try contents(of: FileDescriptor.open(path))
        } catch {
            throw Problem(description: "\(error)")
        }
    }

    /// Returns what is left in an open file or a pipe, as UTF-8 if there is a `decoder`.
    ///
    /// It returns only the front if `mayContinue`, which gets the bytes so far, says that these show a mistake.
    package func contents(
        of file: borrowing FileDescriptor, decoder: TextDecoder? = nil,
        while mayContinue: ([UInt8]) -> Bool = { _ in true }
    ) throws(Problem) -> [UInt8] {
        do {
            let size: Int = try file.status().size
            let limit: Int = size > 0 ? maxBytes : min(maxBytes, Self.maxPipedBytes)
            guard size <= limit else { throw refusal(beyond: limit) }
            var chunk: [UInt8] = [UInt8](repeating: 0, count: 64 << 10)
            var bytes: [UInt8] = []
            while mayContinue(bytes) {
                var room: MutableSpan<UInt8> = chunk.mutableSpan
                var rawRoom: MutableRawSpan = unsafe room.mutableBytes
                let count: Int = try file.read(into: &rawRoom)
                let read: [UInt8] = Array(chunk.prefix(count))
                let piece: [UInt8] = try decoder?.decode(read, isAtEnd: count == 0) ?? read
                guard bytes.count + piece.count <= limit else { throw refusal(beyond: limit) }
                // An array that grows exists twice for a moment, while untouched capacity takes no memory.
                if bytes.count > chunk.count { bytes.reserveCapacity(size > 0 ? size : limit) }
                bytes += piece
                if count == 0 { break }
            }
            return bytes
        } catch {
            throw Problem(description: "\(error)")
        }
    }

    private func refusal(beyond limit: Int) -> Problem {
        let pipe: String =
            limit < maxBytes ? " in a pipe; as a file it can have \(maxBytes >> 20) MiB" : ""
        return Problem(
            description: "it has more than \(limit >> 20) MiB, the limit for \(kind)\(pipe)")
    }
}
