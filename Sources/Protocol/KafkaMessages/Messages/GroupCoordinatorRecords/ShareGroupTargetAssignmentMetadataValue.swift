// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_group_coordinator.txt.
package import Bytes

/// A message of records_group_coordinator.txt.
package struct ShareGroupTargetAssignmentMetadataValue: TypedMessage {
    package static var recordType: Int16 { 12 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var assignmentEpoch: Int32 = 0
    package var assignmentTimestamp: Int64 = 0

    package init() {}

    package init(assignmentEpoch: Int32 = 0, assignmentTimestamp: Int64 = 0) {
        self.assignmentEpoch = assignmentEpoch
        self.assignmentTimestamp = assignmentTimestamp
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        assignmentEpoch = reader.int32()
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0: assignmentTimestamp = reader.int64()
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(assignmentEpoch)
        var tags = writer.tags()
        if assignmentTimestamp != 0 {
            writer.begin(0, &tags)
            writer.int64(assignmentTimestamp)
            writer.end(&tags)
        }
    }
}
