package import Syscalls

/// Where keys come from.
package indirect enum CredentialSource: Sendable {
    case given(Credentials)
    /// A profile in Amazon's files, which are read again when the server refuses the keys.
    case profile(AwsProfiles, String)
    /// A role that a signed token allows, such as that of a Kubernetes service account.
    case webIdentity(SecurityTokenService, tokenFile: String)
    /// A role that other credentials may take.
    case role(SecurityTokenService, CredentialSource)
    /// The role of the machine.
    case instance(InstanceMetadata)
    /// The role of the container.
    case container(ContainerCredentials)
    case process(CredentialProcess)
    /// A file of Google's that describes an account.
    case googleAccount(GoogleAccount)
    /// The service account of a machine or a pod in Google's cloud.
    case googleMetadata(GoogleMetadata)

    /// Whether keys are used beyond their expiry after a renewal has failed, or has given expired ones without an error.
    ///
    /// A token service that refuses a role is not down.
    func extendsKeys(after error: CloudError?) -> Bool {
        switch self {
        case .instance, .container: true
        case .webIdentity, .role: if case .refused = error { false } else { true }
        case .given, .profile, .process, .googleAccount, .googleMetadata: false
        }
    }

    /// Returns new keys.
    package func fetch(at now: Timestamp) throws(CloudError) -> Credentials {
        switch self {
        case .given(let credentials): return credentials
        case .profile(let profiles, let name):
            guard let credentials = profiles.read()[name]?.credentials else {
                throw .refused("the profile \(name) has no credentials any more")
            }
            return credentials
        case .webIdentity(let service, let path):
            return try service.credentials(forToken: try token(inFile: path))
        case .role(let service, let source):
            return try service.credentials(for: try source.fetch(at: now), at: now)
        case .instance(let metadata): return try metadata.credentials()
        case .container(let agent): return try agent.credentials()
        case .process(let program): return try program.credentials()
        case .googleAccount(let account): return try account.credentials(at: now)
        case .googleMetadata(let metadata): return try metadata.credentials(at: now)
        }
    }
}
