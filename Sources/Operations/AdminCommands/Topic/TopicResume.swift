import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages
import Security
import ServiceMessages

/// `strom topic resume`.
struct TopicResume: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "resume",
        abstract: "Resume the paused jobs of a table, or let a merged table go on.",
        discussion: """
            A job of a table, such as its merging, index or lake, is paused when it
            has crashed twice in a row. If the topic has such jobs, this command
            resumes them, and does nothing else.

            A partition of a merged table stops when its input loses records, as in an
            unclean election. This command accepts the loss. The table keeps the changes
            that it has merged, and never gets the others.

            A partition also stops before a change that it cannot merge. --skip lets it
            pass that one change, and strom.merge.errors=skip all of them. Each skipped
            change raises an alert, which this command ends when it runs without --skip.

            EXAMPLES
              strom topic resume profiles
              strom topic resume profiles --skip
            """)

    @Argument(help: "The table.")
    var topic: String

    @Flag(help: "Skip the change before which each partition has stopped.")
    var skip: Bool = false

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func run() throws {
        try options.announceCluster()
        let client: KafkaClient = try options.client()
        do throws(ClientError) {
            try client.require(.alter, onTopics: [topic])
        } catch {
            // The lake table of a deleted topic still has a job.
            guard case .noSuchTopic = error else { throw error }
        }
        let jobs: [String] = try client.resumeJobs(of: topic, onlyValidating: dryRun.isOn)
        // Whoever resumes a job has not chosen to accept a loss.
        guard jobs.isEmpty else {
            let noun: String = jobs.count == 1 ? "job" : "jobs"
            return try print(
                "\(jobs.joined(separator: ", ")) \(noun) \(dryRun.words("resumed"))", jobs: jobs)
        }
        let wait: Wait = client.wait()
        let before: ControlTableResponse = try client.control(.describe, topic: topic)
        var stopped: [Int32] = before.partitions.filter(\.isStopped).map(\.index)
        let skippedCount: Int64 = skip ? 0 : before.skippedCount
        if skippedCount > 0, !dryRun.isOn { _ = try client.control(.acknowledge, topic: topic) }
        if skip, !dryRun.isOn {
            stopped += try client.control(.skip, topic: topic).partitions.filter { !$0.isStopped }
                .map(\.index)
        }
        while !dryRun.isOn,
            let first = try client.control(.resume, topic: topic).partitions.first(
                where: \.isStopped)
        {
            try wait.pause(
                for: "the leader of partition \(first.index)",
                advice: "`\(commandLine("topic describe", topic))` shows it.")
        }
        let acknowledged: String =
            skippedCount > 0
            ? ", \(Count.of(Int(skippedCount), "skipped change")) \(dryRun.words("acknowledged"))"
            : ""
        try print(
            "\(Count.of(stopped.count, "partition")) \(dryRun.words("resumed"))\(acknowledged)",
            partitions: stopped, skippedCount: skippedCount)
    }

    private func print(
        _ summary: String, jobs: [String] = [], partitions: [Int32] = [], skippedCount: Int64 = 0
    ) throws {
        guard options.json else { return try Output.print(["\(topic): \(summary)"]) }
        try Output.print(
            .object([
                ("topic", .string(topic)), ("resumed", .array(partitions.map { JSON($0) })),
                ("acknowledged", .int(skippedCount)), ("jobs", .array(jobs.map(JSON.string))),
            ]))
    }
}
