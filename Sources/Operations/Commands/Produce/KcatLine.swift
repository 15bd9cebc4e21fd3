import Encoding
import KafkaProtocol
import UserInput

/// The lines that `kcat -J` prints.
enum KcatLine {
    /// The record of such a line, with the fields of `strom consume --json`; nil for any other line.
    static func record(in line: RawSpan) throws(InputError) -> JSON? {
        guard line.firstPlace(of: Array("\"payload\"".utf8), from: 0) != nil else { return nil }
        // kcat copies the bytes of a binary record into the JSON. Each of them is then read as one character.
        let bytes: [UInt8] = line.array
        let isText: Bool = String(validating: bytes, as: UTF8.self) != nil
        let text: [UInt8] =
            isText
            ? bytes : bytes.flatMap { $0 < 0x80 ? [$0] : [0xc0 | $0 >> 6, 0x80 | $0 & 0x3f] }
        guard let json = JSON(reading: text), let payload = json["payload"],
            json["offset"] != nil, json["ts"] != nil, json["value"] == nil
        else { return nil }
        if let name = ["key_error", "payload_error"].first(where: { json[$0] != nil }) {
            throw InputError("the field \(name) says that kcat could not decode the record")
        }
        func part(_ name: String, _ content: JSON) -> (String, JSON) {
            guard !isText, let text = content.string else { return (name, content) }
            let bytes: [UInt8] = text.unicodeScalars.map { UInt8(truncatingIfNeeded: $0.value) }
            return (name + "64", .string(Base64.text(bytes)))
        }
        // kcat lists names and values in turn, and its older versions print an object.
        let list: [JSON] = json["headers"]?.items ?? []
        guard list.count.isMultiple(of: 2) else { throw InputError("a header has no value") }
        let headers: [(JSON, JSON)] =
            json["headers"]?.members?.map { (.string($0), $1) }
            ?? stride(from: 0, to: list.count, by: 2).map { (list[$0], list[$0 + 1]) }
        return .object([
            ("topic", json["topic"] ?? .null), ("partition", json["partition"] ?? .null),
            ("timestamp", json["ts"] ?? .null), part("key", json["key"] ?? .null),
            part("value", payload),
            ("headers", .array(headers.map { .object([("name", $0), part("value", $1)]) })),
        ])
    }
}
