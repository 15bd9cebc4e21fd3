// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_kraft_metadata.txt.
package import Bytes

/// A message of records_kraft_metadata.txt.
package struct FeatureLevelRecord: TypedMessage {
    package static var recordType: Int16 { 12 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var name: String = ""
    package var featureLevel: Int16 = 0
    package var birth: Birth = Birth()

    package init() {}

    package init(name: String = "", featureLevel: Int16 = 0, birth: Birth = Birth()) {
        self.name = name
        self.featureLevel = featureLevel
        self.birth = birth
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        name = reader.string(true)
        featureLevel = reader.int16()
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 10030: birth = Birth(fieldsFrom: &reader, version: version)
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(name, true)
        writer.int16(featureLevel)
        var tags = writer.tags()
        if !birth.holdsDefaults {
            writer.begin(10030, &tags)
            birth.encode(to: &writer, version: version)
            writer.end(&tags)
        }
    }

    /// What `birth` holds.
    package struct Birth: Fields {
        package var id: Uuid = .zero
        package var offset: Int64 = 0

        package init() {}

        package init(id: Uuid = .zero, offset: Int64 = 0) {
            self.id = id
            self.offset = offset
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            id = reader.uuid()
            offset = reader.int64()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(id)
            writer.int64(offset)
            writer.noTags(true)
        }

        var holdsDefaults: Bool { !(!id.isZero || offset != 0) }
    }
}
