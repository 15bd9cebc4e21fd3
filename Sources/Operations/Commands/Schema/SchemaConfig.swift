internal import ArgumentParser
internal import Encoding
import SchemaClient
import SchemaFormats

/// `strom schema config`.
struct SchemaConfig: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "config",
        abstract: "Show or set the compatibility level and the mode.",
        discussion: """
            Without a subject, the settings are those of the registry, which hold for all
            subjects that have none of their own.

            EXAMPLES
              strom schema config orders-value
              strom schema config orders-value --compatibility full-transitive
              strom schema config orders-value --unset compatibility
              strom schema config --mode readonly
            """)

    /// What a registry lets clients change.
    enum Mode: String, CaseIterable, ExpressibleByArgument {
        case readWrite = "READWRITE"
        case readOnly = "READONLY"
        case readOnlyOverride = "READONLY_OVERRIDE"
        case importing = "IMPORT"

        init?(argument: String) { self.init(rawValue: argument.uppercased()) }
    }

    @Argument(help: "The subject, or a context as :.NAME:.")
    var subject: SubjectName?

    @Option(help: ArgumentHelp("Set what new versions must be.", valueName: "level"))
    var compatibility: CompatibilityLevel?

    @Option(help: "Set whether schemas can be added.")
    var mode: Mode?

    @Option(
        help: ArgumentHelp("Remove a setting of its own; can be repeated.", valueName: "setting"))
    var unset: [RegistryClient.Setting] = []

    @Flag(help: "Set the mode IMPORT although there are schemas.")
    var force = false

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: RegistryOptions

    private var values: [RegistryClient.Setting: String] {
        let given: [RegistryClient.Setting: String?] = [
            .compatibility: compatibility?.rawValue, .mode: mode?.rawValue,
        ]
        return given.compactMapValues { $0 }
    }

    func validate() throws {
        for setting in unset where values[setting] != nil {
            throw ValidationError("The \(setting.rawValue) cannot be both set and unset.")
        }
    }

    func run() throws {
        let client = try options.client()
        try dryRun.perform { try change(by: client) }
        if dryRun.isOn { Notice.print("the settings would be these") }
        var table = Table("SETTING", "VALUE", "SOURCE")
        var members: [(String, JSON)] = []
        for setting in RegistryClient.Setting.allCases {
            let wouldInherit: Bool = dryRun.isOn && unset.contains(setting)
            let own: String? =
                try wouldInherit
                ? nil
                : (dryRun.isOn ? values[setting] : nil)
                    ?? client.value(of: setting, for: subject?.text, inherited: false)
            let value: String? =
                try wouldInherit && subject == nil
                ? nil
                : own
                    ?? client.value(
                        of: setting, for: wouldInherit ? nil : subject?.text, inherited: true)
            let source = own != nil && subject != nil ? "subject" : "registry"
            table.add(setting.rawValue, value ?? "-", source)
            members.append(
                (setting.rawValue, .object([("value", JSON(value)), ("source", .string(source))])))
        }
        try options.json ? Output.print(.object(members)) : Output.print(table.lines)
    }

    /// Applies the changes, ordered so that the compatibility level is not changed while the mode is read-only.
    private func change(by client: RegistryClient) throws(RegistryError) {
        let locks = mode == .readOnly || mode == .readOnlyOverride
        let order: [RegistryClient.Setting] =
            locks ? [.compatibility, .mode] : [.mode, .compatibility]
        for setting in order where values[setting] != nil || unset.contains(setting) {
            do throws(RegistryError) {
                try client.set(
                    setting, to: values[setting], for: subject?.text,
                    force: force && setting == .mode)
            } catch {
                guard error.isMissing, unset.contains(setting) else { throw error }
            }
        }
    }
}

extension RegistryClient.Setting: ExpressibleByArgument {}
