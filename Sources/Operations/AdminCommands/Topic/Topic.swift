internal import ArgumentParser
import Commands

/// `strom topic`.
struct Topic: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Create, list, describe, change and delete topics.",
        subcommands: [
            TopicCreate.self, TopicList.self, TopicDescribe.self, TopicAlter.self,
            TopicDelete.self, TopicOffsets.self, TopicDeleteRecords.self, TopicElect.self,
            RecordCommands.wait, TopicCompact.self,
            RecordCommands.redrive, RecordCommands.repairKeys, RecordCommands.rescale,
            TopicResume.self, TopicReassign.self,
            ReassignPartitions.self,
        ])
}
