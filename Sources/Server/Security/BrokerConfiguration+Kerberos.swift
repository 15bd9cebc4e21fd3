import Configuration
import Kerberos
import Security
import Syscalls

extension BrokerConfiguration {
    /// Why Kerberos cannot work: the library or a key is missing.
    ///
    /// The check does not contact a KDC, so a node can start while the KDC is down.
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

    /// What is wrong with `krb5.conf`; the node starts all the same, since its other logins work.
    var kerberosWarning: String? {
        guard logins.values.contains(where: { $0.kerberos != nil || $0.own?.kerberos != nil }),
            (try? KerberosLibrary.load()) != nil, KerberosLibrary.defaultRealm.isEmpty
        else { return nil }
        let named: String? = Environment.value(of: "KRB5_CONFIG")
        let path: String = named ?? "/etc/krb5.conf"
        // The variable can name several files.
        let isReadable: Bool = path.split(whereSeparator: { $0 == ":" }).contains {
            (try? InputLimit.credentials.contents(of: String($0))) != nil
        }
        let cause: String =
            isReadable
            ? "\(path) gives no default realm: it needs default_realm under a line [libdefaults] "
                + "that is not indented and has no byte-order mark"
            : "there is no default realm, because the krb5.conf at \(path) cannot be read"
        guard logins.values.contains(where: { $0.kerberos?.rules.hasDefault == true }) else {
            return named == nil || isReadable ? nil : cause
        }
        return "\(cause). The rule DEFAULT of sasl.kerberos.principal.to.local.rules then lets "
            + "nobody log in"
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
    /// The user to which this listener maps the node's own Kerberos principal.
    var ownKerberosUser: Principal? {
        guard let name = own?.kerberos?.principal else { return nil }
        let realm = KerberosLibrary.defaultRealm
        let whole = name.utf8.contains(UInt8(ascii: "@")) ? name : "\(name)@\(realm)"
        return (try? kerberos?.rules.shortName(of: whole, defaultRealm: realm)).map {
            Principal(name: $0)
        }
    }
}
