import Bytes
import SchemaFormats

/// The schemas that a topic's records have named, and what each meant when the index used it.
struct UsedSchemas: Equatable {
    struct Use: Hashable {
        let part: RecordPart
        /// The bytes of the identifier; with its 128 bits in here, Swift 6.3 would misalign this struct in calls.
        fileprivate let name: [UInt8]
        /// Whether only a schema of the topic counts, because the bytes may well be a number or a UUID.
        let mustBelong: Bool

        init(part: RecordPart, identifier: SchemaIdentifier?, mustBelong: Bool) {
            self.part = part
            name = identifier.map { SchemaFrame($0).bytes } ?? []
            self.mustBelong = mustBelong
        }

        /// Nil stands for all missing schemas that have no room here.
        var identifier: SchemaIdentifier? { unsafe SchemaIdentifier(atFrontOf: name.span.bytes) }
    }

    /// For each use a hash of all that its terms depend on, or ``missing``.
    private(set) var fingerprints: [Use: Int64] = [:]
    private var missingKeys: Int = 0
    private var missingValues: Int = 0
    private(set) var hasKeys: Bool = false
    /// Whether a key was a string or a number in Connect's JSON, so that any text may be an identity.
    var hasWrappedKeys: Bool = false
    /// The revision of the registry with which the fingerprints agree; it is not stored.
    var revision: Int?

    static let missing: Int64 = 0

    init() {}

    func missingCount(of part: RecordPart) -> Int { part == .key ? missingKeys : missingValues }

    /// How many schemas of the registry keys have named.
    var keySchemaCount: Int {
        Set(
            fingerprints.filter { $0.part == .key && !$0.name.isEmpty && $1 != Self.missing }.keys
                .map(
                    \.name)
        ).count
    }

    /// The frame that all keys with one have had; nil if there are several.
    var soleKeyFrame: [UInt8]? {
        let names: Set<[UInt8]> = Set(fingerprints.keys.filter { $0.part == .key }.map(\.name))
        return names.count == 1 ? names.first : nil
    }

    mutating func note(_ fingerprint: Int64, of use: Use) {
        let old = fingerprints.updateValue(fingerprint, forKey: use)
        let change = (fingerprint == Self.missing ? 1 : 0) - (old == Self.missing ? 1 : 0)
        if use.part == .key { missingKeys += change } else { missingValues += change }
        if use.part == .key, use.identifier != nil, fingerprint != Self.missing { hasKeys = true }
    }

    init(_ reader: inout ByteReader) {
        hasWrappedKeys = reader.read(UInt8.self) & 1 != 0
        for _ in 0..<min(Int(reader.read(UInt32.self)), reader.remaining) {
            let part: RecordPart = reader.readBool() ? .key : .value
            let mustBelong = reader.readBool()
            let count = Int(reader.read(UInt8.self))
            let identifier = SchemaIdentifier(atFrontOf: reader.readBytes(count))
            let use = Use(part: part, identifier: identifier, mustBelong: mustBelong)
            note(reader.read(Int64.self), of: use)
        }
    }

    func append(to bytes: inout [UInt8]) {
        bytes.append(hasWrappedKeys ? 1 : 0)
        bytes.append(number: Int64(fingerprints.count), bytes: 4)
        for (use, fingerprint) in fingerprints {
            bytes += [use.part == .key ? 1 : 0, use.mustBelong ? 1 : 0, UInt8(use.name.count)]
            bytes += use.name
            bytes.append(number: fingerprint)
        }
    }
}
