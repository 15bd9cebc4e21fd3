// swift-format-ignore-file
// Written by MessageCompiler from Schema/.
package import Bytes

/// What the fields with `as=FramePiece` hold.
package struct FramePiece: Fields, Equatable {
    package var extent: Int16 = -1
    package var start: Int32 = 0
    package var length: Int32 = 0
    package var plain: Records = .empty

    package init() {}

    package init(extent: Int16 = -1, start: Int32 = 0, length: Int32 = 0, plain: Records = .empty) {
        self.extent = extent
        self.start = start
        self.length = length
        self.plain = plain
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        extent = reader.int16()
        start = reader.int32()
        length = reader.int32()
        plain = reader.records(true, nullable: true)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int16(extent)
        writer.int32(start)
        writer.int32(length)
        writer.records(plain, true, nullable: true)
        writer.noTags(true)
    }
}
