import Administration
internal import ArgumentParser
import Commands

/// `strom clients`.
struct Clients: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        abstract: "List the connections of all brokers, the busiest first.",
        discussion: """
            IN/S and OUT/S are the bytes of records that a client writes and reads.
            THROTTLED is how long quotas have paused the connection since it began.
            PROTOCOL has the versions of its Produce and Fetch requests. Connections that
            end during the sample are listed too. It needs DESCRIBE on the cluster, and
            the exit code is 1 if the clients of a broker are missing.

            EXAMPLES
              strom clients
              strom clients --topic orders --partition 3
              strom clients --by software
              strom clients --user billing --throttled --json
            """)

    @OptionGroup var sample: SampleOptions

    @Option(help: ArgumentHelp("Show only the connections of this user.", valueName: "name"))
    var user: String?

    @Option(help: ArgumentHelp("Show only those with this client id.", valueName: "id"))
    var client: String?

    @Option(help: ArgumentHelp("Show only those from this IP address.", valueName: "address"))
    var host: String?

    @Option(
        help: ArgumentHelp(
            "Show only those whose software and version begin with this text.", valueName: "text"))
    var software: String?

    @Option(help: ArgumentHelp("Show only those of this broker.", valueName: "id"))
    var broker: Int32?

    @Flag(help: "Show only those that a quota has paused in the last 15 seconds.")
    var throttled: Bool = false

    @Option(help: ArgumentHelp("Sum the connections that have this in common.", valueName: "what"))
    var by: ClientSum.Grouping = .connection

    @OptionGroup var options: ClientOptions

    func run() throws {
        var filter: ClientFilter = ClientFilter()
        filter.user = user
        filter.clientID = client
        filter.host = host
        filter.software = software
        filter.broker = broker
        filter.isThrottled = throttled
        let activity: ClientActivity = try ClientActivity(sample.scope, by: options.client())
        let clients: [ClientSum] = activity.clients(by: by, matching: filter)
        if options.json {
            try Output.print(activity.json(of: clients, limit: .max))
        } else {
            try Output.print(
                ClientColumn.lines(
                    of: clients,
                    [.broker, .user, .client, .software, .address, .versions]
                        + [by == .connection ? .age : .connections]
                        + [.bytesIn, .bytesOut, .requests, .throttled]))
        }
        try activity.requireAllBrokers()
    }
}

extension ClientSum.Grouping: ExpressibleByArgument {
    /// The names need no explanation.
    package static var allValueDescriptions: [String: String] { [:] }
}
