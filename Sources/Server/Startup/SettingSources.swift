package import Configuration
package import KafkaClient
package import Syscalls

/// The places from which a start takes its settings.
package struct SettingSources {
    /// The command-line flags, which override all other sources; a later flag overrides an earlier one.
    package var flags: [GivenSettings.Flag] = []
    /// Where the first listener takes connections.
    package var host: String?
    package var port: UInt16?
    /// The port of `--http`, on which all HTTP services are served to this machine.
    package var http: HttpPort?
    package var environment: [String: String]
    /// The path of a properties file.
    package var configFile: String?
    /// For settings that no other place has.
    package var defaults: [(key: String, value: String)] = []
    /// Brokers of the cluster that the node joins.
    package var join: [BootstrapAddress] = []
    /// Whether `--testing` is given.
    package var isTesting: Bool = false

    package init(environment: [String: String] = [:]) {
        self.environment = environment
    }

    /// Reads the properties file, resolves the references to `config.providers`, and merges all sources.
    package func given() throws(Failure) -> GivenSettings {
        let given: GivenSettings = try merged()
        if let error = given.unresolvedReferences.first { throw Failure(error, in: given) }
        return given
    }

    /// Merges all sources, even if a reference cannot be resolved.
    func merged() throws(Failure) -> GivenSettings {
        var file: (name: String, text: String)?
        if let configFile { file = (configFile, try Self.contents(of: configFile)) }
        var given = GivenSettings(
            flags: flags, environment: environment.map { ($0.key, $0.value) }, file: file,
            defaults: (isTesting ? TestingMode.defaults : []) + defaults)
        given.listen(host: host, port: port)
        if let http { given.serveHttp(on: http) }
        return given
    }

    static func contents(of path: String) throws(Failure) -> String {
        do {
            return try FileText.decode(InputLimit.settings.contents(of: path))
        } catch {
            throw Failure("cannot read the configuration file \(path): \(error)")
        }
    }
}
