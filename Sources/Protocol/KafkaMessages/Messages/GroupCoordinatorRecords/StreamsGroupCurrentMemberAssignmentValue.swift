// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_group_coordinator.txt.
package import Bytes

/// A message of records_group_coordinator.txt.
package struct StreamsGroupCurrentMemberAssignmentValue: TypedMessage {
    package static var recordType: Int16 { 22 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var memberEpoch: Int32 = 0
    package var previousMemberEpoch: Int32 = 0
    package var state: Int8 = 0
    package var activeTasks: [StreamsTaskEpochs] = []
    package var standbyTasks: [StreamsTaskEpochs] = []
    package var warmupTasks: [StreamsTaskEpochs] = []
    package var activeTasksPendingRevocation: [StreamsTaskEpochs] = []
    package var standbyTasksPendingRevocation: [StreamsTaskEpochs] = []
    package var warmupTasksPendingRevocation: [StreamsTaskEpochs] = []

    package init() {}

    package init(memberEpoch: Int32 = 0, previousMemberEpoch: Int32 = 0, state: Int8 = 0, activeTasks: [StreamsTaskEpochs] = [], standbyTasks: [StreamsTaskEpochs] = [], warmupTasks: [StreamsTaskEpochs] = [], activeTasksPendingRevocation: [StreamsTaskEpochs] = [], standbyTasksPendingRevocation: [StreamsTaskEpochs] = [], warmupTasksPendingRevocation: [StreamsTaskEpochs] = []) {
        self.memberEpoch = memberEpoch
        self.previousMemberEpoch = previousMemberEpoch
        self.state = state
        self.activeTasks = activeTasks
        self.standbyTasks = standbyTasks
        self.warmupTasks = warmupTasks
        self.activeTasksPendingRevocation = activeTasksPendingRevocation
        self.standbyTasksPendingRevocation = standbyTasksPendingRevocation
        self.warmupTasksPendingRevocation = warmupTasksPendingRevocation
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        memberEpoch = reader.int32()
        previousMemberEpoch = reader.int32()
        state = reader.int8()
        activeTasks = reader.structs(true, version)
        standbyTasks = reader.structs(true, version)
        warmupTasks = reader.structs(true, version)
        activeTasksPendingRevocation = reader.structs(true, version)
        standbyTasksPendingRevocation = reader.structs(true, version)
        warmupTasksPendingRevocation = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(memberEpoch)
        writer.int32(previousMemberEpoch)
        writer.int8(state)
        writer.structs(activeTasks, true, version)
        writer.structs(standbyTasks, true, version)
        writer.structs(warmupTasks, true, version)
        writer.structs(activeTasksPendingRevocation, true, version)
        writer.structs(standbyTasksPendingRevocation, true, version)
        writer.structs(warmupTasksPendingRevocation, true, version)
        writer.noTags(true)
    }
}
