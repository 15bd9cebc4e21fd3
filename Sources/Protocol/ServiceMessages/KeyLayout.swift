package import KafkaMessages
package import KafkaProtocol

/// What all keys in a broker's index of a topic have in common.
///
/// While each key has only one encoding, its bytes stand for its identity, and one read finds it. If one hash also explains
/// all partitions, only one leader can have it.
package struct KeyLayout: Equatable, Sendable {
    /// How the keys are encoded.
    package enum KeyEncoding: Equatable, Sendable {
        /// There is no key yet.
        case none
        /// All are only bytes.
        case plain
        /// All begin with this frame, whose schema has one encoding for each value.
        case framed([UInt8])
        /// A key may have several encodings.
        case loose
    }

    /// The kinds of records that a search by value can miss.
    package struct Gaps: OptionSet, Sendable {
        package let rawValue: UInt8

        /// A record without a key, which has no entry.
        package static let keyless: Gaps = Gaps(rawValue: 0x80)
        /// A key in JSON with a number such as `3.0` or `-0`, which has another identity than that whole number.
        package static let spelledNumber: Gaps = Gaps(rawValue: 0x40)
        static let all: Gaps = [.keyless, .spelledNumber]

        /// Takes the bits as they are.
        package init(rawValue: UInt8) { self.rawValue = rawValue }
    }

    package var encoding: KeyEncoding
    /// The hashes that explain the partition of every key, in the order of their declaration.
    package var partitioners: [KeyPartitioner]
    /// Those that the topic may have had; an index that Strom 0.5 has built rules out none.
    package var gaps: Gaps

    /// The layout of an index without keys.
    package static let empty: KeyLayout = KeyLayout(.none, KeyPartitioner.allCases, [])
    /// The layout of an index of which nothing is known.
    package static let unknown: KeyLayout = KeyLayout(.loose, [], .all)

    private init(_ encoding: KeyEncoding, _ partitioners: [KeyPartitioner], _ gaps: Gaps) {
        self.encoding = encoding
        self.partitioners = partitioners
        self.gaps = gaps
    }

    /// Returns what the keys of several leaders have in common.
    package init(of answers: [LookUpKeysResponse]) {
        self = .empty
        for answer in answers {
            let own: KeyLayout = KeyLayout(answer.keyLayout)
            add(own.encoding)
            partitioners.removeAll { !own.partitioners.contains($0) }
            gaps.formUnion(own.gaps)
        }
    }

    /// Notes that there are keys with this encoding too.
    package mutating func add(_ other: KeyEncoding) {
        guard other != encoding, other != .none else { return }
        encoding = encoding == .none ? other : .loose
    }

    /// Reads what ``bytes`` gives; an older broker sends none.
    package init(_ bytes: [UInt8]) {
        self = .unknown
        guard let first = bytes.first else { return }
        let spellings: [KeyEncoding] = [.loose, .none, .plain, .framed(Array(bytes.dropFirst()))]
        encoding = spellings[Int(first & 3)]
        partitioners = KeyPartitioner.allCases.enumerated().filter { first & (4 << $0.offset) != 0 }
            .map(\.element)
        gaps.subtract(Gaps(rawValue: first))
    }

    /// A byte with two bits for the encoding, one for each hash and one for each gap that is ruled out, and then any frame.
    package var bytes: [UInt8] {
        var flags: UInt8 = Gaps.all.subtracting(gaps).rawValue
        for (bit, each) in KeyPartitioner.allCases.enumerated() where partitioners.contains(each) {
            flags |= 4 << bit
        }
        return switch encoding {
        case .loose: [flags]
        case .none: [flags | 1]
        case .plain: [flags | 2]
        case .framed(let frame): [flags | 3] + frame
        }
    }
}
