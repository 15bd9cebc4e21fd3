package import Encoding
package import KafkaClient
package import KafkaProtocol
package import SchemaFormats

/// A record as it is printed.
package struct PrintedRecord {
    package let topic: String
    package let partition: Int32
    package let place: RecordPosition
    package let key: [UInt8]?
    package let value: [UInt8]?
    package let headers: [(name: String, value: [UInt8]?)]
    /// The parts that are printed as JSON in the place of their bytes.
    package var decoded: [RecordPart: DecodedPart] = [:]
    /// The listed fields, as one line of JSON.
    package var fields: String?
    /// How often a share group has handed it out, this time included.
    package var deliveryCount: Int16?

    package init(
        topic: String, partition: Int32, place: RecordPosition, key: [UInt8]?, value: [UInt8]?,
        headers: [(name: String, value: [UInt8]?)]
    ) {
        self.topic = topic
        self.partition = partition
        self.place = place
        self.key = key
        self.value = value
        self.headers = headers
    }

    package init(
        _ record: borrowing Record, at place: RecordPosition, of topic: String, _ partition: Int32
    ) {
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
    package func stored(_ part: RecordPart) -> [UInt8]? { part == .key ? key : value }

    /// The value of the header that names the schema of a part.
    package func header(for part: RecordPart) -> [UInt8]? {
        headers.last { $0.name == part.header }?.value
    }

    /// The bytes that are printed.
    package func shown(_ part: RecordPart) -> [UInt8]? {
        decoded[part].map { Array($0.text.utf8) } ?? stored(part)
    }

    /// The record as JSON; a key or value that is not UTF-8 is printed in base64, as `key64` or `value64`.
    ///
    /// ``ProducedRecord`` reads it again.
    package var json: JSON {
        var members: [(String, JSON)] = [
            ("topic", .string(topic)), ("partition", JSON(partition)),
            ("offset", JSON(place.offset.rawValue)), ("timestamp", JSON(place.timestamp)),
        ]
        for part in RecordPart.allCases {
            members +=
                decoded[part]?.members(for: part) ?? [JSON.member(part.rawValue, stored(part))]
        }
        let listed = headers.map { JSON(header: $0.name, $0.value) }
        members.append(("headers", .array(listed)))
        if let deliveryCount { members.append(("deliveryCount", .int(Int64(deliveryCount)))) }
        return .object(members)
    }
}
