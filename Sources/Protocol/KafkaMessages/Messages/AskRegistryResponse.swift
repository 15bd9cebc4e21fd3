// swift-format-ignore-file
// Written by MessageCompiler from Schema/10065_AskRegistry.txt.
package import Bytes

/// The response of AskRegistry.
package struct AskRegistryResponse: ResponseMessage {
    package static var apiKey: Int16 { 10065 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var errorCode: Int16 = 0
    package var page: Page = Page()
    package var hasMembers: Bool = false
    package var status: Int16 = 0
    package var body: [UInt8] = []
    package var rights: [Rights] = []

    package init() {}

    package init(errorCode: Int16 = 0, page: Page = Page(), hasMembers: Bool = false, status: Int16 = 0, body: [UInt8] = [], rights: [Rights] = []) {
        self.errorCode = errorCode
        self.page = page
        self.hasMembers = hasMembers
        self.status = status
        self.body = body
        self.rights = rights
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        errorCode = reader.int16()
        page = Page(fieldsFrom: &reader, version: version)
        hasMembers = reader.bool()
        status = reader.int16()
        body = reader.bytes(true)
        rights = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.errorCode(errorCode)
        page.encode(to: &writer, version: version)
        writer.bool(hasMembers)
        writer.int16(status)
        writer.bytes(body, true)
        writer.structs(rights, true, version)
        writer.noTags(true)
    }

    /// What `page` holds.
    package struct Page: Fields {
        package var topicId: Uuid = .zero
        package var startOffset: Int64 = 0
        package var purgeEnd: Int64 = 0
        package var isFirst: Bool = false
        package var committedEnd: Int64 = 0
        package var batches: [UInt8] = []

        package init() {}

        package init(topicId: Uuid = .zero, startOffset: Int64 = 0, purgeEnd: Int64 = 0, isFirst: Bool = false, committedEnd: Int64 = 0, batches: [UInt8] = []) {
            self.topicId = topicId
            self.startOffset = startOffset
            self.purgeEnd = purgeEnd
            self.isFirst = isFirst
            self.committedEnd = committedEnd
            self.batches = batches
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            topicId = reader.uuid()
            startOffset = reader.int64()
            purgeEnd = reader.int64()
            isFirst = reader.bool()
            committedEnd = reader.int64()
            batches = reader.bytes(true)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(topicId)
            writer.int64(startOffset)
            writer.int64(purgeEnd)
            writer.bool(isFirst)
            writer.int64(committedEnd)
            writer.bytes(batches, true)
            writer.noTags(true)
        }
    }

    /// What one of `rights` holds.
    package struct Rights: Fields {
        package var operation: Int8 = 0
        package var topic: String? = nil

        package init() {}

        package init(operation: Int8 = 0, topic: String? = nil) {
            self.operation = operation
            self.topic = topic
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            operation = reader.int8()
            topic = reader.optionalString(true, nullable: true)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int8(operation)
            writer.optionalString(topic, true, nullable: true)
            writer.noTags(true)
        }
    }
}
