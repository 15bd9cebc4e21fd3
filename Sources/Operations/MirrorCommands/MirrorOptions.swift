import Administration
internal import ArgumentParser
import Commands
import Encoding
import KafkaClient
import Syscalls

/// The other cluster, and what is copied from it.
struct MirrorOptions: ParsableArguments {
    @Argument(help: "The topics to copy; all but internal ones if none is named.")
    var topics: [String] = []

    @Option(
        help: ArgumentHelp(
            "Brokers of the other cluster: HOST:PORT, separated by commas.", valueName: "brokers"))
    var from: String

    @Option(
        help: ArgumentHelp(
            "A properties file with the settings of a Kafka client for the other cluster.",
            valueName: "file"))
    var fromConfig: FilePath?

    @Option(help: ArgumentHelp("A topic that is not copied; can be repeated.", valueName: "topic"))
    var exclude: [String] = []

    @Flag(
        help:
            "Fail at any gap: also at a missing quota, setting or position of a group, if the copies exist, and with --force."
    )
    var strict = false

    @Flag(
        help:
            "Go on although this cluster protects the topics less than the other one, or their copies lack something."
    )
    var acceptGaps: Bool = false

    func validate() throws {
        guard !strict || !acceptGaps else {
            throw ValidationError("--strict and --accept-gaps cannot be used together.")
        }
    }

    /// Throws if there are gaps and --strict is given, or if they are `refused` by default and not accepted.
    func check(gaps: [String], refused: Bool = false) throws(Failure) {
        guard strict || refused && !acceptGaps, !gaps.isEmpty else { return }
        throw Failure(
            gaps.joined(separator: "; "),
            advice: strict ? nil : "Close these gaps, or accept them with --accept-gaps.")
    }

    /// A gap if all topics are to be copied, and the other cluster may not list all of them to this user.
    func hiddenTopics(in source: KafkaClient) throws(ClientError) -> [String] {
        guard topics.isEmpty, try source.mayHideTopics(except: exclude) else { return [] }
        return [
            "the old cluster may have topics that are not copied, because the user lacks DESCRIBE on some names; "
                + "allow it on all topics, or name the topics to copy"
        ]
    }

    /// How to reach the other cluster.
    func source(timeoutMs: Int32) throws -> ClusterAccess {
        try ClusterAccess(
            from, properties: ClientProperties(file: fromConfig, given: []), timeoutMs: timeoutMs)
    }

    /// The command that copies the same topics from `brokers`; `file` and `target` are words for the shell.
    func command(from brokers: String, file: String?, target: String) -> String {
        let options: String =
            exclude.map { " --exclude=\($0.shellWord)" }.joined() + " --from \(brokers.shellWord)"
            + (file.map { " --from-config \($0)" } ?? "") + target
        return topics.isEmpty
            ? "strom mirror\(options)" : commandLine("mirror run", names: topics, options: options)
    }

    /// The file of `--from-config` for a suggested command.
    var fromConfigWord: String? { fromConfig?.shellWord(orVariable: "FROM_CONFIG") }

    /// The topics with which Amazon MSK checks its health; nobody can stop their producers, as a finish demands.
    private static let canaries: Set<String> = ["__amazon_msk_canary", "__amazon_msk_canary_state"]

    /// Whether a topic is to be copied.
    func includes(_ topic: String) -> Bool {
        (topics.isEmpty ? !Self.canaries.contains(topic) : topics.contains(topic))
            && !exclude.contains(topic)
    }
}
