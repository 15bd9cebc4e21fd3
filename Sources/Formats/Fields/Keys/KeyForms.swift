import Encoding
package import KafkaProtocol

/// What the bytes of a key say about its producer, besides its ``KeyForm``.
package struct KeyTraits: OptionSet, Sendable {
    package let rawValue: UInt8

    /// Its JSON has a character outside ASCII as an escape, or as it is.
    static let escapedText: KeyTraits = KeyTraits(rawValue: 1)
    static let plainText: KeyTraits = KeyTraits(rawValue: 2)

    package init(rawValue: UInt8) { self.rawValue = rawValue }

    /// Examines a key that was found in one of so many partitions.
    package init(of key: RawSpan, _ form: KeyForm?, in partition: Int32, of count: Int) {
        self = []
        for each in KeyPartitioner.allCases
        where count == 1 || each.partition(of: key, count: count) == partition {
            insert(KeyTraits(placedBy: each))
        }
        guard let form, form.isJSON else { return }
        for index in (form.isInHeader ? 0 : form.frame.count)..<key.byteCount {
            if key[at: index] >= 0x80 { insert(.plainText) }
            guard key[at: index] == UInt8(ascii: "\\"), index + 5 < key.byteCount,
                key[at: index + 1] == UInt8(ascii: "u")
            else { continue }
            let isASCII: Bool =
                key.extracting(index + 2..<index + 4).spells("00")
                && key[at: index + 4] < UInt8(ascii: "8")
            if !isASCII { insert(.escapedText) }
        }
    }

    /// Nil if no character outside ASCII has told.
    var escapesText: Bool? { contains(.plainText) ? false : contains(.escapedText) ? true : nil }

    /// The trait of being in the partition that a hash gives.
    package init(placedBy partitioner: KeyPartitioner) {
        rawValue =
            switch partitioner {
            case .murmur2: 4
            case .crc32: 8
            case .fnv1a: 16
            }
    }
}

