import KafkaProtocol
import Syscalls

/// Whether a broker's metadata is old because a disk does not store the metadata log, or blocks its replicas.
///
/// Such a broker cannot learn who leads in its place, so it must answer no client (``LeadershipDoubt/isWithdrawn``).
struct MetadataLag: Sendable {
    /// The last record of the image in force.
    private(set) var offset = Offset(rawValue: -1)
    /// The last record that the controller had committed while the disk here was stuck.
    private var missed = Offset(rawValue: -1)
    /// Whether the disk has refused records for a whole session, so that the broker asks to be fenced.
    var wantsFence = false

    /// A record that the controller had committed while another directory hung, and when that was heard.
    private var awaited: (offset: Offset, since: Instant)?

    /// A broker whose replicas are not blocked applies a record well within this time.
    private static let maxApplyingMs: Int64 = 2000

    var isWithdrawn: Bool { wantsFence || offset < missed }

    mutating func note(applied offset: Offset) { self.offset = offset }

    /// Notes how far the controller is, while the disk is stuck.
    mutating func note(committed offset: Offset) { missed = max(missed, offset) }

    /// Notes how far the controller is, while a directory without the metadata log hangs.
    ///
    /// A write that blocks there keeps its replica's lock, and no image that changes the replica can take effect.
    mutating func note(committed offset: Offset, besideHangingDirectoryAt now: Instant) {
        guard let awaited, self.offset < awaited.offset else {
            awaited = (offset, now)
            return
        }
        if now.milliseconds(since: awaited.since) >= Self.maxApplyingMs {
            note(committed: awaited.offset)
        }
    }
}
