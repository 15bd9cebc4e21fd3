internal import ArgumentParser
internal import Encoding

/// `strom profile list`.
struct ProfileList: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the profiles; a star marks the one in use.")

    @Flag(help: "Print JSON.")
    var json = false

    func run() throws {
        let store = ProfileStore()
        let chosen = try store.chosenName()
        if chosen != nil { store.printOverrides() }
        var table = Table("CURRENT", "NAME", "BROKERS", "PROTOCOL")
        var listed: [JSON] = []
        try Each.of(try store.names()) { name in
            let properties = try store.profile(named: name).properties
            let brokers = properties["bootstrap.servers"]
            let security = properties["security.protocol"] ?? "PLAINTEXT"
            table.add(name == chosen ? "*" : "", name, brokers ?? "-", security)
            listed.append(
                .object([
                    ("name", .string(name)), ("current", .bool(name == chosen)),
                    ("brokers", JSON(brokers)), ("protocol", .string(security)),
                ]))
        } end: {
            try json ? Output.print(.array(listed)) : Output.print(table.lines)
        }
    }
}
