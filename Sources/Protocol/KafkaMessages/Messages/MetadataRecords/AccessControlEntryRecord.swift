// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_kraft_metadata.txt.
package import Bytes

/// A message of records_kraft_metadata.txt.
package struct AccessControlEntryRecord: TypedMessage {
    package static var recordType: Int16 { 18 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var id: Uuid = .zero
    package var resourceType: Int8 = 0
    package var resourceName: String = ""
    package var patternType: Int8 = 0
    package var principal: String = ""
    package var host: String = ""
    package var operation: Int8 = 0
    package var permissionType: Int8 = 0
    package var isAwake: Bool = false
    package var isDormant: Bool = false

    package init() {}

    package init(id: Uuid = .zero, resourceType: Int8 = 0, resourceName: String = "", patternType: Int8 = 0, principal: String = "", host: String = "", operation: Int8 = 0, permissionType: Int8 = 0, isAwake: Bool = false, isDormant: Bool = false) {
        self.id = id
        self.resourceType = resourceType
        self.resourceName = resourceName
        self.patternType = patternType
        self.principal = principal
        self.host = host
        self.operation = operation
        self.permissionType = permissionType
        self.isAwake = isAwake
        self.isDormant = isDormant
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        id = reader.uuid()
        resourceType = reader.int8()
        resourceName = reader.string(true)
        patternType = reader.int8()
        principal = reader.string(true)
        host = reader.string(true)
        operation = reader.int8()
        permissionType = reader.int8()
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 10000: isAwake = reader.bool()
            case 10001: isDormant = reader.bool()
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.uuid(id)
        writer.int8(resourceType)
        writer.string(resourceName, true)
        writer.int8(patternType)
        writer.string(principal, true)
        writer.string(host, true)
        writer.int8(operation)
        writer.int8(permissionType)
        var tags = writer.tags()
        if isAwake {
            writer.begin(10000, &tags)
            writer.bool(isAwake)
            writer.end(&tags)
        }
        if isDormant {
            writer.begin(10001, &tags)
            writer.bool(isDormant)
            writer.end(&tags)
        }
    }
}
