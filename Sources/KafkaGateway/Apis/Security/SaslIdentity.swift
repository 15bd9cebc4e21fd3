import Security
import Syscalls

/// Who has logged in.
struct SaslIdentity {
    let mechanism: SaslMechanism
    let principal: Principal
    /// When the client's credentials end; nil for never.
    var end: Timestamp?
    /// Whether they are a delegation token.
    var usesToken = false
    /// What the metadata had of the client's password; nil if something else has let it in.
    var credential: ScramCredential?
}
