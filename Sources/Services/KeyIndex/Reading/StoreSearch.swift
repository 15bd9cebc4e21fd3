import ClusterReplication
import Fields
import KafkaMessages
import KafkaProtocol
import KeyValueStores
import SchemaFormats
import ServiceMessages
import ServiceToolkit

/// Reads the answer of a ``Lookup`` from an index that is up to date.
struct StoreSearch {
    typealias Stop = Lookup.Stop
    /// An entry, the key under which it is stored, and the position of its partition in the request.
    private typealias Candidate = (entry: IndexEntry, key: [UInt8], place: Int)

    let request: LookUpKeysRequest
    let store: any KeyValueStore
    let keys: IndexKeys
    let sources: [Lookup.Source]
    /// For each value that is sought, the terms of which a record must have one; nil if the request names no field.
    let terms: [[[UInt8]]]?
    let schemas: UsedSchemas
    let encoding: KeyLayout.KeyEncoding
    /// See ``IdentityPostings/omittedFrame``.
    let omittedFrame: [UInt8]
    let mayBlock: Bool

    /// A response ends after the key that brings it to this size.
    static let usualBytes: Int = 1 << 20
    /// A key with more encodings is not looked up on an event loop.
    private static let fewEncodings: Int = 16

    /// Lists the keys that may have a current record; the asker looks them up at all leaders.
    func list(into response: inout LookUpKeysResponse) throws(Stop) {
        for index in 0..<(terms?.count ?? 1) {
            let room: Int = Int(request.limit) - response.keys.count
            for key in try list(terms?[index], limit: room) {
                response.keys.append(LookUpKeysResponse.Keys(key: key, termIndex: Int32(index)))
            }
            guard response.keys.count < request.limit else { return }
            response.listedTerms += 1
        }
    }

    private func list(_ terms: [[UInt8]]?, limit: Int) throws(Stop) -> ArraySlice<[UInt8]> {
        let prefix = terms == nil ? request.term : []
        let start = request.from.lexicographicallyPrecedes(prefix) ? prefix : request.from
        guard start.starts(with: prefix) else { return [] }
        let bases = terms.map { ($0 + [IndexKeys.overflow]).map(keys.postings) }
        var found: [[UInt8]] = []
        for base in bases ?? [keys.entries(of: [])] {
            let more = try list(below: base, prefix, from: start, limit: limit)
            guard !more.isEmpty else { continue }
            found =
                found.isEmpty ? more : Set(found + more).sorted { $0.lexicographicallyPrecedes($1) }
        }
        return found.prefix(limit)
    }

    private func list(below base: [UInt8], _ prefix: [UInt8], from start: [UInt8], limit: Int)
        throws(Stop) -> [[UInt8]]
    {
        var found: [[UInt8]] = []
        do throws(KeyValueStoreError) {
            try store.scan(from: base + start, below: IndexKeys.end(of: base + prefix)) {
                place, _ in
                if request.listsLongKeys || place.count - base.count <= WantedKey.maxWholeBytes {
                    found.append(Array(place[base.count...]))
                }
                return found.count < limit
            }
        } catch {
            throw .store(error)
        }
        let early: [[UInt8]] = sources.compactMap(\.mark.early).flatMap {
            base == keys.entries(of: []) ? Array($0.entries.keys) : Array($0.postings[base] ?? [])
        }.filter {
            $0.starts(with: prefix) && !$0.lexicographicallyPrecedes(start)
                && (request.listsLongKeys || $0.count <= WantedKey.maxWholeBytes)
        }
        guard !early.isEmpty else { return found }
        return Array(Set(found + early).sorted { $0.lexicographicallyPrecedes($1) }.prefix(limit))
    }

    /// Counts the current records whose key or value cannot be decoded, up to the most keys of a listing.
    func countUndecodable(in part: RecordPart) throws(Stop) -> Int {
        let term: [UInt8] = IndexKeys.term(ofUndecodable: part)
        let limit: Int = LookUpKeysRequest.maxKeys
        var count: Int = 0
        var start: [UInt8] = []
        while count < limit {
            let listed: [[UInt8]] = try list(
                below: keys.postings(of: term), [], from: start, limit: limit)
            for key in listed {
                guard let entry = try candidates(at: key).first?.entry else { continue }
                var asked: WantedKey = WantedKey(shortened: key)
                asked.identity = entry.identity
                guard let winner = try newest(of: asked).all.first else { continue }
                if winner.key == key, winner.entry.terms.contains(term) { count += 1 }
            }
            guard listed.count == limit else { break }
            start = listed[limit - 1] + [0]
        }
        return min(count, limit)
    }

