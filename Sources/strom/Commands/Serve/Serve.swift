internal import ArgumentParser
import Commands
import Configuration
import KafkaClient
import Server
import Syscalls
import Telemetry

/// `strom serve`: the broker.
struct Serve: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Run a broker.",
        discussion: """
            Without flags, the broker listens on 127.0.0.1:9092 and [::1]:9092 and keeps
            its data in ./strom-data. When it is ready it prints one line on standard
            output:

              strom ready kafka=HOST:PORT node=ID cluster=ID

            It writes its log to standard error. SIGTERM and SIGINT stop it in order,
            with exit code 0. A second signal ends it at once. SIGHUP reads the log level
            again.

            Settings have Kafka's names (docs/reference/configuration.md). Flags take
            precedence over environment variables, and those over the file.
            KAFKA_LOG_RETENTION_HOURS and STROM_LOG_RETENTION_HOURS set log.retention.hours.
            CLUSTER_ID sets the id of a new cluster. The broker does not start with the data
            of another cluster.

            EXAMPLES
              strom serve
              strom serve --data-dir /var/lib/strom --host 0.0.0.0
              strom serve --config server.properties --override num.partitions=6
              strom serve --http 8081
              strom serve --port 0 --log-format json
              strom serve --host 0.0.0.0 --join broker1:9092
              strom serve --testing --port 0 --data-dir "$(mktemp -d)" --exit-on-eof
            """)

    @Option(
        help: ArgumentHelp(
            "The data directory. It is created if it does not exist. (log.dirs, default: strom-data)",
            valueName: "path"))
    var dataDir: String?

    @Option(
        help: ArgumentHelp(
            "The address to listen on. 0.0.0.0 and :: mean all addresses. (listeners, default: localhost)",
            valueName: "address"))
    var host: String?

    @Option(
        help: ArgumentHelp(
            "The port to listen on. 0 chooses a free port. (listeners, default: 9092)",
            valueName: "port"))
    var port: UInt16?

    @Option(
        help: ArgumentHelp(
            "Serve metrics, health and all services over HTTP on this port of localhost. 0 chooses a free port; auto is 9644, or a free port if that is taken. (strom.admin.listener, strom.admin.services)",
            valueName: "port"))
    var http: HttpPort?

    @Option(
        help: ArgumentHelp("A properties file, such as Kafka's.", valueName: "file"),
        completion: .file())
    var config: String?

    @Option(
        name: .customLong("override"),
        help: ArgumentHelp(
            "A setting that replaces all others. Can be repeated.", valueName: "key=value"))
    var overrides: [KeyValue] = []

    @Option(
        name: .customLong("default"),
        help: ArgumentHelp(
            "A default, for a setting that file, variables and flags do not set. Can be repeated.",
            valueName: "key=value"))
    var defaults: [KeyValue] = []

    @Option(
        help: ArgumentHelp(
            "A broker of the cluster that this one joins. Its data directory remembers the cluster.",
            valueName: "host:port"))
    var join: String?

    @Option(help: ArgumentHelp("The format of the log: text or json.", valueName: "format"))
    var logFormat: LogFormat?

    @Option(
        help: ArgumentHelp(
            "The minimum level of log lines: \(ServeOptions.levels.joined(separator: ", ")).",
            valueName: "level"))
    var logLevel: String?

    @Flag(
        help:
            "Run for the tests of an application, with short timers and `strom fault`. Not for production."
    )
    var testing: Bool = false

    @Flag(help: "Stop as for SIGTERM when standard input closes.")
    var exitOnEof: Bool = false

    func validate() throws {
        for (flag, value) in [("--data-dir", dataDir), ("--host", host)] where value == "" {
            throw ValidationError("\(flag) is empty. Is a shell variable not set?")
        }
        if let join {
            do throws(ClientError) {
                _ = try BootstrapAddress.parse(join)
            } catch {
                throw ValidationError("--join: \(error.message).")
            }
        }
        guard let logLevel, !ServeOptions.accepts(logLevel, for: "strom.log.level") else { return }
        throw ValidationError(
            "--log-level must be one of \(ServeOptions.levels.joined(separator: ", ")).")
    }

    func run() throws {
        Self.run(options)
    }

    /// The parsed options in the form that a start takes.
    var options: ServeOptions {
        var options = ServeOptions()
        options.dataDirectory = dataDir
        options.host = host
        options.port = port
        options.http = http
        options.configFile = config
        options.overrides = overrides
        options.defaults = defaults
        options.logFormat = logFormat?.rawValue
        options.logLevel = logLevel
        options.join = join.flatMap { try? BootstrapAddress.parse($0) } ?? []
        options.isTesting = testing
        options.exitsOnEOF = exitOnEof
        return options
    }
}

extension LogFormat: ExpressibleByArgument {
    init?(argument: String) {
        self.init(rawValue: argument.lowercased())
    }
}

extension HttpPort: ExpressibleByArgument {
    init?(argument: String) {
        self.init(argument)
    }
}

extension Serve {
    /// Runs the broker until a signal ends it.
    static func run(_ options: ServeOptions) -> Never {
        do {
            Signals.endAtNext()
            Signals.ignoreRequests()
            let input: InputWatch? = options.exitsOnEOF ? try InputWatch() : nil
            let sources = options.sources
            var startup = try Startup(sources)
            try startup.checkPeerCertificates()
            while !startup.findCluster() { Thread.sleep(milliseconds: 200) }
            try startup.checkOtherReleases()
            let broker = try Broker(startup)
            let signals = try Signals()
            broker.announce()
            try broker.serve(until: signals, or: input) { log in
                do throws(Failure) {
                    let level = try Startup.logLevel(sources)
                    startup.logs.levels.configure(level)
                    log.info("read the log level again", ["level": level])
                } catch {
                    log.error("the log level is unchanged", ["reason": error.sentence])
                }
            }
            Process.end(0)
        } catch let failure as Failure {
            end(failure.text)
        } catch {
            end("strom: \(error)\n")
        }
    }

    private static func end(_ text: String) -> Never {
        try? StandardStream.error.write(text)
        Process.end(ExitStatus.failed)
    }
}
