// swift-format-ignore-file
// Written by MessageCompiler from Schema/10065_AskRegistry.txt.
package import Bytes

/// The request of AskRegistry.
package struct AskRegistryRequest: RequestMessage {
    package typealias Response = AskRegistryResponse
    package static var apiKey: Int16 { 10065 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var question: Int8 = 0
    package var leaderEpoch: Int32 = 0
    package var position: Position = Position()
    package var timeoutMs: Int32 = 0
    package var method: String = ""
    package var segments: [String] = []
    package var query: [Query] = []
    package var body: [UInt8] = []
    package var rights: [Rights] = []

    package init() {}

    package init(question: Int8 = 0, leaderEpoch: Int32 = 0, position: Position = Position(), timeoutMs: Int32 = 0, method: String = "", segments: [String] = [], query: [Query] = [], body: [UInt8] = [], rights: [Rights] = []) {
        self.question = question
        self.leaderEpoch = leaderEpoch
        self.position = position
        self.timeoutMs = timeoutMs
        self.method = method
        self.segments = segments
        self.query = query
        self.body = body
        self.rights = rights
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        question = reader.int8()
        leaderEpoch = reader.int32()
        position = Position(fieldsFrom: &reader, version: version)
        timeoutMs = reader.int32()
        method = reader.string(true)
        segments = reader.strings(true)
        query = reader.structs(true, version)
        body = reader.bytes(true)
        rights = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int8(question)
        writer.int32(leaderEpoch)
        position.encode(to: &writer, version: version)
        writer.int32(timeoutMs)
        writer.string(method, true)
        writer.strings(segments, true)
        writer.structs(query, true, version)
        writer.bytes(body, true)
        writer.structs(rights, true, version)
        writer.noTags(true)
    }

    /// What `position` holds.
    package struct Position: Fields {
        package var topicId: Uuid = .zero
        package var startOffset: Int64 = 0
        package var purgeEnd: Int64 = 0
        package var nextOffset: Int64 = 0
        package var lastEpoch: Int32 = 0

        package init() {}

        package init(topicId: Uuid = .zero, startOffset: Int64 = 0, purgeEnd: Int64 = 0, nextOffset: Int64 = 0, lastEpoch: Int32 = 0) {
            self.topicId = topicId
            self.startOffset = startOffset
            self.purgeEnd = purgeEnd
            self.nextOffset = nextOffset
            self.lastEpoch = lastEpoch
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            topicId = reader.uuid()
            startOffset = reader.int64()
            purgeEnd = reader.int64()
            nextOffset = reader.int64()
            lastEpoch = reader.int32()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(topicId)
            writer.int64(startOffset)
            writer.int64(purgeEnd)
            writer.int64(nextOffset)
            writer.int32(lastEpoch)
            writer.noTags(true)
        }
    }

    /// What one of `query` holds.
    package struct Query: Fields {
        package var name: String = ""
        package var value: String = ""

        package init() {}

        package init(name: String = "", value: String = "") {
            self.name = name
            self.value = value
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            name = reader.string(true)
            value = reader.string(true)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(name, true)
            writer.string(value, true)
            writer.noTags(true)
        }
    }

    /// What one of `rights` holds.
    package struct Rights: Fields {
        package var operation: Int8 = 0
        package var topic: String? = nil
        package var isGranted: Bool = false

        package init() {}

        package init(operation: Int8 = 0, topic: String? = nil, isGranted: Bool = false) {
            self.operation = operation
            self.topic = topic
            self.isGranted = isGranted
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            operation = reader.int8()
            topic = reader.optionalString(true, nullable: true)
            isGranted = reader.bool()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int8(operation)
            writer.optionalString(topic, true, nullable: true)
            writer.bool(isGranted)
            writer.noTags(true)
        }
    }
}
