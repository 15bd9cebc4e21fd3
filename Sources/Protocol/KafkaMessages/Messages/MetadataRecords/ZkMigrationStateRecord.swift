// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_kraft_metadata.txt.
package import Bytes

/// A message of records_kraft_metadata.txt.
package struct ZkMigrationStateRecord: TypedMessage {
    package static var recordType: Int16 { 21 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var zkMigrationState: Int8 = 0

    package init() {}

    package init(zkMigrationState: Int8 = 0) {
        self.zkMigrationState = zkMigrationState
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        zkMigrationState = reader.int8()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int8(zkMigrationState)
        writer.noTags(true)
    }
}
