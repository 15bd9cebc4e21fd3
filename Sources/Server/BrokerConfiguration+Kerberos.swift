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

    /// Why changed settings would keep the other nodes out of a listener, if their principals are like this node's.
    func kerberosLockout(at listener: String, after started: BrokerConfiguration) -> String? {
        guard let old = started.logins[listener]?.ownKerberosUser, let login = logins[listener],
            let principal = login.own?.kerberos?.principal, !principal.isEmpty
        else { return nil }
        let front = "nodes such as \(principal) would be locked out of the listener \(listener): "
        guard let new = login.ownKerberosUser else {
            return front + "sasl.kerberos.principal.to.local.rules gives them no name"
        }
        guard let users = authorization?.superUsers, users.contains(ExactName(old.description)),
            !users.contains(ExactName(new.description))
        else { return nil }
        return front + "super.users lacks \(new.description)"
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
