package import ClusterMetadata
import Configuration
import KafkaMessages
package import Syscalls

extension Controller {
    /// Gives the cluster its ``MetadataImage/tierName``, unless it has one.
    package func nameTier(now: Timestamp) throws(ClusterError) -> Decision<String> {
        try decide(now: now) { $0.nameTier() }
    }
}

extension Draft {
    /// Names the cluster before the first topic is tiered.
    mutating func nameTier(before setting: String, is value: String?) {
        if setting == "remote.storage.enable", value?.lowercased() == "true" { _ = nameTier() }
    }

    fileprivate mutating func nameTier() -> String {
        if let name = image.tierName { return name }
        let digits = UInt64.random(in: 1 << 44..<1 << 48, using: &random)
        let name = "\(image.clusterID).\(String(digits, radix: 16))"
        add(.config(ConfigRecord(.cluster, name: MetadataImage.tierNameKey, value: name)))
        return name
    }

    /// Coordinators load their topics from the disk.
    func checkTiering(_ values: [String: String], of topic: String) throws(SettingError) {
        guard TopicName.isInternal(topic), TopicConfiguration(overrides: values).remoteStorageEnable
        else { return }
        throw .conflict(["remote.storage.enable"], "the internal topic \(topic) cannot be tiered")
    }
}
