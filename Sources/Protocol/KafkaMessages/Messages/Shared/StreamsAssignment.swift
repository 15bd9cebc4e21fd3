// swift-format-ignore-file
// Written by MessageCompiler from Schema/.
package import Bytes

/// What the fields with `as=StreamsAssignment` hold.
package struct StreamsAssignment: Fields, Equatable {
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
