import AdminCommands
import Administration
internal import ArgumentParser
import Commands
import KafkaClient
import Security

/// `strom user add`.
struct UserAdd: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "add",
        abstract: "Add a user.",
        discussion: """
            The command asks for the password, or reads it from a file or from standard
            input.

            If all listeners require authentication, nobody can add the first user.
            --data-dir adds one while the broker is stopped.

            EXAMPLES
              strom user add alice
              strom user add alice --password-file secret
              strom user add admin --data-dir /var/lib/strom
            """)

    @Argument(help: "The name of the user.") var name: String

    @OptionGroup var password: PasswordOptions

    @Option(
        help: ArgumentHelp("The data directory of a stopped broker.", valueName: "path"),
        completion: .directory)
    var dataDir: String?

    @Option(
        help: ArgumentHelp(
            "The properties file of the stopped broker.", valueName: "file"),
        completion: .file())
    var config: String?

    @Flag(help: "If the user already exists, succeed.")
    var ifNotExists: Bool = false

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard !ifNotExists || dataDir ?? config == nil else {
            throw ValidationError("--if-not-exists needs a running cluster.")
        }
    }

    func run() throws {
        if dataDir != nil || config != nil {
            var serve = ServeOptions()
            serve.dataDirectory = dataDir
            serve.configFile = config
            // Opening the stopped broker writes to its directories.
            try dryRun.perform {
                try StoppedBroker(
                    serve,
                    advice: "Start the cluster, and add the user with --bootstrap HOST:PORT."
                )
                .add(name, try password.read(for: name), password)
            }
        } else {
            let client = try options.client()
            if ifNotExists, try !client.users([name]).isEmpty {
                return try Output.print(
                    users: options.json ? [] : [name], "already exists, and keeps its password",
                    asJSON: options.json)
            }
            try client.requireNoUser(name)
            try client.setPassword(
                try password.read(for: name), of: name, for: password.mechanisms,
                iterations: password.iterations, onlyValidating: dryRun.isOn)
        }
        try Output.print(users: [name], dryRun.words("added"), asJSON: options.json)
    }
}
