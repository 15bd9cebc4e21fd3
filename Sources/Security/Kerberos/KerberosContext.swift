import CKerberos
package import Security

/// The system's Kerberos library, which is loaded at its first use.
package enum KerberosLibrary {
    /// The default realm of `krb5.conf`; empty if there is none.
    package static let defaultRealm: String = unsafe String(cString: kerberos_default_realm())

    /// Reads this file for `krb5.conf`, unless `KRB5_CONFIG` names one; call it before threads start.
    package static func configure(from path: String) { unsafe kerberos_configure(path) }

    /// Throws if the library is missing.
    package static func load() throws(KerberosError) { _ = try KerberosContext() }
}

/// One side of one login.
///
/// It is safe to send, because it belongs to one login, whose steps run one after the other.
@safe final class KerberosContext: @unchecked Sendable {
    private let pointer: OpaquePointer

    init() throws(KerberosError) {
        var problem: UnsafePointer<CChar>? = nil
        guard let pointer = unsafe kerberos_new(&problem) else {
            throw KerberosError(unsafe problem.map { unsafe String(cString: $0) } ?? "")
        }
        unsafe self.pointer = pointer
    }

    deinit {
        unsafe kerberos_free(pointer)
    }

    func serve(as principal: String, keytab: String) throws(KerberosError) {
        _ = try output(unsafe kerberos_serve(pointer, principal, "FILE:\(keytab)"))
    }

    /// Returns the server's proof, which is empty if the client wants none, and the client's principal.
    func accept(_ token: [UInt8]) throws(KerberosError) -> (proof: [UInt8], client: String) {
        let proof = try output(unsafe kerberos_accept(pointer, token, token.count))
        let name = try output(unsafe kerberos_client(pointer))
        guard let client = String(validating: name, as: UTF8.self) else {
            throw KerberosError("the client's principal is not in UTF-8")
        }
        return (proof, client)
    }

    /// Returns a client's first token; it may wait for a KDC.
    func initiate(_ login: KerberosCredentials, at host: String) throws(KerberosError) -> [UInt8] {
        let principal = login.principal
        let target = "\(login.service)@\(host)"
        switch login.keys {
        case .keytab(let path):
            let cache = "MEMORY:own \(principal) \(path)"
            return try output(
                unsafe kerberos_initiate(pointer, principal, "FILE:\(path)", cache, target))
        case .ticketCache(let cache):
            return try output(unsafe kerberos_initiate(pointer, principal, "", cache, target))
        case .sent(let keytab):
            return try output(
                unsafe kerberos_initiate_with(pointer, principal, keytab, keytab.count, target))
        }
    }

    func confirm(_ proof: [UInt8]) throws(KerberosError) -> [UInt8] {
        try output(unsafe kerberos_confirm(pointer, proof, proof.count))
    }

    /// The signed message that offers or chooses no security layer, as Kafka has none (RFC 4752, section 3.3).
    func noLayer() throws(KerberosError) -> [UInt8] {
        let message: [UInt8] = [1, 0, 0, 0]
        return try output(unsafe kerberos_wrap(pointer, message, message.count))
    }

    /// Checks that the peer's signed message allows a session without a security layer.
    ///
    /// As in Kafka, a name that follows it is ignored: the ticket says who the client is.
    func checkNoLayer(_ token: [UInt8]) throws(KerberosError) {
        let message = try output(unsafe kerberos_unwrap(pointer, token, token.count))
        guard message.count >= 4, message[0] & 1 == 1 else {
            throw KerberosError("the other side requires a security layer of SASL")
        }
    }

    private func output(_ succeeded: CInt) throws(KerberosError) -> [UInt8] {
        var count = 0
        let start = unsafe kerberos_output(pointer, &count)
        let bytes = unsafe Array(UnsafeBufferPointer(start: start, count: count))
        // A reason may quote names from a token.
        guard succeeded != 0 else {
            throw KerberosError(String(decoding: bytes.prefix(500), as: UTF8.self))
        }
        return bytes
    }
}
