// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_kraft_metadata.txt.
package import Bytes

/// A message of records_kraft_metadata.txt.
package struct LakeTableRecord: TypedMessage {
    package static var recordType: Int16 { 10000 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var tableId: Uuid = .zero
    package var topicId: Uuid = .zero
    package var topicName: String = ""
    package var name: String = ""
    package var state: Int8 = 0
    package var location: String = ""
    package var version: Int64 = 0
    package var metadataKey: String = ""
    package var nextOffsets: [Int64] = []
    package var lastEpochs: [Int32] = []
    package var epochEnds: String = ""
    package var shape: Int8 = 0
    package var hadNamesake: Bool = false
    package var erasureCount: Int32 = 0
    package var isWidened: Bool = false

    package init() {}

    package init(tableId: Uuid = .zero, topicId: Uuid = .zero, topicName: String = "", name: String = "", state: Int8 = 0, location: String = "", version: Int64 = 0, metadataKey: String = "", nextOffsets: [Int64] = [], lastEpochs: [Int32] = [], epochEnds: String = "", shape: Int8 = 0, hadNamesake: Bool = false, erasureCount: Int32 = 0, isWidened: Bool = false) {
        self.tableId = tableId
        self.topicId = topicId
        self.topicName = topicName
        self.name = name
        self.state = state
        self.location = location
        self.version = version
        self.metadataKey = metadataKey
        self.nextOffsets = nextOffsets
        self.lastEpochs = lastEpochs
        self.epochEnds = epochEnds
        self.shape = shape
        self.hadNamesake = hadNamesake
        self.erasureCount = erasureCount
        self.isWidened = isWidened
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        tableId = reader.uuid()
        topicId = reader.uuid()
        topicName = reader.string(true)
        name = reader.string(true)
        state = reader.int8()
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
            case 2: hadNamesake = reader.bool()
            case 3: erasureCount = reader.int32()
            case 4: isWidened = reader.bool()
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.uuid(tableId)
        writer.uuid(topicId)
        writer.string(topicName, true)
        writer.string(name, true)
        writer.int8(state)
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
        if hadNamesake {
            writer.begin(2, &tags)
            writer.bool(hadNamesake)
            writer.end(&tags)
        }
        if erasureCount != 0 {
            writer.begin(3, &tags)
            writer.int32(erasureCount)
            writer.end(&tags)
        }
        if isWidened {
            writer.begin(4, &tags)
            writer.bool(isWidened)
            writer.end(&tags)
        }
    }
}
