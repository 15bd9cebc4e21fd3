import Encoding
import Iceberg

extension DeleteFile {
    private static let z85: [UInt8] = Array(
        "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#".utf8
    )

    /// The deletion vector descriptor of Delta's `add` and `remove` actions: the id in Z85, and the blob's offset and size.
    var descriptor: (String, JSON) {
        let digits: [Int] = id.compactMap { $0.hexDigitValue }
        var text: [UInt8] = []
        for start in stride(from: 0, to: digits.count, by: 8) {
            let word = digits[start...].prefix(8).reduce(0) { $0 << 4 | $1 }
            for power in [52_200_625, 614_125, 7225, 85, 1] {
                text.append(Self.z85[word / power % 85])
            }
        }
        let members: [(String, JSON)] = [
            ("storageType", "u"),
            ("pathOrInlineDv", .string(String(decoding: text, as: UTF8.self))),
            ("offset", .int(1)), ("sizeInBytes", JSON(bitmapByteCount)),
            ("cardinality", .int(entry.rowCount)),
        ]
        return ("deletionVector", .object(members))
    }
}
