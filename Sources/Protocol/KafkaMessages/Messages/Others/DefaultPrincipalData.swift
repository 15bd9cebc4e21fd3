// swift-format-ignore-file
// Written by MessageCompiler from Schema/misc_data.txt.
package import Bytes

/// A message of misc_data.txt.
package struct DefaultPrincipalData: Message {
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var type: String = ""
    package var name: String = ""
    package var tokenAuthenticated: Bool = false
    package var groups: [String] = []

    package init() {}

    package init(type: String = "", name: String = "", tokenAuthenticated: Bool = false, groups: [String] = []) {
        self.type = type
        self.name = name
        self.tokenAuthenticated = tokenAuthenticated
        self.groups = groups
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        type = reader.string(true)
        name = reader.string(true)
        tokenAuthenticated = reader.bool()
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 10000: groups = reader.strings(true)
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(type, true)
        writer.string(name, true)
        writer.bool(tokenAuthenticated)
        var tags = writer.tags()
        if !groups.isEmpty {
            writer.begin(10000, &tags)
            writer.strings(groups, true)
            writer.end(&tags)
        }
    }
}
