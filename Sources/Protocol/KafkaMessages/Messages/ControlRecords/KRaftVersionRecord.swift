// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_control.txt.
package import Bytes

/// A message of records_control.txt.
package struct KRaftVersionRecord: Message {
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var version: Int16 = 0
    package var kRaftVersion: Int16 = 0

    package init() {}

    package init(version: Int16 = 0, kRaftVersion: Int16 = 0) {
        self.version = version
        self.kRaftVersion = kRaftVersion
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        self.version = reader.int16()
        kRaftVersion = reader.int16()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int16(self.version)
        writer.int16(kRaftVersion)
        writer.noTags(true)
    }
}
