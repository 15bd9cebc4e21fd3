// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_group_coordinator.txt.
package import Bytes

/// A message of records_group_coordinator.txt.
package struct StreamsGroupTopologyValue: TypedMessage {
    package static var recordType: Int16 { 23 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var epoch: Int32 = 0
    package var subtopologies: [StreamsSubtopology] = []

    package init() {}

    package init(epoch: Int32 = 0, subtopologies: [StreamsSubtopology] = []) {
        self.epoch = epoch
        self.subtopologies = subtopologies
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        epoch = reader.int32()
        subtopologies = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(epoch)
        writer.structs(subtopologies, true, version)
        writer.noTags(true)
    }
}
