import Configuration
import HttpClient

/// Asks the store to encrypt new objects.
///
/// Readers send nothing: the store knows the key of each object.
struct ServerEncryption: Sendable {
    /// Sent with the request that creates an object.
    private(set) var headers: [(name: String, value: String)] = []
    /// The value that S3 repeats in its replies.
    private var algorithm: String?

    private static let header = "x-amz-server-side-encryption"

    /// Requests no encryption, so the bucket's default applies.
    init() {}

    init(_ configuration: TierConfiguration) {
        guard let encryption = configuration.encryption else { return }
        var keyHeader = "x-goog-encryption-kms-key-name"
        if case .bucket = configuration.location {
            let algorithm =
                switch encryption {
                case .s3: "AES256"
                case .kms: "aws:kms"
                case .doubleKMS: "aws:kms:dsse"
                }
            self.algorithm = algorithm
            headers = [(name: Self.header, value: algorithm)]
            keyHeader = "\(Self.header)-aws-kms-key-id"
        }
        if let key = configuration.kmsKey { headers.append((name: keyHeader, value: key)) }
    }

    /// Throws unless one of the replies confirms the encryption: other servers than Amazon's may ignore the request.
    func check(_ replies: HttpReply...) throws(ObjectStoreError) {
        guard let algorithm, !replies.contains(where: { $0.header(Self.header) == algorithm })
        else { return }
        throw .refused(
            "the server does not confirm the encryption \(algorithm), which strom.tier.encryption "
                + "or strom.tier.kms.key asks for")
    }
}
