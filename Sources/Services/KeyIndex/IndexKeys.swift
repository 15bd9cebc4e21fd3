import Bytes
import Filtering
import SchemaFormats
import Security
import ServiceMessages

/// The layout of a topic's index among the keys of the store.
///
/// | key | value |
/// |---|---|
/// | 0, topic | ``IndexCheckpoint`` |
/// | 1, topic, 0, the record's key | an ``IndexEntry`` for each partition that has the key |
/// | 1, topic, 1, term, the record's key | none; it is there while one of those entries has the term |
/// | 1, topic, 2, partition, run, offset, kind | a link of the ``ChangeLog`` |
///
/// A long key is shortened. The identity of a key is a term too, so its postings are the encodings of that key. Some keys need none:
/// see ``IdentityPostings`` and ``TermList/hasIdentity(equalTo:)``.
struct IndexKeys {
    /// The prefix of all the topic's keys in the store, except ``checkpoint``.
    let prefix: [UInt8]

    /// Takes the place of a term's field for the identity of a key.
    static let identityField: Int = 255
    /// Takes its place where the identity has no posting.
    static let unpostedIdentityField: Int = 252
    /// The terms behind this one in an entry have no postings, so every search by field examines that entry.
    static let overflow: [UInt8] = [254, 0]

    init(_ topic: Uuid) {
        var prefix: [UInt8] = []
        prefix.reserveCapacity(17)
        prefix.append(1)
        prefix.append(number: Int64(bitPattern: topic.high))
        prefix.append(number: Int64(bitPattern: topic.low))
        self.prefix = prefix
    }

    var checkpoint: [UInt8] { [0] + prefix.dropFirst() }

    func entries(of key: [UInt8]) -> [UInt8] {
        var whole: [UInt8] = []
        whole.reserveCapacity(prefix.count + 1 + key.count)
        whole += prefix
        whole.append(0)
        whole += key
        return whole
    }

    func postings(of term: [UInt8]) -> [UInt8] { prefix + [1] + term }

    var links: [UInt8] { prefix + [2] }

    /// Encodes a field with one of its values, so that no term is a prefix of another; a value over 64 bytes is hashed.
    static func term(_ text: [UInt8], ofField field: Int) -> [UInt8] {
        let length = UInt8(min(text.count, 65))
        return [UInt8(field), length] + (length < 65 ? text : HashFunction.sha256.hash(text))
    }

    /// Encodes a field with a value that is compared as a number or a time, which the upper bits of the field tell.
    static func term(_ term: FieldTerm, ofField field: Int) -> [UInt8] {
        self.term(term.bytes, ofField: term.kind.rawValue << 4 | field)
    }

    /// Returns the term whose postings are the encodings of a key.
    static func term(ofIdentity identity: [UInt8]) -> [UInt8] {
        term(WantedKey.digest(ofIdentity: identity), ofField: identityField)
    }

    /// Returns the term of the records whose key or value has indexed fields, but cannot be decoded.
    static func term(ofUndecodable part: RecordPart) -> [UInt8] {
        term([part == .key ? 0 : 1], ofField: 253)
    }

    /// Returns the first key after all those with a prefix.
    static func end(of prefix: [UInt8]) -> [UInt8] {
        var end = prefix
        while end.last == .max { end.removeLast() }
        end[end.count - 1] += 1
        return end
    }
}
