// swift-format-ignore-file
// Written by MessageCompiler from Schema/10063_LookUpKeys.txt.
package import Bytes

/// The request of LookUpKeys.
package struct LookUpKeysRequest: RequestMessage {
    package typealias Response = LookUpKeysResponse
    package static var apiKey: Int16 { 10063 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var topic: String = ""
    package var partitions: [Int32] = []
    package var timeoutMs: Int32 = 0
    package var keys: [Keys] = []
    package var field: String = ""
    package var term: [UInt8] = []
    package var from: [UInt8] = []
    package var limit: Int32 = 0
    package var listsLongKeys: Bool = false
    package var moreTerms: [MoreTerms] = []
    package var changesFrom: Int64 = -1
    package var changesTo: Int64 = -1
    package var snapshotOffset: Int64 = -1
    package var countsUndecodable: Bool = false
    package var followerOffset: Int64 = -1
    package var seesAllWrites: Bool = false

    package init() {}

    package init(topic: String = "", partitions: [Int32] = [], timeoutMs: Int32 = 0, keys: [Keys] = [], field: String = "", term: [UInt8] = [], from: [UInt8] = [], limit: Int32 = 0, listsLongKeys: Bool = false, moreTerms: [MoreTerms] = [], changesFrom: Int64 = -1, changesTo: Int64 = -1, snapshotOffset: Int64 = -1, countsUndecodable: Bool = false, followerOffset: Int64 = -1, seesAllWrites: Bool = false) {
        self.topic = topic
        self.partitions = partitions
        self.timeoutMs = timeoutMs
        self.keys = keys
        self.field = field
        self.term = term
        self.from = from
        self.limit = limit
        self.listsLongKeys = listsLongKeys
        self.moreTerms = moreTerms
        self.changesFrom = changesFrom
        self.changesTo = changesTo
        self.snapshotOffset = snapshotOffset
        self.countsUndecodable = countsUndecodable
        self.followerOffset = followerOffset
        self.seesAllWrites = seesAllWrites
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        topic = reader.string(true)
        partitions = reader.int32s(true)
        timeoutMs = reader.int32()
        keys = reader.structs(true, version)
        field = reader.string(true)
        term = reader.bytes(true)
        from = reader.bytes(true)
        limit = reader.int32()
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0: listsLongKeys = reader.bool()
            case 1: moreTerms = reader.structs(true, version)
            case 2: changesFrom = reader.int64()
            case 3: changesTo = reader.int64()
            case 4: snapshotOffset = reader.int64()
            case 5: countsUndecodable = reader.bool()
            case 6: followerOffset = reader.int64()
            case 7: seesAllWrites = reader.bool()
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(topic, true)
        writer.int32s(partitions, true)
        writer.int32(timeoutMs)
        writer.structs(keys, true, version)
        writer.string(field, true)
        writer.bytes(term, true)
        writer.bytes(from, true)
        writer.int32(limit)
        var tags = writer.tags()
        if listsLongKeys {
            writer.begin(0, &tags)
            writer.bool(listsLongKeys)
            writer.end(&tags)
        }
        if !moreTerms.isEmpty {
            writer.begin(1, &tags)
            writer.structs(moreTerms, true, version)
            writer.end(&tags)
        }
        if changesFrom != -1 {
            writer.begin(2, &tags)
            writer.int64(changesFrom)
            writer.end(&tags)
        }
        if changesTo != -1 {
            writer.begin(3, &tags)
            writer.int64(changesTo)
            writer.end(&tags)
        }
        if snapshotOffset != -1 {
            writer.begin(4, &tags)
            writer.int64(snapshotOffset)
            writer.end(&tags)
        }
        if countsUndecodable {
            writer.begin(5, &tags)
            writer.bool(countsUndecodable)
            writer.end(&tags)
        }
        if followerOffset != -1 {
            writer.begin(6, &tags)
            writer.int64(followerOffset)
            writer.end(&tags)
        }
        if seesAllWrites {
            writer.begin(7, &tags)
            writer.bool(seesAllWrites)
            writer.end(&tags)
        }
    }

    /// What one of `keys` holds.
    package struct Keys: Fields {
        package var key: [UInt8] = []
        package var identity: [UInt8] = []
        package var spellings: [Spellings] = []
        package var termIndex: Int32 = 0

        package init() {}

        package init(key: [UInt8] = [], identity: [UInt8] = [], spellings: [Spellings] = [], termIndex: Int32 = 0) {
            self.key = key
            self.identity = identity
            self.spellings = spellings
            self.termIndex = termIndex
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            key = reader.bytes(true)
            var tags = reader.tags()
            while let tag = reader.next(&tags) {
                switch tag {
                case 0: identity = reader.bytes(true)
                case 1: spellings = reader.structs(true, version)
                case 2: termIndex = reader.int32()
                default: break
                }
            }
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.bytes(key, true)
            var tags = writer.tags()
            if !identity.isEmpty {
                writer.begin(0, &tags)
                writer.bytes(identity, true)
                writer.end(&tags)
            }
            if !spellings.isEmpty {
                writer.begin(1, &tags)
                writer.structs(spellings, true, version)
                writer.end(&tags)
            }
            if termIndex != 0 {
                writer.begin(2, &tags)
                writer.int32(termIndex)
                writer.end(&tags)
            }
        }

        /// What one of `spellings` holds.
        package struct Spellings: Fields {
            package var key: [UInt8] = []

            package init() {}

            package init(key: [UInt8] = []) {
                self.key = key
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                key = reader.bytes(true)
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.bytes(key, true)
                writer.noTags(true)
            }
        }
    }

    /// What one of `moreTerms` holds.
    package struct MoreTerms: Fields {
        package var term: [UInt8] = []

        package init() {}

        package init(term: [UInt8] = []) {
            self.term = term
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            term = reader.bytes(true)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.bytes(term, true)
            writer.noTags(true)
        }
    }
}
