import ClusterBroker
import Encoding
import ObjectStorage
import Syscalls
import Telemetry

/// A file of a table, for HeadObject and GetObject.
struct ServedObject: Sendable {
    /// An answer holds this much of a file at a time.
    private static let pieceSize: Int = 128 << 10

    private let store: FolderStore
    private let object: StoredObject

    /// Finds an object whose key must begin with `folder`.
    init(_ key: String, in folder: String, of store: FolderStore) throws(BucketError) {
        // Clients ask whether the folder itself is an object.
        guard (key + "/").utf8.starts(with: folder.utf8) else {
            throw BucketError(403, "the keys open only \(folder)")
        }
        // No valid key has `..` as a name, so it stays in the folder.
        guard ObjectKey.isValid(key) else { throw BucketError(.notFound) }
        self.store = store
        do throws(ObjectStoreError) {
            object = try store.object(key)
        } catch {
            throw BucketError(error)
        }
    }

    func answer(range header: String?, isHead: Bool) throws(BucketError) -> HttpAnswer {
        let asked = try header.flatMap { header throws(BucketError) in
            try Self.range(header, of: object.size)
        }
        let range = asked ?? 0..<object.size
        let first = range.prefix(isHead ? 0 : Self.pieceSize)
        let bytes: [UInt8]
        do throws(ObjectStoreError) {
            bytes = try read(first)
        } catch {
            throw BucketError(error)
        }
        let unsent = Lock(first.upperBound..<range.upperBound)
        let rest: HttpAnswer.Pieces = {
            let piece: Range<Int> = unsent.withLock { unsent in
                defer { unsent = unsent.dropFirst(Self.pieceSize) }
                return unsent.prefix(Self.pieceSize)
            }
            // After an error the client sees that it has fewer bytes than were announced.
            return piece.isEmpty ? nil : try? read(piece)
        }
        var answer = HttpAnswer(
            asked == nil ? 200 : 206, type: "application/octet-stream", bytes,
            rest: first == range ? nil : rest)
        answer.byteCount = range.count
        answer.headers = [
            ("Accept-Ranges", "bytes"), ("ETag", object.tag),
            ("Last-Modified", object.modified.httpDate), ("X-Content-Type-Options", "nosniff"),
        ]
        if asked != nil {
            let place = "bytes \(range.lowerBound)-\(range.upperBound - 1)/\(object.size)"
            answer.headers.append(("Content-Range", place))
        }
        return answer
    }

    /// Reads a range, and throws if the object was replaced meanwhile, as some objects of the other formats are.
    private func read(_ range: Range<Int>) throws(ObjectStoreError) -> [UInt8] {
        guard !range.isEmpty else { return [] }
        let bytes = try store.read(object.key, in: range)
        guard try store.object(object.key) == object else { throw .unavailable("it was replaced") }
        return bytes
    }

    /// The bytes that a `Range` header asks for (RFC 9110, section 14); nil if it is to be ignored.
    static func range(_ header: String, of size: Int) throws(BucketError) -> Range<Int>? {
        let ends = header.dropFirst(6).split(separator: "-", omittingEmptySubsequences: false)
        guard header.hasPrefix("bytes="), ends.count == 2,
            ends.joined().utf8.allSatisfy({ 0x30...0x39 ~= $0 })
        else { return nil }
        let numbers: [Int?] = ends.map { $0.isEmpty ? nil : Int($0) ?? .max }
        let (start, last): (Int, Int)
        switch (numbers[0], numbers[1]) {
        case (nil, let count?):
            start = size - min(count, size)
            last = size - 1
        case (let first?, let end) where first <= end ?? .max:
            start = first
            last = min(end ?? .max, size - 1)
        default: return nil
        }
        guard start <= last else { throw BucketError(416, "the object has \(size) bytes") }
        return start..<last + 1
    }
}

extension StoredObject {
    /// The object's ETag, whose dash shows clients that it is no MD5 of the bytes.
    var tag: String { "\"\(String(modified.rawValue, radix: 16))-\(size)\"" }
}
