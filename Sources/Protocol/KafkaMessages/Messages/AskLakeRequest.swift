// swift-format-ignore-file
// Written by MessageCompiler from Schema/10067_AskLake.txt.
package import Bytes

/// The request of AskLake.
package struct AskLakeRequest: RequestMessage {
    package typealias Response = AskLakeResponse
    package static var apiKey: Int16 { 10067 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var question: Int8 = 0
    package var table: String = ""
    package var timeoutMs: Int32 = 0
    package var isForwarded: Bool = false
    package var topicId: Uuid = .zero
    package var partitions: [Partitions] = []
    package var order: Order = Order()
    package var deletion: Deletion = Deletion()
    package var awaitsDefaults: Bool = false
    package var hiddenRecords: [UInt8] = []
    package var deletionsRevision: Int64 = 0

    package init() {}

    package init(question: Int8 = 0, table: String = "", timeoutMs: Int32 = 0, isForwarded: Bool = false, topicId: Uuid = .zero, partitions: [Partitions] = [], order: Order = Order(), deletion: Deletion = Deletion(), awaitsDefaults: Bool = false, hiddenRecords: [UInt8] = [], deletionsRevision: Int64 = 0) {
        self.question = question
        self.table = table
        self.timeoutMs = timeoutMs
        self.isForwarded = isForwarded
        self.topicId = topicId
        self.partitions = partitions
        self.order = order
        self.deletion = deletion
        self.awaitsDefaults = awaitsDefaults
        self.hiddenRecords = hiddenRecords
        self.deletionsRevision = deletionsRevision
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        question = reader.int8()
        table = reader.string(true)
        timeoutMs = reader.int32()
        isForwarded = reader.bool()
        topicId = reader.uuid()
        partitions = reader.structs(true, version)
        order = Order(fieldsFrom: &reader, version: version)
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0: deletion = Deletion(fieldsFrom: &reader, version: version)
            case 1: awaitsDefaults = reader.bool()
            case 2: hiddenRecords = reader.bytes(true)
            case 3: deletionsRevision = reader.int64()
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int8(question)
        writer.string(table, true)
        writer.int32(timeoutMs)
        writer.bool(isForwarded)
        writer.uuid(topicId)
        writer.structs(partitions, true, version)
        order.encode(to: &writer, version: version)
        var tags = writer.tags()
        if !deletion.holdsDefaults {
            writer.begin(0, &tags)
            deletion.encode(to: &writer, version: version)
            writer.end(&tags)
        }
        if awaitsDefaults {
            writer.begin(1, &tags)
            writer.bool(awaitsDefaults)
            writer.end(&tags)
        }
        if !hiddenRecords.isEmpty {
            writer.begin(2, &tags)
            writer.bytes(hiddenRecords, true)
            writer.end(&tags)
        }
        if deletionsRevision != 0 {
            writer.begin(3, &tags)
            writer.int64(deletionsRevision)
            writer.end(&tags)
        }
    }

    /// What one of `partitions` holds.
    package struct Partitions: Fields {
        package var index: Int32 = 0
        package var leaderEpoch: Int32 = 0
        package var nextOffset: Int64 = 0
        package var lastEpoch: Int32 = 0
        package var endOffset: Int64 = 0
        package var epochEnds: String = ""
        package var firstEnd: Int64 = 0
        package var copiedEnd: Int64 = 0
        package var knownPartitionCount: Int32 = 0
        package var takesOverRows: Bool = false

        package init() {}

        package init(index: Int32 = 0, leaderEpoch: Int32 = 0, nextOffset: Int64 = 0, lastEpoch: Int32 = 0, endOffset: Int64 = 0, epochEnds: String = "", firstEnd: Int64 = 0, copiedEnd: Int64 = 0, knownPartitionCount: Int32 = 0, takesOverRows: Bool = false) {
            self.index = index
            self.leaderEpoch = leaderEpoch
            self.nextOffset = nextOffset
            self.lastEpoch = lastEpoch
            self.endOffset = endOffset
            self.epochEnds = epochEnds
            self.firstEnd = firstEnd
            self.copiedEnd = copiedEnd
            self.knownPartitionCount = knownPartitionCount
            self.takesOverRows = takesOverRows
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            index = reader.int32()
            leaderEpoch = reader.int32()
            nextOffset = reader.int64()
            lastEpoch = reader.int32()
            endOffset = reader.int64()
            var tags = reader.tags()
            while let tag = reader.next(&tags) {
                switch tag {
                case 0: epochEnds = reader.string(true)
                case 1: firstEnd = reader.int64()
                case 2: copiedEnd = reader.int64()
                case 3: knownPartitionCount = reader.int32()
                case 4: takesOverRows = reader.bool()
                default: break
                }
            }
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int32(index)
            writer.int32(leaderEpoch)
            writer.int64(nextOffset)
            writer.int32(lastEpoch)
            writer.int64(endOffset)
            var tags = writer.tags()
            if !epochEnds.isEmpty {
                writer.begin(0, &tags)
                writer.string(epochEnds, true)
                writer.end(&tags)
            }
            if firstEnd != 0 {
                writer.begin(1, &tags)
                writer.int64(firstEnd)
                writer.end(&tags)
            }
            if copiedEnd != 0 {
                writer.begin(2, &tags)
                writer.int64(copiedEnd)
                writer.end(&tags)
            }
            if knownPartitionCount != 0 {
                writer.begin(3, &tags)
                writer.int32(knownPartitionCount)
                writer.end(&tags)
            }
            if takesOverRows {
                writer.begin(4, &tags)
                writer.bool(takesOverRows)
                writer.end(&tags)
            }
        }
    }

    /// What `order` holds.
    package struct Order: Fields {
        package var location: String = ""
        package var instantMs: Int64 = 0
        package var columns: [UInt8] = []
        package var spec: [UInt8] = []
        package var keyMode: String = ""
        package var valueMode: String = ""
        package var isUrgent: Bool = false
        package var shape: Int8 = 0
        package var metadataKey: String = ""
        package var version: Int64 = 0
        package var tableId: Uuid = .zero

        package init() {}

        package init(location: String = "", instantMs: Int64 = 0, columns: [UInt8] = [], spec: [UInt8] = [], keyMode: String = "", valueMode: String = "", isUrgent: Bool = false, shape: Int8 = 0, metadataKey: String = "", version: Int64 = 0, tableId: Uuid = .zero) {
            self.location = location
            self.instantMs = instantMs
            self.columns = columns
            self.spec = spec
            self.keyMode = keyMode
            self.valueMode = valueMode
            self.isUrgent = isUrgent
            self.shape = shape
            self.metadataKey = metadataKey
            self.version = version
            self.tableId = tableId
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            location = reader.string(true)
            instantMs = reader.int64()
            columns = reader.bytes(true)
            spec = reader.bytes(true)
            keyMode = reader.string(true)
            valueMode = reader.string(true)
            isUrgent = reader.bool()
            var tags = reader.tags()
            while let tag = reader.next(&tags) {
                switch tag {
                case 0: shape = reader.int8()
                case 1: metadataKey = reader.string(true)
                case 2: self.version = reader.int64()
                case 3: tableId = reader.uuid()
                default: break
                }
            }
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(location, true)
            writer.int64(instantMs)
            writer.bytes(columns, true)
            writer.bytes(spec, true)
            writer.string(keyMode, true)
            writer.string(valueMode, true)
            writer.bool(isUrgent)
            var tags = writer.tags()
            if shape != 0 {
                writer.begin(0, &tags)
                writer.int8(shape)
                writer.end(&tags)
            }
            if !metadataKey.isEmpty {
                writer.begin(1, &tags)
                writer.string(metadataKey, true)
                writer.end(&tags)
            }
            if self.version != 0 {
                writer.begin(2, &tags)
                writer.int64(self.version)
                writer.end(&tags)
            }
            if !tableId.isZero {
                writer.begin(3, &tags)
                writer.uuid(tableId)
                writer.end(&tags)
            }
        }
    }

    /// What `deletion` holds.
    package struct Deletion: Fields {
        package var id: Uuid = .zero
        package var condition: String = ""
        package var nowMs: Int64 = 0
        package var keyFormat: String = ""
        package var graceMs: Int64 = 0
        package var isDryRun: Bool = false
        package var principal: String = ""

        package init() {}

        package init(id: Uuid = .zero, condition: String = "", nowMs: Int64 = 0, keyFormat: String = "", graceMs: Int64 = 0, isDryRun: Bool = false, principal: String = "") {
            self.id = id
            self.condition = condition
            self.nowMs = nowMs
            self.keyFormat = keyFormat
            self.graceMs = graceMs
            self.isDryRun = isDryRun
            self.principal = principal
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            id = reader.uuid()
            condition = reader.string(true)
            nowMs = reader.int64()
            keyFormat = reader.string(true)
            graceMs = reader.int64()
            isDryRun = reader.bool()
            principal = reader.string(true)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(id)
            writer.string(condition, true)
            writer.int64(nowMs)
            writer.string(keyFormat, true)
            writer.int64(graceMs)
            writer.bool(isDryRun)
            writer.string(principal, true)
            writer.noTags(true)
        }

        var holdsDefaults: Bool { !(!id.isZero || !condition.isEmpty || nowMs != 0 || !keyFormat.isEmpty || graceMs != 0 || isDryRun || !principal.isEmpty) }
    }
}
