import Encoding
import ServiceMessages

/// The terms of one record as its ``IndexEntry`` has them: each is a byte with its length, and then itself.
struct TermList {
    private(set) var bytes: [UInt8] = []
    private(set) var count: Int = 0

    /// The digest of the key's identity, which is the first term; empty for a key that is only bytes.
    var identity: ArraySlice<UInt8> { Self.identity(in: bytes[...]) }

    /// Whether any term needs a posting.
    var hasPostings: Bool { count > 1 || count == 1 && bytes[1] != IndexKeys.unpostedIdentityField }

    /// Splits what ``bytes`` gives.
    static func terms(in bytes: ArraySlice<UInt8>) -> [[UInt8]] {
        var terms: [[UInt8]] = []
        var rest: ArraySlice<UInt8> = bytes
        while let length = rest.popFirst() {
            terms.append(Array(rest.prefix(Int(length))))
            rest = rest.dropFirst(Int(length))
        }
        return terms
    }

    /// Returns the ``identity`` from what ``bytes`` gives.
    static func identity(in bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        let field: Int = Int(bytes.dropFirst().first ?? 0)
        guard field == IndexKeys.identityField || field == IndexKeys.unpostedIdentityField
        else { return [] }
        return bytes.prefix(1 + Int(bytes[bytes.startIndex])).dropFirst(3)
    }

    /// Forgets the terms, and keeps their memory.
    mutating func removeAll() {
        bytes.removeAll(keepingCapacity: true)
        count = 0
    }

    /// Adds a term at the end, or at a position of ``bytes`` where another one begins.
    mutating func add(_ term: [UInt8], at position: Int? = nil) {
        let start: Int = position ?? bytes.count
        bytes.insert(UInt8(term.count), at: start)
        bytes.insert(contentsOf: term, at: start + 1)
        count += 1
    }

    /// Adds ``IndexKeys/term(ofIdentity:)`` without making an array of it.
    mutating func add(identity: [UInt8]) {
        let digest: [UInt8] = WantedKey.digest(ofIdentity: identity)
        bytes.append(UInt8(2 + digest.count))
        bytes.append(UInt8(IndexKeys.identityField))
        bytes.append(UInt8(digest.count))
        bytes += digest
        count += 1
    }

    /// Whether a key is a short JSON object that is spelled like its identity, so that lookups find it under that.
    func hasIdentity(equalTo key: RawSpan) -> Bool {
        guard key.has("{", at: 0), bytes[2] == key.byteCount else { return false }
        return unsafe key.withUnsafeBytes { unsafe $0.elementsEqual(bytes[3..<3 + $0.count]) }
    }

    /// Marks the identity as one without a posting.
    mutating func omitIdentityPosting() { bytes[1] = UInt8(IndexKeys.unpostedIdentityField) }
}
