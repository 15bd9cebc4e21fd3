import KafkaClient

/// A sentence for each thing that the groups of the new cluster lack.
struct MirrorGaps {
    /// These fail `strom mirror finish`, and `--strict`.
    var losses: [String] = []
    /// What no run can or should change: the group has moved on.
    var doubts: [String] = []

    /// Adds the gaps that `body` finds, or `failure` with the reason if a request fails.
    mutating func add(or failure: String, _ body: () throws(ClientError) -> MirrorGaps) {
        do {
            let found: MirrorGaps = try body()
            losses += found.losses
            doubts += found.doubts
        } catch {
            losses.append("\(failure): \(error.message)")
        }
    }
}
