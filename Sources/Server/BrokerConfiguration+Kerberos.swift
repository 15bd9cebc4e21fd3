import Configuration
import Kerberos
import Security

extension BrokerConfiguration {
    /// Why Kerberos cannot work: the library or a key is missing.
    ///
    /// It asks no KDC, so a node starts while that is away.
    var kerberosProblem: SettingError? {
        for listener in logins.keys.sorted() {
            do throws(KerberosError) {
                if logins[listener]?.own?.kerberos != nil { try KerberosLibrary.load() }
                if let service = logins[listener]?.kerberos { _ = try KerberosServer(service) }
            } catch {
                return .conflict(
                    [SaslConfiguration.loginKey(.gssapi, of: listener)],
                    "the listener \(listener) cannot use Kerberos: \(error.reason)")
            }
        }
        return nil
    }
}

extension SaslConfiguration {
    /// The user that this listener makes of the node's own Kerberos principal.
    var ownKerberosUser: Principal? {
        guard let name = own?.kerberos?.principal else { return nil }
        let realm = KerberosLibrary.defaultRealm
        let whole = name.utf8.contains(UInt8(ascii: "@")) ? name : "\(name)@\(realm)"
        return (try? kerberos?.rules.shortName(of: whole, defaultRealm: realm)).map {
            Principal(name: $0)
        }
    }
}
