import KafkaProtocol

/// Whether a broker's metadata is old because its disk does not store the metadata log.
///
/// Such a broker cannot learn who leads in its place, so it must answer no client (``PauseDetector/isWithdrawn``).
struct MetadataLag: Sendable {
    /// The last record of the image in force.
    private(set) var offset = Offset(rawValue: -1)
    /// The last record that the controller had committed while the disk here was stuck.
    private var missed = Offset(rawValue: -1)
    /// Whether the disk has refused records for a whole session, so that the broker asks to be fenced.
    var wantsFence = false

    var isWithdrawn: Bool { wantsFence || offset < missed }

    mutating func note(applied offset: Offset) { self.offset = offset }

    /// Notes how far the controller is, while the disk is stuck.
    mutating func note(committed offset: Offset) { missed = max(missed, offset) }
}
