import ClusterMetadata
import KafkaMessages

/// How the controller keeps ``ClusterMinInSync``.
extension Draft {
    /// Gives all brokers the value of this controller's settings.
    mutating func copyMinInSync() {
        let own = ClusterMinInSync(settingsOf: configuration)
        add(.config(ConfigRecord(.allBrokers, name: ClusterMinInSync.name, value: "\(own.value)")))
        setNote(own.note)
    }

    /// Sets the value from this controller's settings, unless an administrator has set it.
    mutating func followMinInSync() {
        guard let present = ClusterMinInSync(in: image), present.origin != nil,
            present.differs(from: configuration)
        else { return }
        copyMinInSync()
        noteChange(of: ClusterMinInSync.name, for: .allBrokers)
    }

    /// Records the origin of the value when `strom.cluster.version` is first finalized.
    ///
    /// In an existing cluster the origin is unknown. There only the default of 1 counts as copied from the settings,
    /// because following the settings can only raise it.
    mutating func adoptMinInSync() {
        let own = ClusterMinInSync(settingsOf: configuration)
        guard ClusterMinInSync(in: image)?.value == own.value,
            own.value == 1 || image.brokers.isEmpty
        else { return }
        setNote(own.note)
    }

    /// Notes that an administrator has set or removed a config, if only to the value that it had.
    mutating func noteAdministered(_ name: String, of resource: ConfigResource) {
        if name == ClusterMinInSync.name, resource == .allBrokers { setNote(nil) }
    }

    private mutating func setNote(_ note: String?) {
        guard image.usesOwnRecords || note == nil,
            image.overrides(of: .cluster)[ClusterMinInSync.noteName] != note
        else { return }
        add(.config(ConfigRecord(.cluster, name: ClusterMinInSync.noteName, value: note)))
    }
}
