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

    package var encoding: KeyEncoding
    /// The hashes that explain the partition of every key, in the order of their declaration.
    package var partitioners: [KeyPartitioner]

    /// The layout of an index without keys.
    package static let empty: KeyLayout = KeyLayout(.none, KeyPartitioner.allCases)
    /// The layout of an index of which nothing is known.
    package static let unknown: KeyLayout = KeyLayout(.loose, [])

    private init(_ encoding: KeyEncoding, _ partitioners: [KeyPartitioner]) {
        self.encoding = encoding
        self.partitioners = partitioners
    }

    /// Returns what the keys of several leaders have in common.
    package init(of answers: [LookUpKeysResponse]) {
        self = .empty
        for answer in answers {
            let own: KeyLayout = KeyLayout(answer.keyLayout)
            add(own.encoding)
            partitioners.removeAll { !own.partitioners.contains($0) }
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
    }

    /// A byte with two bits for the encoding and one for each hash, and then any frame.
    package var bytes: [UInt8] {
        var hashes: UInt8 = 0
        for (bit, each) in KeyPartitioner.allCases.enumerated() where partitioners.contains(each) {
            hashes |= 4 << bit
        }
        return switch encoding {
        case .loose: [hashes]
        case .none: [hashes | 1]
        case .plain: [hashes | 2]
        case .framed(let frame): [hashes | 3] + frame
        }
    }
}
