package import ArgumentParser

/// The commands of this target, for the command tree.
///
/// They handle many records or schemas, so they are optimized. Those that only ask a cluster are in `AdminCommands`.
package enum RecordCommands {
    package static let data: [any ParsableCommand.Type] = [
        Produce.self, Consume.self, Get.self, TableCommand.self, SchemaCommand.self,
    ]
    package static let wait: any ParsableCommand.Type = TopicWait.self
    package static let redrive: any ParsableCommand.Type = TopicRedrive.self
    package static let repairKeys: any ParsableCommand.Type = TopicRepairKeys.self
    package static let rescale: any ParsableCommand.Type = TopicRescale.self
    package static let perf: any ParsableCommand.Type = Perf.self
    package static let profile: any ParsableCommand.Type = ProfileCommand.self
}
