import ClusterMetadata
import Configuration
import KafkaMessages

/// How the controller keeps ``LeastInSync``.
extension Draft {
    /// Gives all brokers the value of this controller's settings.
    mutating func copyLeastInSync() {
        let own = LeastInSync(settingsOf: configuration)
        add(.config(ConfigRecord(.allBrokers, name: LeastInSync.name, value: "\(own.value)")))
        setNote(own.note)
    }

    /// Sets the value from this controller's settings, unless an administrator has set it.
    mutating func followLeastInSync() {
        guard let present = LeastInSync(in: image), present.origin != nil,
            present.differs(from: configuration)
        else { return }
        copyLeastInSync()
        noteChange(of: LeastInSync.name, for: .allBrokers)
    }

    /// Notes where the value comes from, when the cluster begins to keep that.
    ///
    /// Of an old cluster it is not known. Only the default counts as copied there, since it can only rise.
    mutating func adoptLeastInSync() {
        let own = LeastInSync(settingsOf: configuration)
        guard LeastInSync(in: image)?.value == own.value, own.value == 1 || image.brokers.isEmpty
        else { return }
        setNote(own.note)
    }

    /// Notes that an administrator has set or removed a config, if only to the value that it had.
    mutating func noteAdministered(_ name: String, of resource: ConfigResource) {
        if name == LeastInSync.name, resource == .allBrokers { setNote(nil) }
    }

    private mutating func setNote(_ note: String?) {
        guard image.clusterVersion >= 1 || note == nil,
            image.overrides(of: .cluster)[LeastInSync.noteName] != note
        else { return }
        add(.config(ConfigRecord(.cluster, name: LeastInSync.noteName, value: note)))
    }
}
