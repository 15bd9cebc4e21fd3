internal import ArgumentParser
import Configuration
import Syscalls

/// Translates other names of commands into ours: those of Kafka's tools, and those that people try first.
///
/// This is the first of three rewrites before ArgumentParser sees the arguments. ``KafkaEntities`` and
/// ``OptionTranslator`` then translate the options. The commands, their help and their completions therefore know only
/// our own names.
struct CommandWords {
    /// The root of the command tree, which has our own names.
    let root: any ParsableCommand.Type

    /// Phrases at the front of the arguments, and the command that is meant.
    private static let phrases: [String: String] = [
        "topics": "topic", "console-producer": "produce", "producer": "produce",
        "console-consumer": "consume", "consumer": "consume", "consumer-groups": "group",
        "consumer-group": "group", "groups": "group", "configs": "config", "settings": "config",
        "quotas": "quota", "acls": "acl", "acl create": "acl add", "transactions": "txn",
        "transaction": "txn",
        "transactions describe-producers": "txn producers",
        "transactions force-terminate": "txn abort",
        "transactions forceTerminateTransaction": "txn abort",
        "txn describe-producers": "txn producers", "txn force-terminate": "txn abort",
        "get-offsets": "topic offsets", "delete-records": "topic delete-records",
        "leader-election": "topic elect", "reassign-partitions": "topic reassign",
        "log-dirs": "cluster log-dirs", "broker-api-versions": "cluster api-versions",
        "api-versions": "cluster api-versions", "features": "cluster features",
        "features describe": "cluster features", "features upgrade": "cluster upgrade",
        "features downgrade": "cluster downgrade", "brokers": "cluster info",
        "cluster cluster-id": "cluster info", "cluster describe": "cluster info",
        "cluster brokers": "cluster info", "cluster list": "cluster info",
        "metadata-quorum": "cluster quorum", "metadata-quorum describe": "cluster quorum",
        "metadata-quorum add-controller": "cluster add-voter",
        "metadata-quorum remove-controller": "cluster remove-voter",
        "topic produce": "produce", "topic consume": "consume", "server": "serve",
        "start": "serve", "server-start": "serve --config", "dump-log": "log dump",
        "producer-perf-test": "perf produce",
        "consumer-perf-test": "perf consume", "bench": "perf", "group reset-offsets": "group reset",
        "users": "user", "user create": "user add", "user describe": "user list",
        "user passwd": "user password", "quota describe": "quota list",
        "schemas": "schema", "schema register": "schema add", "schema create": "schema add",
        "schema describe": "schema get", "schema show": "schema get",
        "profiles": "profile", "profile describe": "profile show", "profile print": "profile show",
        "config list": "config describe", "lake list": "lake status",
        "config alter": "config set", "version": "--version", "-v": "--version", "-V": "--version",
    ]

    /// Other names of subcommands.
    private static let verbs: [String: String] = [
        "ls": "list", "new": "create", "add": "create", "make": "create", "rm": "delete",
        "remove": "delete", "del": "delete", "show": "describe", "desc": "describe",
        "get": "describe", "info": "describe", "change": "alter", "update": "alter",
        "truncate": "delete-records",
        "unset": "delete",
    ]

    /// The flags by which Kafka's tools choose what to do.
    private static let flags: [String: [String]] = [
        "--list": ["list"], "--create": ["create"], "--describe": ["describe"],
        "--alter": ["alter"], "--delete": ["delete"], "--reset-offsets": ["reset"],
        "--delete-offsets": ["offsets", "--delete"], "--add": ["add"], "--remove": ["delete"],
    ]

    /// The arguments with the names of our own commands at the front.
    func translated(_ arguments: [String]) -> [String] {
        var arguments = LeadingOptions.moved(Self.withTwoDashes(arguments))
        guard let first = arguments.first else { return arguments }
        if first == "help" { return ["help"] + translated(Array(arguments.dropFirst())) }
        arguments[0] = Self.toolName(first)
        if arguments[0] != first {
            arguments = Self.withMilliseconds(arguments)
            // By its full name, the console consumer has the defaults that scripts expect of it.
            if arguments[0] == "console-consumer" {
                arguments.insert(
                    contentsOf: [
                        "--from", "end", "--follow", "--isolation-level=read_uncommitted",
                    ],
                    at: 1)
            }
        }
        let isReassignTool = arguments[0] == "reassign-partitions"
        if isReassignTool || arguments.starts(with: ["topic", "reassign"]),
            Self.meansReassignTool(arguments, isNamed: isReassignTool)
        {
            return ["topic", "reassign-partitions"] + arguments.dropFirst(isReassignTool ? 1 : 2)
        }
        if arguments.count > 1 {
            let isAlone = arguments.dropFirst(2).allSatisfy { $0.hasPrefix("-") }
            let swapped = swapped(arguments[0], arguments[1], isAlone: isAlone)
            if let swapped { arguments.replaceSubrange(..<2, with: swapped) }
        }
        Self.replacePhrase(&arguments)
        guard let subcommands = subcommands(of: arguments[0]) else { return arguments }
        if let verb = arguments.dropFirst().first, !verb.hasPrefix("-") {
            if !subcommands.contains(verb), let other = Self.verbs[verb],
                subcommands.contains(other)
            {
                arguments[1] = other
            }
        } else if let place = arguments.firstIndex(where: { Self.flags[$0] != nil }),
            let words = Self.flags[arguments[place]]
        {
            arguments.remove(at: place)
            arguments.insert(contentsOf: words, at: 1)
        }
        Self.replacePhrase(&arguments)
        return arguments
    }

