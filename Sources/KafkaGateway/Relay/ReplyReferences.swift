import Bytes
import KafkaMessages
import LogEngine
import LogTier
import Relaying
import Syscalls

/// Describes a reply for a relay, with references to the object store in the place of its records.
///
/// The newest records are in the write-ahead log already. The others are missing, and need a relay object.
struct ReplyReferences {
    let reply: Reply
    /// The slices that were not found, in their order.
    private(set) var missing: [FileSlice] = []
    /// What a relay object gets for each of them.
    private(set) var uploaded: [FileSlice] = []
    /// For each slice, its ranges in the write-ahead log; nil if it is missing.
    private var found: [[(object: WalLocations.Object, range: Range<Int>)]?] = []

    /// A relay downloads whole objects, so a few bytes in each of many are cheaper in a relay object.
    private static let maxObjectBytes: Int = 32 << 20

    /// Without `places`, all slices are missing; `readAhead` has longer slices that begin like some of the reply.
    init(_ reply: Reply, in places: WalLocations?, readAhead: [FileSlice], at now: Instant) {
        self.reply = reply
        var sizes: [String: Int] = [:]
        for slice in reply.slices {
            let ranges = places?.find(slice, at: now)
            let more: [String: Int] = sizes.merging(
                (ranges ?? []).map { ($0.object.key, $0.object.range.count) }
            ) { $1 }
            let fits: Bool =
                more.count <= FrameReading.maxWalObjects
                && (more.count == 1 || more.values.reduce(0, +) <= Self.maxObjectBytes)
            found.append(fits ? ranges : nil)
            if fits, ranges != nil { sizes = more } else { missing.append(slice) }
        }
        uploaded = missing.map { slice in
            readAhead.first {
                $0.file === slice.file && $0.offset == slice.offset && $0.count > slice.count
            } ?? slice
        }
    }

    var missingBytes: Int { missing.reduce(0) { $0 + $1.count } }
    var uploadedBytes: Int { uploaded.reduce(0) { $0 + $1.count } }

    /// Returns the pieces of the reply; without a relay object, the missing slices are spliced in as plain bytes.
    func frame(withMissingAt relayObject: RelayObjectWriter.ContentLocation?) -> RelayedFrame {
        var frame: RelayedFrame = RelayedFrame()
        var position: Int = 0
        var start: Int = relayObject?.start ?? 0
        var rest: ArraySlice<FileSlice> = uploaded[...]
        for (splice, ranges) in zip(reply.splices, found) {
            frame.append(plain: .bytes(reply.bytes.array(in: position..<splice.position)))
            position = splice.position
            if let ranges {
                for (object, range) in ranges {
                    frame.append(
                        range, of: StoreExtent(object.key, object.range, checksum: object.checksum))
                }
            } else if let relayObject {
                frame.append(start..<start + splice.byteCount, of: relayObject.extent)
                start += rest.removeFirst().count
            } else {
                frame.append(plain: .spliced(byteCount: splice.byteCount))
            }
        }
        frame.append(plain: .bytes(reply.bytes.array(in: position..<reply.bytes.count)))
        return frame
    }
}
