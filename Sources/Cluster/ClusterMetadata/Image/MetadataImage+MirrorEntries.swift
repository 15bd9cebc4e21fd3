extension MetadataImage {
    /// The entries that `strom mirror` has stored in this cluster, by key.
    package var mirrorEntries: [String: String] {
        configs.keys.reduce(into: [:]) { entries, resource in
            guard resource.kind == .mirror else { return }
            entries[resource.name] = storedOverrides(of: resource)[ConfigResource.mirrorValue]
        }
    }
}
