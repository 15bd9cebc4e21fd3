/// Decides which scans run, so that those of one user do not make the others wait.
///
/// Scans use a whole core each, so only a few run at a time. A user who has none running may always start one.
struct ScanTurns<Work> {
    /// The user of each running scan.
    private var running: [String] = []
    private var waiting: [(user: String, work: Work)] = []

    private static var sharedTurns: Int { 4 }

    mutating func add(_ work: Work, of user: String) { waiting.append((user, work)) }

    mutating func end(of user: String) {
        if let index = running.firstIndex(of: user) { running.remove(at: index) }
    }

    /// Returns a scan that may start, which counts as running until ``end(of:)``.
    ///
    /// The user with the fewest running scans goes first, and among equals the scan that has waited longest.
    mutating func next() -> Work? {
        let loads = waiting.map { scan in running.count { $0 == scan.user } }
        guard let least = loads.min(), least == 0 || running.count < Self.sharedTurns,
            let index = loads.firstIndex(of: least)
        else { return nil }
        running.append(waiting[index].user)
        return waiting.remove(at: index).work
    }
}
