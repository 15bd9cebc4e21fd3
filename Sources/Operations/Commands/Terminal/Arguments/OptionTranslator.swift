import Syscalls

/// Rewrites the options of other tools as a command's own, by the table in ``OptionSpelling``.
///
/// This runs before argument parsing; options that the table lacks pass through unchanged. Topics and partitions are
/// collected and added at the end, because other tools give them separately and Strom takes `TOPIC:PARTITIONS`.
struct OptionTranslator {
    private let spellings: [String: OptionSpelling]
    private var rest: ArraySlice<String>
    private var translated: [String]
    private var topics: [String] = []
    private var partitions: [String] = []
    /// The option that the user gave the partitions with, and Strom's option that takes `TOPIC:PARTITIONS`.
    ///
    /// `option` is nil if the command takes them as a positional argument.
    private var partitionNames: (given: String, option: String?) = ("", nil)

    /// Translates a command line; `arguments` begins with the command's name.
    static func translated(_ arguments: [String], by commands: CommandWords) throws(Failure)
        -> [String]
    {
        let count = commands.subcommands(of: arguments.first ?? "") == nil ? 1 : 2
        let words = Array(arguments.prefix(count).prefix { !$0.hasPrefix("-") })
        var translator = OptionTranslator(words, arguments.dropFirst(words.count))
        return try translator.run()
    }

    private init(_ command: [String], _ rest: ArraySlice<String>) {
        spellings = OptionSpelling.all(for: command.joined(separator: " "))
        translated = command
        self.rest = rest
    }

    private mutating func run() throws(Failure) -> [String] {
        while let argument = rest.popFirst() {
            guard argument != "--" else {
                translated += ["--"] + rest
                break
            }
            let parts = argument.split(
                separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            let name = String(parts.first ?? "")
            guard let spelling = spellings[name] else {
                translated.append(argument)
                continue
            }
            if parts.count == 2 { rest = ([String(parts[1])] + rest)[...] }
            try add(spelling, for: name)
        }
        return finished()
    }

    private mutating func add(_ spelling: OptionSpelling, for name: String) throws(Failure) {
        switch spelling {
        case .flag(let words): translated += words
        case .option(let words, let before, let after):
            translated += words
            if let value = rest.popFirst() { translated.append(before + value + after) }
        case .argument: translated.append(try value(of: name))
        case .topic: topics.append(try value(of: name))
        case .partition(let option):
            partitionNames = (name, option)
            partitions.append(try value(of: name))
        case .choice(let choices):
            let value = try value(of: name)
            guard let words = choices[value] else {
                throw Failure(
                    "\(name) \(value) is not known",
                    advice: "It takes \(choices.keys.sorted().joined(separator: ", ")).",
                    exitCode: ExitStatus.usage)
            }
            translated += words
        case .optional(let option, let fallback, let mark):
            let hasValue = rest.first.map { !$0.hasPrefix("-") && $0.contains(mark) } ?? false
            translated += hasValue ? [option, rest.removeFirst()] : fallback
        case .list(let option):
            for item in takeList() { translated += (option.map { [$0] } ?? []) + [item] }
        case .quotas:
            for item in takeList() {
                translated += (item.uppercased().hasPrefix("SCRAM") ? ["--scram"] : []) + [item]
            }
        case .ignored(let hasValue): if hasValue { _ = rest.popFirst() }
        }
    }

    /// Takes an option's value; another option in its place usually means that a shell variable is not set.
    private mutating func value(of name: String) throws(Failure) -> String {
        guard let value = rest.first, !value.hasPrefix("-"), !value.isEmpty else {
            throw Failure("missing value for \(name)", exitCode: ExitStatus.usage)
        }
        return rest.removeFirst()
    }

    private mutating func takeList() -> [String] {
        var items: [String] = []
        while let next = rest.first, !next.hasPrefix("-") {
            items += Self.items(of: rest.removeFirst())
        }
        return items
    }

    /// The items between the commas; a value in brackets can have commas itself: `a=[b,c],d=e`.
    private static func items(of list: String) -> [String] {
        var items = [""]
        var depth = 0
        for character in list {
            switch character {
            case "[": depth += 1
            case "]": depth -= 1
            case "," where depth == 0: items.append("")
            default: items[items.count - 1].append(character)
            }
        }
        return items.filter { !$0.isEmpty }
    }

    /// Returns the final arguments, with topics joined to their partitions.
    ///
    /// `--throughput -1` becomes `--throughput=-1`, so that the parser does not take the number for an option.
    private func finished() -> [String] {
        var joined: [String] = []
        for argument in withPlaces() {
            let isNegative = argument.first == "-" && Int(argument) != nil && !joined.contains("--")
            if isNegative, let option = joined.last, option.hasPrefix("-"), !option.contains("=") {
                joined[joined.count - 1] += "=\(argument)"
            } else {
                joined.append(argument)
            }
        }
        return joined
    }

    private func withPlaces() -> [String] {
        guard !partitions.isEmpty else { return translated + topics }
        guard let topic = topics.last else {
            return translated + partitions.flatMap { [partitionNames.given, $0] }
        }
        let place = "\(topic):\(partitions.joined(separator: ","))"
        return translated + topics.dropLast() + (partitionNames.option.map { [$0] } ?? []) + [place]
    }
}