/// How the keys of a topic are encoded, and which hashes explain their partitions.
///
/// While all keys have one form and fit one hash, no key can have two encodings or be in two partitions. Noting that
/// costs little, so those who read keys anyway do it, and a key audit is needed only if it ceases to hold.
package struct KeyForms: Sendable {
    /// The keys of one form.
    package struct Use: Sendable {
        /// Nil for keys whose form was not examined, or is beyond the limits.
        package let form: KeyForm?
        fileprivate var count: Int64 = 0
        fileprivate var newestMs: Int64 = .min
        /// How many of the keys fit each of `KeyPartitioner.allCases`.
        fileprivate var fits: [Int64] = KeyPartitioner.allCases.map { _ in 0 }
        fileprivate(set) var traits: KeyTraits = []

        /// Whether characters outside ASCII are written as escapes; while no key has one, Python's layout suggests it.
        package var escapesText: Bool { traits.escapesText ?? (form?.isLikePython == true) }

        /// Returns a key in plain JSON as these keys are laid out; nil if it is so already, or if it has other members.
        package func text(ofKey key: RawSpan) -> [UInt8]? {
            guard let form, let identity = KeyIdentity.bytes(ofJSON: key),
                case let given = KeyForm(like: key), given.hasMembers(of: form),
                let json = try? JSON.read(key.array, numbers: .exact)
            else { return nil }
            let ways: KeyTraits = [.escapedText, .plainText]
            let own: KeyTraits = KeyTraits(of: key, given, in: 0, of: 1).intersection(ways)
            guard given != form || !traits.isDisjoint(with: ways) && !own.isSubset(of: traits),
                let usual = form.text(of: json, escapesText: escapesText),
                unsafe KeyIdentity.bytes(ofJSON: usual.span.bytes) == identity
            else { return nil }
            return usual
        }

        /// The hashes that explain all its keys.
        fileprivate var partitioners: [KeyPartitioner] {
            zip(KeyPartitioner.allCases, fits).filter { $1 == count }.map(\.0)
        }
    }

    /// The ways in which keys in JSON spell their times.
    package private(set) var spellings: [KeySpelling] = []
    private var uses: [Use] = []
    /// The only form that the table takes.
    private var required: Use?

    /// Producers choose the forms, so their number and their sizes are bounded.
    private static let maxCount: Int = 16
    private static let maxSpellings: Int = 64
    static let maxPatternBytes: Int = 16 << 10

    package init() {}

    package var isEmpty: Bool { uses.isEmpty && required == nil }

    /// Returns the same counts, with a table's stored form as the only one to write.
    package func requiring(_ stored: StoredKeyForm?) -> KeyForms {
        guard let stored, let form = stored.form else { return self }
        var forms: KeyForms = self
        forms.required = Use(
            form: form, traits: stored.escapesText.map { $0 ? .escapedText : .plainText } ?? [])
        return forms
    }

    /// Whether the keys have one form, and one hash explains their partitions.
    package func isUniform(ignoringPartitions: Bool = false) -> Bool {
        uses.count { $0.form != nil } <= 1
            && !uses.contains { $0.traits.isSuperset(of: [.escapedText, .plainText]) }
            && (ignoringPartitions || !total.partitioners.isEmpty)
    }

    /// The known forms, the one with most keys first.
    package var commonest: [Use] {
        required.map { [$0] } ?? uses.filter { $0.form != nil }.sorted { $0.count > $1.count }
    }

    /// The form of the key that was written last.
    package var newest: Use? { commonest.max { $0.newestMs < $1.newestMs } }

    /// The hash that explains most keys; in doubt, Java's.
    package var partitioner: KeyPartitioner {
        let fits: [Int64] = total.fits
        return KeyPartitioner.allCases[fits.firstIndex { $0 == fits.max() } ?? 0]
    }

    /// The hashes that explain all keys, Java's first.
    package var fittingPartitioners: [KeyPartitioner] { total.partitioners }

    /// A hash that explains all keys of a form; of several, that of most other keys.
    package func certainPartitioner(of use: Use) -> KeyPartitioner? {
        use.partitioners.contains(partitioner) ? partitioner : use.partitioners.first
    }

    private var total: Use { uses.reduce(into: Use(form: nil)) { $0.add($1) } }

    /// Counts a key, with the timestamp of its record.
    package mutating func note(_ form: KeyForm?, _ traits: KeyTraits, timeMs: Int64 = -1) {
        let index: Int = place(of: form)
        uses[index].count += 1
        uses[index].newestMs = max(uses[index].newestMs, timeMs)
        uses[index].traits.formUnion(traits)
        for (number, each) in KeyPartitioner.allCases.enumerated()
        where traits.contains(KeyTraits(placedBy: each)) {
            uses[index].fits[number] += 1
        }
    }

    /// Notes how a key spells its times, if it is JSON.
    package mutating func noteSpellings(in key: RawSpan, _ form: KeyForm?) {
        guard let form, form.isJSON else { return }
        // A time has no escapes, so it fills the space between two quotation marks.
        var start: Int = 0
        for index in 0..<key.byteCount where key[at: index] == UInt8(ascii: "\"") {
            if index - start >= 10, let spelling = KeySpelling(of: key.extracting(start..<index)) {
                note(spelling)
            }
            start = index + 1
        }
    }

    private mutating func note(_ spelling: KeySpelling) {
        if spellings.count < Self.maxSpellings, !spellings.contains(spelling) {
            spellings.append(spelling)
        }
    }

    /// Returns the counts of both.
    package func adding(_ other: KeyForms) -> KeyForms {
        var sum: KeyForms = self
        for use in other.uses {
            let index: Int = sum.place(of: use.form)
            sum.uses[index].add(use)
        }
        for spelling in other.spellings { sum.note(spelling) }
        return sum
    }

    private mutating func place(of form: KeyForm?) -> Int {
        if let index = uses.firstIndex(where: { $0.form == form }) { return index }
        guard
            form == nil
                || uses.count < Self.maxCount && form?.pattern.count ?? 0 <= Self.maxPatternBytes
        else { return place(of: nil) }
        uses.append(Use(form: form))
        return uses.count - 1
    }
}

extension KeyForms.Use {
    fileprivate mutating func add(_ other: Self) {
        count += other.count
        newestMs = max(newestMs, other.newestMs)
        fits = zip(fits, other.fits).map(+)
        traits.formUnion(other.traits)
    }
}
