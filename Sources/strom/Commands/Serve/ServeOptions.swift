import Commands
import Configuration
import KafkaClient
import Server
import Syscalls

/// The options of `strom serve`, with a small parser of their own.
///
/// A broker starts sooner and with less memory without ArgumentParser. ``Serve`` declares the same options for help
/// texts and errors, and a test checks that both parsers agree.
struct ServeOptions: Equatable {
    var dataDirectory: String?
    var host: String?
    var port: UInt16?
    var http: HttpPort?
    var configFile: String?
    var overrides: [KeyValue] = []
    var defaults: [KeyValue] = []
    var logFormat: String?
    var logLevel: String?
    /// Brokers of the cluster that the node joins.
    var join: [BootstrapAddress] = []
    var isTesting: Bool = false
    var exitsOnEOF: Bool = false

    init() {}

    /// Reads arguments of the form `--name`, `--name value` or `--name=value`.
    ///
    /// It returns nil for anything else, such as `--help`, an unknown flag or `--data-dir $UNSET --port=1`.
    /// ArgumentParser then handles the command line.
    init?(_ arguments: some Sequence<String>) {
        var rest = Array(arguments)[...]
        while let argument = rest.popFirst() {
            guard argument.hasPrefix("--") else { return nil }
            if take(argument) { continue }
            let parts = argument.split(
                separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            guard let value = parts.count == 2 ? String(parts[1]) : Self.value(from: &rest),
                take(String(parts[0]), value)
            else { return nil }
        }
    }

    /// Takes the value that follows a flag; nil if another flag follows.
    private static func value(from rest: inout ArraySlice<String>) -> String? {
        guard let value = rest.popFirst(), !value.hasPrefix("-") else { return nil }
        return value
    }

    /// Whether the flag is one of those without a value.
    private mutating func take(_ flag: String) -> Bool {
        switch flag {
        case "--testing": isTesting = true
        case "--exit-on-eof": exitsOnEOF = true
        default: return false
        }
        return true
    }

    /// Whether the flag is known and takes the value.
    private mutating func take(_ flag: String, _ value: String) -> Bool {
        switch flag {
        case "--data-dir" where value.isEmpty, "--host" where value.isEmpty: return false
        case "--data-dir": dataDirectory = value
        case "--host": host = value
        case "--port":
            guard let number = UInt16(value) else { return false }
            port = number
        case "--http":
            guard let port = HttpPort(value) else { return false }
            http = port
        case "--config": configFile = value
        case "--override":
            guard let override = KeyValue(argument: value) else { return false }
            overrides.append(override)
        case "--default":
            guard let setting = KeyValue(argument: value) else { return false }
            defaults.append(setting)
        case "--join":
            guard let addresses = try? BootstrapAddress.parse(value) else { return false }
            join += addresses
        case "--log-format":
            guard Self.accepts(value, for: "strom.log.format") else { return false }
            logFormat = value.lowercased()
        case "--log-level":
            guard Self.accepts(value, for: "strom.log.level") else { return false }
            logLevel = value
        default: return false
        }
        return true
    }

    /// Whether a setting accepts the value.
    static func accepts(_ value: String, for key: String) -> Bool {
        (try? BrokerSettings.row(key)?.check(value)) != nil
    }

    /// The levels that the help names; Kafka's words are accepted too.
    static let levels = ["trace", "debug", "info", "notice", "warning", "error", "critical"]

    /// Where a start with these options takes its settings from.
    var sources: SettingSources {
        var sources = SettingSources(environment: Environment.all())
        sources.flags = flags
        sources.host = host
        sources.port = port
        sources.http = http
        sources.configFile = configFile
        sources.defaults = defaults.map { ($0.key, $0.value) }
        sources.join = join
        sources.isTesting = isTesting
        return sources
    }

    /// The flags that stand for a setting.
    ///
    /// An `--override` replaces the others.
    var flags: [GivenSettings.Flag] {
        let named = [
            ("--data-dir", "log.dirs", dataDirectory),
            ("--log-format", "strom.log.format", logFormat),
            ("--log-level", "strom.log.level", logLevel),
        ]
        return named.compactMap { flag, key, value in value.map { .init(flag, key, $0) } }
            + overrides.map { .init("--override \($0.key)", $0.key, $0.value) }
    }
}
