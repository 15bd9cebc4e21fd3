/// The broker's settings for topics that are tables (`strom.lake.*`).
package struct LakeConfiguration: Sendable, Equatable {
    /// The store of `strom.lake.store`, reached as the settings `strom.tier.*` say; nil if that is not set.
    package var store: TierConfiguration?
    /// The external catalog for new tables; nil if they are committed only by their pointer in the metadata log.
    package var catalog: CatalogConfiguration?
    /// The role with which the catalog gets keys for the readers of a bucket; nil if it gets none.
    package var readerRole: ReaderRole?
    /// Whether a reader's keys may last longer than the identity provider's token that got them.
    package var keysOutlastToken: Bool = true

    package init() {}

    init(_ values: SettingValues) throws(SettingError) {
        let name = "strom.lake.store"
        store = try TierConfiguration(values, at: name)
        if let url = values.text(name), url.contains(where: { "?#".contains($0) }) {
            throw .badValue(
                name, value: url, allowed: "a URL without ? and #, at which readers cut it")
        }
        catalog = try CatalogConfiguration(values)
        let tier: TierConfiguration? = try TierConfiguration(values)
        readerRole = try ReaderRole(values, for: store ?? tier)
        keysOutlastToken =
            values.text("strom.lake.reader.keys.outlast.token").flatMap(boolean) ?? true
    }
}

extension BrokerConfiguration {
    /// Whether tables lie where all brokers reach them, and not in the data directory.
    package var hasSharedLake: Bool { lake.store != nil || tier != nil }
}
