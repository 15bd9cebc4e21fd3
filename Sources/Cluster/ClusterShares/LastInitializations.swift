/// The newest initializations of a share partition by its group's coordinator and by its leader.
///
/// A call that has timed out can still arrive after its caller has gone on. Epochs fence the calls of earlier callers, and
/// within an epoch the ``ShareStateCall/sequence`` tells which call is older. This is not stored, since a request reaches only
/// the process that it was sent to.
struct LastInitializations {
    private typealias Stamp = (epoch: Int32, sequence: Int64)

    private var byGroup: Stamp = (-1, -1)
    private var byLeader: Stamp = (-1, -1)

    /// Whether a call would replace or delete the state although its caller has initialized that since, or with this very call.
    func supersede(_ call: ShareStateCall) -> Bool {
        guard call.kind == .initialize || call.kind == .delete, call.sequence != -1 else {
            return false
        }
        let (last, epoch): (Stamp, Int32) =
            call.rewindEpoch == -1 ? (byGroup, call.coordinatorEpoch) : (byLeader, call.rewindEpoch)
        return epoch != -1 && epoch == last.epoch && call.sequence <= last.sequence
    }

    /// Notes an initialization, also one that has left the state as it was.
    mutating func note(_ call: ShareStateCall) {
        guard !supersede(call) else { return }
        if call.rewindEpoch == -1 {
            byGroup = (call.coordinatorEpoch, call.sequence)
        } else if call.rewindEpoch >= byLeader.epoch {
            byLeader = (call.rewindEpoch, call.sequence)
        }
    }
}
