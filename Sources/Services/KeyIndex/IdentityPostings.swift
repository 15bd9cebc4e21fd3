import Bytes
import KafkaProtocol
import ServiceMessages

/// Says which keys with a schema have a posting for their identity.
///
/// A posting leads from an identity to the encodings of a key, and doubles the cost of a record. Most topics have keys of one
/// schema with one encoding for each value, and a lookup brings that encoding along. So these keys get no postings, until a key
/// of another schema comes or a lookup lacks the encoding. A reindexing then writes them.
struct IdentityPostings: Equatable {
    /// The frame of the keys without postings; empty if there are none.
    private(set) var omittedFrame: [UInt8] = []
    /// Whether all keys get postings from now on.
    var areRequired: Bool = false

    init() {}

    init(_ reader: inout ByteReader) {
        areRequired = reader.readBool()
        let count: Int = Int(reader.read(UInt8.self))
        omittedFrame = reader.readBytes(count).array
    }

    var bytes: [UInt8] { [areRequired ? 1 : 0, UInt8(omittedFrame.count)] + omittedFrame }

    /// Notes the encoding of a key with a schema, and returns whether it gets no posting.
    mutating func omits(_ encoding: KeyLayout.KeyEncoding) -> Bool {
        guard !areRequired, case .framed(let frame) = encoding,
            omittedFrame.isEmpty || frame == omittedFrame
        else {
            areRequired = true
            return false
        }
        omittedFrame = frame
        return true
    }

    /// Returns whether a reindexing must write the omitted postings, and counts on that.
    mutating func beginRestoring() -> Bool {
        areRequired && !exchange(&omittedFrame, with: []).isEmpty
    }
}
