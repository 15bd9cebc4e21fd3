internal import ArgumentParser
import Commands
internal import Encoding
import KafkaMessages
import Syscalls
import UserInput

/// `strom fault add`.
struct FaultAdd: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "add",
        abstract: "Add a fault that the next requests of clients meet.",
        discussion: """
            KINDS
              lose-request   closes the connection before the request has an effect
              lose-response  closes it after the effect, instead of the response
              hold           keeps the response until `strom fault clear`
              delay=500ms    keeps the response for so long
              error=NAME     answers with an error; docs/reference/testing-mode.md has them

            The API Registry is the schema registry. Its errors are statuses of HTTP.

            The brokers count the requests together. Those of this program meet no
            fault, except at the registry.

            EXAMPLES
              strom fault add Produce lose-response --topic orders --skip 2
              strom fault add OffsetCommit error=NOT_COORDINATOR --group billing --times 2
              strom fault add Fetch delay=500ms --client billing --times all
              strom fault add Registry error=503 --times all
            """)

    @Argument(help: "The API of the requests, such as Produce, Fetch or OffsetCommit.")
    var api: String

    @Argument(help: "What happens to them.")
    var kind: String

    @Option(help: "Only requests for this topic.")
    var topic: String?

    @Option(help: "Only requests for this partition of the topic.")
    var partition: Int32?

    @Option(help: "Only requests for this group.")
    var group: String?

    @Option(help: ArgumentHelp("Only requests with this client.id.", valueName: "id"))
    var client: String?

    @Option(help: ArgumentHelp("Let so many requests pass first.", valueName: "count"))
    var skip: Int32?

    @Option(help: ArgumentHelp("How many requests meet the fault, or all.", valueName: "count"))
    var times: String = "1"

    @Option(help: ArgumentHelp("Take only every nth request.", valueName: "n"))
    var every: Int32?

    @Flag(help: "Let the request take effect although it gets the error.")
    var applied: Bool = false

    @Option(help: ArgumentHelp("Only on this broker. (default: on all)", valueName: "id"))
    var broker: Int32?

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func validate() throws { _ = try request() }

    func run() throws {
        let brokers: TestingBrokers = try TestingBrokers(options)
        let id: Int32? = try brokers.add(try request(), to: broker, isDryRun: dryRun.isOn)
        guard !options.json else {
            return try Output.print(.object([("id", id.map { JSON($0) } ?? .null)]))
        }
        try Output.print(["fault\(id.map { " \($0)" } ?? "") \(dryRun.words("added"))"])
    }

    /// The fault as the brokers get it; they know which APIs and errors there are.
    private func request() throws -> ControlFaultsRequest {
        guard let count = times == "all" ? -1 : Int32(times), count > 0 || times == "all" else {
            throw ValidationError("--times takes a number of at least 1, or all.")
        }
        var request: ControlFaultsRequest = ControlFaultsRequest()
        let words: [String] = kind.split(separator: "=", maxSplits: 1).map(String.init)
        request.kind = words.first ?? ""
        switch (FaultKind(rawValue: request.kind), words.count) {
        case (.loseRequest, 1), (.loseResponse, 1), (.hold, 1): break
        case (.error, 2): request.error = words[1]
        case (.delay, 2):
            guard let delay = try? LengthOfTime(words[1]) else {
                throw ValidationError("A delay needs a unit, as in delay=500ms or delay=2s.")
            }
            request.delayMs = delay.milliseconds
        default:
            throw ValidationError(
                "The kind must be lose-request, lose-response, hold, delay=DURATION or error=NAME.")
        }
        request.api = api
        request.isApplied = applied
        request.topic = topic
        guard partition ?? 0 >= 0 else { throw ValidationError("--partition cannot be negative.") }
        request.partition = partition ?? -1
        request.group = group
        request.clientId = client
        request.skip = skip ?? 0
        request.every = every ?? 1
        request.times = count
        return request
    }
}
