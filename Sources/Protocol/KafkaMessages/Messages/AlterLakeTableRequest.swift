// swift-format-ignore-file
// Written by MessageCompiler from Schema/10066_AlterLakeTable.txt.
package import Bytes

/// The request of AlterLakeTable.
package struct AlterLakeTableRequest: RequestMessage {
    package typealias Response = AlterLakeTableResponse
    package static var apiKey: Int16 { 10066 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var brokerId: Int32 = 0
    package var brokerEpoch: Int64 = 0
    package var action: Int8 = 0
    package var tableId: Uuid = .zero
    package var topicId: Uuid = .zero
    package var leaderEpoch: Int32 = 0
    package var location: String = ""
    package var version: Int64 = 0
    package var metadataKey: String = ""
    package var nextOffsets: [Int64] = []
    package var lastEpochs: [Int32] = []
    package var epochEnds: String = ""
    package var shape: Int8 = 0
    package var erasureCount: Int32 = 0
    package var isWidened: Bool = false

    package init() {}

    package init(brokerId: Int32 = 0, brokerEpoch: Int64 = 0, action: Int8 = 0, tableId: Uuid = .zero, topicId: Uuid = .zero, leaderEpoch: Int32 = 0, location: String = "", version: Int64 = 0, metadataKey: String = "", nextOffsets: [Int64] = [], lastEpochs: [Int32] = [], epochEnds: String = "", shape: Int8 = 0, erasureCount: Int32 = 0, isWidened: Bool = false) {
        self.brokerId = brokerId
        self.brokerEpoch = brokerEpoch
        self.action = action
        self.tableId = tableId
        self.topicId = topicId
        self.leaderEpoch = leaderEpoch
        self.location = location
        self.version = version
        self.metadataKey = metadataKey
        self.nextOffsets = nextOffsets
        self.lastEpochs = lastEpochs
        self.epochEnds = epochEnds
        self.shape = shape
        self.erasureCount = erasureCount
        self.isWidened = isWidened
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        brokerId = reader.int32()
        brokerEpoch = reader.int64()
        action = reader.int8()
        tableId = reader.uuid()
        topicId = reader.uuid()
        leaderEpoch = reader.int32()
        location = reader.string(true)
        self.version = reader.int64()
        metadataKey = reader.string(true)
        nextOffsets = reader.int64s(true)
        lastEpochs = reader.int32s(true)
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0: epochEnds = reader.string(true)
            case 1: shape = reader.int8()
            case 2: erasureCount = reader.int32()
            case 3: isWidened = reader.bool()
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(brokerId)
        writer.int64(brokerEpoch)
        writer.int8(action)
        writer.uuid(tableId)
        writer.uuid(topicId)
        writer.int32(leaderEpoch)
        writer.string(location, true)
        writer.int64(self.version)
        writer.string(metadataKey, true)
        writer.int64s(nextOffsets, true)
        writer.int32s(lastEpochs, true)
        var tags = writer.tags()
        if !epochEnds.isEmpty {
            writer.begin(0, &tags)
            writer.string(epochEnds, true)
            writer.end(&tags)
        }
        if shape != 0 {
            writer.begin(1, &tags)
            writer.int8(shape)
            writer.end(&tags)
        }
        if erasureCount != 0 {
            writer.begin(2, &tags)
            writer.int32(erasureCount)
            writer.end(&tags)
        }
        if isWidened {
            writer.begin(3, &tags)
            writer.bool(isWidened)
            writer.end(&tags)
        }
    }
}
