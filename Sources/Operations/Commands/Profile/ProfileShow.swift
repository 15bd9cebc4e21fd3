internal import ArgumentParser
internal import Encoding

/// `strom profile show`.
struct ProfileShow: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Show the properties of a profile, without its secrets.")

    @Argument(help: "The name of the profile. (default: the one in use)")
    var name: String?

    @Flag(help: "Print JSON.")
    var json = false

    func run() throws {
        let store = ProfileStore()
        let profile = try store.profile(named: try store.name(given: name))
        if name == nil { store.printOverrides() }
        let values = profile.properties.written
        let shown: [(String, String)] = values.keys.sorted().map { key in
            (
                ClientProperties.shown(name: key),
                ClientProperties.shown(KeyValue(key: key, value: values[key] ?? ""))
            )
        }
        guard json else {
            return try Output.print(["# \(profile.path)"] + shown.map { "\($0.0)=\($0.1)" })
        }
        try Output.print(
            .object([
                ("name", .string(profile.name)), ("file", .string(profile.path)),
                ("properties", .object(shown.map { ($0.0, JSON.string($0.1)) })),
            ]))
    }
}
