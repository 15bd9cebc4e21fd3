/// The settings that a broker is started with, and where each was given.
///
/// Flags replace environment variables, and these replace the file.
package struct GivenSettings: Sendable {
    /// The values by name, from which `BrokerLayers.given` is made.
    package internal(set) var values: [String: String] = [:]
    package internal(set) var clusterID: String?
    /// Sentences about values that have no effect.
    package private(set) var warnings: [String] = []
    /// Sentences about values that another place replaced.
    package private(set) var notes: [String] = []
    /// Ports on which the first listener takes connections too, if they are free.
    package internal(set) var sparePorts: [UInt16] = []
    /// Whether a variable of OpenTelemetry names the collector or a certificate, whose mistakes must not stop the start.
    package private(set) var hasOtlpVariables: Bool = false
    /// The references to providers that cannot be replaced; the settings must not be used if there is one.
    package private(set) var unresolvedReferences: [SettingError] = []
    var origins: [String: SettingOrigin] = [:]
    /// Every data directory that was given.
    private var directories: [(key: String, value: String, origin: SettingOrigin)] = []
    /// The settings for single listeners, the weakest first; they wait until the listeners are known.
    private var forListeners: [(key: String, value: String, origin: SettingOrigin)] = []

    /// A flag as it was typed, with the setting that it stands for.
    package struct Flag: Sendable {
        package let name: String
        package let key: String
        package let value: String

        package init(_ name: String, _ key: String, _ value: String) {
            self.name = name
            self.key = key
            self.value = value
        }
    }

    /// Merges what is given.
    ///
    /// If the same place gives a key twice, the later value holds. `file` is the name and the text of a
    /// properties file; without one, the values of Kafka's quickstart file hold. `defaults` hold for keys
    /// that nothing else gives.
    package init(
        flags: [Flag] = [], environment: [(name: String, value: String)] = [],
        file: (name: String, text: String)? = nil, defaults: [(key: String, value: String)] = []
    ) {
        if file == nil { values = BrokerSettings.quickstart }
        for (key, value) in defaults { give(key, value, .standard(key)) }
        if let file {
            for entry in PropertiesFile.parse(file.text) {
                give(entry.key, entry.value, .file(file.name, line: entry.line))
            }
        }
        let ranked = environment.map { (rank: rank($0.name), variable: $0) }
        for (_, variable) in ranked.sorted(by: { $0.rank < $1.rank }) { give(variable) }
        for flag in flags { give(flag.key, flag.value, .flag(flag.name)) }
        resolveReferences(Dictionary(environment.map { ($0.name, $0.value) }) { first, _ in first })
        adopt(OtlpVariables(environment, beside: values))
        deriveListeners()
        keepSettingsOfListeners()
        noteOtherDirectories()
    }

    /// The error, beginning with the places of the settings that it is about.
    package func explained(_ error: SettingError) -> String {
        var places: [String] = []
        for name in error.names {
            guard let place = origins[name]?.description, !places.contains(place) else { continue }
            places.append(place)
        }
        return places.isEmpty
            ? error.message : "\(places.joined(separator: ", ")): \(error.message)"
    }

    /// Replaces the references to the providers of `config.providers`, in the values that hold.
    private mutating func resolveReferences(_ environment: [String: String]) {
        let providers: ConfigProviders = ConfigProviders(values, environment: environment)
        for (key, origin) in origins.filter({ ConfigProviders.isOfProvider($0.key) }).sorted(by: {
            $0.key < $1.key
        })
        where !providers.settingNames.contains(key) {
            warn(ofUnknown: key, from: origin, among: providers.settingNames)
        }
        func resolved(_ value: String, of key: String, _ origin: SettingOrigin?) -> String {
            do {
                return trimmed(try providers.resolved(value, of: key))
            } catch {
                origins[key] = origin
                unresolvedReferences.append(error)
                return value
            }
        }
        for (key, value) in values.filter({ ConfigProviders.mayRefer($1) }).sorted(by: <) {
            values[key] = resolved(value, of: key, origins[key])
            for index in directories.indices where directories[index].value == value {
                directories[index].value = values[key] ?? value
            }
        }
        for (index, given) in forListeners.enumerated()
        where !forListeners[(index + 1)...].contains(where: { $0.key == given.key }) {
            forListeners[index].value = resolved(given.value, of: given.key, given.origin)
        }
    }

    private mutating func adopt(_ variables: OtlpVariables) {
        for (key, value, name) in variables.settings { give(key, value, .variable(name)) }
        warnings += variables.warnings
        hasOtlpVariables = variables.settings.contains { setting in
            [".endpoint", ".certificate", ".key"].contains { setting.key.hasSuffix($0) }
        }
    }

    /// `STROM_` replaces `KAFKA_`, and that replaces `KAFKA_CFG_`.
    private func rank(_ name: String) -> (Int, String) {
        let prefixes = ["KAFKA_CFG_", "KAFKA_", "STROM_"]
        return (prefixes.firstIndex { name.hasPrefix($0) } ?? 0, name)
    }

    /// An empty variable counts as not set, except where that would change who can connect.
    private mutating func give(_ variable: (name: String, value: String)) {
        let name = variable.name
        let value = trimmed(variable.value)
        guard !value.isEmpty || Self.countsWhenEmpty(name) else { return }
        if let place = Self.clusterVariables.firstIndex(of: name) {
            guard place < clusterPlace else { return }
            clusterID = value
            clusterPlace = place
            origins[BrokerConfiguration.clusterIDName] = .variable(name)
        } else if let key = EnvironmentNames.key(for: name), !EnvironmentNames.isService(variable) {
            give(key, value, .variable(name))
        } else if name == "KAFKA_OPTS", let file = Self.jaasFile(inJavaOptions: value) {
            give(file.key, file.value, .variable(name))
        }
    }

    /// Without a value the first setting turns a check off, and the second is a secret that is missing.
    private static func countsWhenEmpty(_ variable: String) -> Bool {
        guard let key = EnvironmentNames.key(for: variable) else { return false }
        return key.hasSuffix(TLSConfiguration.hostCheck) || key == "strom.admin.users"
    }

    /// The first that is set holds.
    private static let clusterVariables = [
        "CLUSTER_ID", "KAFKA_CLUSTER_ID", "KAFKA_KRAFT_CLUSTER_ID",
    ]
    private var clusterPlace = Int.max

    private mutating func give(_ key: String, _ value: String, _ origin: SettingOrigin) {
        if ListenerSettingName.isCandidate(key) {
            forListeners.append((key, value, origin))
        } else {
            keep(key, value, origin)
        }
    }

    /// Keeps them in the spelling under which they are looked up.
    private mutating func keepSettingsOfListeners() {
        guard !forListeners.isEmpty else { return }
        let names = listenerNames
        for (key, value, origin) in forListeners {
            keep(ListenerSettingName(key, among: names)?.text ?? key, value, origin)
        }
    }

    /// Keeps the value.
    ///
    /// Unknown names are kept too, as in Kafka, with a warning.
    private mutating func keep(_ key: String, _ value: String, _ origin: SettingOrigin) {
        let value = trimmed(value)
        if key == "log.dirs" || key == "log.dir", !origin.isStandard {
            directories.append((key, value, origin))
        }
        values[key] = value
        origins[key] = origin
        if isQuoted(value) {
            warnings.append("\(origin): the quotes are part of the value of \(key)")
        }
        guard BrokerSettings.row(key) == nil, !ConfigProviders.isOfProvider(key) else { return }
        if let reason = BrokerSettings.leftover(key) {
            warnings.append("\(origin): \(key) has no effect: \(reason)")
        } else {
            warn(ofUnknown: key, from: origin, among: BrokerSettings.all.map(\.name))
        }
    }

    private mutating func warn(
        ofUnknown key: String, from origin: SettingOrigin, among names: [String]
    ) {
        let near = nearest(to: key, among: names)
        var name = key
        // Such a name can be a line of a private key that was wrapped without a backslash.
        if case .file = origin, near == nil, !key.contains(".") { name = "[hidden]" }
        warnings.append(
            "\(origin): \(name) is not a setting and has no effect"
                + (near.map { "; did you mean \($0)?" } ?? ""))
    }

    /// People look for their data where they told the broker to put it.
    private mutating func noteOtherDirectories() {
        let key = values["log.dirs"] == nil ? "log.dir" : "log.dirs"
        guard let directory = values[key], let origin = origins[key] else { return }
        for other in directories where other.value != directory {
            notes.append(
                "\(other.origin): \(other.key)=\(other.value) has no effect, because \(origin) sets "
                    + "\(key)=\(directory)")
        }
    }
}
