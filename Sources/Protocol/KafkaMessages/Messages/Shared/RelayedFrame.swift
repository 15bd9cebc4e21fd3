// swift-format-ignore-file
// Written by MessageCompiler from Schema/.
package import Bytes

/// What the fields with `as=RelayedFrame` hold.
package struct RelayedFrame: Fields, Equatable {
    package var extents: [StoreExtent] = []
    package var pieces: [FramePiece] = []

    package init() {}

    package init(extents: [StoreExtent] = [], pieces: [FramePiece] = []) {
        self.extents = extents
        self.pieces = pieces
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        extents = reader.structs(true, version)
        pieces = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.structs(extents, true, version)
        writer.structs(pieces, true, version)
        writer.noTags(true)
    }
}
