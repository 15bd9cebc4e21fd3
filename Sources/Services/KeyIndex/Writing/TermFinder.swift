import Configuration
import Encoding
import Fields
import Filtering
import KafkaProtocol
import SchemaFormats
import ServiceMessages

/// Finds the terms of a topic's records: the key's identity, its logical key, and the values of the indexed fields.
final class TermFinder {
    private let schemas: TopicSchemas
    private let keys: TopicKeys
    /// The names of the indexed headers, which come first among the sorted fields.
    private let headers: [[UInt8]]
    /// The indexed fields of keys follow them, and then those of values.
    private let inKeys: PartFields
    private let inValues: PartFields
    /// Those of the last record.
    private(set) var terms: TermList = TermList()
    /// Where ``IndexKeys/overflow`` is among their bytes.
    private var overflowStart: Int?
    /// The identity of the last record's key, unless no other encoding can have it.
    private(set) var looseIdentity: [UInt8]?
    /// How that key was encoded.
    private(set) var encoding: KeyLayout.KeyEncoding = .none
    /// How a search can miss the last record.
    private(set) var gaps: KeyLayout.Gaps = []

    private struct PartFields {
        let part: RecordPart
        let reader: FieldReader
        /// Their positions among all indexed fields.
        let numbers: Range<Int>

        init(of part: RecordPart, from first: Int, _ schemas: TopicSchemas) {
            let paths: [[PathStep]] = schemas.paths[part] ?? []
            self.part = part
            reader = FieldReader(
                paths, of: part, supplier: TopicSchemas.Supplier(part, schemas), entersArrays: true)
            numbers = first..<first + paths.count
        }
    }

    /// Each posting has a copy of the key, so a record gets no more; see ``IndexKeys/overflow``.
    private static let maxPostings: Int = 8000

    init(_ fields: [IndexedField], _ schemas: TopicSchemas) {
        self.schemas = schemas
        keys = TopicKeys(TopicSchemas.Supplier(.key, schemas))
        headers = fields.filter { $0.path[0] == "headers" }.map {
            Array($0.path.dropFirst().joined(separator: ".").utf8)
        }
        inKeys = PartFields(of: .key, from: headers.count, schemas)
        inValues = PartFields(of: .value, from: inKeys.numbers.upperBound, schemas)
    }

    /// How the last record's key was encoded.
    var form: KeyForm { keys.form }

    /// Throws if the registry must be asked first.
    func findTerms(of record: borrowing Record) throws {
        looseIdentity = nil
        overflowStart = nil
        terms.removeAll()
        gaps = .keyless
        guard let key = record.key else { return }
        gaps = []
        encoding = .plain
        if let identity = try keys.identity(of: key, in: record) {
            encoding = keys.isExact ? .framed(keys.form.frame) : .loose
            if keys.form.isJSON, Self.hasSpelledNumber(identity) { gaps = .spelledNumber }
            terms.add(identity: identity)
            if let logicalKey = keys.converter?.logicalKey(of: identity) {
                terms.add(identity: logicalKey)
            }
            if identity.first != UInt8(ascii: "{"), !identity.contains(0) {
                schemas.used.hasWrappedKeys = true
            }
            if schemas.hasLooseKeys || !identity.contains(0) { looseIdentity = identity }
        } else if schemas.used.hasWrappedKeys {
            looseIdentity = key.array
        }
        guard let bytes = record.value else { return }
        for (field, name) in headers.enumerated() {
            var last: [UInt8]?
            record.forEachHeader { if $0.name.equals(name) { last = $0.value?.array } }
            if let last { terms.add(IndexKeys.term(last, ofField: field)) }
        }
        if !inKeys.numbers.isEmpty { try read(inKeys, in: key, of: record) }
        if !inValues.numbers.isEmpty { try read(inValues, in: bytes, of: record) }
    }

    /// Whether an identity has a number with a fraction or an exponent, or a negative zero.
    private static func hasSpelledNumber(_ identity: [UInt8]) -> Bool {
        var isInText: Bool = false
        var last: Unicode.Scalar = " "
        // A zero ends the name of the key's type.
        for byte in identity[(identity.lastIndex(of: 0) ?? 0)...] {
            let next: Unicode.Scalar = Unicode.Scalar(byte)
            switch (last, next, isInText) {
            case ("\\", _, true):
                last = " "
                continue
            case (_, "\"", _): isInText.toggle()
            case ("0"..."9", ".", false), ("0"..."9", "e", false), ("0"..."9", "E", false),
                ("-", "0", false):
                return true
            default: break
            }
            last = next
        }
        return false
    }

    /// Leaves out the posting of the last record's identity, unless lookups need it.
    func omitPosting(of key: RawSpan, _ postings: inout IdentityPostings) {
        guard encoding != .plain,
            keys.form.frame.isEmpty ? terms.hasIdentity(equalTo: key) : postings.omits(encoding)
        else { return }
        terms.omitIdentityPosting()
    }

    private func read(_ fields: PartFields, in bytes: RawSpan, of record: borrowing Record) throws {
        var isDecoded: Bool = false
        if case .bad = try fields.reader.read(bytes, of: record) {
            fields.reader.read(printing: bytes) { isDecoded = add(fields, in: $0) }
        } else {
            isDecoded = add(fields, in: bytes)
        }
        // The term needs a posting, so it precedes an overflow.
        if !isDecoded { terms.add(IndexKeys.term(ofUndecodable: fields.part), at: overflowStart) }
    }

    /// Returns false if the bytes cannot be decoded.
    private func add(_ fields: PartFields, in bytes: RawSpan) -> Bool {
        let values: FieldReader = fields.reader
        guard values.isDecoded(bytes) else { return false }
        var further: Set<[UInt8]> = []
        for (path, number) in fields.numbers.enumerated() {
            _ = values.any(path, in: bytes) { value in
                FieldTerm.all(of: value, by: values) { found in
                    let term = IndexKeys.term(found, ofField: number)
                    if terms.count >= Self.maxPostings, overflowStart == nil {
                        overflowStart = terms.bytes.count
                        terms.add(IndexKeys.overflow)
                    }
                    if overflowStart == nil || further.insert(term).inserted { terms.add(term) }
                }
                return false
            }
        }
        return true
    }
}
