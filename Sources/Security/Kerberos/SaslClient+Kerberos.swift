package import Security

extension SaslClient {
    /// Begins a login by GSSAPI at a host (RFC 4752).
    ///
    /// This call may block on a KDC and on DNS. The later steps do not block.
    package static func kerberos(_ login: KerberosCredentials, at host: String)
        throws(KerberosError)
        -> SaslClient
    {
        let context = try KerberosContext()
        let confirm: KerberosStep = { proof throws(KerberosError) in try context.confirm(proof) }
        let choose: KerberosStep = { offer throws(KerberosError) in
            try context.checkNoLayer(offer)
            return try context.noLayer()
        }
        return SaslClient(ticket: try context.initiate(login, at: host), then: [confirm, choose])
    }
}
