/// How a node keeps records and metadata in the object store instead of on disks.
package struct DisklessConfiguration: Sendable, Equatable {
    package static let defaultSetting: String = "log.diskless.enable"
    package static let metadataSetting: String = "strom.metadata.in.tier"
    package static let formerAddressSetting: String = "strom.metadata.former.address"

    /// Whether new topics are diskless unless they say otherwise.
    package var isDefault: Bool
    package var commitIntervalMs: Int64
    package var maxBufferBytes: Int
    package var isMetadataInTier: Bool
    package var formerAddress: String
    package var relayPorts: RelayPorts = RelayPorts()
    /// Why this node's object store cannot replace disks; the start finds that out.
    package var storeProblem: String?

    init(_ values: SettingValues) {
        isDefault = values.flag(Self.defaultSetting)
        commitIntervalMs = values.number("diskless.append.commit.interval.ms")
        maxBufferBytes = values.number("diskless.append.buffer.max.bytes")
        isMetadataInTier = values.flag(Self.metadataSetting)
        formerAddress = values.text(Self.formerAddressSetting) ?? ""
    }
}

extension BrokerConfiguration {
    /// Whether this node is the only voter, and keeps the metadata in the object store.
    package var archivesMetadata: Bool { diskless.isMetadataInTier && quorum.voters[nodeID] != nil }

    /// Refuses to do without disks if the store is unfit, or if an empty node could not know who it is.
    package func checkDiskless(namesNode: Bool) throws(SettingError) {
        guard diskless.isDefault || diskless.isMetadataInTier else { return }
        let name: String =
            diskless.isMetadataInTier
            ? DisklessConfiguration.metadataSetting : DisklessConfiguration.defaultSetting
        func require(_ isGiven: Bool, _ need: String) throws(SettingError) {
            if !isGiven { throw .conflict([name], "\(name)=true needs \(need)") }
        }
        try require(tier != nil, "an object store: strom.tier=s3://BUCKET/PREFIX")
        try require(
            diskless.storeProblem == nil, "another object store: \(diskless.storeProblem ?? "")")
        guard diskless.isMetadataInTier else { return }
        try require(
            clusterID != nil, "CLUSTER_ID, by which an empty node finds its cluster in the store")
        try require(namesNode, "node.id, so that an empty node returns as the same node")
        try require(
            quorum.voters.count == 1,
            "exactly one voter in controller.quorum.voters, because the store is that voter's disk")
    }
}
