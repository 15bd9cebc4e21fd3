// swift-format-ignore-file
// Written by MessageCompiler from Schema/.
package import Bytes

/// What the fields with `as=EpochStart` hold.
package struct EpochStart: Fields, Equatable {
    package var epoch: Int32 = 0
    package var startOffset: Int64 = 0

    package init() {}

    package init(epoch: Int32 = 0, startOffset: Int64 = 0) {
        self.epoch = epoch
        self.startOffset = startOffset
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        epoch = reader.int32()
        startOffset = reader.int64()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(epoch)
        writer.int64(startOffset)
        writer.noTags(true)
    }
}
