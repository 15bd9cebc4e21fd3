// swift-format-ignore-file
// Written by MessageCompiler from Schema/10073_Relay.txt.
package import Bytes

/// The response of Relay.
package struct RelayResponse: ResponseMessage {
    package static var apiKey: Int16 { 10073 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var throttleTimeMs: Int32 = 0
    package var errorCode: Int16 = 0
    package var errorMessage: String? = nil
    package var isLast: Bool = false
    package var errors: [Errors] = []
    package var frame: RelayedFrame = RelayedFrame()
    package var epoch: Int32 = -1
    package var wantsPlainBytes: Bool = false
    package var replies: [UInt8] = []

    package init() {}

    package init(throttleTimeMs: Int32 = 0, errorCode: Int16 = 0, errorMessage: String? = nil, isLast: Bool = false, errors: [Errors] = [], frame: RelayedFrame = RelayedFrame(), epoch: Int32 = -1, wantsPlainBytes: Bool = false, replies: [UInt8] = []) {
        self.throttleTimeMs = throttleTimeMs
        self.errorCode = errorCode
        self.errorMessage = errorMessage
        self.isLast = isLast
        self.errors = errors
        self.frame = frame
        self.epoch = epoch
        self.wantsPlainBytes = wantsPlainBytes
        self.replies = replies
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        throttleTimeMs = reader.int32()
        errorCode = reader.int16()
        errorMessage = reader.optionalString(true, nullable: true)
        isLast = reader.bool()
        errors = reader.structs(true, version)
        frame = RelayedFrame(fieldsFrom: &reader, version: version)
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0: epoch = reader.int32()
            case 1: wantsPlainBytes = reader.bool()
            case 2: replies = reader.bytes(true)
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(throttleTimeMs)
        writer.errorCode(errorCode)
        writer.optionalString(errorMessage, true, nullable: true)
        writer.bool(isLast)
        writer.structs(errors, true, version)
        frame.encode(to: &writer, version: version)
        var tags = writer.tags()
        if epoch != -1 {
            writer.begin(0, &tags)
            writer.int32(epoch)
            writer.end(&tags)
        }
        if wantsPlainBytes {
            writer.begin(1, &tags)
            writer.bool(wantsPlainBytes)
            writer.end(&tags)
        }
        if !replies.isEmpty {
            writer.begin(2, &tags)
            writer.bytes(replies, true)
            writer.end(&tags)
        }
    }

    /// What one of `errors` holds.
    package struct Errors: Fields {
        package var code: Int16 = 0
        package var count: Int32 = 0

        package init() {}

        package init(code: Int16 = 0, count: Int32 = 0) {
            self.code = code
            self.count = count
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            code = reader.int16()
            count = reader.int32()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int16(code)
            writer.int32(count)
            writer.noTags(true)
        }
    }
}
