import ClusterMetadata
import Configuration
import Security

/// The passwords that a user had at login; permissions that outlive a request last only while these are unchanged.
///
/// Vended credentials for a table's files are such a case. They must outlast a short-lived token, but not their user.
struct UserPasswords: Sendable {
    private let principal: Principal
    private let wasRequired: Bool
    private let plain: [String]
    private let scram: [ScramCredential]

    init(of principal: Principal, by rules: AuthenticationRules, in image: MetadataImage) {
        let listeners = rules.methods.compactMap(\.sasl)
        self.principal = principal
        wasRequired = rules.isRequired
        plain = listeners.compactMap { $0.passwords[principal.name] }
        scram = listeners.flatMap(\.mechanisms).compactMap {
            image.credential(of: principal.name, $0)
        }
    }

    /// Whether the user still has all of these passwords, and authentication has not become required since the login.
    func hold(by rules: AuthenticationRules, in image: MetadataImage) -> Bool {
        let present = UserPasswords(of: principal, by: rules, in: image)
        return plain.allSatisfy(present.plain.contains) && scram.allSatisfy(present.scram.contains)
            && (wasRequired || !rules.isRequired)
    }
}
