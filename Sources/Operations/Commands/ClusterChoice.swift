import Encoding
import KafkaClient
import Syscalls

/// Decides which cluster a command connects to, and with which properties.
///
/// Flags take precedence over the properties file, and both over a profile. A profile that `--profile` does not name is
/// ignored completely when anything else names a cluster, so that its login is never sent to that cluster.
package struct ClusterChoice {
    /// What the command line says.
    struct Flags {
        var bootstrap: String?
        var profile: String?
        var file: FilePath?
        var properties: [KeyValue] = []
    }

    let flags: Flags
    let variables: [String: String]
    /// The properties of the command line and its file.
    let own: ClientProperties
    let profile: Profile?
    /// The properties of the command line and its file, laid over those of the profile.
    let properties: ClientProperties

    private static let servers = "bootstrap.servers"

    /// Reads the file and the profile.
    init(_ flags: Flags, variables: [String: String]) throws(Failure) {
        let own = try ClientProperties(file: flags.file, given: flags.properties)
        let store = ProfileStore(variables: variables)
        let namesCluster =
            flags.bootstrap != nil || variables["STROM_BOOTSTRAP"] != nil
            || own.isGiven(Self.servers) || own.isGiven("security.protocol")
        var name = flags.profile
        if name == nil, !namesCluster { name = try store.chosenName() }
        var profile: Profile?
        if let name { profile = try store.profile(named: name) }
        if let profile, flags.bootstrap == nil { try Self.checkBrokers(of: profile, beside: own) }
        self.flags = flags
        self.variables = variables
        self.own = own
        self.profile = profile
        properties = profile.map { own.over($0.properties) } ?? own
        try refuseIgnoredAddresses()
    }

    /// Throws if a property names other brokers than those which the command would use.
    ///
    /// The flag and `bootstrap.servers` override a file, which can hold the settings of other programs too.
    private func refuseIgnoredAddresses() throws(Failure) {
        let filed: [KeyValue] =
            flags.bootstrap != nil || own[Self.servers] != nil
            ? []
            : own.values.map { KeyValue(key: $0.key, value: $0.value) }.filter(\.isNamedForBrokers)
        let given: [KeyValue] = flags.properties.filter {
            $0.key == Self.servers
                ? !$0.value.isEmpty : $0.isNamedForBrokers
        }
        let used = Set((try? BootstrapAddress.parse(brokers)) ?? [])
        let ignored: [KeyValue] = (given + filed).filter {
            (try? BootstrapAddress.parse($0.value)).map(Set.init) != used
        }
        guard let name = ignored.map(\.key).min() else { return }
        guard name != Self.servers else {
            throw Failure(
                "the command line names different brokers, one of them by the property \(name)",
                advice: "Leave one of them out.", exitCode: ExitStatus.usage)
        }
        throw Failure(
            "no command reads the property \(name), so \(source) would choose the brokers",
            advice: "Rename it to \(Self.servers), or use --bootstrap.", exitCode: ExitStatus.usage)
    }

    /// The brokers to connect to first, as a list.
    package var brokers: String {
        flags.bootstrap ?? properties[Self.servers] ?? variables["STROM_BOOTSTRAP"]
            ?? "localhost:9092"
    }

    /// What has named the brokers.
    var source: String {
        if flags.bootstrap != nil { return "--bootstrap" }
        if own[Self.servers] != nil { return "the property \(Self.servers)" }
        if let profile { return "profile \(profile.name)" }
        return variables["STROM_BOOTSTRAP"] == nil ? "the default" : "STROM_BOOTSTRAP"
    }

    private static func checkBrokers(
        of profile: Profile, beside own: ClientProperties
    ) throws(Failure) {
        guard let brokers = profile.properties[servers] else {
            throw Failure(
                "profile \(profile.name) has no \(servers)",
                advice: "`strom profile set \(profile.name) -b HOST:PORT` names its brokers.")
        }
        guard own.isGiven(servers), own[servers] != brokers else { return }
        throw Failure(
            "the properties of the command name other brokers than profile \(profile.name)",
            advice:
                "Leave out --profile, or say with --bootstrap where its credentials may be sent.",
            exitCode: ExitStatus.usage)
    }

    /// Whether anything names the brokers; if not, they are localhost:9092.
    var namesBrokers: Bool {
        flags.bootstrap != nil || properties[Self.servers] != nil
            || variables["STROM_BOOTSTRAP"] != nil
    }

    /// The properties for a server that a flag names: a profile counts only if `--profile` names it.
    package var namedProperties: ClientProperties { flags.profile == nil ? own : properties }

    /// What the user should know: that two variables contradict each other, or that nothing reads a property.
    ///
    /// A file may be that of an application, so of its properties only the misspelt ones are named.
    var warnings: [String] {
        var found: [String] = own.values.keys.sorted().compactMap { name in
            let property = KeyValue(key: name, value: "")
            let isGiven: Bool = flags.properties.contains { $0.key == name }
            guard !property.isRead, isGiven || property.intendedName != nil else { return nil }
            return
                "warning: no command reads the property \(isGiven ? name : ClientProperties.shown(name: name))"
                + (property.intendedName.map { "; did you mean \($0)?" } ?? "")
        }
        if flags.profile == nil, brokersOfVariable != nil, let name = variables["STROM_PROFILE"],
            !name.isEmpty
        {
            found.append(
                "STROM_BOOTSTRAP is set, so the profile \(name) of STROM_PROFILE is not used")
        }
        return found
    }

    private var brokersOfVariable: String? {
        flags.bootstrap == nil && properties[Self.servers] == nil
            ? variables["STROM_BOOTSTRAP"] : nil
    }

    /// The options that select the same cluster in any shell and directory, each preceded by a space.
    ///
    /// A secret is replaced by a shell variable, and the shell refuses to run the command if that is not set.
    var options: String {
        var words: [String] = []
        if let brokers = flags.bootstrap ?? brokersOfVariable {
            words += ["-b", brokers.shellWord]
        }
        if let profile { words += ["--profile", profile.name] }
        if let file = flags.file {
            words += ["--command-config", file.shellWord(orVariable: "COMMAND_CONFIG")]
        }
        for property in flags.properties {
            let value =
                ClientProperties.isOpen(property)
                ? property.value.shellWord : SuggestedCommands.variable(property.key)
            words += ["-X", "\(property.key.shellWord)=\(value)"]
        }
        return words.map { " \($0)" }.joined()
    }
}
