import KafkaClient

/// A sentence for each thing that the new cluster lacks.
struct MirrorGaps {
    /// These fail `strom mirror finish`, and `--strict`.
    var losses: [String] = []
    /// What no run can or should change: the group has moved on.
    var doubts: [String] = []
    /// Whether a cluster could not be asked for a while, so that more may be missing than the sentences say.
    var isInterrupted: Bool = false

    /// Adds the gaps that `body` finds, or `failure` with the reason if a request fails.
    ///
    /// After an interruption it does nothing, since each further request would wait for its timeout.
    mutating func add(or failure: String, _ body: () throws(ClientError) -> MirrorGaps) {
        guard !isInterrupted else { return }
        do {
            add(try body())
        } catch {
            losses.append("\(failure): \(error.message)")
            isInterrupted = !error.isLasting
        }
    }

    mutating func add(_ other: MirrorGaps) {
        losses += other.losses
        doubts += other.doubts
        isInterrupted = isInterrupted || other.isInterrupted
    }
}

extension ClientError {
    /// Whether the cluster has refused the request, and will do so again.
    var isLasting: Bool {
        if case .notSupported = self { true } else { isAnswer && !isRetriable }
    }
}
