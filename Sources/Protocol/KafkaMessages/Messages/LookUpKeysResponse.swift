// swift-format-ignore-file
// Written by MessageCompiler from Schema/10063_LookUpKeys.txt.
package import Bytes

/// The response of LookUpKeys.
package struct LookUpKeysResponse: ResponseMessage {
    package static var apiKey: Int16 { 10063 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var throttleTimeMs: Int32 = 0
    package var errorCode: Int16 = 0
    package var errorMessage: String? = nil
    package var partitionCount: Int32 = 0
    package var partitions: [Partitions] = []
    package var keys: [Keys] = []
    package var answeredKeys: Int32 = 0
    package var hits: [Hits] = []
    package var knowsSpellings: Bool = false
    package var hasSchemaKeys: Bool = false
    package var listedTerms: Int32 = 0
    package var nextChange: Int64 = -1
    package var isRebuiltAfterMoves: Bool = false
    package var undecodableCount: Int32 = 0
    package var keyLayout: [UInt8] = []

    package init() {}

    package init(throttleTimeMs: Int32 = 0, errorCode: Int16 = 0, errorMessage: String? = nil, partitionCount: Int32 = 0, partitions: [Partitions] = [], keys: [Keys] = [], answeredKeys: Int32 = 0, hits: [Hits] = [], knowsSpellings: Bool = false, hasSchemaKeys: Bool = false, listedTerms: Int32 = 0, nextChange: Int64 = -1, isRebuiltAfterMoves: Bool = false, undecodableCount: Int32 = 0, keyLayout: [UInt8] = []) {
        self.throttleTimeMs = throttleTimeMs
        self.errorCode = errorCode
        self.errorMessage = errorMessage
        self.partitionCount = partitionCount
        self.partitions = partitions
        self.keys = keys
        self.answeredKeys = answeredKeys
        self.hits = hits
        self.knowsSpellings = knowsSpellings
        self.hasSchemaKeys = hasSchemaKeys
        self.listedTerms = listedTerms
        self.nextChange = nextChange
        self.isRebuiltAfterMoves = isRebuiltAfterMoves
        self.undecodableCount = undecodableCount
        self.keyLayout = keyLayout
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        throttleTimeMs = reader.int32()
        errorCode = reader.int16()
        errorMessage = reader.optionalString(true, nullable: true)
        partitionCount = reader.int32()
        partitions = reader.structs(true, version)
        keys = reader.structs(true, version)
        answeredKeys = reader.int32()
        hits = reader.structs(true, version)
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0: knowsSpellings = reader.bool()
            case 1: hasSchemaKeys = reader.bool()
            case 2: listedTerms = reader.int32()
            case 3: nextChange = reader.int64()
            case 4: isRebuiltAfterMoves = reader.bool()
            case 5: undecodableCount = reader.int32()
            case 6: keyLayout = reader.bytes(true)
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(throttleTimeMs)
        writer.errorCode(errorCode)
        writer.optionalString(errorMessage, true, nullable: true)
        writer.int32(partitionCount)
        writer.structs(partitions, true, version)
        writer.structs(keys, true, version)
        writer.int32(answeredKeys)
        writer.structs(hits, true, version)
        var tags = writer.tags()
        if knowsSpellings {
            writer.begin(0, &tags)
            writer.bool(knowsSpellings)
            writer.end(&tags)
        }
        if hasSchemaKeys {
            writer.begin(1, &tags)
            writer.bool(hasSchemaKeys)
            writer.end(&tags)
        }
        if listedTerms != 0 {
            writer.begin(2, &tags)
            writer.int32(listedTerms)
            writer.end(&tags)
        }
        if nextChange != -1 {
            writer.begin(3, &tags)
            writer.int64(nextChange)
            writer.end(&tags)
        }
        if isRebuiltAfterMoves {
            writer.begin(4, &tags)
            writer.bool(isRebuiltAfterMoves)
            writer.end(&tags)
        }
        if undecodableCount != 0 {
            writer.begin(5, &tags)
            writer.int32(undecodableCount)
            writer.end(&tags)
        }
        if !keyLayout.isEmpty {
            writer.begin(6, &tags)
            writer.bytes(keyLayout, true)
            writer.end(&tags)
        }
    }

    /// What one of `partitions` holds.
    package struct Partitions: Fields {
        package var index: Int32 = 0
        package var startOffset: Int64 = 0
        package var nextOffset: Int64 = 0
        package var endOffset: Int64 = 0

        package init() {}

        package init(index: Int32 = 0, startOffset: Int64 = 0, nextOffset: Int64 = 0, endOffset: Int64 = 0) {
            self.index = index
            self.startOffset = startOffset
            self.nextOffset = nextOffset
            self.endOffset = endOffset
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            index = reader.int32()
            startOffset = reader.int64()
            nextOffset = reader.int64()
            endOffset = reader.int64()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int32(index)
            writer.int64(startOffset)
            writer.int64(nextOffset)
            writer.int64(endOffset)
            writer.noTags(true)
        }
    }

    /// What one of `keys` holds.
    package struct Keys: Fields {
        package var key: [UInt8] = []
        package var termIndex: Int32 = 0

        package init() {}

        package init(key: [UInt8] = [], termIndex: Int32 = 0) {
            self.key = key
            self.termIndex = termIndex
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            key = reader.bytes(true)
            var tags = reader.tags()
            while let tag = reader.next(&tags) {
                switch tag {
                case 0: termIndex = reader.int32()
                default: break
                }
            }
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.bytes(key, true)
            var tags = writer.tags()
            if termIndex != 0 {
                writer.begin(0, &tags)
                writer.int32(termIndex)
                writer.end(&tags)
            }
        }
    }

    /// What one of `hits` holds.
    package struct Hits: Fields {
        package var keyIndex: Int32 = 0
        package var partition: Int32 = 0
        package var offset: Int64 = 0
        package var timestamp: Int64 = 0
        package var hasTerm: Bool = false
        package var body: [UInt8] = []
        package var key: [UInt8]? = nil
        package var identity: [UInt8] = []
        package var isReplaced: Bool = false
        package var isAmbiguous: Bool = false

        package init() {}

        package init(keyIndex: Int32 = 0, partition: Int32 = 0, offset: Int64 = 0, timestamp: Int64 = 0, hasTerm: Bool = false, body: [UInt8] = [], key: [UInt8]? = nil, identity: [UInt8] = [], isReplaced: Bool = false, isAmbiguous: Bool = false) {
            self.keyIndex = keyIndex
            self.partition = partition
            self.offset = offset
            self.timestamp = timestamp
            self.hasTerm = hasTerm
            self.body = body
            self.key = key
            self.identity = identity
            self.isReplaced = isReplaced
            self.isAmbiguous = isAmbiguous
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            keyIndex = reader.int32()
            partition = reader.int32()
            offset = reader.int64()
            timestamp = reader.int64()
            hasTerm = reader.bool()
            body = reader.bytes(true)
            var tags = reader.tags()
            while let tag = reader.next(&tags) {
                switch tag {
                case 0: key = reader.optionalBytes(true, nullable: true)
                case 1: identity = reader.bytes(true)
                case 2: isReplaced = reader.bool()
                case 3: isAmbiguous = reader.bool()
                default: break
                }
            }
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int32(keyIndex)
            writer.int32(partition)
            writer.int64(offset)
            writer.int64(timestamp)
            writer.bool(hasTerm)
            writer.bytes(body, true)
            var tags = writer.tags()
            if key != nil {
                writer.begin(0, &tags)
                writer.optionalBytes(key, true, nullable: true)
                writer.end(&tags)
            }
            if !identity.isEmpty {
                writer.begin(1, &tags)
                writer.bytes(identity, true)
                writer.end(&tags)
            }
            if isReplaced {
                writer.begin(2, &tags)
                writer.bool(isReplaced)
                writer.end(&tags)
            }
            if isAmbiguous {
                writer.begin(3, &tags)
                writer.bool(isAmbiguous)
                writer.end(&tags)
            }
        }
    }
}
