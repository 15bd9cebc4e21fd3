import KafkaClient
import RecordText
import SchemaFormats
import UserInput

/// How records are printed with the formatter properties of Kafka's console consumer.
struct KafkaFormat {
    private var prints: Set<String> = ["value"]
    private var keySeparator = Array("\t".utf8)
    private var lineSeparator = Array("\n".utf8)
    private var headersSeparator = Array(",".utf8)
    private var nullLiteral = Array("null".utf8)
    private var deserializers: [String: Deserializer] = [:]

    private static let fields = [
        "timestamp", "partition", "offset", "delivery", "epoch", "headers", "key", "value",
    ]

    /// Reads properties such as `print.key=true`.
    init(_ properties: [KeyValue]) throws(InputError) {
        for property in properties { try set(property.key, property.value) }
    }

    private mutating func set(_ name: String, _ value: String) throws(InputError) {
        let bytes = Escapes.bytes(of: value)
        switch name {
        case "key.separator": keySeparator = bytes
        case "line.separator": lineSeparator = bytes
        case "headers.separator": headersSeparator = bytes
        case "null.literal": nullLiteral = bytes
        case "key.deserializer", "value.deserializer", "headers.deserializer":
            guard let deserializer = Deserializer(className: value) else {
                throw InputError("\(name)=\(value) is not supported")
            }
            deserializers[String(name.prefix { $0 != "." })] = deserializer
        default:
            let field = String(name.dropFirst("print.".count))
            guard name.hasPrefix("print."), Self.fields.contains(field) else {
                throw InputError("unknown property \(name)")
            }
            if value.lowercased() == "true" { prints.insert(field) } else { prints.remove(field) }
        }
    }

    /// The record as bytes: the fields in Kafka's order, between separators.
    func bytes(of record: PrintedRecord) -> [UInt8] {
        let fields = Self.fields.filter(prints.contains).map { field in
            switch field {
            case "timestamp": timestamp(of: record)
            case "partition": Array("Partition:\(record.partition)".utf8)
            case "offset": Array("Offset:\(record.place.offset)".utf8)
            case "delivery":
                Array("Delivery:\(record.deliveryCount?.description ?? "NOT_PRESENT")".utf8)
            case "epoch": Array("Epoch:\(record.place.leaderEpoch)".utf8)
            case "headers": headers(of: record)
            case "key": text(.key, of: record)
            default: text(.value, of: record)
            }
        }
        return Array(fields.joined(separator: keySeparator)) + lineSeparator
    }

    private func timestamp(of record: PrintedRecord) -> [UInt8] {
        let type = record.place.hasAppendTime ? "LogAppendTime" : "CreateTime"
        let timestamp = record.place.timestamp
        return Array((timestamp < 0 ? "NO_TIMESTAMP" : "\(type):\(timestamp)").utf8)
    }

    private func headers(of record: PrintedRecord) -> [UInt8] {
        guard !record.headers.isEmpty else { return Array("NO_HEADERS".utf8) }
        let texts = record.headers.map { Array("\($0.name):".utf8) + text($0.value, "headers") }
        return Array(texts.joined(separator: headersSeparator))
    }

    private func text(_ part: RecordPart, of record: PrintedRecord) -> [UInt8] {
        record.decoded[part].map { Array($0.text.utf8) } ?? text(record.stored(part), part.rawValue)
    }

    private func text(_ bytes: [UInt8]?, _ field: String) -> [UInt8] {
        guard let bytes else { return nullLiteral }
        return deserializers[field]?.text(of: bytes) ?? bytes
    }
}
