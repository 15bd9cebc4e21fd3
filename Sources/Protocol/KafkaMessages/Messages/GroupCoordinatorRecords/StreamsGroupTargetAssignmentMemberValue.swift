// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_group_coordinator.txt.
package import Bytes

/// A message of records_group_coordinator.txt.
package struct StreamsGroupTargetAssignmentMemberValue: TypedMessage {
    package static var recordType: Int16 { 21 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var activeTasks: [StreamsTaskIds] = []
    package var standbyTasks: [StreamsTaskIds] = []
    package var warmupTasks: [StreamsTaskIds] = []

    package init() {}

    package init(activeTasks: [StreamsTaskIds] = [], standbyTasks: [StreamsTaskIds] = [], warmupTasks: [StreamsTaskIds] = []) {
        self.activeTasks = activeTasks
        self.standbyTasks = standbyTasks
        self.warmupTasks = warmupTasks
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        activeTasks = reader.structs(true, version)
        standbyTasks = reader.structs(true, version)
        warmupTasks = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.structs(activeTasks, true, version)
        writer.structs(standbyTasks, true, version)
        writer.structs(warmupTasks, true, version)
        writer.noTags(true)
    }
}
