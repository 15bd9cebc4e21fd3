package import KafkaMessages
import Security

/// The result of looking up one key at the leaders of all partitions.
package struct FoundKey: Sendable {
    /// The key as the request has named it.
    package let key: [UInt8]
    /// The newest record of each partition that has the key.
    ///
    /// The winner comes first: it has the newest timestamp, and among equal ones the highest partition. A tombstone
    /// has no body, and only the winner's body holds a record.
    package private(set) var hits: [LookUpKeysResponse.Hits] = []

    /// The winner, unless it is a tombstone or lacks the value that was asked for.
    package var current: LookUpKeysResponse.Hits? {
        hits.first.flatMap { $0.hasTerm && !$0.body.isEmpty ? $0 : nil }
    }

    /// Merges the leaders' answers, for as many of the request's first keys as all leaders have answered.
    package static func all(of request: LookUpKeysRequest, in answers: [LookUpKeysResponse])
        -> [FoundKey]
    {
        let count = answers.reduce(request.keys.count) { min($0, max(Int($1.answeredKeys), 0)) }
        var found = request.keys.prefix(count).map { FoundKey(key: $0.key) }
        for answer in answers {
            for hit in answer.hits where found.indices.contains(Int(hit.keyIndex)) {
                found[Int(hit.keyIndex)].add(hit)
            }
        }
        return found
    }

    /// Becomes the result for another encoding of the key, if that has the newer record.
    package mutating func prefer(_ other: FoundKey) {
        guard let new = other.hits.first else { return }
        let isNewer = hits.first.map { old in
            old.partition == new.partition
                ? old.offset < new.offset
                : (old.timestamp, old.partition) < (new.timestamp, new.partition)
        }
        if isNewer != false { self = other }
    }

    /// Applies ``StructNames`` to the hits of several leaders; `name` reads that of a key.
    package mutating func separate(by name: ([UInt8]) -> String?) {
        guard hits.count > 1 else { return }
        let own: [String?] = hits.map { name($0.key ?? key) }
        let names: StructNames = StructNames(of: zip(own, hits).map { ($0, $1.body.isEmpty) })
        let isAmbiguous: Bool = names.isAmbiguous || hits.contains { $0.isAmbiguous }
        let kept: [LookUpKeysResponse.Hits] = zip(own, hits).filter { names.admits($0.0) }.map {
            $0.1
        }
        // A leader has left out the body of a record that another of its own beats.
        if kept.first?.body != [0] { hits = kept }
        for index in hits.indices { hits[index].isAmbiguous = isAmbiguous }
    }

    private mutating func add(_ hit: LookUpKeysResponse.Hits) {
        let place = hits.firstIndex {
            ($0.timestamp, $0.partition) < (hit.timestamp, hit.partition)
        }
        hits.insert(hit, at: place ?? hits.count)
    }
}

extension LookUpKeysRequest {
    /// How many keys a request may name or list.
    package static let maxKeys: Int = 1000

    /// Whether it asks for the changes of a partition, and not for keys.
    package var asksForChanges: Bool { changesTo >= 0 }

    /// How long it may wait for the index or the tier.
    package var waitMs: Int64 { Int64(min(max(timeoutMs, 0), 30_000)) }
}

/// A key of a lookup, with the other bytes and the identity under which its records may be stored.
package typealias WantedKey = LookUpKeysRequest.Keys

extension WantedKey {
    /// Indexes and requests have only so many bytes of a longer key, followed by its hash.
    package static let maxWholeBytes: Int = 4096

    /// Returns a key as indexes and requests have it.
    package static func shortened(_ key: [UInt8]) -> [UInt8] {
        key.count > maxWholeBytes ? key.prefix(maxWholeBytes) + HashFunction.sha256.hash(key) : key
    }

    /// Takes a key as an index has listed it.
    package init(shortened key: [UInt8]) {
        self.init()
        self.key = key
    }

    /// Takes whole keys, and the bytes of a `KeyIdentity`.
    package init(_ key: [UInt8], or others: [[UInt8]] = [], identity: [UInt8]? = nil) {
        self.init(shortened: Self.shortened(key))
        self.identity = identity.map(Self.digest) ?? []
        spellings = others.map { other in
            Spellings(key: Self.shortened(other))
        }
    }

    /// Returns an identity as indexes and requests have it.
    package static func digest(ofIdentity identity: [UInt8]) -> [UInt8] {
        identity.count < 32 ? identity : HashFunction.sha256.hash(identity)
    }
}
