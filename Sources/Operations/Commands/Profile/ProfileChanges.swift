internal import ArgumentParser
import Configuration
import KafkaClient
import SchemaClient
import Syscalls

/// The options with which `strom profile create` and `strom profile set` fill a profile.
struct ProfileChanges: ParsableArguments {
    @Option(
        name: [.short, .long, .customLong("bootstrap-server")],
        help: ArgumentHelp("The brokers: HOST:PORT, separated by commas.", valueName: "brokers"))
    var bootstrap: String?

    @Option(
        help: ArgumentHelp(
            "The schema registry: URLs, separated by commas. (default: the broker's)",
            valueName: "urls"))
    var registry: String?

    @Option(help: ArgumentHelp("Log in as this user, with a password.", valueName: "name"))
    var user: String?

    @OptionGroup var password: PasswordInput

    @Option(
        help: ArgumentHelp(
            "How to log in, such as PLAIN. (default: SCRAM-SHA-256)", valueName: "name"))
    var mechanism: String?

    @Flag(help: "Connect with TLS.")
    var tls = false

    @Option(
        help: ArgumentHelp(
            "Connect with TLS, and trust the authority in this PEM file.", valueName: "file"),
        completion: .file())
    var ca: String?

    @Option(
        help: ArgumentHelp(
            "Copy the properties of a Kafka client from this file.", valueName: "file"))
    var commandConfig: FilePath?

    private static let securityProtocol = "security.protocol"

    /// The prefixes of the properties that commands read.
    private static let known = [
        "acks", "basic.auth.", "batch.size", "bearer.auth.", "bootstrap.servers", "client.id",
        "compression.type", ConfigProviders.setting, "enable.", "group.id", "https.",
        "isolation.level", "sasl.",
        "schema.registry.", "security.protocol", "ssl.",
    ]

    /// The properties whose misspelling gets a notice even in a file, which may have many that only other clients read.
    private static let essential: [String] = [
        securityProtocol, ClientProperties.registryURL, "sasl.jaas.config", "sasl.mechanism",
        "sasl.mechanisms", "sasl.password", "sasl.username", "ssl.keystore.location",
        "ssl.truststore.location",
    ]

    /// Whether no option is given.
    var isEmpty: Bool {
        [bootstrap, registry, user, mechanism, ca].allSatisfy { $0 == nil } && !tls
            && commandConfig == nil && password.passwordFile == nil
    }

    /// Returns a profile's properties after applying `--command-config`, then the `given` pairs, then the options.
    func applied(to old: [String: String], with given: [KeyValue]) throws -> [String: String] {
        var new = try ClientProperties(file: commandConfig, given: given).written
        if let bootstrap { new["bootstrap.servers"] = bootstrap }
        if let registry { new[ClientProperties.registryURL] = registry }
        if let mechanism { new["sasl.mechanism"] = mechanism.uppercased() }
        if let user { new["sasl.username"] = user }
        if let ca { new["ssl.truststore.location"] = ca }
        var values = old
        // The old user name and password would take precedence over the new login module.
        if new["sasl.jaas.config"] != nil {
            values["sasl.username"] = nil
            values["sasl.password"] = nil
        }
        for (name, value) in new {
            let isPath: Bool = Self.namesFile(name) && !value.hasPrefix("${")
            values[name] = isPath ? Self.absolute(value) : value
        }
        try Self.checkAddresses(in: values.filter { !ConfigProviders.mayRefer($1) })
        let logsIn = user != nil || password.passwordFile != nil
        if logsIn { try addPassword(to: &values, isGiven: new["sasl.password"] != nil) }
        let usesTLS: Bool =
            tls || ca != nil || mechanism?.uppercased() == ClientProperties.iamMechanism
        try protect(&values, withLogin: logsIn || mechanism != nil, withTLS: usesTLS)
        for name in new.keys.sorted() {
            let isUnknown = !Self.known.contains { name.hasPrefix($0) }
            if let similar = nearest(to: name, among: Self.essential), similar != name {
                Notice.print("no command reads the property \(name); did you mean \(similar)?")
            } else if isUnknown, given.contains(where: { $0.key == name }) {
                Notice.print("no command reads the property \(name)")
            }
        }
        return values
    }

    /// Prints a notice if commands cannot use the profile yet.
    ///
    /// That is not an error, because a profile may be filled in step by step.
    static func review(_ profile: Profile) {
        let properties = profile.properties
        do throws(Failure) {
            _ = try properties.security()
            let brokers: String = properties["bootstrap.servers"] ?? "localhost:9092"
            let hasLogin = try properties.identity(at: brokers).login != nil
            guard !hasLogin, properties["sasl.username"] ?? properties["sasl.jaas.config"] != nil
            else { return }
            Notice.print(
                "the credentials are used only with security.protocol=SASL_SSL or SASL_PLAINTEXT")
        } catch {
            Notice.print("profile \(profile.name) cannot be used yet: \(error.sentence)")
        }
    }

    private func addPassword(to values: inout [String: String], isGiven: Bool) throws {
        guard let name = values["sasl.username"] else {
            throw Failure(
                "the password has no user", advice: "Name one with --user.",
                exitCode: ExitStatus.usage)
        }
        if !isGiven || password.passwordFile != nil {
            values["sasl.password"] = try password.password(of: name)
        }
        // The old login module has the old password.
        let hadModule = values.removeValue(forKey: "sasl.jaas.config")
        guard values["sasl.mechanism"] ?? values["sasl.mechanisms"] == nil else { return }
        values["sasl.mechanism"] =
            hadModule?.contains("PlainLoginModule") == true ? "PLAIN" : "SCRAM-SHA-256"
    }

    /// Adds a login or TLS to `security.protocol`, and takes nothing from it.
    private func protect(_ values: inout [String: String], withLogin: Bool, withTLS: Bool)
        throws(Failure)
    {
        guard withLogin || withTLS else { return }
        let old = values[Self.securityProtocol]?.uppercased() ?? ""
        // A misspelled protocol may have meant TLS.
        guard ["", "PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"].contains(old) else {
            throw Failure(
                "\(Self.securityProtocol)=\(old) is not valid",
                advice: "It takes PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL.",
                exitCode: ExitStatus.usage)
        }
        values[Self.securityProtocol] =
            (withLogin || old.hasPrefix("SASL_") ? "SASL_" : "")
            + (withTLS || old.hasSuffix("SSL") ? "SSL" : "PLAINTEXT")
    }

    private static func checkAddresses(in values: [String: String]) throws {
        guard let brokers = values["bootstrap.servers"], !brokers.isEmpty else {
            throw Failure(
                "a profile needs brokers", advice: "Name them with --bootstrap HOST:PORT.",
                exitCode: ExitStatus.usage)
        }
        _ = try BootstrapAddress.parse(brokers)
        guard let urls = values[ClientProperties.registryURL], !urls.isEmpty else { return }
        _ = try RegistryAddress.list(urls, of: ClientProperties.registryURL)
    }

    private static func namesFile(_ property: String) -> Bool {
        property.hasSuffix(".location") || property == "sasl.kerberos.keytab"
    }

    /// Makes a path absolute, because a profile is used from any directory.
    ///
    /// It also expands `~/`, which shells leave as it is after `key=`.
    private static func absolute(_ path: String) -> String {
        guard path.hasPrefix("~/"), let home = Environment.value(of: "HOME") else {
            return path.isEmpty ? path : FileSystem.absolutePath(path)
        }
        return home + String(path.dropFirst())
    }
}
