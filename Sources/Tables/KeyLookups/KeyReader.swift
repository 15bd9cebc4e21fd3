import Configuration
import Fields
import KafkaClient
package import KafkaMessages
package import KafkaProtocol
import SchemaFormats
package import ServiceMessages
import Syscalls
import UserInput

/// Looks up the keys of a topic in the indexes of all its leaders.
///
/// A key can be in any partition, so each request goes to every leader and the responses are merged. A page takes two
/// steps: list the candidate keys, and then look them up. A candidate may turn out to be deleted, so the listing is
/// repeated with twice the size until the page is full.
package final class KeyReader {
    /// The index is being built; the numbers count offsets in all partitions.
    package struct Unfinished: Error, CustomStringConvertible {
        let topic: String
        package let indexed: Int64
        package let total: Int64

        package var description: String {
            "the index of topic \(topic) is being built: it has \(indexed) of \(total) offsets"
        }
    }

    /// For each partition, an offset below which all answers so far have seen every committed record.
    package private(set) var offsets: [Int64] = []
    /// The partitions that an answer has lacked, because `ask` has left out those without a leader.
    package private(set) var missingPartitions: [Int32] = []
    /// How many current records a search by a field could not decode, and so may have missed; it counts up to 1,000.
    package private(set) var undecodableCount: Int = 0
    /// The encoding and the partitioners that all of the topic's keys had in common at the last lookup.
    package private(set) var layout: KeyLayout = .unknown
    /// The field for which ``undecodableCount`` was counted.
    private var countedField: String = ""
    /// Whether, by the last responses, some keys have a schema, and whether all leaders accept alternative encodings of a key.
    private var hasSchemaKeys: Bool = false
    private var knowsSpellings: Bool = true
    private var request: LookUpKeysRequest = LookUpKeysRequest()
    private let ask: (LookUpKeysRequest) throws -> [LookUpKeysResponse]

    /// A page ends early at this size, which bounds its memory.
    private static let pageBytes: Int = 4 << 20
    /// A page ends early after this many listings, which bounds its time when most keys are deleted.
    private static let maxLists: Int = 20

    /// `ask` sends a request to each leader, with its partitions.
    ///
    /// With `seesAllWrites`, a lookup has every write that was acknowledged before it, or fails. Otherwise it sees what a
    /// `read_committed` consumer does, so that a writer never waits for its own transaction.
    package init(
        of topic: String, seesAllWrites: Bool = false,
        ask: @escaping (LookUpKeysRequest) throws -> [LookUpKeysResponse]
    ) {
        self.ask = ask
        request.topic = topic
        request.timeoutMs = 3000
        request.listsLongKeys = true
        request.seesAllWrites = seesAllWrites
    }

    /// Waits until lookups see some records, which are given as `PARTITION:OFFSET` with commas between them.
    package func wait(for places: String, timeoutMs: Int64) throws {
        let goals = try places.split(separator: ",", omittingEmptySubsequences: false).map {
            place in
            let numbers = place.split(separator: ":", omittingEmptySubsequences: false).map {
                Int($0) ?? -1
            }
            guard numbers.count == 2, numbers.allSatisfy({ $0 >= 0 }) else {
                throw InputError("a record to wait for is given as PARTITION:OFFSET, such as 0:17")
            }
            return (partition: numbers[0], offset: numbers[1])
        }
        let start = Instant.now()
        while true {
            defer { offsets = [] }
            _ = try answers(to: request)
            for goal in goals where goal.partition >= offsets.count {
                throw InputError("topic \(request.topic) has no partition \(goal.partition)")
            }
            guard let open = goals.first(where: { offsets[$0.partition] <= $0.offset }) else {
                return
            }
            let waitedMs = Instant.now().milliseconds(since: start)
            guard waitedMs < timeoutMs else {
                throw ClientError.refused(
                    .offsetNotAvailable, subject: "topic \(request.topic)",
                    message:
                        "offset \(open.offset) of partition \(open.partition) is not written, or lies behind the start of an open transaction"
                )
            }
            Thread.sleep(milliseconds: min(1 + Int(waitedMs) / 8, 50))
        }
    }

    /// Calls `show` with the result for each key, in the order of the keys.
    ///
    /// If the registry fails while other encodings of a missing key are tried, the results are shown before the error is thrown.
    package func find(
        _ texts: [String], by serializer: KeySerializer, _ show: (FoundKey) throws -> Void
    )
        throws
    {
        var rest = try texts.map(serializer.key)[...]
        var failure: (any Error)?
        repeat {
            let found = try findFirst(of: rest, request) { index in
                guard failure == nil || failure is Failure else { return [] }
                do {
                    return try serializer.otherKeys(
                        texts[index], hasSchemas: hasSchemaKeys, first: firstKey)
                } catch { failure = error }
                return []
            }
            if failure == nil, serializer.hasTimeTexts, !hasSchemaKeys,
                found.contains(where: { $0.hits.isEmpty }),
                try firstKey(withPrefix: [0], from: []) != nil
            {
                failure = Failure(
                    "the brokers lack the schema of the keys, so a time is found only as the key is printed"
                )
            }
            for each in found { try show(each) }
            rest.removeFirst(found.count)
        } while !rest.isEmpty
        if let failure { throw failure }
    }

    /// Looks up keys by their exact bytes; nil unless the leaders confirm that all of the topic's keys use the encoding `encoding`.
    ///
    /// The result covers as many of the first keys as the leaders answer at once. If `ask` sends each key to only one leader,
    /// `partitioner` names the hash that it uses, and the leaders must confirm that too.
    package func find(
        exactly keys: [[UInt8]], _ encoding: KeyLayout.KeyEncoding, _ partitioner: KeyPartitioner?,
        by ask: (LookUpKeysRequest) throws -> [LookUpKeysResponse]
    ) throws -> [FoundKey]? {
        guard keys.allSatisfy({ $0.count <= WantedKey.maxWholeBytes }) else { return nil }
        var request: LookUpKeysRequest = request
        request.keys = keys.map { WantedKey(shortened: $0) }
        let answers: [LookUpKeysResponse] = try ask(request)
        layout = KeyLayout(of: answers)
        guard answers.allSatisfy({ $0.code == .none }),
            [encoding, .none].contains(layout.encoding),
            partitioner.map(layout.partitioners.contains) ?? true
        else { return nil }
        return FoundKey.all(of: request, in: answers)
    }

    /// Shows current records in the order of their keys, and returns the cursor at which more may follow.
    ///
    /// The cursor of the first page is empty. A record that `isOpen` rejects counts as deleted, so its key never becomes a cursor.
    package func page(
        _ search: KeySearch, at cursor: [UInt8], limit: Int,
        where isOpen: (FoundKey) throws -> Bool = { _ in true }, _ show: (FoundKey) throws -> Void
    ) throws -> [UInt8]? {
        var listing = request
        var left = limit
        var byteCount = 0
        var search: KeySearch = search
        (search, listing.from) = search.resumed(at: cursor)
        listing.field = search.field
        for round in 0..<Self.maxLists {
            listing.term = search.term
            let count = min((left + 1) << round, LookUpKeysRequest.maxKeys)
            listing.limit = Int32(count)
            let listed = Set(try answers(to: listing).flatMap { $0.keys.map(\.key) })
                .filter { !search.ends(before: $0, from: listing.from) }
                .sorted { $0.lexicographicallyPrecedes($1) }.prefix(count)
            var rest = listed.filter(search.admits).map(search.wanted)[...]
            while !rest.isEmpty {
                for found in try findFirst(of: rest, listing, orElse: { _ in [] }) {
                    rest.removeFirst()
                    guard let record = found.listedRecord, try isOpen(found)
                    else { continue }
                    guard left > 0, byteCount < Self.pageBytes else {
                        return search.cursor(at: found.key)
                    }
                    left = left - 1
                    byteCount = byteCount + record.body.count + (record.key?.count ?? 0)
                    try show(found)
                }
            }
            if listed.count == count || search.wraps(from: listing.from) {
                listing.from = listed.count == count ? listed[count - 1] + [0] : [0]
            } else {
                guard let next = search.nextPart else { return nil }
                (search, listing.from) = search.resumed(at: next)
            }
        }
        return search.cursor(at: listing.from)
    }

    /// Calls `show` for each current record whose indexed field has one of `values`, with the position of that value.
    ///
    /// Several values share one request, unless a single value has too many records for one listing.
    package func find(_ values: [String], in field: String, _ show: (Int, FoundKey) throws -> Void)
        throws
    {
        var rest: ArraySlice<String> = values[...]
        var listing: LookUpKeysRequest = request
        listing.field = field
        listing.limit = Int32(LookUpKeysRequest.maxKeys)
        while let first = rest.first {
            listing.term = Array(first.utf8)
            listing.moreTerms = rest.dropFirst().map { value in
                var more = LookUpKeysRequest.MoreTerms()
                more.term = Array(value.utf8)
                return more
            }
            let lists: [LookUpKeysResponse] = try answers(to: listing)
            let count: Int = lists.reduce(rest.count) { min($0, max(Int($1.listedTerms), 0)) }
            try find(
                listed: lists.flatMap(\.keys).filter { 0..<count ~= Int($0.termIndex) }, by: listing
            ) {
                try show(rest.startIndex + $0, $1)
            }
            var cursor: [UInt8]? = count == 0 ? [] : nil
            while let start = cursor {
                let search: KeySearch = try KeySearch(field: field, text: first, .plain(.text))
                cursor = try page(search, at: start, limit: LookUpKeysRequest.maxKeys) {
                    try show(rest.startIndex, $0)
                }
            }
            rest.removeFirst(max(count, 1))
        }
    }

    /// Looks up the candidates for several terms; more than one leader may have listed a key.
    private func find(
        listed: [LookUpKeysResponse.Keys], by listing: LookUpKeysRequest,
        _ show: (Int, FoundKey) throws -> Void
    ) throws {
        var seen: [Int32: Set<[UInt8]>] = [:]
        var rest: ArraySlice<WantedKey> = []
        for candidate in listed
        where seen[candidate.termIndex, default: []].insert(candidate.key).inserted {
            rest.append(WantedKey(shortened: candidate.key))
            rest[rest.count - 1].termIndex = candidate.termIndex
        }
        while !rest.isEmpty {
            for found in try findFirst(of: rest, listing, orElse: { _ in [] }) {
                let term: Int = Int(rest.removeFirst().termIndex)
                if found.listedRecord != nil { try show(term, found) }
            }
        }
    }

    /// Makes the serializer use the Protobuf message type of the first stored key, instead of the first message in the schema.
    package func tellMessage(to serializer: KeySerializer) throws {
        guard try serializer.isProtobuf, let key = try firstKey(withPrefix: [0], from: []),
            let identifier = unsafe SchemaIdentifier(atFrontOf: key.span.bytes),
            let frame = try? SchemaFrame.read(key, identifier, .protobuf).frame
        else { return }
        serializer.message = frame.message
    }

    private func firstKey(withPrefix prefix: [UInt8], from start: [UInt8]) throws -> [UInt8]? {
        var listing = request
        listing.term = prefix
        listing.from = start
        listing.limit = 1
        return try answers(to: listing).flatMap(\.keys).map(\.key).min {
            $0.lexicographicallyPrecedes($1)
        }
    }

    /// Looks up as many of the first keys as the leaders answer at once.
    ///
    /// The lookup is repeated when a hit reveals the decoded key, because another leader may have that key in another encoding.
    /// It is also repeated with each alternative that `reencode` returns for the position of a key that was not found.
    private func findFirst(
        of keys: ArraySlice<WantedKey>, _ pattern: LookUpKeysRequest,
        orElse reencode: (Int) -> [WantedKey]
    ) throws -> [FoundKey] {
        var keys = keys
        var readings: [Int: ArraySlice<WantedKey>] = [:]
        var settled: Set<Int> = []
        while true {
            let found = try findEncodings(of: keys, pattern)
            keys = keys.prefix(found.count)
            var isChanged = false
            for (index, result) in zip(keys.indices, found) where !settled.contains(index) {
                if let identity = result.hits.first?.identity {
                    guard !identity.isEmpty, identity != keys[index].identity else { continue }
                    keys[index].identity = identity
                    settled.insert(index)
                } else {
                    guard let other = readings[index, default: reencode(index)[...]].popFirst()
                    else { continue }
                    keys[index] = other
                }
                isChanged = true
            }
            guard isChanged else { return found }
        }
    }

    /// Looks up keys, and falls back to the bytes of each encoding while a leader's index gets its identities.
    private func findEncodings(of keys: ArraySlice<WantedKey>, _ pattern: LookUpKeysRequest) throws
        -> [FoundKey]
    {
        var found: [FoundKey]
        do {
            found = try results(for: keys, pattern)
        } catch let error as Unfinished where keys.contains(where: { !$0.identity.isEmpty }) {
            var plain = keys
            for index in plain.indices { plain[index].identity = [] }
            found = try results(for: plain, pattern)
            guard
                zip(keys, found).allSatisfy({
                    $0.identity.isEmpty || !$0.spellings.isEmpty && !$1.hits.isEmpty
                })
            else {
                throw error
            }
        }
        guard !knowsSpellings else { return found }
        for (index, key) in zip(found.indices, keys) {
            for encoding in key.spellings {
                found[index].prefer(
                    try results(for: [WantedKey(shortened: encoding.key)], pattern)[0])
            }
        }
        return found
    }

    private func results(for keys: ArraySlice<WantedKey>, _ pattern: LookUpKeysRequest) throws
        -> [FoundKey]
    {
        var request = pattern
        request.limit = 0
        request.keys = Array(keys.prefix(LookUpKeysRequest.maxKeys))
        var found = FoundKey.all(of: request, in: try answers(to: request))
        for index in found.indices { found[index].separate(by: ConnectSchema.structName) }
        guard !found.isEmpty || keys.isEmpty else {
            throw ClientError.refused(
                .unknownServerError, subject: "topic \(request.topic)",
                message: "no key was answered")
        }
        return found
    }

    private func answers(to request: LookUpKeysRequest) throws -> [LookUpKeysResponse] {
        var request: LookUpKeysRequest = request
        request.countsUndecodable = !request.field.isEmpty && request.field != countedField
        let answers = try ask(request)
        let partitions = answers.flatMap(\.partitions)
        for answer in answers where answer.code != .none && answer.code != .offsetNotAvailable {
            throw answer.refusal(of: request.topic)
        }
        guard answers.allSatisfy({ $0.code == .none }) else {
            throw Unfinished(
                topic: request.topic,
                indexed: partitions.reduce(0) { $0 &+ $1.nextOffset &- $1.startOffset },
                total: partitions.reduce(0) { $0 &+ $1.endOffset &- $1.startOffset })
        }
        if request.countsUndecodable {
            countedField = request.field
            undecodableCount = min(
                answers.reduce(0) { $0 + Int($1.undecodableCount) }, LookUpKeysRequest.maxKeys)
        }
        layout = KeyLayout(of: answers)
        hasSchemaKeys = answers.contains { $0.hasSchemaKeys }
        knowsSpellings = answers.allSatisfy { $0.knowsSpellings }
        let count: Int32 = answers.reduce(Int32(partitions.count)) { max($0, $1.partitionCount) }
        while offsets.count < count { offsets.append(.max) }
        if partitions.count < count {
            let missing: Set<Int32> = Set(0..<count).subtracting(partitions.map(\.index))
            missingPartitions = missing.union(missingPartitions).sorted()
            for partition in missing { offsets[Int(partition)] = 0 }
        }
        for partition in partitions where offsets.indices.contains(Int(partition.index)) {
            offsets[Int(partition.index)] = min(offsets[Int(partition.index)], partition.nextOffset)
        }
        return answers
    }
}

extension FoundKey {
    /// The current record for a listing, in which a key with several encodings appears only under that of its newest record.
    fileprivate var listedRecord: LookUpKeysResponse.Hits? {
        current.flatMap { $0.key.map(WantedKey.shortened) ?? key == key ? $0 : nil }
    }
}

extension LookUpKeysResponse {
    var code: ErrorCode { ErrorCode(rawValue: errorCode) }

    func refusal(of topic: String) -> ClientError {
        .refused(code, subject: "topic \(topic)", message: errorMessage)
    }
}
