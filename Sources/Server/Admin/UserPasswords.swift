import ClusterMetadata
import Configuration
import Security

/// The passwords that a user had at a login, which bound the rights that outlive a request.
///
/// The keys for a table's files have such rights. They must outlast a short token, but not their user.
struct UserPasswords: Sendable {
    private let principal: Principal
    private let wasRequired: Bool
    private let plain: [String]
    private let scram: [ScramCredential]

    init(of principal: Principal, by rules: LoginRules, in image: MetadataImage) {
        let listeners = rules.methods.compactMap(\.sasl)
        self.principal = principal
        wasRequired = rules.isRequired
        plain = listeners.compactMap { $0.passwords[principal.name] }
        scram = listeners.flatMap(\.mechanisms).compactMap {
            image.credential(of: principal.name, $0)
        }
    }

    /// Whether the user still has all of them, and has logged in if that is required.
    func hold(by rules: LoginRules, in image: MetadataImage) -> Bool {
        let present = UserPasswords(of: principal, by: rules, in: image)
        return plain.allSatisfy(present.plain.contains) && scram.allSatisfy(present.scram.contains)
            && (wasRequired || !rules.isRequired)
    }
}
