import Security

extension BrokerConfiguration {
    /// Parses and validates the layers.
    ///
    /// Startup settings are checked one by one and in combination. Dynamic settings were checked when they were set.
    ///
    /// - Throws: the first mistake, in the order of the names.
    package init(_ layers: BrokerLayers, clusterID: String? = nil) throws(SettingError) {
        for (name, value) in layers.given.sorted(by: { $0.key < $1.key }) {
            try BrokerSettings.row(name)?.check(value, of: name)
        }
        if let clusterID { try Self.checkClusterID(clusterID) }
        self.init(unchecked: layers)
        self.clusterID = clusterID
        var errors: SettingErrors = SettingErrors(endsAtFirst: true)
        read(&errors)
        if let first = errors.all.first { throw first }
    }

    /// Reads settings that are each valid, and goes on after a conflict between them.
    ///
    /// - Returns: the first conflict in each listener and in each other group of settings; and the configuration,
    ///   unless its listeners cannot be read.
    package static func review(
        _ layers: BrokerLayers
    ) -> (conflicts: [SettingError], configuration: BrokerConfiguration?) {
        var configuration: BrokerConfiguration = BrokerConfiguration(unchecked: layers)
        var errors: SettingErrors = SettingErrors(endsAtFirst: false)
        configuration.read(&errors)
        return (errors.all, configuration.hasListeners ? configuration : nil)
    }

    private mutating func read(_ errors: inout SettingErrors) {
        let values = SettingValues(layers)
        readListeners(values, &errors)
        errors.note { () throws(SettingError) in try quorum.readAddresses(values) }
        errors.note { () throws(SettingError) in try readFirstUsers(values) }
        errors.note { () throws(SettingError) in try readRelayPorts(values) }
        errors.note { () throws(SettingError) in
            authorization = try AuthorizationConfiguration(values)
        }
        errors.note { () throws(SettingError) in tier = try TierConfiguration(values) }
        errors.note { () throws(SettingError) in lake = try LakeConfiguration(values) }
        hasKafkaMetrics = values.flag("strom.admin.kafka.metrics")
        errors.note { () throws(SettingError) in otlp = try OtlpConfiguration(values) }
        errors.note { () throws(SettingError) in admin = try AdminConfiguration(values) }
        checkTogether(values, &errors)
    }

    private mutating func readFirstUsers(_ values: SettingValues) throws(SettingError) {
        let key = "strom.add.scram"
        do throws(ScramUser.ParseError) {
            firstUsers = try ScramUser.list(values.text(key) ?? "")
        } catch {
            throw .conflict([key], "\(key) is not valid: \(error.reason)")
        }
    }

    /// Returns this configuration with the TLS and SASL settings of `layers`, which are invalid as a whole.
    ///
    /// The result admits no client that `layers` would reject.
    package func withSecurity(of layers: BrokerLayers) -> BrokerConfiguration {
        var result = self
        result.layers = layers
        for listener in listeners + controllerListeners {
            result.logins[listener.name] = logins[listener.name]?
                .restricted(at: listener, by: SettingValues(layers))
        }
        return result
    }

    /// Whether a dynamic setting in `layers` differs from its value in this configuration.
    package func isChanged(by layers: BrokerLayers) -> Bool {
        let held = SettingValues(self.layers)
        let holds = SettingValues(layers)
        return [layers.broker, layers.cluster].contains { changes in
            changes.keys.contains { name in
                // Where a listener has no value of its own, the general one holds, and not the default.
                BrokerSettings.afterListenerPrefix(name) == nil
                    ? held.text(name) != holds.text(name) : held.own(name) != holds.own(name)
            }
        }
    }
}
