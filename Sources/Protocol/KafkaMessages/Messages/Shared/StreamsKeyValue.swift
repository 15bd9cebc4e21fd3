// swift-format-ignore-file
// Written by MessageCompiler from Schema/.
package import Bytes

/// What the fields with `as=StreamsKeyValue` hold.
package struct StreamsKeyValue: Fields, Equatable {
    package var key: String = ""
    package var value: String = ""

    package init() {}

    package init(key: String = "", value: String = "") {
        self.key = key
        self.value = value
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        key = reader.string(true)
        value = reader.string(true)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(key, true)
        writer.string(value, true)
        writer.noTags(true)
    }
}
