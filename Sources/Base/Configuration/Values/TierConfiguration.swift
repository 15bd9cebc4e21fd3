/// Where tiered storage keeps its objects, and how the broker gets there.
package struct TierConfiguration: Sendable, Equatable {
    /// The store that a URL names.
    package enum StoreLocation: Sendable, Equatable {
        case folder(String)
        /// The prefix has no slash at its ends, and may be empty.
        case bucket(String, prefix: String)
        /// A bucket of Google Cloud Storage.
        case googleBucket(String, prefix: String)
    }

    /// How the store encrypts new objects.
    package enum Encryption: String, Sendable {
        /// With keys of its own.
        case s3 = "sse-s3"
        /// With a key of the cloud's key management service.
        case kms = "sse-kms"
        /// In two layers, with keys of the cloud's key management service.
        case doubleKMS = "dsse-kms"
    }

    package let location: StoreLocation
    // This and the following properties are nil if unset; AWS variables and profile files may then supply them.
    package var endpoint: String?
    package var region: String?
    /// Whether the bucket is part of the path of a URL.
    package var usesPath: Bool?
    package var authorities: String?
    package var accessKey: String?
    package var secretKey: String?
    package var sessionToken: String?
    package var profile: String?
    package var metadataEndpoint: String?
    package var credentialsFile: String?
    package var encryption: Encryption?
    package var kmsKey: String?

    /// The place that `url` names; `setting` is the setting or flag that has it.
    package init(_ url: String, setting: String = "strom.tier") throws(SettingError) {
        guard let location = StoreLocation(url) else {
            throw .badValue(
                setting, value: url,
                allowed: "s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or file:///FOLDER")
        }
        self.location = location
    }

    /// Reads the settings of a command that uses the store itself; nil if `strom.tier` is not set.
    package init?(_ layers: BrokerLayers) throws(SettingError) {
        for (name, value) in layers.given where name.hasPrefix("strom.tier") {
            try BrokerSettings.row(name)?.check(value, of: name)
        }
        try self.init(SettingValues(layers))
    }

    /// Reads the settings for the store that `setting` names; nil if it names none.
    init?(_ values: SettingValues, at setting: String = "strom.tier") throws(SettingError) {
        func text(_ name: String) -> String? {
            values.text(name).flatMap { $0.isEmpty ? nil : $0 }
        }
        guard let url = text(setting) else { return nil }
        try self.init(url, setting: setting)
        endpoint = try Self.address("strom.tier.endpoint", text)
        region = text("strom.tier.region")
        usesPath = text("strom.tier.path.style").flatMap(boolean)
        authorities = text("strom.tier.ca.location")
        accessKey = text("strom.tier.access.key")
        secretKey = text("strom.tier.secret.key")
        sessionToken = text("strom.tier.session.token")
        profile = text("strom.tier.profile")
        metadataEndpoint = try Self.address("strom.tier.metadata.endpoint", text)
        guard (accessKey == nil) == (secretKey == nil) else {
            let names = ["strom.tier.access.key", "strom.tier.secret.key"]
            throw .conflict(names, "\(names[0]) and \(names[1]) must be set together")
        }
        credentialsFile = text("strom.tier.credentials.location")
        kmsKey = text("strom.tier.kms.key")
        encryption =
            text("strom.tier.encryption").flatMap(Encryption.init) ?? kmsKey.map { _ in .kms }
        try checkEncryption()
    }

    /// Refuses settings for encryption that would have no effect.
    private func checkEncryption() throws(SettingError) {
        guard let encryption else { return }
        let kind = "strom.tier.encryption"
        let key = "strom.tier.kms.key"
        let problem: String
        switch location {
        case .folder: problem = "\(kind) and \(key) need a bucket: a folder is not encrypted"
        case .bucket where encryption == .s3 && kmsKey != nil:
            problem = "\(key) cannot be used with \(kind)=sse-s3"
        case .googleBucket where encryption != .kms || kmsKey == nil:
            problem = "for gs://, \(kind) can only be sse-kms, and needs \(key)"
        case .googleBucket where accessKey != nil:
            problem = "for gs://, \(key) needs a service account, not strom.tier.access.key"
        case .bucket, .googleBucket: return
        }
        throw .conflict([kind, key], problem)
    }

    static func address(
        _ name: String, _ text: (String) -> String?
    ) throws(SettingError) -> String? {
        guard let value = text(name) else { return nil }
        guard let address = serverAddress(value) else {
            throw .badValue(
                name, value: value, allowed: "http:// or https:// with a host, and a port if needed"
            )
        }
        return address
    }

    /// The address of an HTTP server without a slash at its end; nil for other texts, also for one with a path.
    package static func serverAddress(_ text: String) -> String? {
        let text = text.last == "/" ? String(text.dropLast()) : text
        for scheme in ["http://", "https://"] where text.lowercased().hasPrefix(scheme) {
            let host = text.dropFirst(scheme.count)
            let isHost = !host.isEmpty && !host.contains { "/@?# ".contains($0) }
            return isHost ? scheme + host : nil
        }
        return nil
    }
}

extension TierConfiguration.StoreLocation {
    /// Reads `s3://BUCKET/PREFIX`, `gs://BUCKET/PREFIX` or `file:///FOLDER`.
    init?(_ url: String) {
        if url.hasPrefix("file:///"), url.count > 8 {
            self = .folder(String(url.dropFirst(7)))
        } else if url.hasPrefix("s3://") || url.hasPrefix("gs://") {
            let isGoogle = url.hasPrefix("gs://")
            let parts = url.dropFirst(5).split(
                separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
            let prefix =
                parts.count < 2 ? "" : parts[1].split(separator: "/").joined(separator: "/")
            let isBucket =
                3...(isGoogle ? 222 : 63) ~= parts[0].utf8.count
                && parts[0].utf8.allSatisfy { byte in
                    switch byte {
                    case UInt8(ascii: "a")...UInt8(ascii: "z"),
                        UInt8(ascii: "A")...UInt8(ascii: "Z"),
                        UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "."), UInt8(ascii: "-"),
                        UInt8(ascii: "_"):
                        true
                    default: false
                    }
                }
            // S3 allows 1,024 bytes for a key; see ObjectKey.maxBytes.
            guard isBucket, prefix.utf8.count <= 200 else { return nil }
            let name = String(parts[0])
            self = isGoogle ? .googleBucket(name, prefix: prefix) : .bucket(name, prefix: prefix)
        } else {
            return nil
        }
    }
}