    /// Adds the hits of the request's first keys.
    func find(into response: inout LookUpKeysResponse) throws(Stop) {
        var byteCount = 0
        response.hits.reserveCapacity(request.keys.count)
        for asked in request.keys where byteCount < Self.usualBytes {
            let winner = response.hits.count
            let (candidates, isAmbiguous) = try newest(of: asked)
            for (entry, key, place) in candidates {
                var hit: LookUpKeysResponse.Hits = .init(
                    keyIndex: response.answeredKeys, partition: entry.partition,
                    offset: entry.offset.rawValue, timestamp: entry.timestamp,
                    hasTerm: terms?[Int(asked.termIndex)].contains(where: entry.terms.contains)
                        ?? true, body: Array(entry.body), key: key == asked.key ? nil : key,
                    identity: entry.identity, isAmbiguous: isAmbiguous)
                if response.hits.count > winner, !entry.isTombstone {
                    // This record cannot win, so its body is left out: a key may have a large value in each of many partitions.
                    hit.body = [0]
                } else if hit.body.isEmpty, !entry.isTombstone {
                    guard mayBlock else { throw .later }
                    do throws(Stop) {
                        try Self.read(entry.offset, into: &hit, from: sources[place])
                    } catch {
                        // The tier's cache may not hold all records at once, so the asker comes again for the rest.
                        guard case .later = error, response.answeredKeys > 0 else { throw error }
                        return
                    }
                }
                byteCount += 32 + hit.body.count + (hit.key?.count ?? 0)
                response.hits.append(hit)
            }
            response.answeredKeys += 1
        }
    }

    /// The newest entry of each partition among all encodings of a key, the winner first.
    private func newest(of asked: WantedKey) throws(Stop) -> (all: [Candidate], isAmbiguous: Bool) {
        var found: [Candidate] = try candidates(at: asked.key)
        if found.count > 1 { found.sort(by: Self.isNewer) }
        guard mayHaveOtherEncodings(asked) else { return (found, false) }
        var others = asked.spellings.map { $0.key }
        let identity =
            asked.identity.isEmpty && schemas.hasWrappedKeys
            ? WantedKey.digest(ofIdentity: asked.key) : asked.identity
        let term =
            identity.isEmpty ? [] : IndexKeys.term(identity, ofField: IndexKeys.identityField)
        if !identity.isEmpty {
            guard omittedFrame.isEmpty || needsNoPostings(asked) else { throw .lacksPostings }
            if omittedFrame.isEmpty, schemas.hasKeys, schemas.missingCount(of: .key) == 0 {
                others = []
            }
            if identity[0] == UInt8(ascii: "{") { others.append(identity) }
            others += try list(
                below: keys.postings(of: term), [], from: [],
                limit: mayBlock ? .max : Self.fewEncodings)
        }
        guard mayBlock || others.count < Self.fewEncodings else { throw .later }
        others.removeAll { $0 == asked.key }
        guard !others.isEmpty else { return (found, false) }
        let name: String? = ConnectSchema.structName(of: asked.key)
        var named: [(name: String?, candidate: Candidate)] = found.map { (name, $0) }
        for key in others {
            let own: String? = ConnectSchema.structName(of: key)
            guard StructNames.match(name, own) else { continue }
            // Where a header names the schema, the same bytes can be another key.
            for other in try candidates(at: key)
            where identity.isEmpty || other.entry.identity.isEmpty
                || other.entry.identity == identity || other.entry.terms.contains(term)
            {
                named.append((own, other))
            }
        }
        return Self.newest(among: named)
    }

    private func mayHaveOtherEncodings(_ asked: WantedKey) -> Bool {
        switch encoding {
        case .none, .plain: !asked.spellings.isEmpty
        case .framed(let frame): !Self.isExact(asked.key, under: frame)
        case .loose: true
        }
    }

    /// Whether a lookup has its key's encoding under the omitted frame, or is for a key without a schema, which has none.
    private func needsNoPostings(_ asked: WantedKey) -> Bool {
        let key: [UInt8] = asked.key
        return unsafe asked.identity.isEmpty || Self.isExact(key, under: omittedFrame)
            || asked.spellings.contains { Self.isExact($0.key, under: omittedFrame) }
            || KeyIdentity.bytes(ofJSON: key.span.bytes) != nil
    }

