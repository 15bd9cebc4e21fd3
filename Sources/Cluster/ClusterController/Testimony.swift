import ClusterMetadata

/// What the controller and the brokers say of each other now, as far as it can be believed.
///
/// A node that accuses all other brokers is more likely cut off itself, so its report counts against it and against
/// nobody else. The report of a broker that the controller does not hear may be old, and does not count at all.
struct Testimony {
    /// The brokers that do not answer the controller.
    let silentToController: Set<Int32>
    private let reports: [Int32: PeerReport]

    /// `reports` are those of the unfenced brokers; `silent` are the brokers that do not answer the controller's probes.
    init(
        _ reports: [Int32: PeerReport], controller: Int32, silent: Set<Int32>,
        in image: MetadataImage
    ) {
        var reports: [Int32: PeerReport] = reports
        reports[controller, default: PeerReport()].silent = silent
        for (witness, report) in reports {
            let others: [Int32] = image.brokers.compactMap {
                $0 == witness || $1.isFenced ? nil : $0
            }
            guard others.count > 1, report.silent.isSuperset(of: others) else { continue }
            reports[witness]?.silent = [witness]
        }
        let unheard: Set<Int32> = reports[controller]?.silent.subtracting([controller]) ?? []
        silentToController = unheard
        self.reports = reports.filter { !unheard.contains($0.key) }
    }

    /// How many nodes find a broker silent.
    func witnesses(ofSilent id: Int32) -> Int { reports.values.count { $0.silent.contains(id) } }

    /// How many leaders find a broker slow.
    func witnesses(ofSlow id: Int32) -> Int { reports.values.count { $0.slow.contains(id) } }
}
