import Security

extension SaslConfiguration {
    /// How a listener that offers GSSAPI checks tickets.
    static func kerberosService(of listener: ListenerEndpoint, _ values: SettingValues)
        throws(SettingError) -> KerberosService
    {
        guard let login = try kerberosCredentials(of: listener, values),
            case .keytab(let path) = login.keys
        else {
            let key = loginKey(.gssapi, of: listener.name)
            throw .conflict(
                [key, "sasl.enabled.mechanisms"],
                "sasl.enabled.mechanisms has GSSAPI, but \(key) names no keytab. It takes: \(SaslMechanism.gssapi.loginModule) "
                    + "required useKeyTab=true keyTab=\"FILE\" principal=\"kafka/HOST@REALM\";")
        }
        let settings = MechanismSettings(.gssapi, of: listener.name, values)
        let key = "sasl.kerberos.principal.to.local.rules"
        do throws(KerberosError) {
            let rules = try KerberosRules(listItems(settings[key] ?? ""))
            return KerberosService(principal: login.principal, keytab: path, rules: rules)
        } catch {
            let place = settings.name(of: key)
            throw .conflict([place], "\(place) is not valid: \(error.reason)")
        }
    }

    /// What the listener's login module for GSSAPI says; nil if it has none.
    static func kerberosCredentials(of listener: ListenerEndpoint, _ values: SettingValues)
        throws(SettingError) -> KerberosCredentials?
    {
        guard let entry = try login(by: .gssapi, of: listener, values) else { return nil }
        let settings = MechanismSettings(.gssapi, of: listener.name, values)
        do throws(KerberosError) {
            return try KerberosCredentials(
                options: entry.options, service: settings["sasl.kerberos.service.name"])
        } catch {
            let key = loginKey(.gssapi, of: listener.name)
            throw .conflict([key], "\(key) \(error.reason)")
        }
    }
}
