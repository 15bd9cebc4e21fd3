/// The role whose keys the catalog hands to the readers of tables in a bucket (`strom.lake.reader.role`).
package struct ReaderRole: Sendable, Equatable {
    /// Amazon's ARN, or the name of Google's role.
    package let name: String
    /// The address of the token service; nil for the usual one of the store.
    package let endpoint: String?
    /// The address at which readers reach the bucket's server; nil for that of the broker.
    package let readersEndpoint: String?
    /// The bucket that has the tables.
    package let store: TierConfiguration

    /// Google adds no policy to a role, so only this one guarantees that a token cannot write.
    private static let googleViewer: String = "roles/storage.objectViewer"

    /// Reads the settings; nil if they name no role.
    init?(_ values: SettingValues, for store: TierConfiguration?) throws(SettingError) {
        let setting: String = "strom.lake.reader.role"
        name = trimmed(values.text(setting) ?? "")
        guard !name.isEmpty else { return nil }
        let noBucket: SettingError = .conflict(
            [setting], "\(setting) needs a bucket in strom.lake.store or strom.tier")
        guard let store else { throw noBucket }
        switch store.location {
        case .folder: throw noBucket
        case .bucket where !name.hasPrefix("arn:"):
            throw .badValue(setting, value: name, allowed: "arn:aws:iam::ACCOUNT:role/NAME")
        case .googleBucket where name != Self.googleViewer:
            throw .badValue(setting, value: name, allowed: "\(Self.googleViewer) for gs://")
        case .googleBucket where store.accessKey != nil:
            throw .conflict(
                [setting],
                "for gs://, \(setting) needs a service account, not strom.tier.access.key")
        default: break
        }
        self.store = store
        let text: (String) -> String? = { values.text($0).flatMap { $0.isEmpty ? nil : $0 } }
        endpoint = try TierConfiguration.address("strom.lake.reader.sts.endpoint", text)
        readersEndpoint = try TierConfiguration.address("strom.lake.reader.endpoint", text)
    }
}
