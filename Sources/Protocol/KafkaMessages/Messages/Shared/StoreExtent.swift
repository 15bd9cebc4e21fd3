// swift-format-ignore-file
// Written by MessageCompiler from Schema/.
package import Bytes

/// What the fields with `as=StoreExtent` hold.
package struct StoreExtent: Fields, Equatable {
    package var key: String = ""
    package var start: Int32 = 0
    package var length: Int32 = 0
    package var checksum: UInt32 = 0

    package init() {}

    package init(key: String = "", start: Int32 = 0, length: Int32 = 0, checksum: UInt32 = 0) {
        self.key = key
        self.start = start
        self.length = length
        self.checksum = checksum
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        key = reader.string(true)
        start = reader.int32()
        length = reader.int32()
        checksum = reader.uint32()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(key, true)
        writer.int32(start)
        writer.int32(length)
        writer.uint32(checksum)
        writer.noTags(true)
    }
}