    private static func isExact(_ key: [UInt8], under frame: [UInt8]) -> Bool {
        let payload: RawSpan = unsafe key.span.bytes.extracting(droppingFirst: frame.count)
        return key.starts(with: frame) && !KeyIdentity.mayBePadded(payload)
    }

    /// Offsets decide within a partition, and timestamps between partitions.
    private static func newest(among records: [(name: String?, candidate: Candidate)])
        -> (all: [Candidate], isAmbiguous: Bool)
    {
        var current: [(name: String?, candidate: Candidate)] = []
        var seen: [Int: Set<String?>] = [:]
        for record in records.sorted(by: { $0.candidate.entry.offset > $1.candidate.entry.offset })
        {
            let newer: Set<String?> = seen[record.candidate.place] ?? []
            if !newer.contains(where: { StructNames.match($0, record.name) }) {
                current.append(record)
            }
            seen[record.candidate.place, default: []].insert(record.name)
        }
        let names: StructNames = StructNames(
            of: current.sorted { isNewer($0.candidate, $1.candidate) }.map {
                ($0.name, $0.candidate.entry.isTombstone)
            })
        var places: Set<Int> = []
        let newest: [Candidate] = current.filter {
            names.admits($0.name) && places.insert($0.candidate.place).inserted
        }.map { $0.candidate }
        return (newest.sorted(by: isNewer), names.isAmbiguous)
    }

    private static func isNewer(_ first: Candidate, _ second: Candidate) -> Bool {
        (first.entry.timestamp, first.entry.partition) > (
            second.entry.timestamp, second.entry.partition
        )
    }

    private func candidates(at key: [UInt8]) throws(Stop) -> [Candidate] {
        let value: [UInt8]?
        do throws(KeyValueStoreError) { value = try store.get(keys.entries(of: key)) } catch {
            throw .store(error)
        }
        var found: [Candidate] = []
        IndexEntry.forEach(in: value ?? []) { entry in
            guard let place = request.partitions.firstIndex(of: entry.partition),
                sources[place].mark.counts(entry)
            else { return }
            found.append((entry, key, place))
        }
        for (place, source) in sources.enumerated() {
            guard let entry = source.mark.early?.entries[key], source.mark.counts(entry) else {
                continue
            }
            found.removeAll { $0.place == place && $0.entry.offset < entry.offset }
            if !found.contains(where: { $0.place == place }) { found.append((entry, key, place)) }
        }
        guard found.contains(where: { sources[$0.place].keyFilter != nil }) else { return found }
        var rows: [Candidate] = []
        for candidate in found where try !isMovedKey(candidate) { rows.append(candidate) }
        return rows
    }

    /// Whether its key has left the partition in a rescaling.
    private func isMovedKey(_ candidate: Candidate) throws(Stop) -> Bool {
        let source: Lookup.Source = sources[candidate.place]
        guard let keyFilter = source.keyFilter else { return false }
        guard candidate.key.count > WantedKey.maxWholeBytes else {
            return !keyFilter.has(candidate.key)
        }
        // Only the log has a long key whole.
        guard mayBlock else { throw .later }
        var hit: LookUpKeysResponse.Hits = LookUpKeysResponse.Hits()
        try Self.read(candidate.entry.offset, into: &hit, from: source)
        return hit.key.map { !keyFilter.has($0) } ?? true
    }

    /// Reads the body of a hit from the log, and its key if that is long.
    static func read(
        _ wanted: Offset, into hit: inout LookUpKeysResponse.Hits, from source: Lookup.Source
    )
        throws(Stop)
    {
        // The entry may be newer than what the source knows to be stable.
        guard let log = source.replica.stableRecords(since: source.mark.anchor),
            log.leaderEpoch == source.log.leaderEpoch
        else { throw .later }
        do throws(ReadError) {
            _ = try StablePage(of: source.replica, log, at: wanted, maxBytes: 1).read {
                record, _, offset in
                guard offset == wanted else { return false }
                record.appendBody(to: &hit.body)
                if record.hasLongKey { hit.key = record.key?.array }
                return false
            }
        } catch {
            throw Stop(error, in: source)
        }
        // Compaction may have removed it for a newer record, which the index is about to get.
        guard !hit.body.isEmpty || source.replica.status.lastStableOffset <= source.mark.next else {
            throw .later
        }
    }
}
