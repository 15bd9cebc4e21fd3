package import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import LogEngine
package import Syscalls

extension Controller {
    /// Gives the cluster its ``MetadataImage/tierName``, unless it has one.
    package func nameTier(now: Timestamp) throws(ClusterError) -> Decision<String> {
        let check = try decide(now: now) { $0.image.migrationError(about: "Tiered storage") }
        if let validationError = check.value { throw .invalidConfig(validationError) }
        return try decide(now: now) { $0.nameTier() }
    }
}

extension Draft {

    mutating func nameTier() -> String {
        if let name = image.tierName { return name }
        let digits = UInt64.random(in: 1 << 44..<1 << 48, using: &random)
        let name = "\(image.clusterID).\(String(digits, radix: 16))"
        add(.config(ConfigRecord(.cluster, name: MetadataImage.tierNameKey, value: name)))
        return name
    }

    /// Sets a partition's tier pointer, and returns an error code if that fails.
    ///
    /// The caller has checked the epochs. They are a compare-and-set: only the leader that knows the present pointer can
    /// replace it.
    mutating func setTier(
        _ pointer: [UInt8], of index: Int32, in topic: TopicImage, from before: PartitionImage
    ) -> ErrorCode? {
        if image.tierVersion < SupportedFeature.newestTierVersion {
            let update = FeatureUpdate(
                SupportedFeature.tierVersion, to: SupportedFeature.newestTierVersion, .upgrade)
            guard unsupported(update) == nil else { return .unsupportedVersion }
            setLevel(of: update.feature, to: update.level)
        }
        var next = before
        next.tier = TierPointer(pointer)
        guard before.allowsTier(toEndAt: next.tier?.endOffset ?? .zero) else {
            return .invalidRequest
        }
        do throws(ClusterError) {
            try change(index, of: topic, from: before, to: next)
        } catch {
            return .operationNotAttempted
        }
        return nil
    }

}
