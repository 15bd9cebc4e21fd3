/// Options that stand before the command's name, where some of Kafka's tools want them:
/// `kafka-features.sh --bootstrap-server host:9092 describe`.
package enum LeadingOptions {
    /// The options of all commands, and whether a value follows.
    private static let options: [String: Bool] = [
        "-b": true, "--bootstrap": true, "--bootstrap-server": true, "--bootstrap-servers": true,
        "--bootstrap-controller": true, "--broker-list": true, "--command-config": true,
        "--command-property": true, "--timeout": true, "--registry": true, "--json": false,
        "--profile": true,
    ]

    /// The arguments with the words of the command first.
    package static func moved(_ arguments: [String]) -> [String] {
        let (before, command) = split(arguments[...])
        guard let first = command.first, !first.hasPrefix("-") else { return arguments }
        let (between, rest) = split(command.dropFirst())
        guard let second = rest.first, !second.hasPrefix("-") else {
            return [first] + before + between + rest
        }
        return [first, second] + before + between + rest.dropFirst()
    }

    /// The options at the front, and what follows.
    private static func split(
        _ arguments: ArraySlice<String>
    ) -> (options: ArraySlice<String>, rest: ArraySlice<String>) {
        var rest = arguments
        while let next = rest.first {
            let name = next.prefix { $0 != "=" }
            guard let hasValue = options[String(name)] else { break }
            rest = rest.dropFirst(hasValue && name.count == next.count ? 2 : 1)
        }
        return (arguments[..<rest.startIndex], rest)
    }
}
