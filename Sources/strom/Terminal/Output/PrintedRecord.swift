import Bytes
import Encoding
import KafkaClient
import KafkaProtocol
import SchemaFormats

/// A record as it is printed.
struct PrintedRecord {
    let topic: String
    let partition: Int32
    let place: RecordPlace
    let key: [UInt8]?
    let value: [UInt8]?
    let headers: [(name: String, value: [UInt8]?)]
    /// The parts that are printed as JSON in the place of their bytes.
    var decoded: [RecordPart: DecodedPart] = [:]

    init(
        topic: String, partition: Int32, place: RecordPlace, key: [UInt8]?, value: [UInt8]?,
        headers: [(name: String, value: [UInt8]?)]
    ) {
        self.topic = topic
        self.partition = partition
        self.place = place
        self.key = key
        self.value = value
        self.headers = headers
    }

    init(_ record: borrowing Record, at place: RecordPlace, of topic: String, _ partition: Int32) {
        self.topic = topic
        self.partition = partition
        self.place = place
        key = record.key?.array
        value = record.value?.array
        var headers: [(name: String, value: [UInt8]?)] = []
        record.forEachHeader { header in
            headers.append(
                (String(decoding: header.name.array, as: UTF8.self), header.value?.array))
        }
        self.headers = headers
    }

    /// The bytes that the broker has.
    func stored(_ part: RecordPart) -> [UInt8]? { part == .key ? key : value }

    /// The bytes that are printed.
    func shown(_ part: RecordPart) -> [UInt8]? {
        decoded[part].map { Array($0.text.utf8) } ?? stored(part)
    }

    /// Keys and values that are not UTF-8 are printed as base64, as `key64` and `value64`.
    ///
    /// ``ProducedRecord`` reads it again.
    var json: JSON {
        var members: [(String, JSON)] = [
            ("topic", .string(topic)), ("partition", JSON(partition)),
            ("offset", JSON(place.offset.rawValue)), ("timestamp", JSON(place.timestamp)),
        ]
        for part in RecordPart.allCases {
            members +=
                decoded[part]?.members(for: part) ?? [Self.member(part.rawValue, stored(part))]
        }
        let listed = headers.map { header in
            JSON.object([("name", .string(header.name)), Self.member("value", header.value)])
        }
        return .object(members + [("headers", .array(listed))])
    }

    private static func member(_ name: String, _ bytes: [UInt8]?) -> (String, JSON) {
        guard let bytes else { return (name, .null) }
        guard let text = String(validating: bytes, as: UTF8.self) else {
            return (name + "64", .string(Base64.text(bytes)))
        }
        return (name, .string(text))
    }
}
