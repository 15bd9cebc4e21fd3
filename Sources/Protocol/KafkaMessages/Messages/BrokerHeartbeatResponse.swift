// swift-format-ignore-file
// Written by MessageCompiler from Schema/063_BrokerHeartbeat.txt.
package import Bytes

/// The response of BrokerHeartbeat.
package struct BrokerHeartbeatResponse: ResponseMessage {
    package static var apiKey: Int16 { 63 }
    package static var versions: ClosedRange<Int16> { 0...2 }
    package static var flexibleFrom: Int16 { 0 }

    package var throttleTimeMs: Int32 = 0
    package var errorCode: Int16 = 0
    package var isCaughtUp: Bool = false
    package var isFenced: Bool = true
    package var shouldShutDown: Bool = false
    /// In versions 1+.
    package var metadataOffset: Int64 = -1
    /// In versions 1+.
    package var silentBrokers: [Int32] = []

    package init() {}

    package init(throttleTimeMs: Int32 = 0, errorCode: Int16 = 0, isCaughtUp: Bool = false, isFenced: Bool = true, shouldShutDown: Bool = false, metadataOffset: Int64 = -1, silentBrokers: [Int32] = []) {
        self.throttleTimeMs = throttleTimeMs
        self.errorCode = errorCode
        self.isCaughtUp = isCaughtUp
        self.isFenced = isFenced
        self.shouldShutDown = shouldShutDown
        self.metadataOffset = metadataOffset
        self.silentBrokers = silentBrokers
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        throttleTimeMs = reader.int32()
        errorCode = reader.int16()
        isCaughtUp = reader.bool()
        isFenced = reader.bool()
        shouldShutDown = reader.bool()
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 10050 where version >= 1: metadataOffset = reader.int64()
            case 10055 where version >= 1: silentBrokers = reader.int32s(true)
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(throttleTimeMs)
        writer.errorCode(errorCode)
        writer.bool(isCaughtUp)
        writer.bool(isFenced)
        writer.bool(shouldShutDown)
        var tags = writer.tags()
        if version >= 1, metadataOffset != -1 {
            writer.begin(10050, &tags)
            writer.int64(metadataOffset)
            writer.end(&tags)
        }
        if version >= 1, !silentBrokers.isEmpty {
            writer.begin(10055, &tags)
            writer.int32s(silentBrokers, true)
            writer.end(&tags)
        }
    }
}
