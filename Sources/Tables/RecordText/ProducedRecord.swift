package import Configuration
package import Encoding
package import SchemaFormats
package import UserInput

/// A record that is read from a line of JSON, with the fields that `strom consume --json` prints.
package struct ProducedRecord {
    /// The topic that the record was consumed from, if the line names it.
    package let topic: String?
    package var partition: Int32?
    package var timestamp: Int64?
    package var key: [UInt8]?
    package var value: [UInt8]?
    package var headers: [(name: String, value: [UInt8]?)]
    /// The name of the line's first unrecognized field.
    package let unknownField: String?

    private static let contents = ["key", "key64", "value", "value64"]
    private static let fields =
        contents + [
            "topic", "partition", "offset", "timestamp", "headers", "deliveryCount", "keyEncoding",
            "readUpTo",
        ]

    /// Creates a new record, without a topic, a partition or a timestamp.
    package init(key: [UInt8]?, value: [UInt8]?, headers: [(name: String, value: [UInt8]?)]) {
        self.key = key
        self.value = value
        self.headers = headers
        topic = nil
        partition = nil
        timestamp = nil
        unknownField = nil
    }

    /// Reads a line as `strom consume --json` has printed it; nil for any other line, also for other JSON.
    package init?(_ line: [UInt8]) {
        guard line.first == UInt8(ascii: "{"), let json = JSON(reading: line) else { return nil }
        self.init(printed: json)
    }

    /// Reads a parsed line that `strom consume --json` has printed; nil for any other JSON.
    package init?(printed json: JSON) {
        guard json.names.count(where: { $0 != "deliveryCount" && $0 != "keyEncoding" }) == 7,
            json["offset"]?.integer != nil, json["headers"]?.items != nil,
            let record = try? ProducedRecord(json, nil), record.unknownField == nil,
            record.topic != nil, record.partition != nil, record.timestamp != nil,
            json["key"] != nil || json["key64"] != nil
        else { return nil }
        self = record
    }

    /// Reads a line that may lack any field but the value, and have others.
    ///
    /// `keyFormat` is that of a key without the field keyEncoding.
    package init(edited json: JSON, keyFormat: KeyFormat? = nil) throws(InputError) {
        guard case .object = json else {
            throw InputError("this is no JSON object on one line, as `jq -c` prints it")
        }
        try self.init(json, keyFormat)
    }

    /// The size of its key, its value and its headers.
    package var byteCount: Int {
        headers.reduce((key?.count ?? 0) + (value?.count ?? 0)) {
            $0 + $1.name.utf8.count + ($1.value?.count ?? 0)
        }
    }

    package subscript(part: RecordPart) -> [UInt8]? {
        get { part == .key ? key : value }
        set { if part == .key { key = newValue } else { value = newValue } }
    }

    /// Whether a line is one that `strom consume --decode --json` has printed with a schema.
    package static func isDecoded(_ line: [UInt8]) -> Bool {
        let json = JSON(reading: line)
        return RecordPart.allCases.contains {
            json?[$0.schemaField].flatMap(SchemaFrame.init) != nil
        }
    }

    /// Whether a line has fields of a record, or begins an object that is printed on several lines.
    package static func resembles(_ line: [UInt8]) -> Bool {
        guard line.first == UInt8(ascii: "{") else { return false }
        guard let names = JSON(reading: line)?.names else { return line.count == 1 }
        let known = names.filter(fields.contains)
        return known.contains(where: contents.contains) && known.count >= min(2, names.count)
    }

    private init(_ json: JSON, _ keyFormat: KeyFormat?) throws(InputError) {
        // A null value deletes the key from a compacted topic, so it must be explicit and is not the default.
        guard json["value"] != nil || json["value64"] != nil else {
            throw InputError("the field value is missing")
        }
        topic = try json.field("topic", "text", \.string)
        partition = try json.field("partition", "a whole number", \.integer)
            .map { Int32(clamping: $0) }
        timestamp = try json.field("timestamp", "a whole number", \.integer)
        let format = json["keyEncoding"]?.string.flatMap(KeyFormat.init) ?? keyFormat
        if let format, json["key64"]?.string == nil {
            key = try json.key(in: format)
        } else {
            key = try json.bytes("key")
        }
        value = try json.bytes("value")
        var read: [(name: String, value: [UInt8]?)] = []
        for header in try json.field("headers", "a list", \.items) ?? [] {
            guard let name = header["name"]?.string else {
                throw InputError("a header has no field name")
            }
            read.append((name, try header.bytes("value")))
        }
        headers = read
        unknownField = json.names.first {
            !Self.fields.contains($0) || $0 == "keyEncoding" && format == nil
        }
    }
}
