// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_kraft_metadata.txt.
package import Bytes

/// A message of records_kraft_metadata.txt.
package struct WalRecord: TypedMessage {
    package static var recordType: Int16 { 10002 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var walId: Uuid = .zero
    package var brokerId: Int32 = 0
    package var incarnationId: Uuid = .zero
    package var floor: Int64 = 0
    package var isOpen: Bool = false
    package var seal: Int64 = -1

    package init() {}

    package init(walId: Uuid = .zero, brokerId: Int32 = 0, incarnationId: Uuid = .zero, floor: Int64 = 0, isOpen: Bool = false, seal: Int64 = -1) {
        self.walId = walId
        self.brokerId = brokerId
        self.incarnationId = incarnationId
        self.floor = floor
        self.isOpen = isOpen
        self.seal = seal
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        walId = reader.uuid()
        brokerId = reader.int32()
        incarnationId = reader.uuid()
        floor = reader.int64()
        isOpen = reader.bool()
        seal = reader.int64()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.uuid(walId)
        writer.int32(brokerId)
        writer.uuid(incarnationId)
        writer.int64(floor)
        writer.bool(isOpen)
        writer.int64(seal)
        writer.noTags(true)
    }
}
