import Bytes
import KafkaMessages
import LogEngine
import LogTier
import Relaying

/// Describes a reply for a relay, with references to the object store in the place of its records.
///
/// The newest records are in the write-ahead log already. The others are missing, and need a relay object.
struct ReplyReferences {
    let reply: Reply
    /// The slices that were not found, in their order.
    private(set) var missing: [FileSlice] = []
    /// For each slice, its ranges in the write-ahead log; nil if it is missing.
    private var found: [[(object: WalLocations.Object, range: Range<Int>)]?] = []

    /// A relay downloads whole objects, so a few bytes in each of many are cheaper in a relay object.
    private static let maxObjectBytes: Int = 32 << 20

    /// Without `places`, all slices are missing.
    init(_ reply: Reply, in places: WalLocations?) {
        self.reply = reply
        var sizes: [String: Int] = [:]
        for slice in reply.slices {
            let ranges = places?.find(slice)
            let more: [String: Int] = sizes.merging(
                (ranges ?? []).map { ($0.object.key, $0.object.byteCount) }
            ) { $1 }
            let fits: Bool =
                more.count <= FrameReading.maxWalObjects
                && (more.count == 1 || more.values.reduce(0, +) <= Self.maxObjectBytes)
            found.append(fits ? ranges : nil)
            if fits, ranges != nil { sizes = more } else { missing.append(slice) }
        }
    }

    var missingBytes: Int { missing.reduce(0) { $0 + $1.count } }

    /// Returns the pieces of the reply; without a relay object, the missing slices are spliced in as plain bytes.
    func frame(withMissingAt relayObject: RelayObjectWriter.ContentLocation?) -> RelayedFrame {
        var frame: RelayedFrame = RelayedFrame()
        var position: Int = 0
        var start: Int = relayObject?.start ?? 0
        for (splice, ranges) in zip(reply.splices, found) {
            frame.append(plain: .bytes(reply.bytes.array(in: position..<splice.position)))
            position = splice.position
            if let ranges {
                for (object, range) in ranges {
                    let whole: Range<Int> = 0..<object.byteCount
                    frame.append(
                        range, of: StoreExtent(object.key, whole, checksum: object.checksum))
                }
            } else if let relayObject {
                frame.append(start..<start + splice.byteCount, of: relayObject.extent)
                start += splice.byteCount
            } else {
                frame.append(plain: .spliced(byteCount: splice.byteCount))
            }
        }
        frame.append(plain: .bytes(reply.bytes.array(in: position..<reply.bytes.count)))
        return frame
    }
}
