// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_kraft_metadata.txt.
package import Bytes

/// A message of records_kraft_metadata.txt.
package struct BrokerRegistrationChangeRecord: TypedMessage {
    package static var recordType: Int16 { 17 }
    package static var versions: ClosedRange<Int16> { 0...3 }
    package static var flexibleFrom: Int16 { 0 }

    package var brokerId: Int32 = 0
    package var brokerEpoch: Int64 = 0
    package var fenced: Int8 = 0
    /// In versions 1+.
    package var inControlledShutdown: Int8 = 0
    /// In versions 2+.
    package var logDirs: [Uuid] = []
    /// In versions 3+.
    package var cordonedLogDirs: [Uuid]? = nil
    package var storedOffset: Int64 = -1
    package var heldOut: Int8 = 0

    package init() {}

    package init(brokerId: Int32 = 0, brokerEpoch: Int64 = 0, fenced: Int8 = 0, inControlledShutdown: Int8 = 0, logDirs: [Uuid] = [], cordonedLogDirs: [Uuid]? = nil, storedOffset: Int64 = -1, heldOut: Int8 = 0) {
        self.brokerId = brokerId
        self.brokerEpoch = brokerEpoch
        self.fenced = fenced
        self.inControlledShutdown = inControlledShutdown
        self.logDirs = logDirs
        self.cordonedLogDirs = cordonedLogDirs
        self.storedOffset = storedOffset
        self.heldOut = heldOut
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        brokerId = reader.int32()
        brokerEpoch = reader.int64()
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0: fenced = reader.int8()
            case 1 where version >= 1: inControlledShutdown = reader.int8()
            case 2 where version >= 2: logDirs = reader.uuids(true)
            case 3 where version >= 3: cordonedLogDirs = reader.optionalUuids(true, nullable: true)
            case 10022: storedOffset = reader.int64()
            case 10032: heldOut = reader.int8()
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(brokerId)
        writer.int64(brokerEpoch)
        var tags = writer.tags()
        if fenced != 0 {
            writer.begin(0, &tags)
            writer.int8(fenced)
            writer.end(&tags)
        }
        if version >= 1, inControlledShutdown != 0 {
            writer.begin(1, &tags)
            writer.int8(inControlledShutdown)
            writer.end(&tags)
        }
        if version >= 2, !logDirs.isEmpty {
            writer.begin(2, &tags)
            writer.uuids(logDirs, true)
            writer.end(&tags)
        }
        if version >= 3, cordonedLogDirs != nil {
            writer.begin(3, &tags)
            writer.optionalUuids(cordonedLogDirs, true, nullable: true)
            writer.end(&tags)
        }
        if storedOffset != -1 {
            writer.begin(10022, &tags)
            writer.int64(storedOffset)
            writer.end(&tags)
        }
        if heldOut != 0 {
            writer.begin(10032, &tags)
            writer.int8(heldOut)
            writer.end(&tags)
        }
    }
}
