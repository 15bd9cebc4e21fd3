import COpenSSL
package import Security

extension TLSContext {
    /// Whom a listener with these settings takes the owner of its own certificate for; nil if no rule applies.
    package var ownPrincipal: Principal? {
        var subject = [UInt8](repeating: 0, count: unsafe tls_own_subject(pointer, nil, 0))
        unsafe _ = tls_own_subject(pointer, &subject, subject.count)
        return DistinguishedName(der: subject).flatMap { principals.name(for: $0.description) }
            .map { Principal(name: $0) }
    }
}