    /// The options of `strom topic reassign` that Kafka's tool does not have.
    private static let ownReassignOptions: Set<Substring> = [
        "--json", "--output", "--wait", "--at-once", "--to", "--replicas", "--dry-run", "--export",
    ]

    /// Whether the options given to `strom topic reassign` are meant for `strom topic reassign-partitions`.
    ///
    /// `isNamed` says that it was called by the name of Kafka's tool.
    private static func meansReassignTool(_ arguments: [String], isNamed: Bool) -> Bool {
        let given = Set(arguments.map { $0.prefix { $0 != "=" } })
        func has(_ names: Substring...) -> Bool { !given.isDisjoint(with: names) }
        guard given.isDisjoint(with: ownReassignOptions) else { return false }
        if has("--generate", "--additional", "--preserve-throttles") { return true }
        if has("--verify"), has("--reassignment-json-file", "--from-file") { return true }
        return isNamed
            && (has("--list", "--help", "-h")
                || has("--execute", "--cancel") && has("--reassignment-json-file"))
    }

    /// `kafka-topics.sh` without what all tools have in their names.
    private static func toolName(_ word: String) -> String {
        guard word.hasPrefix("kafka-") else { return word }
        let name = word.dropFirst("kafka-".count)
        return String(name.hasSuffix(".sh") ? name.dropLast(3) : name)
    }

    /// Kafka's tools take `-topic` for `--topic`.
    private static func withTwoDashes(_ arguments: [String]) -> [String] {
        guard arguments.first?.hasPrefix("kafka-") ?? false else { return arguments }
        return arguments.map { argument in
            let letters = argument.dropFirst().prefix { $0.isLowercase }
            return argument.hasPrefix("-") && letters.count > 2 ? "-" + argument : argument
        }
    }

    /// Kafka's tools count `--timeout` in milliseconds.
    private static func withMilliseconds(_ arguments: [String]) -> [String] {
        var arguments = arguments
        for (place, argument) in arguments.enumerated() {
            let isValue = place > 0 && arguments[place - 1] == "--timeout"
            guard isValue || argument.hasPrefix("--timeout=") else { continue }
            if argument.last?.isNumber ?? false { arguments[place] += "ms" }
        }
        return arguments
    }

    /// `create topic` as `topic create`; nil if it is anything else.
    private func swapped(_ verb: String, _ noun: String, isAlone: Bool) -> [String]? {
        let own = root.configuration.subcommands.map { $0._commandName }
        let noun = Self.phrases[noun, default: noun]
        let verb = Self.verbs[verb, default: verb]
        guard !own.contains(verb), Self.phrases[verb] == nil,
            let subcommands = subcommands(of: noun)
        else { return nil }
        // `get topics` asks for all of them, but `get profiles` looks up keys in a topic.
        if verb == "describe", isAlone, noun != "profile", subcommands.contains("list") {
            return [noun, "list"]
        }
        return subcommands.contains(verb) ? [noun, verb] : nil
    }

    private static func replacePhrase(_ arguments: inout [String]) {
        for count in [2, 1] where arguments.count >= count {
            guard let phrase = phrases[arguments[..<count].joined(separator: " ")] else { continue }
            let words = phrase.split(separator: " ").map(String.init)
            arguments.replaceSubrange(..<count, with: words)
            return
        }
    }

    /// Throws if the arguments name no command of ours, or ZooKeeper.
    func check(_ arguments: [String]) throws(Failure) {
        guard !arguments.contains(where: { $0.prefix { $0 != "=" } == "--zookeeper" }) else {
            throw Failure(
                "--zookeeper is not supported: there is no ZooKeeper",
                advice: "Name a running broker with --bootstrap-server HOST:PORT.",
                exitCode: ExitStatus.usage)
        }
        guard let first = arguments.first, !first.hasPrefix("-"), first != "help" else { return }
        try Self.check(
            first, among: root.configuration.subcommands.map { $0._commandName }, of: "strom")
        guard arguments.count > 1, !arguments[1].hasPrefix("-"),
            let subcommands = subcommands(of: first)
        else { return }
        try Self.check(arguments[1], among: subcommands, of: "strom \(first)")
    }

    private static func check(
        _ name: String, among known: [String], of command: String
    ) throws(Failure) {
        guard !known.contains(name), name != "help" else { return }
        let near = nearest(to: name, among: known).map { "Did you mean \($0)? " } ?? ""
        throw Failure(
            "\(command) has no command \(name)",
            advice: near + "`\(command) --help` lists all commands.", exitCode: ExitStatus.usage)
    }

    /// The subcommands of a command that has some.
    func subcommands(of name: String) -> [String]? {
        let command = root.configuration.subcommands.first { $0._commandName == name }
        let names = command?.configuration.subcommands.map { $0._commandName } ?? []
        return names.isEmpty ? nil : names
    }
}
